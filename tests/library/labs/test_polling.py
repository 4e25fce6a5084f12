"""A lab's limits let a steady timer run, and still stop a storm promptly."""

from dataclasses import replace
from functools import partial
from random import Random

import pytest
from few_trials import call_with_few_trials
from pollers import every, with_timer
from stage_runs import violations_in

from ds101 import Message, Node, Simulation, Timer, on
from ds101.checking.api import show_report
from ds101.errors import MessageStorm
from ds101.labs import judge
from ds101.labs.polling import TimerUsage, measuring_timers
from ds101.labs.specification import Effort, find_lab
from ds101.labs.stages import SimulationStage, simulation
from ds101.labs.stages.crash_results import NO_FLOOD, explain_crash
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.labs.stages.limits import event_limits
from ds101.trials import Trial
from ds101.verdict import Verdict

LIMIT = 4_000
STAGE = SimulationStage("quiet", nodes=lambda parts: parts["Node"], trials=lambda random, size: ())
TRIAL = Trial(3, seconds=30.0)


class Tick(Timer):
    number: int


class Echo(Message):
    pass


class Steady(Node):
    def start(self):
        self.count = 0
        self.set_timer(Tick(0), after=0.01)

    @on(Tick)
    def tick(self, timer):
        self.set_timer(timer, after=0.01)

    def add_timer(self, after):
        self.count += 1
        self.set_timer(Tick(self.count), after=after)


class NumberedAndLogged(Steady):
    def tick(self, timer):
        self.log("Nothing is due.")
        self.add_timer((0.005, 0.015))


class ManyFromLateOn(Steady):
    def tick(self, timer):
        super().tick(timer)
        while self.now() > 28 and self.count < 20:
            self.add_timer(0.01)


class Doubling(Steady):
    def tick(self, timer):
        self.add_timer(0.01)
        self.add_timer(0.01)


class Leaking(Steady):
    def tick(self, timer):
        super().tick(timer)
        if timer.number == 0:
            self.add_timer(0.01)


class WithoutDelay(Steady):
    def tick(self, timer):
        self.add_timer(0)


class Busy(Steady):
    def tick(self, timer):
        self.add_timer(1e-6)


