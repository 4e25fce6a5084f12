"""Trials in which a node never returns."""

from dataclasses import replace
from random import Random

import pytest

from ds101 import Call, Cluster, Message, Node, Timer, on
from ds101.errors import Mistake
from ds101.trials import Counterexample, FullTrials, System, Trial, TrialGenerator, first_failure
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule
from ds101.trials.fault_types import CRASH, CRASH_BUSIEST, CRASH_FOREVER, CRASHES, PARTITION, PAUSE, FaultType
from ds101.trials.shrinking.reductions import with_fewer_nodes

UNIT = 0.1
NAMES = ("n1", "n2", "n3")


class Ask(Message):
    topic: str = ""


class Forward(Message):
    client: str


class Answer(Message):
    pass


class Retry(Timer):
    client: str
    attempt: int


class FailsOver(Node):
    """A node that passes each request to the leader, and then tries the next nodes in turn."""

    @on(Ask)
    def ask(self, ask, client):
        self.retry(Retry(client, 0))

    @on(Retry)
    def retry(self, timer):
        self.send(self.leader(timer.attempt), Forward(timer.client))
        if timer.attempt < 2:
            self.set_timer(Retry(timer.client, timer.attempt + 1), UNIT)

    @on(Forward)
    def answer(self, forward, node):
        self.storage["client"] = forward.client
        self.send(forward.client, Answer())

    def leader(self, attempt):
        return NAMES[attempt]


class FixedLeader(FailsOver):
    def leader(self, attempt):
        return "n1"


SYSTEM = System(
    nodes=3,
    unit=UNIT,
    operations=[lambda turn: Ask()],
    max_operations=6,
    faults=[*CRASHES, CRASH_BUSIEST, PAUSE, PARTITION, CRASH_FOREVER],
    audit={"auditor": [Call(node, Ask(), 5.0) for node in NAMES]},
)


def audit_is_answered(run):
    """The auditor receives every reply."""
    return all(operation.outcome == "ok" for operation in run.history.of("auditor"))


def trials(system, count=60):
    return TrialGenerator(lambda _: system, count, outage_share=0.2)(Random(1))


def audited(run):
    return [operation.node for operation in run.history.of("auditor")]


def killing(*nodes):
    events = [
        FaultEvent(0.1, verb, (node,), number) for number, node in enumerate(nodes) for verb in ("no restart", "crash")
    ]
    return FaultSchedule(tuple(events), 0.1)


def test_only_a_permanent_crash_exposes_a_missing_failover():
    assert first_failure(FixedLeader, audit_is_answered, trials(replace(SYSTEM, faults=SYSTEM.faults[:-1])))
    found = first_failure(FixedLeader, audit_is_answered, trials(SYSTEM))
    shrunk = Counterexample.of(found.trial, FixedLeader, audit_is_answered)
    assert len(shrunk.trial.faults.faults) == 1
    replayed = Counterexample.replay(shrunk.line(), FixedLeader, audit_is_answered)
    assert replayed
    assert audited(replayed.run) == ["n2", "n3"]
    assert not Counterexample.replay(shrunk.line(), FailsOver, audit_is_answered)


@pytest.mark.parametrize("max_dead", [0, 1, 2])
def test_a_correct_failover_holds_and_the_dead_stay_within_the_limit(max_dead):
    counts = []

    def calls_the_survivors(run):
        counts.append(len(run.down))
        return audited(run) == list(run.states)

    found = first_failure(
        FailsOver, [audit_is_answered, calls_the_survivors], trials(replace(SYSTEM, max_dead=max_dead), 40)
    )
    assert found
    assert max(counts) == max_dead
    assert found.evidence.faults.get("permanent crash", 0) == sum(counts)
    assert ("permanent crash" in found.evidence.missing_faults) == (max_dead == 0)


CUSTOM = FaultType(lambda random, nodes, window: [FaultEvent(0.3, "crash", ("n3",))])


@pytest.mark.parametrize(
    "changes",
    [
        {"fixed_faults": [FaultEvent(0.3, "crash", ("n3",))]},
        {"fixed_faults": [FaultEvent(0.3, "crash", ("n3",))], "crashable": NAMES},
        {"fixed_faults": [FaultEvent(0.3, "crash after", ("n3", "Ask"))]},
        {"faults": [CRASH, PAUSE, CUSTOM], "crashable": ()},
    ],
    ids=["fixed", "crash sites", "crash point", "custom type"],
)
def test_no_generated_restart_revives_a_crash_that_is_meant_to_last(changes):
    source = trials(replace(SYSTEM, **changes))
    deaths = 0
    for trial in source:
        run = trial.run(FailsOver)
        source.observe(run)
        if any(step.at == 0.3 and step.verb.startswith("crash") for step in trial.faults.steps):
            assert not [
                event for event in run.trace if event.kind == "restart" and event.node == "n3" and event.at > 0.3
            ]
            assert run.down == {"n3"} or "crash after" in str(changes)
            assert run.down <= {"n3"}
            deaths += len(run.down)
    assert deaths > 10


def test_a_fixed_crash_with_a_restart_does_not_last():
    events = [FaultEvent(0.2, "crash", ("n3",), 1), FaultEvent(0.4, "restart", ("n3",), 2)]
    assert first_failure(
        FailsOver, lambda run: not run.down, trials(replace(SYSTEM, faults=[CRASH], fixed_faults=events))
    )


def test_a_request_for_only_a_dead_node_goes_to_a_survivor_of_its_class():
    nodes = {"n1": FailsOver, "n2": FixedLeader, "n3": FailsOver}
    trial = Trial(None, faults=killing("n1"), audit={"auditor": [Call("n1", Ask("a")), Call("n2", Ask("b"))]})
    assert audited(trial.run(nodes)) == ["n3", "n2"]
    assert audited(replace(trial, faults=killing("n2")).run(nodes)) == ["n1"]


def test_shrinking_keeps_the_last_survivor():
    assert not list(with_fewer_nodes(Trial(3, faults=killing("n1", "n2")), min_nodes=1))
    assert list(with_fewer_nodes(Trial(3, faults=killing("n1", "n3")), min_nodes=1))


@pytest.mark.parametrize(
    ("changes", "message"), [({"max_dead": -1}, "max_dead=-1"), ({"faults": [CRASH_FOREVER.among("N1")]}, "'N1'")]
)
def test_an_invalid_declaration_is_refused(changes, message):
    with pytest.raises(Mistake, match=message):
        first_failure(FailsOver, audit_is_answered, replace(SYSTEM, **changes))


def test_a_real_process_dies_while_it_is_paused_and_stays_dead():
    steps = [(0.0, "pause"), (0.3, "resume"), (0.3, "crash"), (0.4, "restart")]
    fixed = [FaultEvent(at, verb, ("n1",), 1) for at, verb in steps]
    system = replace(
        SYSTEM, unit=0.03, faults=[CRASH_FOREVER.among("n1")], fixed_faults=fixed, operations=(), crashable=()
    )
    (trial,) = FullTrials(lambda _: system)(Random(1))
    run = trial.run(FailsOver, Cluster)
    assert [event.kind for event in run.trace if event.kind in ("pause", "resume", "crash", "restart")] == [
        "pause",
        "crash",
    ]
    assert audited(run) == ["n2", "n3"]
    assert audit_is_answered(run)
