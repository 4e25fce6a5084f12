"""The instructor's commands turn an LMS archive into a grade file. The sandbox and the judge are real."""

import csv
import shutil
import subprocess
import sys
from zipfile import ZipFile

import nbformat
import pytest
from grading_course import LAB, mutated, released, solved
from grading_lms import CANVAS_GRADEBOOK, NOTEBOOK
from paths import ROOT

from autograder.mutants import mutant_named
from ds101.labs.specification import find_lab

pytestmark = [pytest.mark.grading, pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]


def ds101(root, *arguments):
    """Run a command, assert that it succeeds, and return its output."""
    command = [sys.executable, "-m", "ds101", *arguments]
    process = subprocess.run(command, cwd=root, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert process.returncode == 0, process.stdout + process.stderr
    return process.stdout


def test_a_correct_submission_gets_full_points_and_a_buggy_one_loses_those_of_its_bug(tmp_path):
    shutil.copy(ROOT / "nbgrader_config.py", tmp_path)
    for folder in ("solutions", "labs"):
        shutil.copytree(ROOT / folder / LAB, tmp_path / folder / LAB)
    reference = nbformat.read(ROOT / "solutions" / LAB / NOTEBOOK, as_version=4)
    correct = solved(released(), reference, {"encode", "decoder", "exchange", "serve"})
    mutant = mutant_named("lab01", "one message per call")
    (tmp_path / "class.csv").write_text(CANVAS_GRADEBOOK, encoding="utf-8")
    with ZipFile(tmp_path / "submissions.zip", "w") as archive:
        archive.writestr(f"voglida_5001_70_{NOTEBOOK}", nbformat.writes(correct))
        archive.writestr(f"kimben_5003_71_{NOTEBOOK}", nbformat.writes(mutated(correct, mutant)))

    ds101(tmp_path, "students", "class.csv")
    ds101(tmp_path, "collect", "lab01", "submissions.zip")
    output = ds101(tmp_path, "grade", "lab01")
    ds101(tmp_path, "export", "lab01", "--format", "canvas", "--output", "grades.csv")

    assert "2 submissions, 2 graded now." in output
    assert "without the sandbox" not in output
    with (tmp_path / "grades.csv").open(encoding="utf-8-sig") as file:
        grades = {row["ID"]: row[f"{LAB} (88123)"] for row in csv.DictReader(file) if row["ID"]}
    properties = find_lab("lab01").properties
    total = sum(checked.points for checked in properties)
    lost = sum(checked.points for checked in properties if checked.title in mutant.breaks)
    assert 0 < lost < total
    assert {student: float(grade) for student, grade in grades.items() if grade} == {
        "5001": total,
        "5003": total - lost,
    }
