"""Render the feedback page from its template. The same facts always give the same bytes."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any

from nbformat import NotebookNode

from autograder.grading.assignments.source import derived_notebooks
from autograder.grading.course import CourseError
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.reports.answer_outputs import outputs_html, typed_html
from autograder.grading.reports.feedback_comments import HAS_HELD_CHECK
from autograder.grading.reports.feedback_grade import worked_grade
from autograder.grading.reports.feedback_sections import sections_of
from autograder.grading.reports.feedback_summary import task_titles
from autograder.grading.reports.pages import TEMPLATES
from autograder.grading.reports.written_answers import written_questions
from autograder.grading.submissions.finality import Standing, Term
from autograder.grading.submissions.late_days import all_excused
from autograder.notebooks.formulas import render
from autograder.notebooks.html import sanitize_html
from ds101.text import plural


class LabPages:
    """What the pages of one lab have in common. If the term could not be read, every grade is held."""

    def __init__(self, term: Term | None, lab: str) -> None:
        self.term, self.lab = term, lab
        self.excused: set[str] = set()
        self.released: dict[str, NotebookNode] = {}
        self.rubrics: dict[str, dict[str, list[str]]] = {}  # by notebook and cell
        if term:
            self.deadlines = term.deadlines(lab)
            with open_directory(term.course) as directory:
                self.excused = all_excused(directory, self.deadlines, lab)
            with suppress(CourseError, OSError, ValueError):  # A lab that was retired or damaged still has grades.
                self.released = derived_notebooks(term.course, lab)
                for name in self.released:
                    questions = written_questions(term.course, lab, name)
                    self.rubrics[name] = {cell: question.rubric for cell, question in questions}
        self.titles = {name: task_titles(notebook) for name, notebook in self.released.items()}

    def standing(self, student: str) -> Standing:
        return (self.term.grades(self.lab) if self.term else {}).get(student, Standing(is_final=False))

    def shows_score(self, student: str) -> bool:
        return self.standing(student).is_final and student not in self.excused

    def render(self, notebook: NotebookNode, resources: Mapping[str, Any], readers: Sequence[str]) -> str:
        """Return the page for a notebook that nbgrader's preprocessors have prepared. It is the first reader's."""
        name, student = resources["nbgrader"]["notebook"], readers[0]
        titles = {name: task_titles(notebook)} | self.titles
        grade = {}
        if self.term and self.shows_score(student):
            grade = worked_grade(self.term.course, self.deadlines, self.lab, readers, self.standing(student), titles)
        sections, provided = sections_of(notebook, self.released.get(name, NotebookNode(cells=[])))
        return (
            TEMPLATES.get_template("feedback.html.j2")
            .render(
                grade,
                lab=self.lab,
                notebook=name,
                titles=titles[name],
                is_excused=student in self.excused,
                has_held_check=resources[HAS_HELD_CHECK],
                sections=sections,
                provided=provided,
                plural=plural,
                markdown=lambda text, images=None: render(text, sanitize_html, images),
                typed_html=partial(typed_html, mask=str),
                outputs_html=partial(outputs_html, mask=str),
            )
            .lstrip()
        )
