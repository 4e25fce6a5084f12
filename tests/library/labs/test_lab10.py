"""The checks and trials of lab10. Its mutants are tested in test_mutants.py."""

from dataclasses import replace

import pytest

from autograder.mutants import mutant_named, reference
from autograder.mutants.counterexamples import load_cases, property_of_line, replay, solution
from ds101 import Call, History, Verdict
from ds101.history import Operation
from ds101.labs.lab10 import AS_READ, DEADLINE, LAB, Done, Get, Put, Read, Refused, Siblings, Stored, Value, Write
from ds101.labs.lab10.analysis import final_reads, replacements, requests
from ds101.labs.lab10.properties import with_refusals_resolved
from ds101.labs.lab10.scenarios import AUDITOR, CLIENT_TIMEOUT, CONVERGENCE_TIME, MAX_DELAY
from ds101.labs.lab10.stages import AVAILABLE, CONSISTENT
from ds101.trials import Trial
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule
from ds101.world.faults import ANY_NODE

REFERENCE = dict(zip(LAB.parts, reference("lab10"), strict=True))


def buggy(name):
    (part,) = mutant_named("lab10", name).parts()
    return part


def write_and_read(*faults, size=3):
    calls = [Call("n1", request, CLIENT_TIMEOUT, 0.2) for request in (Write("x", "a"), Read("x"))]
    return Trial(size, workload={"ada": calls}, faults=FaultSchedule(faults, 2.0), seconds=2.0)


def delayed_by(delay):
    return write_and_read(FaultEvent(0.0, "one link", (ANY_NODE, ANY_NODE, ("delay", delay))))


def verdict(title, run):
    assert run.error is None
    return LAB.property(title).check(run).verdict


def operation(client, began, request, reply, outcome="ok"):
    return Operation(client, "n1", request, began, began + 0.5, outcome, reply)


def replaced_by(*operations):
    writes_by_value = replacements(History(operations))
    return {value: [write.request.value for write in writes] for (_, value), writes in writes_by_value.items()}


def test_a_refusal_breaks_majority_availability_only_within_the_delay_bound():
    store = buggy("early refusal")
    assert verdict("a majority serves", delayed_by(0.9 * MAX_DELAY).run(store)) is Verdict.BROKEN
    assert verdict("a majority serves", delayed_by(1.1 * MAX_DELAY).run(store)) is not Verdict.BROKEN
    assert f"{MAX_DELAY} s" in LAB.property("a majority serves").sentence


def test_a_correct_store_may_refuse_when_lossless_links_are_too_slow():
    run = delayed_by(DEADLINE / 3).run(REFERENCE[CONSISTENT])
    assert [operation.reply for operation in run.history] == [Refused(), Refused()]
    assert verdict("a majority serves", run) is not Verdict.BROKEN


@pytest.mark.parametrize("size", [4, 5])
def test_a_correct_store_may_refuse_when_it_reaches_at_most_half_of_the_nodes(size):
    names = [f"n{number}" for number in range(1, size + 1)]
    trial = write_and_read(FaultEvent(0.0, "partition", (names[:2], names[2:])), size=size)
    run = trial.run(REFERENCE[CONSISTENT])
    assert [operation.reply for operation in run.history] == [Refused(), Refused()]
    assert verdict("a majority serves", run) is not Verdict.BROKEN


def test_a_slow_minority_does_not_excuse_a_refusal():
    run = write_and_read(FaultEvent(0.0, "one link", ("n1", "n3", ("delay", 1.0)))).run(buggy("waits for all nodes"))
    assert verdict("a majority serves", run) is Verdict.BROKEN


def test_a_request_that_its_node_had_no_time_to_answer_is_ignored():
    partition = FaultEvent(0.0, "partition", (["n1"], ["n2", "n3"]))
    crash = FaultEvent(0.2 + DEADLINE / 2, "crash", ("n1",), 1)
    assert verdict("an answer by the deadline", write_and_read(partition).run(buggy("no timer"))) is Verdict.BROKEN
    assert not list(requests(write_and_read(partition, crash).run(buggy("no timer"))))


def test_a_refused_write_has_an_unknown_outcome_and_a_refused_read_has_failed():
    history = History([
        operation("ada", 1, Write("x", "a"), Refused()),
        operation("ada", 2, Read("x"), Refused()),
        operation("ada", 3, Read("x"), Value("a")),
        operation("ada", 4, Write("x", "b"), Done()),
        operation("ada", 5, Read("x"), Done()),
    ])  # fmt: skip
    assert [operation.outcome for operation in with_refusals_resolved(history)] == ["info", "fail", "ok", "ok", "fail"]


def test_a_write_replaces_values_only_if_it_carries_the_context_of_the_read():
    assert replaced_by(
        operation("bob", 1, Get("x"), Siblings(["milk"], {"n1": 1})),
        operation("ada", 2, Put("x", "bread", {}), Stored()),
        operation("bob", 3, Put("x", "eggs", {}), Stored()),
        operation("bob", 4, Put("x", "cheese", {"n1": 1}), None, "info"),
        operation("bob", 5, Put("x", "tea", {"n1": 1}), None, "fail"),
    ) == {"milk": ["cheese"]}


def test_a_chain_of_replacements_is_followed_one_link_at_a_time():
    assert replaced_by(
        operation("ada", 1, Get("x"), Siblings(["milk"], {"n1": 1})),
        operation("ada", 2, Put("x", "oat milk", {"n1": 1}), Stored()),
        operation("bob", 3, Get("x"), Siblings(["oat milk"], {"n1": 2})),
        operation("bob", 4, Put("x", "soy milk", {"n1": 2}), Stored()),
    ) == {"milk": ["oat milk"], "oat milk": ["soy milk"]}


def test_a_read_cannot_cover_an_equal_value_that_is_written_after_it():
    history = History([
        operation("ada", 1, Get("x"), Siblings(["milk"], {"n1": 1})),
        operation("ada", 3, Put("x", "tea", {"n1": 1}), Stored()),
    ])  # fmt: skip
    assert ("x", "milk") in replacements(history, since=1.2)
    assert not replacements(history, since=2)


def test_a_write_in_a_workload_uses_the_context_of_its_clients_last_read_of_the_key():
    exchanges = [(Get("x"), Siblings(["a"], {"n1": 1})), (Get("y"), Siblings([], {})), (Get("x"), None)]
    assert Put("x", "b", AS_READ).informed(exchanges) == Put("x", "b", {"n1": 1})
    assert Put("z", "b", AS_READ).informed(exchanges) == Put("z", "b", {})
    assert Put("x", "b", {}).informed(exchanges) == Put("x", "b", {})


def test_an_audit_that_starts_too_early_is_ignored():
    workload, audit = {"ada": [Call("n1", Put("x", "milk", {}))]}, {AUDITOR: [Call("n2", Get("x"))]}
    trial = Trial(3, seconds=0.0, workload=workload, settle=CONVERGENCE_TIME, audit=audit)
    assert len(final_reads(trial.run(REFERENCE[AVAILABLE]))["x"]) == 1
    assert not final_reads(replace(trial, settle=CONVERGENCE_TIME / 2).run(REFERENCE[AVAILABLE]))


def test_an_obsolete_sibling_is_shown_with_the_read_whose_context_replaced_it():
    case = next(case for case in load_cases("lab10") if any("DROPS_REPLACED" in rule for rule in case.rules))
    result = replay(property_of_line("lab10", case.replay), solution("lab10", case.mutant), case.replay)
    _, write, read = result.about[:3]
    assert (read.client, read.reply.context) == (write.client, write.request.context)
