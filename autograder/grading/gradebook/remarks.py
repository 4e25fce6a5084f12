"""Remarks: the comments that graders imported without points.

A remark decides nothing, so it is kept apart from the graders' entries, and is added wherever their comment is shown.
"""

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from autograder.grading.gradebook.database import REMARKS
from autograder.grading.gradebook.grader_records import Import
from autograder.grading.rubrics import join_comments


class Remark(NamedTuple):
    """A grader's comment on one version of an answer."""

    grader: str
    comment: str
    version: str
    graded: datetime | None  # UTC, by the grader's clock; None if the row was filled in with a spreadsheet


class ImportedRemark(NamedTuple):
    """A remark in the gradebook. One that is withdrawn stays there, so that an old file does not bring it back."""

    remark: Remark
    imported: datetime  # UTC
    is_withdrawn: bool

    @property
    def time(self) -> datetime:
        return self.remark.graded or self.imported


def read_remarks(session: Session, grades: Sequence[str] | None = None) -> dict[str, list[ImportedRemark]]:
    """Return the remarks on some grades or on all, in the order of their import, by nbgrader's ID."""
    query = select(REMARKS).order_by(REMARKS.c.id)
    remarks: dict[str, list[ImportedRemark]] = {}
    for row in session.execute(query if grades is None else query.where(REMARKS.c.grade.in_(grades))):
        remark = Remark(row.grader, row.comment, row.version, row.graded)
        remarks.setdefault(row.grade, []).append(ImportedRemark(remark, row.imported, row.withdrawn))
    return remarks


def record_remark(session: Session, grade: str, remark: Remark, time: datetime) -> None:
    session.execute(REMARKS.insert().values(grade=grade, **remark._asdict(), imported=time, withdrawn=False))


def withdraw_remarks(session: Session, grade: str) -> None:
    session.execute(REMARKS.update().where(REMARKS.c.grade == grade).values(withdrawn=True))


def standing_remarks(remarks: Iterable[ImportedRemark], imports: Sequence[Import]) -> list[Remark]:
    """Return each grader's newest remark, unless it was withdrawn or that grader has given points since."""
    newest = {logged.remark.grader.casefold(): logged for logged in sorted(remarks, key=lambda logged: logged.time)}
    decided = {
        entry.author
        for imported in imports
        for entry in imported.entries
        if entry.author in newest and (entry.graded or imported.time) >= newest[entry.author].time
    }
    return [logged.remark for author, logged in newest.items() if not logged.is_withdrawn and author not in decided]


def with_remarks(comment: str, remarks: Iterable[Remark]) -> str:
    """Add remarks to a comment. A grader who saw one on the page may already have included it."""
    return join_comments([comment, *(remark.comment for remark in remarks if remark.comment not in comment)])
