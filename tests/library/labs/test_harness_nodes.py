"""No message from a student's node crashes the course's nodes, or hides a bug from the properties."""

import pytest
from short_checks import final_result

from ds101 import Call, Node, Timer, on
from ds101.checks.result import broken, holds
from ds101.labs.lab02 import given as tickets
from ds101.labs.lab04 import Forward, Ping, Pong, Result
from ds101.labs.specification import Effort, Property
from ds101.labs.stages import ModelCheckStage, ProcessStage, ProtocolViolationError, SimulationStage, judge_in_stages
from ds101.labs.stages.crash_results import ALLOWED_MESSAGES, ALLOWED_REPLIES
from ds101.labs.stages.student_nodes import nodes_by_name
from ds101.model.messages import Message
from ds101.trials import Trial
from ds101.verdict import Verdict


class Later(Timer):
    id: int


class Divider(Node):
    """The harness node. It divides by the number of an attempt at once, and by its ID later."""

    @on(Forward)
    def divide(self, forward, sender):
        if forward.attempt < 0:
            raise ProtocolViolationError("Attempts are numbered from 1.")
        self.send(sender, Result(forward.id, forward.attempt, str(6 // forward.attempt)))
        self.set_timer(Later(forward.id), after=0.001)

    @on(Later)
    def divide_later(self, later):
        self.log(6 // later.id)


class Asker(Node):
    """The student's node. It asks n2 for a quotient, and gives the result to n3 and to its client."""

    def question(self):
        return Forward(1, 2, "")

    def answer(self, result):
        return result

    @on(Ping)
    def ask(self, _, client):
        self.client = client
        self.send("n2", self.question())

    @on(Result)
    def finish(self, result, sender):
        if sender == "n2":
            self.send("n3", self.answer(result))
            self.send(self.client, result)


class Hello(Message):
    pass


class SignedForward(Forward):
    signature: str


class SignedResult(Result):
    signature: str


class Rehearsal(Forward):
    pass


class Talkative(Asker):
    def ask(self, ping, client):
        self.send(client, Hello())
        self.send("n2", Hello())
        self.send("n2", Pong())
        super().ask(ping, client)


class Signer(Asker):
    def question(self):
        return SignedForward(1, 2, "", "n1")

    def answer(self, result):
        return SignedResult(result.id, result.attempt, result.value, "n1")


class Forger(Asker):
    def answer(self, result):
        return SignedResult(result.id, result.attempt, "7", "n1")


class Rehearser(Asker):
    def ask(self, ping, client):
        self.send("n2", Rehearsal(1, 0, ""))
        super().ask(ping, client)

    @on(Rehearsal)
    def rehearse(self, *_):
        pass


class Timekeeper(Asker):
    def question(self):
        self.asked_at = self.now()
        return super().question()


def asking(*arguments):
    return type("Asker", (Asker,), {"question": lambda _: Forward(*arguments), "__module__": __name__})


def only_correct_results(run):
    replies = [operation.reply for operation in run.history if operation.outcome == "ok"]
    wrong = [result for result in (*replies, *(sent.body for sent in run.sent(Result))) if result != Result(1, 2, "3")]
    return broken(f"{wrong[0]} is wrong.") if wrong else holds()


def one_call(random, size):
    yield Trial(None, 0, 0.05, {"c1": [Call("n1", Ping())]})


NODES = nodes_by_name({"n1": "Asker", "n2": Divider, "n3": "Asker"})
STAGES = pytest.mark.parametrize(
    "stage",
    [
        pytest.param(ModelCheckStage("stage", NODES, clients={"c1": [Call("n1", Ping())]}), id="model checking"),
        pytest.param(SimulationStage("stage", NODES, one_call), id="simulation"),
        pytest.param(ProcessStage("stage", NODES, one_call), id="processes", marks=pytest.mark.cluster),
    ],
)


def result_of(node, *stages, check=only_correct_results, replay=""):
    prop = Property("lab97", "quotients", "It divides.", 1, "", ("Asker",), check, {"stages": stages})
    evaluator = judge_in_stages({"Asker": node}, [prop], Effort(replay=replay))
    return evaluator.explain(prop, final_result(evaluator.judge(prop)))


@STAGES
@pytest.mark.parametrize("node", [Talkative, Signer, Rehearser])
def test_extra_messages_and_subclasses_of_given_messages_are_accepted(stage, node):
    assert result_of(node, stage).verdict is Verdict.HOLDS


@STAGES
def test_a_subclass_does_not_hide_a_message_from_a_property(stage):
    result = result_of(Forger, stage)
    assert result.headline.startswith("Result(id=1, attempt=2, value='7') is wrong.")
    assert result_of(Forger, stage, replay=result.replay).verdict is Verdict.BROKEN


@STAGES
def test_a_failure_mentions_a_message_that_the_harness_ignored(stage):
    result = result_of(Talkative, stage, check=lambda run: broken("It asked.") if any(run.sent(Forward)) else holds())
    assert result.note.startswith("c1 ignored the Hello from n1.")


@STAGES
@pytest.mark.parametrize(
    ("attempt", "rule"), [(-1, "Attempts are numbered from 1."), (0, "n2 cannot use its values (ZeroDivisionError")]
)
def test_a_message_with_unusable_values_is_reported_as_the_senders_violation(stage, attempt, rule):
    result = result_of(asking(1, attempt, ""), stage)
    assert result.verdict is Verdict.BROKEN
    message = Forward(1, attempt, "")
    assert result.headline.startswith(f"n1 sent {message} to n2, which the lab's protocol does not allow. {rule}")
    assert result.first_line == ALLOWED_MESSAGES.statement
    assert "crash" not in result.text()


@STAGES
def test_any_other_error_in_a_harness_node_is_not_blamed_on_the_solution(stage):
    result = result_of(asking(0, 2, ""), stage, check=lambda _: holds())
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "error in the lab" in result.headline
    assert "The course's node n2 failed to handle Later(id=0)" in result.headline


def test_the_other_stages_decide_for_a_node_that_reads_the_clock():
    explored = ModelCheckStage("explored", NODES, clients={"c1": [Call("n1", Ping())]})
    assert result_of(Timekeeper, explored).verdict is Verdict.INCONCLUSIVE
    assert result_of(Timekeeper, explored, SimulationStage("simulated", NODES, one_call)).verdict is Verdict.HOLDS


def test_a_reply_of_the_wrong_type_breaks_a_rule_of_its_own():
    class Asker(Node):
        @on(tickets.Read)
        def read(self, read, client):
            self.send(client, tickets.Failed())

    def reading(random, size):
        yield Trial(None, 0, 0.05, {"c1": [Call("n1", tickets.Read("ada"))]})

    result = result_of(Asker, SimulationStage("stage", nodes_by_name({"n1": "Asker"}), reading))
    assert result.first_line == ALLOWED_REPLIES.statement


def test_a_lab_that_lists_no_replies_lets_the_student_define_them():
    class Welcome(Message):
        pass

    class Asker(Node):
        @on(Hello)
        def welcome(self, hello, client):
            self.send(client, Welcome())

    def greeting(random, size):
        yield Trial(None, 0, 0.05, {"c1": [Call("n1", Hello())]})

    def is_welcomed(run):
        return holds() if [call.reply for call in run.history] == [Welcome()] else broken("No reply arrived.")

    stage = SimulationStage("stage", nodes_by_name({"n1": "Asker"}), greeting)
    assert result_of(Asker, stage, check=is_welcomed).verdict is Verdict.HOLDS
