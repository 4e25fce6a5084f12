"""Keep a person's points with the work that they judged.

nbgrader has one row for each question, which holds the judgment of the work that graders see now. When other work
takes that place, the judgment is stored under a hash of its own work, and it returns whenever that work does.
"""

from collections.abc import Mapping, Sequence
from datetime import datetime
from itertools import product

import msgspec
from nbgrader.api import Comment, Grade
from sqlalchemy import inspect, select
from sqlalchemy.orm import Session

from autograder.grading.gradebook.database import JUDGMENTS, REMARKS, SHOWN_WORK, now, of_lab, upsert
from autograder.grading.gradebook.grader_records import (
    Import,
    agreed_points,
    imports_of_grades,
    record_import,
    withdraw_imports,
    withdrawn_id,
)
from autograder.grading.gradebook.remarks import withdraw_remarks
from autograder.grading.rubrics import is_completion, without_completion


class Work(msgspec.Struct, frozen=True):
    """The hashes of a submission and of its written answers. Any other question is about the whole submission."""

    digest: str
    answers: Mapping[str, str] = {}

    def of(self, cell: str) -> str:
        return self.answers.get(cell, self.digest)


class Judgment(msgspec.Struct, frozen=True):
    """What people have entered for one question, and the automatic score and the maximum that they saw."""

    automatic: float | None
    maximum: float
    points: float | None = None
    extra_credit: float | None = None
    is_in_doubt: bool = False  # whether graders disagree, or have to confirm an entry

    @classmethod
    def shown(cls, grade: Grade) -> Judgment:
        """Return the judgment in nbgrader's row."""
        has_score = grade.manual_score is not None or grade.auto_score is not None
        is_in_doubt = has_score and bool(grade.needs_manual_grade)
        return cls(grade.auto_score, grade.max_score, grade.manual_score, grade.extra_credit, is_in_doubt)

    def score(self, automatic: float | None, maximum: float) -> float | None:
        """Return the question's points, given its current automatic score and maximum, or None if it is held."""
        if automatic == maximum == 0 and not (self.points or self.extra_credit):
            return 0.0  # Nothing is at stake.
        has_changed = (automatic, maximum) != (self.automatic, self.maximum)
        is_entered = self.points is not None or bool(self.extra_credit)
        # Doubt without an entry concerns one automatic score, and so ends with it.
        is_held = (self.is_in_doubt or has_changed) if is_entered else (self.is_in_doubt and not has_changed)
        points = automatic if self.points is None else self.points
        return None if is_held or points is None else points + (self.extra_credit or 0.0)


class _Stored(msgspec.Struct):
    judgment: Judgment
    comment: str | None
    imported: datetime | None  # the time of the import that it came from
    remarks: list[int]  # the IDs of its comments without points


def shown_work(session: Session, key: str, student: str) -> Work | None:
    """Return the work that nbgrader's rows for a notebook belong to. Releases before 2.1 did not record it."""
    query = select(SHOWN_WORK).where(SHOWN_WORK.c.lab == key, SHOWN_WORK.c.student == student)
    row = session.execute(query).first()
    return Work(row.digest, row.answers) if row else None


def shown_digests(session: Session, lab: str) -> dict[str, str]:
    """Return the digest of each student's shown work, with those of several notebooks joined as in `read_results`."""
    digests: dict[str, list[str]] = {}
    for row in session.execute(select(SHOWN_WORK).where(of_lab(SHOWN_WORK, lab)).order_by(SHOWN_WORK.c.lab)):
        digests.setdefault(row.student, []).append(row.digest)
    return {student: " ".join(own) for student, own in digests.items() if all(own)}


def set_shown_work(session: Session, key: str, student: str, work: Work) -> None:
    upsert(session, SHOWN_WORK, {"lab": key, "student": student, "digest": work.digest, "answers": work.answers})


def work_under(session: Session, grade: Grade | Comment) -> str:
    """Return the hash of the work that a row belongs to, or an empty string if it is not recorded."""
    if not inspect(session.connection()).has_table(SHOWN_WORK.name):  # Formgrader may be the first to open a course.
        return ""
    lab, student = grade.assignment.name, grade.student.id
    work = shown_work(session, f"{lab}/{grade.notebook.name}", student) or shown_work(session, lab, student)
    return work.of(grade.name) if work else ""


