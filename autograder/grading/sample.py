"""Grade a sample submission in a temporary course, with the same code as `ds101 grade`."""

from contextlib import redirect_stderr
from dataclasses import asdict
from io import StringIO
from pathlib import Path

import nbformat
from nbformat import NotebookNode
from rich.console import Console
from traitlets.config import Config

from autograder.execute import execute
from autograder.grading.course import Course
from autograder.grading.grade import Options, grade
from autograder.grading.gradebook.database import open_gradebook
from autograder.sandbox.errors import DOCTOR_HINT, NoSandbox
from autograder.sandbox.folders import temporary
from ds101.checking.points import checked_properties
from ds101.errors import Ds101Error

ASSIGNMENT = "sample"
STUDENT = "student"
IMPORTS = "from ds101.labs import check\nfrom ds101.labs.lab01 import LIMIT, FrameTooLarge"
SOLUTION = """\
def encode(text):
    data = text.encode()
    if len(data) > LIMIT:
        raise FrameTooLarge
    return len(data).to_bytes(4) + data
"""
CHECK = 'check("lab01", encode)'  # Unlike an assert, a check needs the judge's sandboxes as well as the kernel's.


def sample_problem(course: Course) -> str:
    """Explain why a correct submission fails with this course's isolation and limits. Return "" if it passes."""
    try:
        with temporary() as root:
            sample = _create_course(root, course)
            with redirect_stderr(StringIO()):  # Hide the progress bar.
                grade(sample, ASSIGNMENT, Options(), execute, Console(quiet=True), lambda _: False)
            with open_gradebook(sample) as book:
                submission = book.graded(ASSIGNMENT)[STUDENT]
    except (Ds101Error, OSError) as error:
        # The cause lacks the advice on resuming a run, which does not apply here.
        return str(error.__cause__ if isinstance(error.__cause__, NoSandbox) else error)
    grades = submission.grades.values()
    if grades and all(each.points == each.max_points for each in grades):
        return ""
    reasons = [submission.refused, *submission.notes, *(each.reason for each in grades)]
    explanation = " ".join(dict.fromkeys(filter(None, reasons))) or "It is correct, but it lost points."
    explanation = explanation.replace(f" {DOCTOR_HINT}", "")
    return f"{explanation} Check c.Ds101.limits and the sandbox's requirements in docs/instructors/setup.md."


def _create_course(root: Path, original: Course) -> Course:
    """Create a course with one submission. It reads no configuration file, which could name the real gradebook."""
    config = Config()
    config.CourseDirectory.root = str(root)
    config.Ds101.isolation = original.isolation
    config.Ds101.limits = asdict(original.limits)
    config.Ds101.secret = "sample"
    course = Course(root, config, is_ordinary=True)
    _write_notebook(course.folder("source") / ASSIGNMENT, "")
    _write_notebook(course.folder("submitted") / STUDENT / ASSIGNMENT, SOLUTION)
    return course


def _write_notebook(folder: Path, solution: str) -> None:
    points = sum(checked.points for checked in checked_properties("lab01", ("encode",), ""))
    notebook = nbformat.v4.new_notebook()
    notebook.metadata.kernelspec = {"name": "python3", "display_name": "Python 3", "language": "python"}
    notebook.cells = [
        _cell("imports", IMPORTS, locked=True),
        _cell("encode", solution, solution=True),
        _cell("check-encode", CHECK, locked=True, grade=True, points=points),
    ]
    folder.mkdir(parents=True)
    (folder / f"{ASSIGNMENT}.ipynb").write_text(nbformat.writes(notebook), encoding="utf-8")


def _cell(name: str, source: str, **settings: float) -> NotebookNode:
    defaults = {"grade_id": name, "schema_version": 3, "grade": False, "solution": False, "locked": False}
    cell: NotebookNode = nbformat.v4.new_code_cell(source, metadata={"nbgrader": {**defaults, **settings}})
    return cell
