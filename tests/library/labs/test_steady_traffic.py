"""A trial that is merely too long for steady traffic is abandoned, whereas a storm costs points."""

from dataclasses import replace

import pytest
from short_checks import final_result

from ds101 import Message, Node, Timer, on
from ds101.checks.result import broken, holds
from ds101.labs import Property
from ds101.labs.specification import Effort
from ds101.labs.stages import SimulationStage, simulation
from ds101.labs.stages.crash_results import BOUNDED_TRAFFIC, MESSAGE_LIMIT, NO_FLOOD, explain_crash
from ds101.labs.stages.evaluator import StageEvaluator
from ds101.labs.stages.limits.event_limits import RunTooLongError
from ds101.labs.stages.trial_runner import MAX_TOO_LONG
from ds101.trials import Trial
from ds101.verdict import Verdict

SHORT, LONG = Trial(3, seconds=1.0), Trial(3, seconds=1000.0)
STAGE = SimulationStage("rounds", nodes=lambda parts: parts["Node"], trials=lambda random, size: ())


class Round(Timer):
    number: int = 0


class Pull(Message):
    padding: str = ""


class Answer(Message):
    pass


class AsksEveryPeer(Node):
    def start(self):
        self.rounds = self.answers = 0
        self.set_timer(Round(), after=0.1)

    @on(Round)
    def begin_round(self, timer):
        self.rounds += 1
        self.ask()
        self.set_timer(timer, after=0.1)

    def ask(self):
        self.broadcast(Pull())

    @on(Pull)
    def answer(self, pull, peer):
        self.send(peer, Answer())

    @on(Answer)
    def hear(self, answer, peer):
        self.answers += 1


class StartsLate(AsksEveryPeer):
    def ask(self):
        if self.now() > 50:
            super().ask()


class SpeedsUpOnce(AsksEveryPeer):
    def ask(self):
        for _ in range(1 if self.now() < 8 else 8):
            super().ask()


class HasOneLongExchange(AsksEveryPeer):
    def hear(self, answer, peer):
        if self.rounds == 150 and self.answers < 30:
            self.answers += 1
            self.send(peer, Pull())


class SendsLargeStates(AsksEveryPeer):
    def ask(self):
        self.broadcast(Pull("x" * 1000))


class NeverStopsAnswering(AsksEveryPeer):
    def hear(self, answer, peer):
        self.send(peer, Pull())


class StartsAnsweringLate(AsksEveryPeer):
    def hear(self, answer, peer):
        if self.now() > 10:
            self.send(peer, Pull())


class StartsMultiplyingLate(AsksEveryPeer):
    def hear(self, answer, peer):
        if self.now() > 10:
            self.ask()


class ResendsEverything(AsksEveryPeer):
    def ask(self):
        for _ in range(self.rounds):
            super().ask()


class AsksForEachAnswer(AsksEveryPeer):
    def ask(self):
        for _ in range(self.answers + 1):
            super().ask()


class LeaksTimers(AsksEveryPeer):
    def hear(self, answer, peer):
        self.answers += 1
        self.set_timer(Round(self.answers), after=0.1)


class SendsGrowingStates(AsksEveryPeer):
    def ask(self):
        self.broadcast(Pull("x" * 100 * self.rounds))


@pytest.fixture(autouse=True)
def low_limits(monkeypatch):
    monkeypatch.setattr(simulation, "MAX_EVENTS", 15_000)
    monkeypatch.setattr(simulation, "MAX_BYTES", 1_000_000)


@pytest.mark.parametrize("node", [AsksEveryPeer, StartsLate, SpeedsUpOnce, HasOneLongExchange, SendsLargeStates])
def test_a_long_trial_with_steady_traffic_is_abandoned(node):
    run = STAGE.run(node, LONG)
    assert isinstance(run.error, RunTooLongError), run.error
    assert STAGE.abandons(LONG, run)