class LoggingInALoop(Steady):
    def tick(self, timer):
        for _ in range(LIMIT * 3 // 2):
            self.log("Still waiting.")


class Echoing(Steady):
    def start(self):
        super().start()
        self.broadcast(Echo())

    @on(Echo)
    def echo(self, message, sender):
        self.send(sender, message)


@pytest.fixture
def low_limit(monkeypatch):
    monkeypatch.setattr(simulation, "MAX_EVENTS", LIMIT)


@pytest.mark.parametrize("node", [Steady, NumberedAndLogged, ManyFromLateOn])
def test_steady_timers_do_not_count_toward_the_limit(low_limit, node):
    run = STAGE.run(node, TRIAL)
    assert run.error is None
    assert len(run.trace) > 4 * LIMIT


@pytest.mark.parametrize("node", [Doubling, Leaking, WithoutDelay, Busy, LoggingInALoop, Echoing])
def test_a_storm_is_stopped_near_the_limit(low_limit, node):
    run = STAGE.run(node, TRIAL)
    assert explain_crash(run.error).rule is NO_FLOOD
    assert len(run.trace) < 2 * LIMIT


def test_the_limit_of_an_ordinary_simulation_counts_every_event():
    with pytest.raises(MessageStorm):
        Simulation(Steady, n=3, most_events=LIMIT).wait(30)


def test_polling_does_not_get_a_trial_abandoned(low_limit, monkeypatch):
    monkeypatch.setattr(SimulationStage, "may_abandon", lambda *_: True)
    run = STAGE.run(Steady, TRIAL)
    assert run.error is None
    assert len(run.trace) > 4 * LIMIT


def simulated_stages(lab, part):
    properties = find_lab(lab).properties_of_task(part)
    return {stage.name: stage for prop in properties for stage in prop.stages if stage.kind == "simulation"}.values()


# The limit on events is the same in every lab.
@pytest.mark.in_ci("lab03")
@pytest.mark.extended
@pytest.mark.parametrize(
    ("lab", "part", "period"), [("lab03", "AdaptiveDetector", 0.05), ("lab11", "Rumor", 0.01), ("lab12", "Raft", 0.01)]
)
def test_a_solution_that_polls_passes_the_longest_trial(monkeypatch, lab, part, period):
    monkeypatch.setattr(simulation, "MAX_EVENTS", 50_000)
    trials = [(stage, trial) for stage in simulated_stages(lab, part) for trial in stage.trials(Random(1), 1)]
    stage, trial = max(trials, key=lambda pair: (pair[1].n or 1) * pair[1].seconds)
    run = stage.run(nodes_for(stage, {part: with_timer(lab, part, every(period))}), trial)
    assert len(run.trace) > simulation.MAX_EVENTS
    assert violations_in(lab, stage, run) == {}


def test_a_steady_timer_that_reaches_the_total_limit_is_inconclusive(low_limit, monkeypatch):
    monkeypatch.setattr(event_limits, "MAX_TOTAL_EVENTS", 2 * LIMIT)
    report = judge("lab03", with_timer("lab03", "FixedDetector", every(0.0002)), worlds=frozenset({"simulation"}))
    assert {result.verdict for result in report.findings.values()} == {Verdict.INCONCLUSIVE}
    assert "the timer `Poll` fires about every 0.2 ms" in report.text()


@pytest.mark.extended
def test_the_note_about_polling_appears_once_and_before_the_card(capsys, monkeypatch):
    monkeypatch.setattr("ds101.labs.stages.stage_workers.worker_count", lambda: 0)
    check = partial(show_report, only="", effort=Effort(worlds=frozenset({"simulation"})))
    call_with_few_trials(check, "lab03", with_timer("lab03", "FixedDetector", every(0.01)))
    output = " ".join(capsys.readouterr().out.split())
    assert output.startswith("This check is slow, because the timer `Poll` fires about every 10 ms.")
    assert output.count("`self.PERIOD / 10`") == 1
    assert "Task complete" in output


@pytest.mark.parametrize(("period", "has_note"), [(0.1, False), (0.2, True)])
def test_a_solution_with_the_suggested_period_gets_no_note(period, has_note):
    usage = TimerUsage()
    with measuring_timers(usage):
        STAGE.run(type("Detector", (Steady,), {"PERIOD": period}), replace(TRIAL, seconds=20.0))
    assert bool(usage.note("lab03")) == has_note


class Chatty(Steady):
    def tick(self, timer):
        self.broadcast(Echo())
        self.set_timer(timer, after=0.001)

    @on(Echo)
    def ignore(self, message, sender):
        pass


def test_a_timer_that_sends_in_a_later_run_is_no_longer_called_harmless(monkeypatch):
    monkeypatch.setattr("ds101.labs.polling.NOTICEABLE_FIRINGS", 500)
    usage = TimerUsage()
    with measuring_timers(usage):
        STAGE.run(Steady, replace(TRIAL, seconds=2.0))
        assert "costs no points" in usage.note("lab05")
        STAGE.run(Chatty, replace(TRIAL, seconds=0.3))
    assert "`Tick` sends messages about every 1 ms" in usage.note("lab05")
    assert "costs no points" not in usage.note("lab05")


def test_a_run_that_is_too_long_to_shrink_still_has_its_leads(monkeypatch):
    # The library's limit, which applies to shrinking, counts every event.
    monkeypatch.setattr("ds101.trials.trial.MAX_EVENTS", 20)
    monkeypatch.setattr("ds101.labs.stages.explanations.explain_failure.MAX_EVENTS_TO_SHRINK", 10)
    monkeypatch.setattr("ds101.debugger.analysis.SECONDS", 60)
    monkeypatch.setattr("ds101.labs.stages.investigation.similar_runs", lambda *_: iter(()))
    monkeypatch.setattr("ds101.labs.stages.investigation.other_runs", lambda *_: iter(()))
    hasty = with_timer("lab03", "FixedDetector", "self.suspect(self.peers[0])")
    report = judge("lab03", hasty, worlds=frozenset({"simulation"})).investigated()
    assert report.why_no_leads == ""
    assert report.debugger.leads


def test_a_run_that_polls_keeps_its_whole_trace():
    with event_limits.LabSimulation(Steady, n=3, most_events=LIMIT, most_bytes=1, trace_limit=LIMIT) as world:
        world.wait(30)
    assert len(world.trace) > 4 * LIMIT
    assert world.trace[0].kind == "start"
