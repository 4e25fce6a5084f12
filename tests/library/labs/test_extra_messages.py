"""In every lab, a message that the course does not know neither costs a correct solution points nor hides a bug."""

from itertools import islice
from random import Random

import pytest
from lab_techniques import ACCEPTED, RULED_OUT

from autograder.mutants import labs, mutant_named, parts_of, reference
from ds101 import Message, Node, Timer, on
from ds101.labs.specification import find_lab
from ds101.labs.stages import judge_in_stages
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.labs.stages.trial_runner import check_run
from ds101.verdict import Verdict

NODE_LABS = [lab for lab in labs() if find_lab(lab).judging is judge_in_stages]
WITH_BUDGET = ("lab03", "lab11", "lab12", "lab14")  # These labs limit the number of messages between nodes.


class Hello(Message):
    pass


def talkative(part, *, to_peers=True):
    """Return a subclass that greets all nodes when it starts, and the sender of each message before handling it."""
    if not (isinstance(part, type) and issubclass(part, Node)):
        return part

    def start(self):
        if to_peers:
            self.broadcast(Hello())
        part.start(self)

    def greeting_first(name):
        def handle(self, event, *sender):
            if sender and (to_peers or sender[0] not in self.peers):
                self.send(sender[0], Hello())
            getattr(part, name)(self, event, *sender)

        return handle

    handlers = {name: greeting_first(name) for name in part.__ds101_handlers__.values()}
    members = {**handlers, "start": start, "ignore_hello": on(Hello)(lambda *_: None), "__module__": part.__module__}
    return type(part.__name__, (part,), members)


class Beat(Timer):
    pass


def with_heartbeats(part):
    """Return a subclass that greets all nodes so often that some greetings are nearly always in flight."""
    if not (isinstance(part, type) and issubclass(part, Node)):
        return part

    class Beating(part):
        def start(self):
            super().start()
            self.beat(Beat())

        @on(Beat)
        def beat(self, timer):
            self.broadcast(Hello())
            self.set_timer(timer, after=getattr(self, "PERIOD", getattr(self, "RETRY_INTERVAL", 0.001)))

        @on(Hello)
        def ignore_hello(self, *_):
            pass

    Beating.__name__ = part.__name__
    return Beating


def results(lab, solution, trials, *titles):
    """Yield each property with its result, for a number of trials of its first simulated stage, or for all trials."""
    specification = find_lab(lab)
    parts = specification.parts_among(tuple(solution))
    by_stage = {}
    for prop in specification.properties:
        stages = [stage for stage in prop.data["stages"] if stage.kind == "simulation"]
        for stage in stages[: 1 if trials else None] if not titles or prop.title in titles else ():
            by_stage.setdefault(stage.name, (stage, []))[1].append(prop)
    for stage, properties in by_stage.values():
        for trial in islice(stage.trials(Random(f"1 {stage.name}"), 1), trials):
            run = stage.run(nodes_for(stage, parts), trial)
            yield from ((prop, check_run(prop, run)) for prop in properties)


def violations(*arguments):
    failures = (result for _, result in results(*arguments) if result.verdict is Verdict.BROKEN)
    return (f"{failure.first_line} {failure.headline}" for failure in failures)


# These labs have only peers, given servers, a message budget, and test peers.
@pytest.mark.in_ci("lab05", "lab09", "lab03", "lab12")
@pytest.mark.in_make_test("lab05", "lab09", "lab12")
@pytest.mark.slow
@pytest.mark.parametrize("lab", NODE_LABS)
def test_a_correct_solution_may_also_send_an_unknown_message(lab, count):
    solution = [talkative(part, to_peers=lab not in WITH_BUDGET) for part in reference(lab)]
    verdicts = {result.verdict: result.headline for _, result in results(lab, solution, count(2, 40))}
    assert Verdict.BROKEN not in verdicts
    assert Verdict.HOLDS in verdicts


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lab", "name", "title"),
    [
        ("lab05", "drops empty posts", "every post everywhere"),
        ("lab08", "configuration number ignored", "the others go on"),
        ("lab11", "two-phase set", "what was added stays"),
    ],
)
def test_a_constant_stream_of_unknown_messages_does_not_hide_a_bug(lab, name, title):
    mutant = mutant_named(lab, name)
    solution = map(with_heartbeats, parts_of(lab, mutant.source(), name))
    assert any(violations(lab, solution, 25, title))


@pytest.mark.slow
@pytest.mark.parametrize("technique", ACCEPTED, ids=repr)
def test_a_standard_technique_is_accepted(technique, count):
    assert not list(violations(technique.lab, technique.parts(), count(2, None), technique.title))


@pytest.mark.slow
@pytest.mark.parametrize("technique", RULED_OUT, ids=repr)
def test_the_failure_for_an_excluded_technique_names_the_rule(technique):
    assert technique.rule in next(violations(technique.lab, technique.parts(), None, technique.title))
