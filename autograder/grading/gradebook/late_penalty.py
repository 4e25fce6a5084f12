"""Compute late penalties. The raw score is never changed: the penalty is stored in nbgrader's own column for it.

The due date, the extension and the penalty are written to nbgrader's gradebook, and its `AssignLatePenalties` calls
`LatePenalty`, so nbgrader's commands and formgrader show the same values. A lab that is not in `deadlines.csv` has no
penalties.
"""

import math
from contextlib import suppress
from datetime import UTC, datetime, timedelta, tzinfo
from typing import Any, NamedTuple

from nbgrader.api import SubmittedNotebook
from nbgrader.plugins import BasePlugin
from nbgrader.utils import parse_utc
from sqlalchemy.orm import object_session

from autograder.grading.course import Course
from autograder.grading.gradebook.deadlines import DeadlineRule
from autograder.grading.gradebook.extensions import matched_deadlines
from autograder.grading.gradebook.nbgrader_dates import show_dates
from autograder.grading.parsing.dates import parse_abbreviated_time, possible_times

DAY = timedelta(days=1)


def parse_timestamp(timestamp: str, zone: tzinfo | None = None) -> datetime | None:
    """Parse a submission time into a naive UTC datetime, as nbgrader stores it. Return None if it is unclear.

    The `parse_utc` function of nbgrader is not used, because it reads +0200 as 200 seconds and CEST as UTC.

    >>> parse_timestamp("2026-10-13 00:30:00 +0200"), parse_timestamp("2026-10-13 00:30:00 CEST", UTC)
    (datetime.datetime(2026, 10, 12, 22, 30), datetime.datetime(2026, 10, 12, 22, 30))

    Args:
        timestamp: The text of a `timestamp.txt`.
        zone: The zone of a time that names none, which also decides what an abbreviation such as CST means. By
            default, such a time is in UTC and abbreviations are not accepted.
    """
    try:
        moment, abbreviation = parse_abbreviated_time(timestamp)
        readings = [moment.replace(tzinfo=moment.tzinfo or zone or UTC)]
        if abbreviation and (zone is None or readings[0].tzname() != abbreviation):
            readings = possible_times(moment, abbreviation, zone) if zone and not moment.tzinfo else []
        return readings[0].astimezone(UTC).replace(tzinfo=None) if len(readings) == 1 else None
    except ValueError, OverflowError:
        return None


def timestamp_for_nbgrader(text: str) -> str:
    """Return the time to write next to a graded notebook, given the valid time of its submission.

    A plain nbgrader grades again if the submission's time seems later. It misreads most time zones, so only the same
    text is certain to give the same time.
    """
    try:
        parse_utc(text)
    except ValueError, OverflowError:  # nbgrader could not generate the feedback with this text.
        return f"{parse_timestamp(text)} UTC"
    return text


def is_time(timestamp: str) -> bool:
    """Return whether a `timestamp.txt` states a time, although its zone may be unclear."""
    with suppress(ValueError, OverflowError):
        return bool(parse_abbreviated_time(timestamp)[1] or parse_timestamp(timestamp))
    return False


def days_late(rule: DeadlineRule, moment: datetime | None) -> int:
    """Return the number of days since the end of the grace period, rounded up."""
    if moment is None:
        return 0
    late = moment.replace(tzinfo=UTC) - rule.due
    return max(0, math.ceil((late - rule.grace) / DAY)) if late > rule.grace else 0


class Charge(NamedTuple):
    """What late work costs: a percentage of its raw score, and a number of free late days."""

    percent: float = 0.0
    days: int = 0


def charge(rule: DeadlineRule, days: int, balance: int = 0) -> Charge:
    """Return the cost of work that is some `days` late, for a student who has a `balance` of free late days."""
    free = min(days, balance, rule.max_late_days)
    without, with_free = (min(rule.max_percent, charged * rule.percent) for charged in (days, days - free))
    return Charge(with_free, free if with_free < without else 0)


def lateness(rule: DeadlineRule, moment: datetime | None) -> tuple[Charge, Charge]:
    """Return a value that is equal for two times if they cost the same, whatever the student's balance."""
    days = days_late(rule, moment)
    return charge(rule, days), charge(rule, days, rule.max_late_days)


def penalty(rule: DeadlineRule, moment: datetime | None, raw: float, balance: int = 0) -> float:
    """Return the number of points to deduct from a raw score.

    >>> rule = DeadlineRule(datetime(2026, 10, 12, tzinfo=UTC), percent=10, max_percent=50)
    >>> penalty(rule, datetime(2026, 10, 13, 1), 30)
    6.0
    """
    return round(raw * charge(rule, days_late(rule, moment), balance).percent / 100, 2)


def raw_score(submitted: SubmittedNotebook) -> float:
    """Return the score before any penalty, computed as nbgrader does."""
    return sum(
        (_effective_score(grade.manual_score, grade.auto_score) + (grade.extra_credit or 0.0))
        for grade in submitted.grades
    )


def set_penalty(submitted: SubmittedNotebook, rule: DeadlineRule | None, balance: int) -> None:
    """Store the due date, the extension and the penalty in nbgrader's columns."""
    submission = submitted.assignment
    if session := object_session(submission):
        show_dates(session, submission, rule)
    points = penalty(rule, submission.timestamp, raw_score(submitted), balance) if rule else 0
    submitted.late_submission_penalty = points or None


class LatePenalty(BasePlugin):
    """A plugin for nbgrader's `AssignLatePenalties` that applies the rules in `deadlines.csv`."""

    def late_submission_penalty(self, student_id: str, score: float, total_seconds_late: float) -> float | None:
        """Return the penalty in points, or None if there is none. This is only called for late submissions."""
        caller: Any = self.parent
        deadlines = matched_deadlines(Course.of(self.config), caller.gradebook.db)
        rule = deadlines.rule(caller.assignment_id, student_id)
        if rule is None:
            return None
        # `total_seconds_late` may be relative to a due date that was edited in formgrader.
        moment = caller.gradebook.find_submission(caller.assignment_id, student_id).timestamp
        return penalty(rule, moment, score) or None


def _effective_score(manual: float | None, auto: float | None) -> float:
    return manual if manual is not None else auto or 0.0
