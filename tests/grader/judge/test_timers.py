"""How the judge grades timers: those that poll, those that multiply, and those that are confirmed on the clock."""

from contextlib import suppress
from threading import Event

import pytest
from pollers import DOUBLING, every, with_timer
from short_checks import limit_shrinking
from single_question import judge_part

from autograder.judge.errors import ProtocolError
from autograder.judge.time_limit import OutOfTime, time_limit
from autograder.mutants import listed
from ds101.labs.stages.limits.event_limits import LabLimits

pytestmark = [pytest.mark.extended, pytest.mark.sandbox, pytest.mark.cluster, pytest.mark.needs("bubblewrap")]


def graded(handler):
    return judge_part("lab03", with_timer("lab03", "AdaptiveDetector", handler), 5)


def test_a_check_is_held_if_its_time_runs_out_while_it_polls(monkeypatch):
    def expire(*_):
        raise OutOfTime

    # A limit in seconds would expire at a point that depends on the machine.
    monkeypatch.setattr(LabLimits, "check_events", expire)
    grade = graded(every(0.001))
    assert grade.points is None
    assert not grade.retryable
    assert "because the timer `Poll` fires about every 1 ms" in grade.reason


def test_an_error_that_follows_the_time_limit_counts_as_a_timeout():
    def interrupted_request():
        with suppress(OutOfTime):  # A simulated node catches every exception of its handler.
            Event().wait(60)
        raise ProtocolError("the reply does not match the request")

    with pytest.raises(OutOfTime), time_limit(0.1):
        interrupted_request()


def test_timers_that_multiply_get_a_final_zero(few_fresh_processes, monkeypatch):
    monkeypatch.setattr("ds101.labs.stages.simulation.MAX_EVENTS", 4_000)
    limit_shrinking(monkeypatch)
    grade = graded(DOUBLING)
    assert (grade.points, grade.reason) == (0, "")
    assert "keep multiplying" in grade.text


def test_a_lock_service_that_confirms_an_expiry_on_its_clock_gets_full_points(grade_parts):
    grant = "        self.send(client, Granted("
    expiry = "        self.next_turn()\n\n    def next_turn"
    edits = {
        grant: f"        self.deadline = self.now() + self.LEASE\n{grant}",
        expiry: f'        if self.holder == "unknown" or self.now() > self.deadline:\n    {expiry}',
    }
    parts = {part.__name__: part for part in listed("lab06", "confirms the expiry", edits).parts()}
    grade = grade_parts("lab06", parts["LockService"], few_trials=True)
    assert grade.points == grade.max_points, grade.text
