"""The checks of lab 3 on handwritten runs, and the lab's pictures."""

from math import ceil

import pytest

from autograder.mutants import correct_solutions, parts_of, reference
from ds101 import Message, on
from ds101.labs.lab03 import LAB, Detector, Heartbeat, Round, detection_times, false_alarm
from ds101.labs.lab03.ladder import FIXED_LADDER
from ds101.labs.lab03.properties import CRASH_DETECTED
from ds101.labs.ladders.climb import climb, climbs_for
from ds101.labs.specification import Effort
from ds101.labs.stages.student_nodes import with_settings
from ds101.trials import Trial
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.verdict import Verdict

FixedDetector, AdaptiveDetector, Prober, Swim = reference("lab03")
SETTINGS = {"PERIOD": 0.1, "TIMEOUT": 0.3, "HELPERS": 2}
PAUSES = [
    step for number in (1, 2, 3) for step in begin_and_end(2 * number, 2 * number + 1, "pause", "n2", number=number)
]


def result_of(title, part, faults, n=3):
    schedule = FaultSchedule(tuple(faults), faults[-1].at)
    run = Trial(n, faults=schedule, settings=SETTINGS, settle=2.0).run(part, watch=False)
    assert run.error is None
    return LAB.property(title).check(run)


def verdict(title, part, faults, n=3):
    return result_of(title, part, faults, n).verdict


def pinging_at_start(name):
    """Return a part of the design whose `start` sends the first Ping."""
    return LAB.parts_among(parts_of("lab03", correct_solutions("lab03")["alternative 1"], "alternative 1"))[name]


def restarts_together(*nodes):
    crashes = [FaultEvent(0.25, "crash", (node,), number) for number, node in enumerate(nodes)]
    return [*crashes, *(FaultEvent(0.3, "restart", (node,), number) for number, node in enumerate(nodes))]


def counting_rounds(rounding):
    """Return a detector that suspects a peer once more rounds have begun than `rounding` makes of TIMEOUT."""

    class FixedDetector(Detector):
        def start(self):
            self.missed = dict.fromkeys(self.peers, 0)
            self.set_timer(Round(), after=self.PERIOD)

        @on(Round)
        def beat(self, timer):
            self.broadcast(Heartbeat())
            self.set_timer(timer, after=self.PERIOD)
            for peer in self.peers:
                self.missed[peer] += 1
                if self.missed[peer] > rounding(round(self.TIMEOUT / self.PERIOD, 6)):
                    self.suspect(peer)

        @on(Heartbeat)
        def hear(self, heartbeat, peer):
            self.missed[peer] = 0
            self.trust(peer)

    return FixedDetector


@pytest.mark.parametrize(("rounding", "is_early"), [(int, True), (float, True), (round, True), (ceil, False)])
def test_a_count_of_rounds_that_can_be_early_fails_task_1_and_its_step_with_every_seed(rounding, is_early):
    parts = {"FixedDetector": counting_rounds(rounding)}
    assert climb(LAB, FIXED_LADDER, parts).is_complete != is_early
    accuracy = LAB.property("accuracy")
    stage = next(stage for stage in accuracy.stages if stage.name.endswith("fractional timeouts"))
    for seed in (1, 2, 3):
        runner = stage.begin(parts, [accuracy], Effort(seed))
        list(runner.search(accuracy))
        assert bool(runner.outcomes["accuracy"].failure) == is_early


def test_the_steps_of_task_2_blame_task_1_for_an_early_count_of_rounds():
    class AdaptiveDetector(counting_rounds(float)):
        pass

    (steps,) = climbs_for(LAB, {"AdaptiveDetector": AdaptiveDetector}, [LAB.property("eventual accuracy")])
    assert steps.next_index == 0
    assert steps.prerequisite.ladder is FIXED_LADDER


@pytest.mark.parametrize(("name", "title"), [("Prober", "indirect probes"), ("Swim", "probing with news")])
def test_a_first_ping_may_be_lost_to_a_peer_that_restarts_later_at_the_same_instant(name, title):
    assert verdict(title, pinging_at_start(name), restarts_together("n1", "n2"), n=2) is not Verdict.BROKEN


