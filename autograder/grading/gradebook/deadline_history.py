"""Compare `deadlines.csv` with what the gradebook remembers about it."""

from dataclasses import replace
from datetime import datetime
from pathlib import Path

from nbgrader.api import Assignment
from sqlalchemy import make_url, select
from sqlalchemy.orm import Session

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.database import DUE_DATES, open_gradebook, upsert
from autograder.grading.gradebook.deadlines import FILE, Deadlines, parse_deadlines
from autograder.grading.gradebook.nbgrader_dates import last_written

LOST = (
    f"{FILE} is missing, but this course had deadlines. Restore the file. To remove all deadlines and late penalties "
    f"instead, create a {FILE} that has only the line: lab,due"
)


def verified_deadlines(course: Course, session: Session) -> Deadlines:
    """Read a course's deadlines. A date with several readings is accepted if the recorded grades confirm it.

    Raises:
        CourseError: The file is invalid, or it had rules and is now missing.
    """
    deadlines = parse_deadlines(course)
    had_rules = session.scalar(select(DUE_DATES.c.value).where(DUE_DATES.c.id == FILE))
    if not (course.root / FILE).exists():
        if had_rules == str(True) or (had_rules is None and _shows_rules(session)):
            raise CourseError(LOST)
    elif had_rules != (has_rules := str(bool(deadlines.rules or deadlines.statuses))):
        upsert(session, DUE_DATES, {"id": FILE, "value": has_rules})
    ambiguous = {
        key: problem
        for key, problem in deadlines.errors.items()
        if deadlines.rules[key].due.replace(tzinfo=None) not in _recorded_dates(session, *key)
    }
    return replace(deadlines, errors=ambiguous)


def refuse_lost_file(course: Course) -> None:
    """Raise a `CourseError` if a course has lost its deadlines, without creating a gradebook to find out."""
    url = make_url(course.db_url)
    has_gradebook = url.get_backend_name() != "sqlite" or Path(url.database or "").is_file()
    if has_gradebook and not (course.root / FILE).exists():
        with open_gradebook(course) as book, book.transaction() as session:
            verified_deadlines(course, session)


def _shows_rules(session: Session) -> bool:
    """Return whether the gradebook has a due date that came from the file, which is recorded since release 0.9."""
    dates = select(DUE_DATES.c.id).join(Assignment, Assignment.id == DUE_DATES.c.id)
    return session.scalar(dates.where(DUE_DATES.c.value != str(None))) is not None


def _recorded_dates(session: Session, lab: str, student: str) -> list[datetime]:
    """Return the due dates with which a lab's penalties were computed, including extensions if `student` is set."""
    assignment = session.scalar(select(Assignment).where(Assignment.name == lab))
    if assignment is None:
        return []
    written = last_written(session, assignment)  # The column itself may have been edited in formgrader.
    due = assignment.duedate if written == str(None) else datetime.fromisoformat(written)
    if due is None:
        return []
    return [due, *(due + row.extension for row in assignment.submissions if student and row.extension)]
