"""The students, the selected question types, and the exam that a seed gives each student."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from unicodedata import normalize

from autograder.exam.questions import EDITIONS, LATEST_EDITION
from ds101.errors import Ds101Error
from ds101.practice.question import Question, QuestionType, listed
from ds101.practice.randomness import Dice
lazy from autograder.grading.course import CourseError
lazy from autograder.grading.lms.class_lists import ALIASES, COLUMNS, read_class_list
lazy from autograder.grading.parsing.spreadsheet import read_table

MAX_STUDENTS = 2_000
NAME_COLUMNS = {"first_name", "last_name", "full_name"}


class ExamError(Ds101Error, ValueError):
    """A problem that prevents generating an exam. The message says how to fix it."""


@dataclass(frozen=True)
class Student:
    """The recipient of an exam. Only the ID determines the variant."""

    id: str
    name: str = ""


@dataclass(frozen=True)
class Exam:
    """All variants of an exam. Each student has one question of each type."""

    title: str
    seed: str
    types: Sequence[QuestionType]
    variants: dict[Student, list[Question]]
    edition: int

    @property
    def code(self) -> str:
        """A short code that keeps this exam apart from others in an LMS, without revealing the seed."""
        return sha256(f"{self.title}\n{self.seed}".encode()).hexdigest()[:8]

    def pools(self) -> list[tuple[str, list[Question]]]:
        """Return a numbered title and the distinct variants for each type, from which an LMS draws at random."""
        return [
            (f"{index + 1:02} {kind.title}", list({repr(q[index]): q[index] for q in self.variants.values()}.values()))
            for index, kind in enumerate(self.types)
        ]

    def duplicates(self) -> list[list[str]]:
        """Return the IDs of each group of students who happen to have identical exams."""
        groups: dict[str, list[str]] = {}
        for student, questions in self.variants.items():
            groups.setdefault(repr(questions), []).append(student.id)
        return [group for group in groups.values() if len(group) > 1]


def draw_exam(
    title: str, seed: str, types: Sequence[QuestionType], students: Sequence[Student], edition: int = LATEST_EDITION
) -> Exam:
    """Generate every student's questions. Each depends only on the seed, the student's ID and the type's name."""
    variants = {student: [kind.draw(Dice(seed, student.id, kind.name)) for kind in types] for student in students}
    return Exam(title, seed, types, variants, edition)


def select_types(names: Sequence[str], chapters: Sequence[str], edition: int, *, written: bool) -> list[QuestionType]:
    """Return the types that have one of the names or belong to one of the chapters, or all if neither is given.

    A design or proof question is included only if it is named or `written` is true.

    Raises:
        ExamError: A name is unknown, or a chapter has no question types in this edition.
    """
    types = EDITIONS[edition]
    hint = "" if edition == LATEST_EDITION else f" This exam uses edition {edition}. A new folder has more questions."
    if written and not any(kind.is_written for kind in types):
        raise ExamError(f"There are no design or proof questions.{hint}")
    names, chapters = ([part.strip() for value in values for part in value.split(",")] for values in (names, chapters))
    for name in names:
        if name not in (kind.name for kind in types):
            known = listed(kind.name for kind in types)
            raise ExamError(f"There is no question type {name!r}. Choose from {known}.{hint}")
    available = dict.fromkeys(str(kind.chapter) for kind in types)
    for chapter in chapters:
        if chapter.lstrip("0") not in available:
            raise ExamError(f"There are no questions for chapter {chapter!r}. Choose from {listed(available)}.")
    numbers = {int(chapter) for chapter in chapters}
    covered = [kind for kind in types if kind.chapter in numbers or not (names or numbers)]
    return [kind for kind in types if kind.name in names or (kind in covered and (written or not kind.is_written))]


def numbered_students(count: int) -> list[Student]:
    """Return anonymous students with the IDs 1 to `count`."""
    _check_size(count)
    return [Student(str(number)) for number in range(1, count + 1)]


def read_students(path: Path) -> tuple[list[Student], list[str]]:
    """Return the students in a class list, and warnings about how it was read.

    Raises:
        CourseError: The file is not a valid class list.
        ExamError: It has no students, too many, or two with the same ID.
    """
    try:
        class_list = read_class_list(path)
    except CourseError:
        students, warnings = _read_names(path), list[str]()
        if not students:
            raise
    else:
        warnings = class_list.warnings
        students = [
            Student(
                normalize("NFC", row.id or row.login or row.email or row.lms_user_id or row.participant or row.sis_id),
                row.name,
            )
            for row in class_list.people
        ]
    _check_size(len(students))
    for student_id, rows in Counter(student.id for student in students).items():
        if rows > 1:
            raise ExamError(
                f"{path.name} has {rows} rows for {student_id!r}. Remove the duplicates, or give each student a "
                "different value in a column called id."
            )
    return students, warnings


def _read_names(path: Path) -> list[Student]:
    """Return the students in a table that has only names, or no students for any other file.

    Grading needs IDs and refuses such a table, but a name is enough to identify a printed exam.
    """
    try:
        table = read_table(path, COLUMNS, ALIASES)
    except OSError:
        return []
    if not table.columns & NAME_COLUMNS or table.columns - NAME_COLUMNS - {"sis_user_id", "group"}:
        return []
    students = []
    for line, cells in table.rows:
        name = cells["full_name"] or f"{cells['first_name']} {cells['last_name']}".strip()
        if not name:
            raise ExamError(f"{path.name}, line {line}: the student has no name. Add it or remove the row.")
        students.append(Student(cells["sis_user_id"] or name, name))
    return students


def _check_size(count: int) -> None:
    if not 1 <= count <= MAX_STUDENTS:
        raise ExamError(f"An exam needs between 1 and {MAX_STUDENTS:,} students, but this one would have {count:,}.")
