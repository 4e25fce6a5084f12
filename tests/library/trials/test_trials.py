"""Trials: searching for a failure, shrinking it, encoding it as a line, and replaying it exactly."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import pytest
from election import Election, leaders
from fault_generators import FaultBudget, draw_fault_schedule

from ds101 import Call, Message, Mistake, Node, Verdict, on
from ds101.checks.result import CheckResult, broken, check, holds
from ds101.explorer import replay
from ds101.trials import Counterexample, Run, ShrinkRules, Trial, first_failure
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule
from ds101.trials.trial import NO_FAULTS, trial_from


class Forgetful(Election):
    """A buggy node that keeps its vote only in memory, so it can vote twice in a term after a crash."""

    def start(self) -> None:
        super().start()
        self.voted_for = None


@check(hint="Which attributes must survive a crash, and when must they be saved?")
def one_leader_per_term(run: Run) -> CheckResult:
    """No two nodes send heartbeats in the same term."""
    for term, nodes in sorted(leaders(run.trace).items()):
        if len(nodes) > 1:
            return broken(f"{' and '.join(sorted(nodes))} both sent heartbeats in term {term}.")
    return holds()


def fault_trials(number: int) -> Iterator[Trial]:
    for seed in range(number):
        faults = draw_fault_schedule(("n1", "n2", "n3"), seed, 3.0, FaultBudget(crashes=4, links=2, down=2))
        yield Trial(n=3, seed=seed, seconds=3.0, faults=faults)


class Add(Message):
    amount: int


class Sum(Message):
    total: int


class Counter(Node):
    """A buggy counter that treats an amount of 10 as 0, which a single operation can reveal."""

    def start(self) -> None:
        self.total = 0

    @on(Add)
    def add(self, request: Add, client: str) -> None:
        self.total += request.amount % 10
        self.send(client, Sum(self.total))


@check(hint="What does the node do with an amount of 10?")
def adds_up(run: Run) -> CheckResult:
    """The node's total is the sum of what was added."""
    expected = sum(sent.body.amount for sent in run.sent(Add))
    return holds() if run.states["n1"]["total"] == expected else broken(f"The total should be {expected}.")


@pytest.mark.extended
@pytest.mark.slow
def test_a_buggy_election_fails_and_a_correct_one_passes() -> None:
    result = first_failure(Forgetful, one_leader_per_term, fault_trials(100))
    assert result.verdict is Verdict.BROKEN
    assert first_failure(Election, one_leader_per_term, fault_trials(100)).verdict is Verdict.HOLDS


def test_a_failure_shrinks_until_nothing_more_can_be_removed() -> None:
    calls = tuple(Call("n1", Add(amount), after=0.01) for amount in (1, 2, 10, 3))
    faults = draw_fault_schedule(("n2", "n3"), seed=1, seconds=1.0, budget=FaultBudget(crashes=1, links=1))
    trial = Trial(n=3, seconds=1.0, workload=(("ada", calls), ("bob", calls[:2])), faults=faults)
    shrunk = Counterexample.of(trial, Counter, adds_up, rules=ShrinkRules(min_nodes=1)).trial
    assert (shrunk.n, shrunk.faults.steps, shrunk.workload) == (1, (), (("ada", calls[2:3]),))


def test_a_replay_line_reproduces_the_run_event_by_event(tmp_path: Path) -> None:
    trial = next(trial for trial in fault_trials(100) if not one_leader_per_term(trial.run(Forgetful)))
    first = Counterexample.as_it_is(trial, Forgetful, one_leader_per_term)
    replayed = Counterexample.replay(first.line(), Forgetful, one_leader_per_term)
    assert replayed.run.trace.digest() == first.run.trace.digest()
    assert "\n" not in first.line()
    first.save(tmp_path / "failure.json")
    assert Counterexample.load(tmp_path / "failure.json", Forgetful, one_leader_per_term).answer == first.answer


@pytest.mark.slow
def test_a_safety_violation_shrinks_to_a_minimal_interleaving() -> None:
    result = first_failure(Forgetful, one_leader_per_term, fault_trials(100))
    assert result.trial is not None
    rules = ShrinkRules(min_nodes=1, interleavings=True)
    shrunk = Counterexample.of(result.trial, Forgetful, one_leader_per_term, safety=True, rules=rules)
    steps = shrunk.schedule.split()
    assert {"crash", "restart"} <= {step.rpartition(".")[2] for step in steps}
    assert len(steps) <= 14
    assert sum(not line.endswith(" starts") for line in shrunk.text().splitlines()) <= 25
    replayed = replay(Forgetful, shrunk.schedule, n=3)
    assert replayed.trace.digest() == shrunk.run.trace.digest()


def test_the_report_is_short_and_includes_the_statement_steps_replay_code_and_hint() -> None:
    trial = Trial(n=1, workload=(("ada", (Call("n1", Add(10)),)),))
    text = Counterexample.of(trial, Counter, adds_up).text()
    assert "✗ Violated: The node's total is the sum of what was added." in text
    assert "ada → n1   Add(amount=10)" in text
    assert "; Counterexample.replay(" in text.partition("Replay:  ")[2]
    assert "Hint:  What does the node do with an amount of 10?" in text
    assert len(text.splitlines()) <= 25


