"""A pass states what it exercised, and trials that tested nothing are inconclusive."""

from dataclasses import replace
from random import Random

import pytest

from ds101 import Call, Message, Node, Timer, Verdict, on
from ds101.checks.result import holds, inconclusive
from ds101.errors import Inconclusive
from ds101.trials import Counterexample, FullTrials, System, Trial, TrialGenerator, first_failure
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule
from ds101.trials.fault_types import CRASH, LOSS, PARTITION, FaultType, message_loss


class Put(Message):
    pass


class Copy(Message):
    pass


class Done(Message):
    pass


class Tick(Timer):
    pass


class Echo(Node):
    @on(Put)
    def put(self, request, client):
        self.send(client, Done())


class Replica(Node):
    @on(Put)
    def put(self, request, client):
        self.storage["value"] = 1
        self.broadcast(Copy())
        self.send(client, Done())

    @on(Copy)
    def copy(self, message, sender):
        pass


class Mute(Node):
    @on(Put)
    def put(self, request, client):
        pass


class Sink(Node):
    def start(self):
        self.count = 0

    @on(Put)
    def put(self, request, client):
        self.count += 1


class Waiter(Sink):
    @on(Put)
    def put(self, request, client):
        self.count += 1
        if self.count < 0:
            self.send(client, Done())


class Ticker(Node):
    def start(self):
        self.set_timer(Tick(), 0.4)

    @on(Tick)
    def tick(self, timer):
        self.start()


def always(run):
    return True


def counts_are_small(run):
    return all(state["count"] < 100 for state in run.states.values())


def generated(count=12, source=TrialGenerator, **options):
    defaults = {"nodes": 2, "unit": 0.1, "operations": [lambda turn: Put()], "max_operations": 8, "max_outage": 5}
    return source(lambda random: System(**defaults | options), count)(Random(1))


def with_events(*events, calls=3):
    workload = {"ada": [Call("n1", Put(), timeout=0.05, after=0.1)] * calls}
    return Trial(2, workload=workload, faults=FaultSchedule(tuple(FaultEvent(*event) for event in events), 1.0))


def test_a_pass_counts_the_operations_and_the_faults_that_occurred():
    trial = with_events(
        (0.0, "drop", ("Copy", "n1", "n2", 1)),
        (0.15, "crash during", ("n1", "Put", 1), 1),
        (0.27, "restart", ("n1",), 1),
        (0.5, "crash", ("n2",), 2),
        (0.6, "crash", ("n2",), 3),  # The node is already down.
        (7.0, "pause", ("n1",), 4),  # The trial has already ended.
    )
    found = first_failure(Replica, always, [trial, trial])
    assert found.evidence.faults == {"crash": 2, "mid-handler crash": 2, "targeted drop": 2}
    assert repr(found) == (
        "<holds after 2 trials: 4 of 6 operations completed; 2 crashes, 2 mid-handler crashes and 2 targeted drops "
        "injected, but no pause; no trial abandoned or inconclusive>"
    )


def test_the_evidence_of_generated_trials_agrees_with_their_runs():
    runs = []
    found = first_failure(Replica, lambda run: not runs.append(run), generated(faults=[CRASH], crashable=["n1"]))
    crashes = [event for run in runs for event in run.trace if event.kind == "crash"]
    assert found
    assert set(found.evidence.faults) == {"crash", "mid-handler crash"}
    assert sum(found.evidence.faults.values()) == len(crashes)
    assert found.evidence.completed == sum(len(run.history.waits) for run in runs)