def judgment_of(session: Session, grade: Grade, work: str) -> Judgment:
    """Return the judgment of work that is not shown now, which is empty if there is none."""
    stored = _read(session, grade, work)
    return stored.judgment if stored else Judgment(None, grade.max_score)


def replace_work(session: Session, grade: Grade, old: str, new: str, *, is_check: bool, is_blank: bool) -> Judgment:
    """Store a row's judgment under the `old` work, and return the judgment that applies to the `new` work.

    Work that has never been shown starts from the previous judgment, which a person must then confirm.
    """
    history = imports_of_grades(session, [grade.id, withdrawn_id(grade.id)])
    imports, comment = history.get(grade.id, []), _comment_of(grade)
    judgment = Judgment.shown(grade)
    if old:
        remarks = select(REMARKS.c.id).where(REMARKS.c.grade == grade.id, ~REMARKS.c.withdrawn)
        text, imported = comment and comment.manual_comment, imports[-1].time if imports else None
        value = msgspec.to_builtins(_Stored(judgment, text, imported, list(session.scalars(remarks))))
        upsert(session, JUDGMENTS, {"grade": grade.id, "work": old, "value": value})
    stored = _read(session, grade, new)
    if stored or is_check:
        withdraw_imports(session, grade.id)
        withdraw_remarks(session, grade.id)
    if stored:
        _restore(session, grade, stored, [each for own in history.values() for each in own])
        return stored.judgment
    points, is_in_doubt = judgment.points, judgment.is_in_doubt
    if is_check and imports and points is not None and points == agreed_points(imports[-1].entries):
        # A decision ends with its submission. But the score that it corrected may be just as wrong if it recurs.
        points, is_in_doubt = None, points != judgment.automatic
    if is_blank and comment and is_completion(comment.manual_comment or "") and points == grade.max_score:
        points, is_in_doubt = None, False
        comment.manual_comment = without_completion(comment.manual_comment) or None
    is_in_doubt |= points is not None or bool(judgment.extra_credit)
    return msgspec.structs.replace(judgment, points=points, is_in_doubt=is_in_doubt)


def share_stored(session: Session, grades: Sequence[Grade]) -> None:
    """Give a member who joined late the group's judgments of earlier work, which would otherwise return as new."""
    rows = session.execute(select(JUDGMENTS).where(JUDGMENTS.c.grade.in_([grade.id for grade in grades]))).all()
    known = {(row.grade, row.work) for row in rows}
    for row, grade in product(rows, grades):
        if (grade.id, row.work) not in known:
            value = row.value | {"judgment": row.value["judgment"] | {"extra_credit": None}, "remarks": []}
            upsert(session, JUDGMENTS, {"grade": grade.id, "work": row.work, "value": value})


def write_score(grade: Grade, judgment: Judgment, automatic: float | None) -> None:
    """Write a judgment and an automatic score to nbgrader's row."""
    grade.needs_manual_grade = judgment.score(automatic, grade.max_score) is None
    grade.auto_score, grade.manual_score, grade.extra_credit = automatic, judgment.points, judgment.extra_credit


def _read(session: Session, grade: Grade, work: str) -> _Stored | None:
    value = session.scalar(select(JUDGMENTS.c.value).where(JUDGMENTS.c.grade == grade.id, JUDGMENTS.c.work == work))
    return msgspec.convert(value, _Stored) if value else None


def _restore(session: Session, grade: Grade, stored: _Stored, imports: list[Import]) -> None:
    """Bring back a judgment's comments, and log that the graders' entries behind it count again."""
    if comment := _comment_of(grade):
        comment.manual_comment = stored.comment
    session.execute(REMARKS.update().where(REMARKS.c.id.in_(stored.remarks)).values(withdrawn=False))
    for entries in (each.entries for each in imports if each.time == stored.imported):
        subject = {"lab": grade.assignment.name, "student": grade.student.id, "question": grade.name}
        record_import(session, Import(now(), entries), grade=grade.id, **subject)


def _comment_of(grade: Grade) -> Comment | None:
    return next((comment for comment in grade.notebook.comments if comment.name == grade.name), None)