@pytest.mark.parametrize(("total", "verdict"), [(1, Verdict.HOLDS), (2, Verdict.BROKEN)])
def test_a_check_that_a_message_was_sent_holds_only_if_one_was(total: int, verdict: Verdict) -> None:
    trial = Trial(n=1, workload=(("ada", (Call("n1", Add(1)),)),))
    assert first_failure(Counter, lambda run: bool(run.sent(Sum, total=total)), [trial]).verdict is verdict


def test_testing_whether_messages_were_sent_consumes_none_of_them() -> None:
    trial = Trial(n=1, workload=(("ada", (Call("n1", Add(1)), Call("n1", Add(2)))),))
    replies = trial.run(Counter).sent(Sum)
    assert [bool(replies), bool(replies)] == [True, True]
    assert next(replies).body == Sum(1)
    assert replies
    assert next(replies).body == Sum(3)
    assert not replies


def test_each_loop_over_the_sent_messages_sees_all_of_them() -> None:
    trial = Trial(n=1, workload=(("ada", (Call("n1", Add(1)), Call("n1", Add(2)))),))
    replies = trial.run(Counter).sent(Sum)
    pairs = [(first.body, second.body) for first in replies for second in replies]
    assert pairs == [(Sum(1), Sum(1)), (Sum(1), Sum(3)), (Sum(3), Sum(1)), (Sum(3), Sum(3))]
    assert replies
    assert next(replies).body == Sum(1)
    assert [reply.body for reply in replies] == [Sum(3)]


def test_an_invalid_replay_line_is_rejected() -> None:
    with pytest.raises(Mistake, match="is not a valid trial for these nodes"):
        trial_from("hello", Counter)


class Again(Message):
    """An adaptive request that adds the total from the client's last reply."""

    def informed(self, earlier: Sequence[tuple[object, Sum | None]]) -> Message:
        return Add(earlier[-1][1].total) if earlier and earlier[-1][1] else Add(0)


def test_a_workload_can_be_a_dict_of_call_lists() -> None:
    calls = [Call("n1", Add(1)), Call("n1", Add(2))]
    trial = Trial(1, workload={"ada": calls})
    assert trial == Trial(1, workload=(("ada", tuple(calls)),))
    assert trial.operations == 2
    with pytest.raises(Mistake, match="The calls of ada must be a list, not a generator"):
        Trial(1, workload={"ada": (call for call in calls)})


def test_a_request_can_depend_on_the_earlier_replies_to_its_client() -> None:
    trial = Trial(1, workload=(("ada", (Call("n1", Add(3)), Call("n1", Again()), Call("n1", Again()))),))
    replies = [operation.reply for operation in trial.run(Counter).history]
    assert replies == [Sum(3), Sum(6), Sum(12)]


def test_a_fault_can_affect_a_single_link() -> None:
    steps = (FaultEvent(0.0, "one link", ("ada", "n1", ("loss", 1.0)), 1), FaultEvent(0.3, "mend", (), 1))
    calls = (Call("n1", Add(1), timeout=0.1, after=0.1), Call("n1", Add(2), after=0.5))
    run = Trial(1, workload=(("ada", calls), ("bob", calls)), faults=FaultSchedule(steps, 1.0)).run(Counter)
    assert [operation.outcome for operation in run.history.of("ada")] == ["info", "ok"]
    assert [operation.outcome for operation in run.history.of("bob")] == ["ok", "ok"]


@check(hint="Which link is faulty?")
def no_link_faults(run: Run) -> CheckResult:
    """No link has a fault."""
    return broken("A link has a fault.") if any(event.kind == "link" for event in run.trace) else holds()


def test_shrinking_removes_the_link_faults_of_a_removed_node() -> None:
    faults = [("n1", "n2", ("loss", 1.0)), ("n2", "n3", ("loss", 1.0))]
    steps = tuple(FaultEvent(0.0, "one link", fault, number) for number, fault in enumerate(faults, start=1))
    trial = Trial(3, faults=FaultSchedule(steps, 0.5))
    shrunk = Counterexample.of(trial, Counter, no_link_faults, rules=ShrinkRules(min_nodes=1)).trial
    assert (shrunk.n, shrunk.faults.steps) == (2, steps[:1])


CRASH = FaultSchedule((FaultEvent(0.1, "crash", ("n1",), 1),), 1.0)
PAUSE = FaultSchedule((FaultEvent(0.1, "pause", ("n1",), 1),), 1.0)


def test_replace_changes_the_fault_schedule_only_if_asked() -> None:
    trial = Trial(1, 0, 1.0, (), CRASH)
    assert replace(trial, faults=PAUSE) == Trial(1, faults=PAUSE)
    assert replace(trial, faults=NO_FAULTS) == Trial(1)
    assert replace(trial, seed=7) == Trial(1, seed=7, faults=CRASH)


def test_an_analysis_is_shared_only_by_calls_with_the_same_run_and_arguments() -> None:
    def events(run: Run, kind: str = "start") -> list[str]:
        return [event.id for event in run.trace if event.kind == kind]

    run = Trial(1, faults=CRASH).run(Counter)
    assert run.analysis(events) is run.analysis(events)
    assert run.analysis(events, "crash") == run.analysis(events, kind="crash") != run.analysis(events)
    assert replace(run, trace=run.trace.with_events([])).analysis(events) == []


def test_a_simulated_run_can_be_told_from_one_without_crash_sites() -> None:
    run = Trial(3).run(Election)
    assert run.is_simulated
    assert not replace(run, crash_sites={}).is_simulated
