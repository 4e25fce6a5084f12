"""A verdict depends on what a node raised, and never on the name or the text of the exception."""

import pickle

import pytest
from short_checks import final_result

from ds101 import Call, Cluster, Message, Node, NodeError, Simulation, explore, on
from ds101.checks.result import holds
from ds101.errors import CrashKind, NotYet
from ds101.labs import judge
from ds101.labs.lab11 import Peer, Tell
from ds101.labs.specification import Effort, Property
from ds101.labs.stages import ModelCheckStage, ProcessStage, SimulationStage, judge_in_stages
from ds101.labs.stages.crash_results import HANDLED_MESSAGES, NO_EXCEPTION, explain_crash
from ds101.trials import Trial
from ds101.trials.handler_errors import crash_signature
from ds101.verdict import Verdict

OUR_NAMES = ("NotYet", "HandlerStuck", "SandboxLost", "HarnessNodeError", "ProtocolViolationError", "Mistake")
OUR_PHRASES = (
    " ".join(f"n1 crashed with {name}: oops." for name in OUR_NAMES)
    + " It happened in cell 1. n1 has no handler for Job and cannot decode a message from n2. (n2 also failed.)"
)


class Job(Message):
    number: int


def worker_that(action):
    class Worker(Node):
        def start(self):
            self.total = 0

        @on(Job)
        def work(self, job, sender):
            action(self, job)

    return Worker


def worker_raising(name, text="oops"):
    def fail(node, job):
        raise type(name, (Exception,), {})(text)

    return worker_that(fail)


def worker_class(parts):
    return parts["Worker"]


def one_job(random, size):
    yield Trial(1, 0, 0.05, (("ada", (Call("n1", Job(1)),)),))


SIMULATED = SimulationStage("simulated", worker_class, one_job)
EXPLORED = ModelCheckStage("explored", worker_class, n=1, clients={"ada": [Call("n1", Job(1))]})
REAL = ProcessStage("real", worker_class, one_job)
in_every_runtime = pytest.mark.parametrize(
    "stage", [SIMULATED, EXPLORED, pytest.param(REAL, marks=pytest.mark.cluster)], ids=lambda stage: stage.name
)


def result_of(node, stage):
    prop = Property("lab97", "works", "It works.", 1, "", ("Worker",), lambda run: holds(), {"stages": (stage,)})
    return final_result(judge_in_stages({"Worker": node}, [prop], Effort()).judge(prop))


def error_of(node, runtime=Simulation):
    with pytest.raises(NodeError) as raised, runtime(node, n=1) as world:
        world.call("n1", Job(1))
    return raised.value


def assert_is_ordinary_crash(result):
    assert (result.verdict, result.rule, result.to_do, result.brief) == (Verdict.BROKEN, NO_EXCEPTION, False, False)
    assert result.replay
    assert [event.kind for event in result.trace].count("error") == 1


@in_every_runtime
def test_the_text_of_an_exception_never_changes_the_verdict(stage):
    assert_is_ordinary_crash(result_of(worker_raising("Oops", OUR_PHRASES), stage))


@in_every_runtime
@pytest.mark.parametrize("name", [*OUR_NAMES, "OSError", "TypeError"])
def test_the_name_of_a_students_exception_class_never_changes_the_verdict(stage, name):
    assert_is_ordinary_crash(result_of(worker_raising(name), stage))


@in_every_runtime
def test_an_unwritten_handler_is_reported_as_to_do(stage):
    def unwritten(node, job):
        raise NotYet

    result = result_of(worker_that(unwritten), stage)
    assert result.to_do
    assert result.headline.startswith("Next: write ")


@in_every_runtime
def test_a_misspelled_field_shows_its_line_the_exception_and_a_remedy(stage):
    def add(node, job):
        node.total += job.numbr

    result = result_of(worker_that(add), stage)
    line, exception, remedy = result.headline.splitlines()[:3]
    assert line.startswith("test_crash_results.py, line ")
    assert line.endswith("in add:  node.total += job.numbr")
    assert exception.startswith("n1 crashed with AttributeError: 'Job' object has no attribute 'numbr'.")
    assert remedy.startswith("Did you mean `number`? The fields of Job are: number.")
    assert result.brief
    assert result.replay


