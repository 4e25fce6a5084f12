"""A check waits in full for only a few stalls, and reports the beginning of that wait, even at a limit on traffic."""

from dataclasses import replace

import pytest
from short_checks import final_result

from ds101 import Message, Node, Timer, on
from ds101.checks.result import broken, holds
from ds101.labs.specification import Effort, Property
from ds101.labs.stages import SimulationStage, simulation
from ds101.labs.stages.crash_results import TRAFFIC_RULES
from ds101.labs.stages.evaluator import StageEvaluator
from ds101.labs.stages.explanations import long_waits
from ds101.labs.stages.student_nodes import configured, with_settings
from ds101.trials import Trial
from ds101.trials.adversary.availability import available
from ds101.trials.scripts.script import Insist, Script, Send
from ds101.verdict import Verdict


class Read(Message):
    pass


class Reply(Message):
    pass


class Prepare(Message):
    ballot: int


class RetryDue(Timer):
    pass


class Retries(Node):
    PERIOD = 0.2

    def start(self):
        self.ballot = 0
        self.set_timer(RetryDue(), after=self.PERIOD)

    @on(RetryDue)
    def retry(self, timer):
        self.ballot += 1
        self.broadcast(Prepare(self.ballot))
        self.set_timer(timer, after=self.PERIOD)

    @on(Prepare, Read, Reply)
    def ignore(self, message, sender):
        pass


class RetriesOften(Retries):
    PERIOD = 0.05


class RepliesLate(RetriesOften):
    """It serves the first client after a while, so the second one has hardly waited when the limit is reached."""

    def ignore(self, message, sender):
        if isinstance(message, Read) and sender.startswith("c1") and self.now() > 10:
            self.send(sender, Reply())


STEPS = (Send("n1", "c1", 1, Read()), Send("n1", "c2", 1, Read()), Insist(60.0, ("n1", "n2", "n3"), ("c1", "c2")))
TRIAL = Trial(3, 1, seconds=0.0, script=Script(("Reply",), 0.1, STEPS))
STAGE = SimulationStage(
    "adversary", lambda parts: parts["Node"], lambda *_: iter([TRIAL]), abandons_scripts=False, limits_traffic=True
)
SAFETY = Property("lab49", "safety", "It is safe.", 1, "", ("Node",), lambda _: holds(), data={"stages": [STAGE]})
LIVENESS = replace(SAFETY, title="liveness", check=available, data={"stages": [STAGE], "liveness": True})


@pytest.fixture(autouse=True)
def small_limits(monkeypatch):
    monkeypatch.setattr(simulation, "MAX_EVENTS", 6_000)
    monkeypatch.setattr(long_waits, "WATCHED_STEPS", 300)


def evaluator_of(node):
    return StageEvaluator({"Node": node}, [SAFETY, LIVENESS], Effort())


def test_the_state_changes_are_recorded_only_until_the_wait_has_repeated_itself():
    evaluator = evaluator_of(Retries)
    explained = evaluator.explain(LIVENESS, final_result(evaluator.judge(LIVENESS)))
    for result in (explained, evaluator.replay(LIVENESS, explained.replay)):
        assert "still waiting for a reply to Read() after 6" in result.headline
        changes = [event.at for event in result.trace.whole if event.kind == "change"]
        assert 5 < max(changes) < 10


def test_a_stall_that_reaches_the_limit_on_traffic_is_reported_as_a_stall_and_still_fails_every_property():
    evaluator = evaluator_of(RetriesOften)
    assert final_result(evaluator.judge(SAFETY)).rule in TRAFFIC_RULES
    assert evaluator.earliest(SAFETY) is LIVENESS
    explained = evaluator.explain(LIVENESS, final_result(evaluator.judge(LIVENESS)))
    for result in (explained, evaluator.replay(LIVENESS, explained.replay)):
        assert result.verdict is Verdict.BROKEN
        assert result.rule not in TRAFFIC_RULES
        assert result.headline.startswith("A client was still waiting for a reply to Read()")
        assert "limit on traffic" in result.headline


def test_a_wait_that_ended_with_a_reply_is_not_blamed_for_the_traffic():
    evaluator = evaluator_of(RepliesLate)
    assert final_result(evaluator.judge(SAFETY)).rule in TRAFFIC_RULES
    assert evaluator.earliest(SAFETY) is SAFETY


class Chosen(Retries):
    """It replies to the trial's reads after the number of seconds that the trial sets, or never."""

    DELAY = None

    def ignore(self, message, sender):
        if isinstance(message, Read) and self.DELAY is not None and self.now() > self.DELAY:
            self.send(sender, Reply())


def never_replies_late(run):
    return broken("A late reply is wrong.") if any(sent.event.at > 5 for sent in run.sent(Reply)) else holds()


def waits_of(delays, order=1, check=lambda _: holds(), **options):
    """Return the deadlines of a stage whose trials have these delays, and the verdicts on safety and liveness."""
    deadlines = []

    def direct(player):
        for step in STEPS:
            player.perform(step)
        deadlines.append(player.performed[-1].seconds)

    def trials(*_):
        for delay in delays:
            yield replace(TRIAL, script=Script(("Reply",), 0.1, director=direct), settings=(("DELAY", delay),))

    nodes = configured(lambda parts, settings: with_settings(parts["Node"], **settings))
    stage = replace(STAGE, nodes=nodes, trials=trials, **options)
    safety = replace(SAFETY, check=check, data={"stages": [stage]})
    liveness = replace(LIVENESS, data={"stages": [stage], "liveness": True})
    evaluator = StageEvaluator({"Node": Chosen}, [safety, liveness], Effort())
    verdicts = {prop.title: final_result(evaluator.judge(prop)).verdict for prop in (safety, liveness)[::order]}
    return deadlines, verdicts["safety"], verdicts["liveness"]


@pytest.mark.slow
@pytest.mark.parametrize("order", [1, -1])
@pytest.mark.parametrize(
    ("delays", "deadlines", "liveness"),
    [
        ([None] * 5, [60, 60, 3.75, 60, 3.75], Verdict.BROKEN),
        ([None, None, 0, None], [60, 60, 3.75, 3.75], Verdict.BROKEN),
        ([None, None, 10, 10, 10], [60, 60, 3.75, 60, 60], Verdict.BROKEN),
        ([10] * 3, [60] * 3, Verdict.HOLDS),
    ],
)
def test_waits_are_shortened_only_while_full_ones_are_in_vain_in_any_order_of_properties(
    delays, deadlines, liveness, order
):
    assert waits_of(delays, order) == (deadlines, Verdict.HOLDS, liveness)


def test_a_stall_does_not_hide_the_wrong_replies_of_a_slow_solution():
    assert waits_of([None, None, None, 10], check=never_replies_late)[1] is Verdict.BROKEN


def test_a_stall_that_gets_its_trial_abandoned_is_no_pass(monkeypatch):
    monkeypatch.setattr(Chosen, "PERIOD", RetriesOften.PERIOD)
    verdicts = waits_of([0, None, 0], abandons_scripts=True, limits_traffic=False)[1:]
    assert verdicts == (Verdict.HOLDS, Verdict.INCONCLUSIVE)
