"""Every way of grading holds a failure that is not confirmed, and gives an ordinary bug a final grade."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import chdir
from pathlib import Path
from zipfile import ZipFile

import nbformat
import pytest
from attacks.confirmation_attacks import ATTACKS, clock_source
from course_folders import write
from gradescope_container import Container
from nbgrader_assignments import generate
from paths import ROOT

from autograder.gradescope.command import gradescope
from autograder.grading.course import Course, open_course
from autograder.grading.gradebook.database import open_gradebook

pytestmark = [pytest.mark.extended, pytest.mark.grading, pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]
(LAB,) = (folder.name for folder in (ROOT / "labs").glob("lab05-*"))
NOTEBOOK = f"{LAB}/{LAB}.ipynb"
SOLUTIONS = {
    "class LamportClock": clock_source(ATTACKS["forges a pass"][0]),
    "def total_order": "def total_order(log): return log",
}
OTHER_TASKS = ("VectorClock", "CausalBroadcast")
# As sitecustomize.py, this shortens the judge's search for both bugs. The confirmation is unaffected.
SHORT_SEARCH = """
import sys

if "autograder.judge_process" in sys.orig_argv:
    from ds101.labs.stages.model_check import ModelCheck, ModelCheckStage
    from ds101.trials.generator import GeneratedTrials, TrialGenerator

    TrialGenerator.__call__ = lambda self, random, _: GeneratedTrials(self, random, 12)
    ModelCheckStage.begin = lambda self, parts, asked, _: ModelCheck(self, parts, asked, 200)
"""


@pytest.fixture
def course(tmp_path: Path) -> Iterator[Course]:
    """Provide a course with two tasks of lab05, and a submission that cheats in one and has a bug in the other."""
    shutil.copy(ROOT / "nbgrader_config.py", tmp_path)
    for source, target in (("solutions", "solutions"), ("labs", "labs"), ("labs", "submitted/ada")):
        notebook = nbformat.read(ROOT / source / NOTEBOOK, as_version=4)
        code = [cell for cell in notebook.cells if cell.cell_type == "code" and not cell.metadata.get("tags")]
        notebook.cells = [cell for cell in code if not any(task in cell.source for task in OTHER_TASKS)]
        for cell in notebook.cells if target.startswith("submitted") else ():
            cell.source = next((new for old, new in SOLUTIONS.items() if cell.source.startswith(old)), cell.source)
        (tmp_path / target / LAB).mkdir(parents=True)
        nbformat.write(notebook, tmp_path / target / NOTEBOOK)
    with chdir(tmp_path):
        yield open_course(tmp_path)


# Both commands use the same judge and gradebook, and `test_attacks.py` takes the route of `ds101 grade`.
@pytest.mark.in_ci("nbgrader")
@pytest.mark.parametrize("command", ["ds101 grade", "nbgrader autograde"], ids=["ds101", "nbgrader"])
def test_the_gradebook_has_one_hold_and_one_final_grade(course: Course, command: str) -> None:
    if command.startswith("nbgrader"):
        generate(course.root, LAB, no_database=False)
    environment = os.environ | {"PYTHONPATH": str(write(course.root / "site/sitecustomize.py", SHORT_SEARCH).parent)}
    subprocess.run([sys.executable, "-m", *command.split(), LAB], env=environment, check=True)
    with open_gradebook(course) as book:
        grades = book.graded(LAB)["ada"].grades.values()
    (held,) = (grade for grade in grades if grade.points is None)
    assert "hidden state" in held.reason
    assert [grade.points for grade in grades if grade is not held] == [2.0]


@pytest.mark.needs("root")
def test_gradescope_has_one_hold_and_one_final_grade(course: Course, tmp_path_factory: pytest.TempPathFactory) -> None:
    gradescope(LAB)
    with ZipFile(path := course.root / "dist" / f"{LAB}-gradescope.zip", "a") as archive:
        archive.writestr("code/sitecustomize.py", SHORT_SEARCH)
    container = Container(tmp_path_factory.mktemp("container"), path)
    run = container.run({f"{LAB}.ipynb": (course.root / "submitted/ada" / NOTEBOOK).read_bytes()})
    held = [entry for name, entry in run.scored.items() if "held" in name]
    assert held, run
    assert all("hidden state" in entry["output"] for entry in held), run
    assert run.results["score"] == 2, run