@pytest.mark.parametrize(
    ("action", "is_brief", "remedy"),
    [
        (lambda node, job: node.totl, True, "Did you mean `total`? If `self.totl` is a new attribute, assign it"),
        (lambda self, job: total, True, "Did you mean `self.total`?"),  # noqa: F821
        (lambda node, job: jobb, True, "Did you mean `job`?"),  # noqa: F821
        (lambda node, job: xyzzy, True, "Check the spelling of `xyzzy`"),  # noqa: F821
        (lambda node, job: [].apend(1), True, "Did you mean `append`?"),
        (lambda node, job: job.number + "1", True, ""),
        (lambda node, job: node.storage.get("leader").name, False, ""),
        (lambda node, job: {}[job.number], False, ""),
    ],
)
def test_only_an_exception_that_its_line_explains_is_brief(action, is_brief, remedy):
    result = explain_crash(error_of(worker_that(action)))
    line, _, *rest = result.headline.splitlines()
    assert line.startswith("test_crash_results.py, line ")
    assert result.brief is is_brief
    assert "".join(rest).startswith(remedy)
    assert bool(rest) is bool(remedy)


def test_an_exception_whose_text_cannot_be_displayed_is_an_ordinary_crash():
    class UnprintableError(Exception):
        def __str__(self):
            return self.missing

    def fail(node, job):
        raise UnprintableError

    assert "could not be displayed" in str(error_of(worker_that(fail)))


@pytest.mark.parametrize("runtime", [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
def test_a_node_error_carries_the_facts_of_the_crash_even_after_it_is_pickled(runtime):
    crash = pickle.loads(pickle.dumps(error_of(worker_raising("Oops", "no luck"), runtime))).crash
    assert (crash.node, crash.exception, crash.message, crash.kind) == ("n1", "Oops", "no luck", CrashKind.EXCEPTION)
    assert crash.location[::2] == (__file__, "fail")


def test_two_crashes_are_the_same_bug_if_their_class_and_their_line_agree():
    first, second = (error_of(worker_raising("Oops", text)) for text in ("one", "two. It happened in cell 2"))
    assert crash_signature(first) == crash_signature(second)
    assert crash_signature(first) != crash_signature(error_of(worker_raising("Other", "one")))


@pytest.mark.parametrize(("operand", "is_brief"), [(None, False), ("one", True)])
def test_a_type_error_keeps_its_run_if_a_value_was_missing(operand, is_brief):
    error = error_of(worker_that(lambda node, job: 1 + operand))
    assert explain_crash(error).brief is is_brief


def test_the_model_checker_tells_a_missing_handler_from_an_exception_that_claims_one():
    class Sender(Node):
        def start(self):
            self.send(self.id, Job(1))

    unhandled = explore(Sender, 1).violation
    died = explore(worker_raising("Oops", OUR_PHRASES), 1, clients=EXPLORED.clients).violation
    assert (unhandled.kind, died.kind) == ("unhandled", "died")
    assert explain_crash(NodeError(unhandled.why, crash=unhandled.crash)).rule is HANDLED_MESSAGES


@pytest.mark.parametrize(
    ("action", "is_allowed"),
    [
        (lambda node, job: setattr(node, "began", node.now()), True),
        (lambda node, job: setattr(node, "token", node.random.random()), True),
        (lambda node, job: node.now(), False),  # A value that changes nothing does not stop the search.
        (lambda node, job: None, False),
    ],
)
def test_a_search_says_whether_it_stopped_at_a_clock_or_a_draw(action, is_allowed):
    assert explore(worker_that(action), 1, clients=EXPLORED.clients).needs_clock_or_draw is is_allowed


@pytest.mark.cluster
def test_lab01_does_not_take_a_students_own_class_for_not_yet():
    def encode(message):
        raise type("NotYet", (Exception,), {})("NotYet: later")

    for result in judge("lab01", encode).findings.values():
        assert (result.verdict, result.to_do, result.brief) == (Verdict.BROKEN, False, False)
        assert result.headline.startswith("test_crash_results.py, line ")


@pytest.mark.cluster
def test_lab01_does_not_take_the_text_of_a_servers_exception_for_not_yet():
    def serve(listener, timeout):
        raise ValueError("NotYet: later")

    result, *_ = judge("lab01", serve).findings.values()
    assert (result.verdict, result.to_do) == (Verdict.BROKEN, False)
    assert result.headline.startswith("test_crash_results.py, line ")


@pytest.mark.cluster
def test_lab01_reports_a_misspelled_name_briefly():
    def encode(message):
        return mesage.encode()  # noqa: F821

    result, *_ = judge("lab01", encode).findings.values()
    assert result.brief
    assert result.headline.endswith("Did you mean `message`?")


@pytest.mark.cluster
def test_a_crash_can_be_replayed_before_the_solution_mentions_every_request():
    class Rumor(Peer):
        @on(Tell)
        def tell(self, request, sender):
            raise KeyError(request.news)

    result, *_ = judge("lab11", Rumor).findings.values()
    (replayed,) = judge("lab11", Rumor, replay=result.replay).findings.values()
    assert (replayed.verdict, replayed.headline) == (Verdict.BROKEN, result.headline)
