"""The students, the selected question types, and the exam that a seed gives each student."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from unicodedata import normalize

from autograder.exam.question import Question, QuestionType, listed
from autograder.exam.questions import TYPES
from autograder.exam.randomness import Dice
from ds101.errors import Ds101Error

MAX_STUDENTS = 2_000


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


def draw_exam(title: str, seed: str, types: Sequence[QuestionType], students: Sequence[Student]) -> Exam:
    """Generate every student's questions. Each depends only on the seed, the student's ID and the type's name."""
    variants = {student: [kind.generate(Dice(seed, student.id, kind.name)) for kind in types] for student in students}
    return Exam(title, seed, types, variants)


def select_types(names: Sequence[str], chapters: Sequence[str]) -> list[QuestionType]:
    """Return the types that have one of the names or belong to one of the chapters, or all if neither is given.

    Raises:
        ExamError: A name is unknown, or a chapter has no question types.
    """
    names, chapters = ([part.strip() for value in values for part in value.split(",")] for values in (names, chapters))
    for name in names:
        if name not in (kind.name for kind in TYPES):
            raise ExamError(f"There is no question type {name!r}. Choose from {listed(kind.name for kind in TYPES)}.")
    available = dict.fromkeys(str(kind.chapter) for kind in TYPES)
    for chapter in chapters:
        if chapter.lstrip("0") not in available:
            raise ExamError(f"There are no questions for chapter {chapter!r}. Choose from {listed(available)}.")
    numbers = {int(chapter) for chapter in chapters}
    return [kind for kind in TYPES if kind.name in names or kind.chapter in numbers or not (names or numbers)]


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
    from autograder.grading.class_lists import read_class_list

    class_list = read_class_list(path)
    _check_size(len(class_list.people))
    students = [
        Student(normalize("NFC", row.id or row.login or row.email or row.lms_user_id or row.participant), row.name)
        for row in class_list.people
    ]
    for student_id, rows in Counter(student.id for student in students).items():
        if rows > 1:
            raise ExamError(f"{path.name} has {rows} rows for {student_id!r}. Correct or remove all but one of them.")
    return students, class_list.warnings


def _check_size(count: int) -> None:
    if not 1 <= count <= MAX_STUDENTS:
        raise ExamError(f"An exam needs between 1 and {MAX_STUDENTS:,} students, but this one would have {count:,}.")
