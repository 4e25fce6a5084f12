"""Helpers for the tests of grading by question: a class with written answers, its pages and its grades."""

import io
import re
from html import unescape
from pathlib import Path

from grading_course import LAB, make_course, released, run, submit
from nbgrader.api import Gradebook
from rich.console import Console

from autograder.grading.assignments.edits import name_of
from autograder.grading.course import Course
from autograder.grading.reports.answers import PageOptions, write_answers
from autograder.grading.reports.grade_import import import_grades

QUESTION = "reflection-limit"
# A comment as the page saved it and as a spreadsheet did, the spreadsheet's encoding, and whether the text is certain.
RESAVED_COMMENTS = [
    ("", "Нужен пример", "cp1251", False),
    ("Верно", "Плохо", "cp1251", False),
    ("Верно?", "Плохо?", "utf-8", True),
    ("Good", "Très bien", "cp1252", False),
    ("Très bien", "Très bien indeed", "cp1252", True),
    ("x ≤ y", "x ≤ y always", "cp1252", False),
    ("Good", "Why?", "cp1251", True),
]


def answer(course: Course, student: str, text: str) -> Path:
    notebook = released()
    next(cell for cell in notebook.cells if name_of(cell) == QUESTION).source = text
    return submit(course, student, notebook=notebook)


def graded_course(root: Path, answers: dict[str, str]) -> Course:
    course = make_course(root)
    for student, text in answers.items():
        answer(course, student, text)
    run(course)
    return course


def page_rows(course: Course, share: str = "", lab: str = "lab01") -> dict[str, str]:
    """Return the ID and the version of each answer on a new page, as two CSV cells, by the answer's authors."""
    page = write_answers(course, lab, None, PageOptions(share=share, names=True)).read_text(encoding="utf-8")
    attributes = re.findall(r'data-id="(.*?)" data-version="(.*?)" data-student="(.*?)"', page)
    return {unescape(authors): f"{answer_id},{version}" for answer_id, version, authors in attributes}


def import_files(course: Course, *files: Path, agree: bool = True, overwrite: bool = False) -> tuple[bool, str]:
    """Run `ds101 import-grades`, and return whether it succeeded and what it printed."""
    out = Console(width=200, record=True, file=io.StringIO())
    done = import_grades(course, "lab01", files, out, lambda _: agree, overwrite=overwrite)
    return done, out.export_text()


def stored(course: Course, student: str) -> tuple[float | None, str | None, bool]:
    """Return the points, the comment and the review flag that formgrader shows."""
    with Gradebook(course.db_url) as book:
        grade = book.find_grade(QUESTION, LAB, LAB, student)
        comment = book.find_comment(QUESTION, LAB, LAB, student)
        return grade.manual_score, comment.manual_comment, grade.needs_manual_grade
