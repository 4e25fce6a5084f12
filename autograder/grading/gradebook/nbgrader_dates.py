"""Show the dates from `deadlines.csv` in nbgrader's gradebook, and report the dates that were edited there.

Penalties come only from `deadlines.csv`, because the gradebook has no place for a grace period or a percentage. A date
that the instructor entered in formgrader or with nbgrader is never overwritten, so the warning about it appears until
the two agree. To recognize such a date, ds101 records the last value that it wrote.
"""

from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

from nbgrader.api import Assignment, SubmittedAssignment
from sqlalchemy import select
from sqlalchemy.orm import Session

from autograder.grading.gradebook.database import DUE_DATES, upsert
from autograder.grading.gradebook.deadlines import FILE, DeadlineRule, Deadlines

PRECISION = timedelta(minutes=1)  # Formgrader's form has no seconds.


def show_dates(session: Session, submission: SubmittedAssignment, rule: DeadlineRule | None) -> None:
    """Store a submission's due date and extension in nbgrader's columns, unless the instructor has edited them."""
    if rule:
        _write(session, submission.assignment, "duedate", _class_due_date(rule))
    # nbgrader fails on an extension of an assignment that has no due date.
    extension = rule.extension if rule and submission.assignment.duedate else None
    _write(session, submission, "extension", extension or None)


def due_date_to_show(session: Session, lab: str, rule: DeadlineRule) -> datetime | None:
    """Return a lab's due date from `deadlines.csv`, or None if the instructor has edited the one in the gradebook."""
    due = _class_due_date(rule)
    assignment = session.scalar(select(Assignment).where(Assignment.name == lab))
    return None if assignment and _is_edited(session, assignment, "duedate", due) else due


def unused_dates(session: Session, deadlines: Deadlines, lab: str = "") -> Iterator[str]:
    """Yield a warning about each due date and extension that was edited in the gradebook, for one lab or for all."""
    query = select(Assignment).where(Assignment.name == lab) if lab else select(Assignment).order_by(Assignment.name)
    for assignment in session.scalars(query).all():
        if any(assignment.name == name for name, _ in deadlines.errors):
            continue
        name, rule = assignment.name, deadlines.rule(assignment.name, "")
        if deadlines.leaves_to_nbgrader(name, ""):
            continue
        due = _class_due_date(rule) if rule else None
        if _is_edited(session, assignment, "duedate", due):
            edited = f"the due date {_format(assignment.duedate)}" if assignment.duedate else "no due date"
            used = f"the due date is {_format(due)}" if due else "the lab has no deadline"
            yield (
                f"{name} has {edited} in formgrader, but this is not used. Late penalties come from {FILE}, "
                f"where {used}. Change one of them so that they agree."
            )
        for submission in assignment.submissions:
            student, rule = submission.student_id, deadlines.rule(name, submission.student_id)
            extension = rule.extension if rule else None
            if submission.extension and _is_edited(session, submission, "extension", extension):
                yield (
                    f"{name}: {student} has an extension of {submission.extension} in nbgrader's gradebook, but it is "
                    f"not used. Give {student} the same extension in {FILE}, or remove it from the gradebook."
                )


def _class_due_date(rule: DeadlineRule) -> datetime:
    return (rule.due - rule.extension).replace(tzinfo=None)


def _write(session: Session, row: Any, column: str, value: datetime | timedelta | None) -> None:
    was_removed = column == "extension" and row.extension is None
    if was_removed or not _is_edited(session, row, column, value):
        setattr(row, column, value)
        if last_written(session, row) != str(value):
            session.flush()
            upsert(session, DUE_DATES, {"id": row.id, "value": str(value)})
            _written(session)[row.id] = str(value)


def _is_edited(session: Session, row: Any, column: str, wanted: datetime | timedelta | None) -> bool:
    """Return whether a column has neither the value from `deadlines.csv` nor the one that ds101 last wrote."""
    current = getattr(row, column)
    if current == wanted or (current is not None and wanted is not None and abs(current - wanted) < PRECISION):
        return False
    return str(current) != last_written(session, row)


def last_written(session: Session, row: Any) -> str:
    """Return the due date or extension that ds101 last wrote for an assignment or a submission, as text."""
    return _written(session).get(row.id) or str(None)


def _written(session: Session) -> dict[str, str]:
    """Return what ds101 last wrote, by ID. It is read once per transaction, and not for each submission."""
    transaction = session.connection().get_transaction()
    if session.info.get("dates", (None,))[0] is not transaction:
        session.info["dates"] = transaction, {row.id: row.value for row in session.execute(select(DUE_DATES))}
    values: dict[str, str] = session.info["dates"][1]
    return values


def _format(moment: datetime) -> str:
    return f"{moment:%Y-%m-%d %H:%M} UTC"
