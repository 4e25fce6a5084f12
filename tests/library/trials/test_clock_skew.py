"""`CLOCK_SKEW` finds code that trusts its clock, and leaves timers and the end of a trial undisturbed."""

from dataclasses import replace
from random import Random

import pytest

from ds101 import Call, Message, Node, Timer, on
from ds101.trials import Counterexample, System, TrialGenerator, first_failure
from ds101.trials.fault_types import CLOCK_SKEW, CRASH, PAUSE
from ds101.trials.trial import trial_from


class Stamp(Message):
    pass


class Stamped(Message):
    time: float


class Tick(Timer):
    pass


class Stamper(Node):
    @on(Stamp)
    def stamp(self, _, client):
        self.send(client, Stamped(self.now()))


class Ticker(Stamper):
    def start(self):
        self.set_timer(Tick(), 0.7)

    @on(Tick)
    def tick(self, _):
        self.start()


SYSTEM = System(nodes=1, unit=1, operations=[lambda _: Stamp()], faults=[CLOCK_SKEW], max_operations=20, max_outage=20)


def never_goes_back(run):
    times = [sent.body.time for sent in run.sent(Stamped)]
    return times == sorted(times)


def trials(**changes):
    return TrialGenerator(lambda _: replace(SYSTEM, **changes), 40)(Random(1))


@pytest.mark.parametrize("safety", [False, True])
def test_a_failure_shrinks_to_one_skew_with_its_end_and_can_be_replayed(safety):
    failure = first_failure(Stamper, never_goes_back, SYSTEM)
    trial = Counterexample.of(failure.trial, Stamper, never_goes_back, safety=safety).trial
    _, end = trial.faults.steps
    assert end.arguments == ("n1", ("offset", 0.0))
    replayed = trial_from(trial.line(), Stamper).run(Stamper)
    assert len(replayed.history) == 2
    assert not never_goes_back(replayed)


def test_every_clock_shows_true_time_in_the_audit():
    for trial in trials(faults=[CLOCK_SKEW, CRASH, PAUSE], settle=1, audit={"audit": [Call("n1", Stamp())]}):
        *_, last = trial.run(Stamper).trace.filter(kinds=["send"])
        assert last.body["time"] == pytest.approx(last.at)


def test_timers_are_not_affected_even_during_a_pause_or_a_crash():
    def firings(trial):
        return [event.at for event in trial.run(Ticker).trace if event.kind == "fire"]

    for trial in trials(faults=[CLOCK_SKEW, CRASH, PAUSE]):
        others = tuple(step for step in trial.faults.steps if step.verb != "skew")
        assert firings(trial) == pytest.approx(firings(replace(trial, faults=replace(trial.faults, steps=others))))


def test_only_the_chosen_clocks_jump_and_in_both_directions():
    steps = [step for trial in trials(nodes=3, faults=[CLOCK_SKEW.among("n2")]) for step in trial.faults.steps]
    assert {step.arguments[0] for step in steps} == {"n2"}
    offsets = [dict(step.arguments[1:])["offset"] for step in steps]
    assert min(offsets) < 0 < max(offsets)
