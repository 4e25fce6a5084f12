"""A small course for the grading tests. They cover everything around the student's code, which never runs here."""

import copy
import io
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import nullcontext
from functools import cache
from pathlib import Path
from unittest.mock import patch

import nbformat
from grading_caches import LAB, install_caches
from grading_fake import execute
from nbformat import NotebookNode
from nbgrader.api import Gradebook
from paths import ROOT
from rich.console import Console
from traitlets.config import Config

from autograder.grading.course import Course, open_course
from autograder.grading.grade import Options, grade
from autograder.grading.gradebook.database import RecordedSubmission, open_gradebook
from autograder.grading.submissions.prepare import Prepared
from autograder.grading.workers.interface import NoResult
from autograder.jobs import Result
from autograder.mutants import Mutant
lazy from autograder.grading.reports.feedback import feedback

CALLS = "calls"  # a folder in the course, in which each call of `execute` creates a file

install_caches()


def make_course(root: Path) -> Course:
    """Create a course with one lab and no submissions."""
    root.mkdir(parents=True, exist_ok=True)
    shutil.copy(ROOT / "nbgrader_config.py", root)
    shutil.copytree(ROOT / "solutions" / LAB, root / "solutions" / LAB)
    shutil.copytree(ROOT / "labs" / LAB, root / "labs" / LAB)
    (root / CALLS).mkdir()
    (root / "gradebook.db").write_bytes(_empty_gradebook())
    return open_course(root)


class SavedCourses:
    """Courses that are prepared once, and then restored for each test.

    All of them are restored to the same folder, because a submission contains the path of its course.
    """

    def __init__(self, folder: Path) -> None:
        self._folder, self._root = folder, folder / "course"
        self._copies: dict[tuple[object, ...], Path] = {}

    def restore(self, prepare: Callable[..., object], *arguments: object) -> Course:
        """Return a new course with the files that `prepare(course, *arguments)` leaves. It replaces the last one."""
        shutil.rmtree(self._root, ignore_errors=True)
        if (key := (prepare, *arguments)) in self._copies:
            shutil.copytree(self._copies[key], self._root)
        else:
            prepare(make_course(self._root), *arguments)
            self._copies[key] = shutil.copytree(self._root, self._folder / f"copy{len(self._copies)}")
        return open_course(self._root)


@cache
def _empty_gradebook() -> bytes:
    """Return a new nbgrader gradebook. Copying one is faster than creating it."""
    with tempfile.TemporaryDirectory() as folder:
        course = Course(Path(folder), Config({"CourseDirectory": {"root": folder, "course_id": "ds101"}}))
        with open_gradebook(course):
            return (Path(folder) / "gradebook.db").read_bytes()


def released() -> NotebookNode:
    return nbformat.read(ROOT / "labs" / LAB / f"{LAB}.ipynb", as_version=4)


def solved(released: NotebookNode, source: NotebookNode, tasks: set[str]) -> NotebookNode:
    """Return the released notebook with these tasks filled in from the reference solution."""
    answers = {cell.metadata.nbgrader.grade_id: cell.source for cell in source.cells if "nbgrader" in cell.metadata}
    filled = copy.deepcopy(released)
    for cell in filled.cells:
        task = cell.metadata.get("nbgrader", {}).get("grade_id")
        if task in tasks:
            cell.source = answers[task]
    return filled


def mutated(notebook: NotebookNode, mutant: Mutant) -> NotebookNode:
    """Return a copy of a solved notebook that has the bug of a mutant."""
    result = copy.deepcopy(notebook)
    for original, replacement in mutant.edits.items():
        assert sum(cell.source.count(original) for cell in result.cells) == 1
        for cell in result.cells:
            cell.source = cell.source.replace(original, replacement)
    return result


def submit(course: Course, student: str, *, do: str = "", notebook: NotebookNode | bytes | None = None) -> Path:
    """Write a submission to submitted/, and return its folder. `do` selects the behavior of the fake judge."""
    folder = course.root / "submitted" / student / LAB
    folder.mkdir(parents=True, exist_ok=True)
    content = notebook if isinstance(notebook, bytes) else nbformat.writes(notebook or released()).encode()
    (folder / f"{LAB}.ipynb").write_bytes(content)
    (folder / "do.txt").write_text(f"{course.root / CALLS}\n{student}\n{do}", encoding="utf-8")
    return folder


def calls(course: Course, student: str = "*") -> int:
    """Return the number of times that `execute` was called."""
    return len(list((course.root / CALLS).glob(f"{student}.*")))


class InProcessWorkers:
    """A replacement for the workers that runs the jobs sequentially in this process."""

    def run(self, jobs: Iterator[Prepared]) -> Iterator[tuple[Prepared, Result | NoResult]]:
        for prepared in jobs:
            yield prepared, execute(prepared.job)


def run(
    course: Course, *, in_processes: bool = False, ask: Callable[[str], bool] = lambda _: False, **options: object
) -> tuple[bool, str]:
    """Run `ds101 grade`, and return whether it succeeded and what it printed.

    Worker processes are slow to start, so they are only used if `in_processes` is set.
    """
    out = Console(width=200, record=True, file=io.StringIO())
    settings = Options(**{"workers": 2, **options})  # type: ignore[arg-type]
    with (
        nullcontext()
        if in_processes
        else patch("autograder.grading.grade.open_workers", lambda *_, **__: nullcontext(InProcessWorkers()))
    ):
        done = grade(course, "lab01", settings, execute, out, ask)
    return done, out.export_text()


def recorded(course: Course) -> dict[str, RecordedSubmission]:
    with open_gradebook(course) as book:
        return book.graded(LAB)


def scores(course: Course) -> dict[tuple[str, str], tuple[float | None, float | None, bool]]:
    """Return nbgrader's (automatic score, manual score, needs review) by student and cell. Fail on a duplicate row."""
    rows: dict[tuple[str, str], tuple[float | None, float | None, bool]] = {}
    with Gradebook(course.db_url) as book:
        for submission in book.assignment_submissions(LAB):
            for notebook in submission.notebooks:
                for cell_grade in notebook.grades:
                    key = (submission.student.id, cell_grade.name)
                    assert key not in rows
                    rows[key] = (cell_grade.auto_score, cell_grade.manual_score, cell_grade.needs_manual_grade)
    return rows


def use_formgrader(course: Course, student: str, cell: str, points: float | None, comment: str = "") -> None:
    """Enter points, and optionally a comment, as formgrader does."""
    with Gradebook(course.db_url) as book:
        row = book.find_grade(cell, LAB, LAB, student)
        row.manual_score, row.needs_manual_grade = points, points is None
        if comment:
            book.find_comment(cell, LAB, LAB, student).manual_comment = comment
        book.db.commit()


def feedback_page(course: Course, student: str = "ada") -> str:
    """Run `ds101 feedback`, and return a student's page."""
    assert feedback(course, "lab01", Console(quiet=True))
    return (course.folder("feedback") / student / LAB / f"{LAB}.html").read_text(encoding="utf-8")


def wait_for(condition: Callable[[], bool], seconds: float = 180.0) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, "timed out waiting for the condition"
        time.sleep(0.01)
