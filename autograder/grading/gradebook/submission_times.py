"""Record when a submission was made, and by when it had certainly been made.

A grade from before ds101 2.0 has no row in `FIRST_GRADED`. It keeps the time that it was recorded with, even if that
is unknown or was taken to be UTC, until it is regraded or its `timestamp.txt` changes.
"""

from datetime import UTC, datetime

from nbgrader.api import SubmittedAssignment
from sqlalchemy import select
from sqlalchemy.orm import Session

from autograder.grading.gradebook.database import FIRST_GRADED, upsert
from autograder.grading.gradebook.deadlines import DeadlineRule
from autograder.grading.gradebook.late_penalty import parse_timestamp


def time_under(rule: DeadlineRule | None, text: str) -> datetime | None:
    """Read a `timestamp.txt` in the zone of a lab's deadline, or in UTC if the lab has none."""
    return parse_timestamp(text, rule.local_zone if rule else UTC)


def current_time(
    session: Session, submission: SubmittedAssignment, rule: DeadlineRule | None, text: str
) -> datetime | None:
    """Return the time that counts for a graded submission whose `timestamp.txt` has this text."""
    moment, as_utc = time_under(rule, text), parse_timestamp(text)
    if as_utc != moment and as_utc == submission.timestamp and first_graded(session, submission) is None:
        return as_utc
    return moment


def first_graded(session: Session, submission: SubmittedAssignment) -> datetime | None:
    """Return when a submission's current work was first graded, if that is on record."""
    return session.scalar(select(FIRST_GRADED.c.time).where(FIRST_GRADED.c.submission == submission.id))


def set_first_graded(session: Session, submission: SubmittedAssignment, moment: datetime) -> None:
    """Record when a submission's current work was first graded."""
    upsert(session, FIRST_GRADED, {"submission": submission.id, "time": moment})