@pytest.mark.parametrize(
    ("nodes", "check", "trials", "reason"),
    [
        (Echo, always, list, "There were no trials"),
        (Mute, always, generated, "no call completed"),
        (Mute, lambda run: bool(run.states), generated, "no call completed"),
        (Sink, counts_are_small, generated, "no call completed"),
        (Sink, lambda run: not run.sent(Done), generated, "no call completed"),
        (Waiter, counts_are_small, generated, "no call completed"),
        (Echo, always, lambda: [Trial(2)], "No handler ran"),
        (Echo, always, lambda: generated(operations=[], faults=[CRASH]), "No handler ran"),
        (Echo, always, lambda: generated(faults=[CRASH], max_faults=0), "no crash occurred"),
        (Echo, always, lambda: generated(nodes=1, faults=[PARTITION]), "no partition occurred"),
        (Echo, always, lambda: generated(faults=[message_loss(Copy)]), "no targeted drop occurred"),
        (Echo, always, lambda: generated(faults=[FaultType(lambda *_: ())]), "no fault occurred"),
        (Echo, always, lambda: generated(faults=[LOSS, PARTITION]), "No link fault or partition affected a message"),
        (Replica, always, lambda: list(generated(crashable=["n1"])), "no mid-handler crash occurred"),
        (Replica, always, lambda: generated(2, FullTrials, crashable=["n1"]), "no mid-handler crash occurred"),
        (Echo, always, lambda: [with_events((0.0, "crash before", ("n2", "Put")))], "no mid-handler crash occurred"),
        (Echo, always, lambda: [with_events((9.0, "crash", ("n2",)))], "no crash occurred"),
    ],
)
def test_trials_that_tested_nothing_are_inconclusive_and_say_why(nodes, check, trials, reason):
    found = first_failure(nodes, check, trials())
    assert reason in repr(found)
    with pytest.raises(Inconclusive, match=reason):
        bool(found)


@pytest.mark.parametrize(
    ("nodes", "check", "trials", "evidence"),
    [
        (Ticker, always, lambda: [Trial(1)], "no operations, 2 events; no faults injected"),
        (Replica, always, lambda: generated(faults=[LOSS]), "link faults injected; no trial"),
        (Echo, always, lambda: generated(nodes=1, faults=[CRASH, PARTITION]), "injected, but no partition"),
        (Echo, always, lambda: generated(faults=[CRASH, LOSS]), "no link fault affected a message"),
    ],
)
def test_trials_that_tested_something_hold_and_state_what_they_left_out(nodes, check, trials, evidence):
    found = first_failure(nodes, check, trials())
    assert found
    assert evidence in repr(found)


def test_an_inconclusive_trial_is_set_aside_only_if_it_had_nothing_to_check():
    def needs_three_replies(run):
        return holds() if len(run.history.waits) == 3 else inconclusive("Too few replies.")

    def needs_to_see_three_replies(run):
        return replace(needs_three_replies(run), unseen=True)

    full, short, empty = with_events(), with_events(calls=1), with_events((0.0, "crash", ("n1",)))
    found = first_failure(Echo, needs_three_replies, [empty, full])
    assert found
    assert repr(found).endswith("; 1 trial inconclusive>")
    assert first_failure(Echo, needs_three_replies, [short, full]).verdict is Verdict.INCONCLUSIVE
    assert first_failure(Echo, needs_to_see_three_replies, [short, full])
    assert first_failure(Echo, needs_to_see_three_replies, [short]).verdict is Verdict.INCONCLUSIVE


def test_a_message_storm_in_one_trial_makes_the_search_inconclusive(monkeypatch):
    monkeypatch.setattr("ds101.trials.trial.MAX_EVENTS", 100)
    found = first_failure(Ticker, always, [Trial(1), Trial(1, seconds=100.0), Trial(1)])
    assert (found.verdict, found.evidence.abandoned, found.evidence.exceptions) == (Verdict.INCONCLUSIVE, 1, 0)


def test_a_failing_trial_without_faults_can_pass_as_a_regression_test():
    trial = first_failure(Echo, lambda run: False, generated(faults=[CRASH])).trial
    assert not trial.faults.steps
    assert first_failure(Echo, always, [trial])


def test_a_replay_that_passes_states_its_evidence():
    replayed = Counterexample.replay(with_events().line(), Echo, always)
    assert replayed.evidence.completed == 3
    assert "3 of 3 operations completed" in replayed.text()
    assert replayed.explain()
    unanswered = Counterexample.replay(with_events().line(), Waiter, always)
    assert (bool(unanswered), unanswered.explain().verdict) == (False, Verdict.INCONCLUSIVE)
