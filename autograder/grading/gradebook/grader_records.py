"""The tables behind grading by question: how submissions are divided among graders, and who graded what and when.

Both refer to nbgrader's rows by their random IDs, which survive regrading and the renaming of a student or a cell.
"""

from collections.abc import Sequence
from datetime import datetime
from random import SystemRandom
from typing import NamedTuple

from nbgrader.api import SubmittedAssignment
from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from autograder.grading.gradebook.database import IMPORTED_GRADES, SUBMISSION_NUMBERS
from autograder.grading.gradebook.groups import Partners
from autograder.grading.rubrics import COMPLETION_PARAGRAPH, is_completion, join_comments, without_completion


class Entry(NamedTuple):
    """The points and the comment that a grader gave to one version of an answer."""

    grader: str
    points: float
    comment: str
    version: str
    graded: datetime | None  # UTC, by the grader's clock; None if the row was filled in with a spreadsheet
    file: str

    @property
    def author(self) -> str:
        """The grader's name in the form in which names are compared."""
        return self.grader.casefold()

    @property
    def is_credit(self) -> bool:
        """Whether the points are for completion, and so count only if nobody has graded the answer."""
        return is_completion(self.comment)


class Import(NamedTuple):
    """The entries that counted for one grade after an import, which include those that other graders made earlier."""

    time: datetime  # UTC
    entries: list[Entry]


def submission_numbers(
    session: Session, submissions: Sequence[SubmittedAssignment], partners: Partners
) -> dict[str, int]:
    """Return each student's permanent number within a lab. The members of a group have the same number.

    New submissions get the next numbers in random order. Assigning them by number gives shares that are equal in
    size, unlike a hash of the name, and that a late submission does not rearrange.
    """
    stored = {row.submission: row.number for row in session.execute(select(SUBMISSION_NUMBERS))}
    numbers = {row.student_id: stored[row.id] for row in submissions if row.id in stored}
    new_submissions = [row for row in submissions if row.id not in stored]
    SystemRandom().shuffle(new_submissions)

    def group_number(student: str) -> int:
        members = partners.get(student, (student,))
        next_number = max(numbers.values(), default=-1) + 1
        return min((numbers[member] for member in members if member in numbers), default=next_number)

    for submission in new_submissions:
        number = numbers[submission.student_id] = group_number(submission.student_id)
        session.execute(SUBMISSION_NUMBERS.insert().values(submission=submission.id, number=number))
    return {student: group_number(student) for student in numbers}


def agreed_points(entries: Sequence[Entry]) -> float | None:
    """Return the points that all entries give, or None if they disagree or there are none."""
    points = {entry.points for entry in entries if not entry.is_credit} or {entry.points for entry in entries}
    return points.pop() if len(points) == 1 else None


def agreed_comment(entries: Sequence[Entry]) -> str:
    """Join the comments of graders who agree. While they disagree, the student sees none of them."""
    if agreed_points(entries) is None:
        return ""
    comments = [without_completion(entry.comment) for entry in entries]
    if all(entry.is_credit for entry in entries):
        paragraphs = [text.strip() for entry in entries for text in COMPLETION_PARAGRAPH.findall(entry.comment)]
        comments.append(max(paragraphs, key=len))  # This one has the rubric, if any grader chose to show it.
    return join_comments(comments)


def check_comment(imports: Sequence[Import]) -> str:
    """Return the comment that was last imported for a check. nbgrader has no place for it."""
    return agreed_comment(imports[-1].entries) if imports else ""


def imports_of(session: Session, lab: str) -> dict[str, list[Import]]:
    """Return the imports of each of a lab's grades, oldest first, by nbgrader's ID."""
    return _read_imports(session, IMPORTED_GRADES.c.lab == lab)


def imports_of_grades(session: Session, grades: Sequence[str]) -> dict[str, list[Import]]:
    """Return the imports of the grades with these IDs, as `imports_of` does for a whole lab."""
    return _read_imports(session, IMPORTED_GRADES.c.grade.in_(grades))


def _read_imports(session: Session, condition: ColumnElement[bool]) -> dict[str, list[Import]]:
    query = select(IMPORTED_GRADES).where(condition).order_by(IMPORTED_GRADES.c.id)
    imports: dict[str, list[Import]] = {}
    for row in session.execute(query):
        earlier = imports.setdefault(row.grade, [])
        if not earlier or earlier[-1].time != row.imported:
            earlier.append(Import(row.imported, []))
        earlier[-1].entries.append(Entry(row.grader, row.points, row.comment, row.version, row.graded, row.file))
    return imports


def record_import(session: Session, imported: Import, *, grade: str, lab: str, student: str, question: str) -> None:
    """Append an import to the log. Earlier imports of the same grade stay in it."""
    subject = {"grade": grade, "lab": lab, "student": student, "question": question}
    for entry in imported.entries:
        session.execute(IMPORTED_GRADES.insert().values(**subject, **entry._asdict(), imported=imported.time))


def withdrawn_id(grade: str) -> str:
    """Return the ID under which the log keeps a grade's withdrawn imports. It fits the column, but names no grade."""
    return f"-{grade[1:]}"


def withdraw_imports(session: Session, grade: str) -> None:
    """Keep a grade's imports in the log, but detach them, so that no later points are mistaken for theirs."""
    session.execute(IMPORTED_GRADES.update().where(IMPORTED_GRADES.c.grade == grade).values(grade=withdrawn_id(grade)))