@pytest.mark.parametrize(
    ("node", "rule"),
    [
        (NeverStopsAnswering, NO_FLOOD),
        (StartsAnsweringLate, NO_FLOOD),
        (StartsMultiplyingLate, NO_FLOOD),
        (ResendsEverything, NO_FLOOD),
        (AsksForEachAnswer, NO_FLOOD),
        (LeaksTimers, NO_FLOOD),
        (SendsGrowingStates, BOUNDED_TRAFFIC),
    ],
)
def test_traffic_that_grows_or_never_ends_breaks_a_rule(node, rule):
    run = STAGE.run(node, LONG)
    assert explain_crash(run.error).rule is rule
    assert not STAGE.abandons(LONG, run)


def result_of(trials, check=lambda run: holds(), node=AsksEveryPeer, **options):
    """Check a property of steady traffic in one stage for each list of trials."""
    stages = [
        replace(STAGE, name=str(number), trials=lambda random, size, own=own: iter(own), **options)
        for number, own in enumerate(trials)
    ]
    prop = Property("lab49", "anything", "It holds.", 1, "", ("Node",), check, data={"stages": stages})
    return final_result(StageEvaluator({"Node": node}, [prop], Effort()).judge(prop))


def test_the_other_trials_decide():
    result = result_of([[LONG, SHORT], [SHORT]])
    assert result.verdict is Verdict.HOLDS
    assert "1 trial abandoned" in result.headline
    assert result_of([[LONG, SHORT]], lambda run: broken("It has a bug.")).headline == "It has a bug."


def test_a_stage_whose_trials_are_mostly_abandoned_prevents_a_pass_however_many_others_hold():
    result = result_of([[LONG, LONG, SHORT], [SHORT] * 9])
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.headline.startswith("2 of 3 trials (rounds) could not be checked. Steady traffic reached the limit")


@pytest.mark.slow
def test_a_stage_gives_up_if_nearly_all_of_its_trials_are_too_long():
    result = result_of([[LONG] * MAX_TOO_LONG + [SHORT] * 20])
    assert result.headline.startswith("30 of 30 trials (rounds) could not be checked.")


@pytest.fixture
def long_trials_are_large(monkeypatch):
    monkeypatch.setattr(SimulationStage, "may_abandon", lambda _, trial: trial.seconds == LONG.seconds)


@pytest.mark.slow
@pytest.mark.usefixtures("long_trials_are_large")
@pytest.mark.parametrize(
    ("node", "limits_traffic", "verdict"),
    [
        (AsksEveryPeer, False, Verdict.HOLDS),
        (ResendsEverything, False, Verdict.HOLDS),
        (SendsGrowingStates, False, Verdict.HOLDS),
        (SendsGrowingStates, True, Verdict.HOLDS),
        (AsksEveryPeer, True, Verdict.INCONCLUSIVE),
        (StartsAnsweringLate, False, Verdict.INCONCLUSIVE),
        (StartsMultiplyingLate, False, Verdict.INCONCLUSIVE),
    ],
)
def test_one_large_trial_may_be_abandoned_only_for_traffic_that_the_task_allows(node, limits_traffic, verdict):
    assert result_of([[SHORT, LONG, SHORT]], node=node, limits_traffic=limits_traffic).verdict is verdict


def test_large_trials_get_the_usual_limit_on_bytes_if_the_stage_needs_them(monkeypatch):
    monkeypatch.setattr(SimulationStage, "_is_large", lambda *_: True)
    monkeypatch.setattr(simulation, "MAX_BYTES_IN_LARGE_TRIAL", 1_000)
    result = result_of([[SHORT] * 5], node=SendsLargeStates)
    assert result.verdict is Verdict.HOLDS
    assert "2 trials abandoned" in result.headline


def test_a_violation_before_the_limit_prevents_a_pass():
    def stays_small(run):
        return holds() if run.states["n1"]["rounds"] < 50 else broken("The state keeps growing.")

    result = result_of([[SHORT, LONG, SHORT]], stays_small)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.headline.endswith("The part that ran appears to violate this property.")


def test_steady_traffic_costs_points_if_the_task_states_a_limit():
    result = result_of([[SHORT, SHORT, LONG]], limits_traffic=True)
    assert result.rule is MESSAGE_LIMIT
    assert "`Pull`" in result.headline
    assert "multipl" not in result.headline
