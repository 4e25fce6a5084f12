"""Name the exported grades that another lab has changed since, by using or returning free late days."""

from functools import partial
from itertools import groupby
from operator import attrgetter
from typing import Any

from sqlalchemy import select

from autograder.grading.course import short_name
from autograder.grading.gradebook.database import EXPORTED, open_gradebook, upsert
from autograder.grading.lms.lms_tables import format_points
from autograder.grading.lms.placement import Outcome
from autograder.grading.submissions.finality import Standing, Term
from autograder.grading.submissions.late_days import available_days


def compare_with_last_export(term: Term, labs: list[str], outcome: Outcome, *, for_lms: bool = False) -> None:
    """Report the changes in every lab, until that lab is among the exported `labs`.

    A plain table may be only a preview, so it does not end the reports about a grade that went to an LMS.
    """
    with open_gradebook(term.course) as book, book.transaction() as session:
        query = select(EXPORTED).where(EXPORTED.c.lab.in_(term.course.labs()))
        rows = session.execute(query.order_by(EXPORTED.c.lab, EXPORTED.c.student, EXPORTED.c.is_in_lms)).all()
    if not (term.rules.most_late_days or rows):  # Grades also fall when a course withdraws all of its late days.
        return
    changes: dict[str, str] = {}  # the advice by message, because a student can have a row of each kind
    standings = {lab: _changed(term, lab, list(own)) for lab, own in groupby(rows, attrgetter("lab"))}
    for lab, student, is_in_lms, final, available in rows:
        standing = standings[lab].get(student)
        if not standing or standing.raw is None:
            continue
        old, new = format_points(final), format_points(standing.final)
        if old == new or _available(standing) == available:
            continue
        verb = "fall" if standing.final < final else "rise"
        effect = f"{verb}s from {old} to {new}" if standing.is_final else f"is held, and may {verb} from {old}"
        is_replaced = lab in labs and (for_lms or not is_in_lms)
        advice = "" if is_replaced else f" Export {short_name(lab)} again{' for your LMS' if is_in_lms else ''}."
        changes[f"The grade of {student} in {lab} {effect}. Its free late days have changed."] = advice
    outcome += [change + advice for change, advice in changes.items()]
    outcome.when_delivered = partial(_record, term, labs, for_lms)


def _changed(term: Term, lab: str, rows: list[Any]) -> dict[str, Standing]:
    """Return the standings of at least those students whose free late days differ from the exported ones."""
    deadlines = term.deadlines(lab)
    changed = {row.student for row in rows if row.late_days != _as_text(available_days(deadlines, row.student))}
    return term.grades(lab, students=changed) if changed else {}


def _as_text(days: list[int]) -> str:
    return " ".join(map(str, days))


def _available(standing: Standing) -> str:
    return _as_text(standing.late_days.available) if standing.late_days else ""


def _record(term: Term, labs: list[str], for_lms: bool) -> None:
    rows = []
    for lab in labs:
        for student, standing in term.grades(lab).items():
            values = {"lab": lab, "student": student, "final": standing.final, "late_days": _available(standing)}
            if standing.is_final:
                rows.append({**values, "is_in_lms": False})
            if standing.is_final and for_lms and not standing.is_withheld:
                rows.append({**values, "is_in_lms": True})
    with open_gradebook(term.course) as book, book.transaction() as session:
        upsert(session, EXPORTED, *rows)
