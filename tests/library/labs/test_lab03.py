"""The checks of lab 3 on handwritten runs, and the lab's pictures."""

import pytest

from autograder.mutants import reference
from ds101.labs.lab03 import LAB, detection_times, false_alarm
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


def verdict(title, part, faults):
    schedule = FaultSchedule(tuple(faults), faults[-1].at)
    run = Trial(3, faults=schedule, settings=SETTINGS, settle=2.0).run(part, watch=False)
    assert run.error is None
    return LAB.property(title).check(run).verdict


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
