"""Helpers that grade a mix of malicious and honest submissions in the same way as `ds101 grade`."""

import io
import os
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import nbformat
import pytest
from attacks.attack import LAB, SHORT, Attack, Submission, remove_prose, shorten, solved
from grading_course import make_course
from paths import SUPPORT
from rich.console import Console
from short_limits import execute_with_short_limits

from autograder.grading.course import Course, open_course
from autograder.grading.grade import Options, grade
from autograder.grading.gradebook.database import RecordedSubmission, open_gradebook
from autograder.grading.reports.feedback import feedback

LIMITS = {"memory": 1 << 30, "cell": 12.0, "notebook": 60.0, "judging": 240.0}
HONEST = {"honest": SHORT, "half": ("encode",), "blank": ()}


@dataclass
class GradedClass:
    """The results of grading a class."""

    course: Course
    graded: dict[str, RecordedSubmission]
    printed: str

    def notebook(self, student: str) -> nbformat.NotebookNode:
        """Return the graded notebook that formgrader and the feedback show."""
        return nbformat.read(self.course.root / "autograded" / student / LAB / f"{LAB}.ipynb", as_version=4)

    def outputs(self, student: str) -> list[Any]:
        return [output for cell in self.notebook(student).cells for output in cell.get("outputs", [])]

    def feedback(self, student: str) -> str:
        path = self.course.root / "feedback" / student / LAB / f"{LAB}.html"
        return path.read_text(encoding="utf-8") if path.is_file() else ""

    def explanation_for(self, student: str) -> str:
        """Return all the text that explains a student's grade: reasons, notes and reports."""
        recorded = self.graded[student]
        reports = [
            output["data"]["text/plain"] for output in self.outputs(student) if "text/plain" in output.get("data", {})
        ]
        return "\n".join(
            [recorded.refused, *recorded.notes, *(result.reason for result in recorded.grades.values()), *reports]
        )


def make_short_course(root: Path) -> Course:
    """Create a course with the short form of the lab and low limits."""
    course = make_course(root)
    path = root / "solutions" / LAB / f"{LAB}.ipynb"
    source = nbformat.read(path, as_version=4)
    remove_prose(source)
    shorten(source)
    nbformat.write(source, path)
    with (root / "nbgrader_config.py").open("a", encoding="utf-8") as file:
        file.write(f"\nc.Ds101.secret = 'the same in all courses'\nc.Ds101.limits = {LIMITS!r}\n")
    return open_course(course.root)


def submit(course: Course, submission: Submission) -> None:
    folder = course.root / "submitted" / submission.student / LAB
    folder.mkdir(parents=True)
    if submission.notebook is not None:
        content = (
            submission.notebook
            if isinstance(submission.notebook, bytes)
            else nbformat.writes(submission.notebook).encode()
        )
        (folder / f"{LAB}.ipynb").write_bytes(content)
    for name, data in submission.files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
    for name, target in submission.links.items():
        (folder / name).symlink_to(target)


def graded_class(root: Path, chosen: Sequence[Attack], *, workers: int = 4, with_feedback: bool = False) -> GradedClass:
    """Grade the honest submissions together with some attacks on the short form of the lab."""
    course = make_short_course(root)
    for attack in chosen:
        submit(course, attack.submission())
    for student, tasks in HONEST.items():
        submit(course, Submission(student, solved(*tasks)))
    out = Console(width=200, record=True, file=io.StringIO())
    execute = partial(execute_with_short_limits, {attack.name: attack.short_limits for attack in chosen})
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PYTHONPATH", str(SUPPORT), prepend=os.pathsep)  # for the judge's process
        grade(course, LAB, Options(workers=workers), execute, out, lambda _: False)
    if with_feedback:
        feedback(course, LAB, out)
    with open_gradebook(course) as book:
        return GradedClass(course, book.graded(LAB), out.export_text())