def test_a_first_ping_must_reach_a_peer_that_restarted_earlier_at_the_same_instant():
    class Forgetful(pinging_at_start("Prober")):
        def start(self):
            super().start()
            self.first = set(self.waiting) if self.id == "n2" and self.now() > 0 else set()

        def receive(self, ack, sender):
            if ack.number not in self.first:
                super().receive(ack, sender)

    result = result_of("indirect probes", Forgetful, restarts_together("n1", "n2"), n=2)
    assert "n2 suspected n1, which was running and reachable directly" in result.headline


def test_a_probe_needs_no_conclusion_if_its_origin_restarts_at_the_instant_of_the_ping():
    again = begin_and_end(0.3, 0.3, "crash", "n1", number=5)
    faults = [FaultEvent(0.0, "crash", ("n2",), 4), *restarts_together("n1"), *again]
    assert verdict("indirect probes", pinging_at_start("Prober"), faults, n=5) is not Verdict.BROKEN


def test_a_restarted_prober_must_detect_a_crash_once_the_network_has_healed():
    class Optimist(Prober):
        def conclude(self, target, answered):
            self.trust(target)

    cut = begin_and_end(0.4, 0.6, "partition", ["n1"], ["n2"], number=5)
    faults = sorted([*restarts_together("n1"), FaultEvent(0.5, "crash", ("n2",), 4), *cut], key=lambda event: event.at)
    assert result_of("probe completeness", Optimist, faults, n=2).rule is CRASH_DETECTED


def test_a_long_calm_does_not_make_up_for_too_many_messages_during_a_fault():
    class Insistent(FixedDetector):
        def beat(self, timer):
            for peer in 2 * [peer for peer in self.peers if self.is_suspected(peer)]:
                self.send(peer, Heartbeat())
            super().beat(timer)

    headline = result_of("accuracy", Insistent, [*begin_and_end(8.0, 12.0, "pause", "n2")], n=2).headline
    assert "messages per round, but the limit is 2" in headline
    assert "× `Heartbeat`, sent by the timer `Round`" in headline


class Thanks(Message):
    pass


def test_the_replies_to_a_backlog_of_heartbeats_do_not_count_toward_the_limit():
    class Polite(FixedDetector):
        def hear(self, heartbeat, peer):
            self.send(peer, Thanks())
            super().hear(heartbeat, peer)

        @on(Thanks)
        def ignore(self, thanks, peer):
            pass

    assert verdict("accuracy", Polite, [*begin_and_end(1.0, 7.0, "pause", "n2")], n=2) is Verdict.HOLDS


@pytest.mark.parametrize(
    ("title", "timeout", "expected"),
    [
        ("accuracy", 0.29, Verdict.BROKEN),
        ("accuracy", 0.3, Verdict.HOLDS),
        ("completeness", 0.5, Verdict.HOLDS),
        ("completeness", 0.51, Verdict.BROKEN),
    ],
)
def test_a_suspicion_may_be_two_rounds_late_but_never_early(title, timeout, expected):
    assert verdict(title, with_settings(FixedDetector, TIMEOUT=timeout), PAUSES) is expected


@pytest.mark.parametrize(("rounds", "expected"), [(1, Verdict.HOLDS), (0.9, Verdict.BROKEN)])
def test_a_timeout_may_grow_by_as_little_as_one_round(rounds, expected):
    class Additive(AdaptiveDetector):
        def hear(self, heartbeat, peer):
            if self.is_suspected(peer):
                self.timeouts[peer] += rounds * self.PERIOD
            FixedDetector.hear(self, heartbeat, peer)

    assert verdict("eventual accuracy", Additive, PAUSES) is expected


@pytest.mark.parametrize("title", ["dissemination", "refutation", "convergence", "probing with news"])
def test_a_prober_without_news_earns_no_points_as_swim(title):
    faults = [*PAUSES, FaultEvent(8.0, "crash", ("n3",), 4)]
    assert verdict(title, Swim, faults) is Verdict.HOLDS
    assert verdict(title, Prober, faults) is not Verdict.HOLDS


def test_a_verdict_about_a_node_that_is_not_a_peer_is_explained():
    class Confused(FixedDetector):
        def start(self):
            self.suspect(self.id)

    with pytest.raises(Exception, match="suspect or trust only the nodes"):
        raise Trial(2).run(Confused).error


def test_the_pictures_show_a_helper_and_the_message_rates():
    assert "PingRequest" in repr(false_alarm())
    chart = repr(detection_times([FixedDetector, Swim], n=8))
    assert "FixedDetector: 7 messages" in chart
    assert "Swim: 2 messages" in chart
