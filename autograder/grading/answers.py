"""`ds101 answers`: all written answers, question by question, with the rubric and the comments given so far.

Grades and comments are entered in formgrader. Keeping this page open next to it makes it easier to grade consistently.
"""

from __future__ import annotations

import tomllib
from collections import Counter
from pathlib import Path
from typing import NamedTuple

import nbformat
from nbformat import NotebookNode

from autograder.grading.course import Course, CourseError, short_name
from autograder.grading.edits import is_written, name_of
from autograder.grading.gradebook import open_gradebook
from autograder.grading.groups import read_partners
from autograder.grading.nbgrader_scores import submissions_of
from autograder.grading.pages import graded_notebooks, write_page
from autograder.grading.source import released_notebook
from autograder.notebooks.formulas import render
from autograder.notebooks.html import sanitize_html

RUBRICS = Path(__file__).with_name("rubrics.toml")


class Answer(NamedTuple):
    """One student's answer."""

    html: str
    student: str
    notice: str  # the autograder's comment, such as where the text was found


class Question(NamedTuple):
    """A question with everything that is needed to grade its answers."""

    name: str
    points: float
    question: str  # HTML
    model: str  # HTML
    rubric: list[str]
    answers: list[Answer]
    comments: list[tuple[str, int]]  # each with the number of times it was given


def write_answers(course: Course, name: str, output: Path | None) -> Path:
    """Write the page of a lab's written answers, and return its path.

    Raises:
        CourseError: The lab has no grades yet, or the page cannot be written.
    """
    lab = course.lab(name)
    names = course.notebook_names(lab)
    parts = [_read_answers(course, lab, notebook, several=len(names) > 1) for notebook in names]
    questions = [question for own, _ in parts for question in own]
    unreadable = sorted({student for _, students in parts for student in students})
    path = output or course.root / f"marks-{short_name(lab)}-answers.html"
    return write_page("answers.html.j2", path, lab=lab, questions=questions, unreadable=unreadable)


def _read_answers(course: Course, lab: str, name: str, *, several: bool) -> tuple[list[Question], set[str]]:
    """Return the questions of one notebook with their answers, and the students whose copy cannot be read."""
    source = nbformat.read(course.folder("source") / lab / f"{name}.ipynb", as_version=4)
    released = released_notebook(course, lab, name)
    students, comments, notices = _read_gradebook(course, lab, name if several else "")
    if not students:
        raise CourseError(f"{lab} has no grades yet. Run `ds101 grade {short_name(lab)}` first.")
    rubrics = tomllib.loads(RUBRICS.read_text(encoding="utf-8"))
    questions = {
        name_of(cell): Question(
            f"{name}/{name_of(cell)}" if several else name_of(cell),
            cell.metadata.nbgrader.points,
            _html(source.cells[index - 1]),
            _html(cell),
            rubrics.get(name_of(cell), []),
            [],
            comments.get(name_of(cell), Counter()).most_common(),
        )
        for index, cell in enumerate(source.cells)
        if cell.cell_type == "markdown" and cell.metadata.get("nbgrader", {}).get("grade")
    }
    placeholders = {name_of(cell): cell for cell in released.cells}
    unreadable, partners, shown = set(students), read_partners(course, lab), set()
    for student, notebook in graded_notebooks(course, lab, name):
        for cell in notebook.cells if student in students else ():
            unreadable.discard(student)
            if question := questions.get(name_of(cell)):
                written = name_of(cell) not in placeholders or is_written(cell, placeholders[name_of(cell)])
                notice = notices.get((student, name_of(cell)), "")
                authors = ", ".join(partners.get(student, (student,)))
                if (written or notice) and (key := (authors, question.name, cell.source)) not in shown:
                    shown.add(key)
                    question.answers.append(Answer(_html(cell) if written else "", authors, notice))
    return list(questions.values()), unreadable


def _read_gradebook(
    course: Course, lab: str, name: str
) -> tuple[set[str], dict[str, Counter[str]], dict[tuple[str, str], str]]:
    """Return the graded students, the manual comments by question, and the notices by student and question.

    `name` selects the notebook if the lab has several.
    """
    students = set()
    comments: dict[str, Counter[str]] = {}
    notices = {}
    with open_gradebook(course) as book:
        results = book.graded(f"{lab}/{name}" if name else lab)
        refused = {student: recorded.refused for student, recorded in results.items()}
        with book.transaction() as session:
            for submission in submissions_of(session, lab):
                students.add(student := submission.student_id)
                notebooks = [notebook for notebook in submission.notebooks if name in ("", notebook.name)]
                for comment in (comment for notebook in notebooks for comment in notebook.comments):
                    if comment.manual_comment:
                        comments.setdefault(comment.name, Counter())[comment.manual_comment] += 1
                    automatic = (comment.auto_comment or "").removeprefix("No response.").strip()
                    notices[student, comment.name] = refused.get(student) or automatic
    return students, comments, notices


def _html(cell: NotebookNode) -> str:
    return render(cell.source, sanitize_html, cell.get("attachments"))
