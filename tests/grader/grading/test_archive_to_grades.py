"""The instructor's commands turn an LMS archive into a grade file. The sandbox and the judge are real.

The lab ends before its slow tasks, which use sockets. test_first_graded_lab.py grades all of it.
"""

import csv
import subprocess
import sys
from zipfile import ZipFile

import nbformat
import pytest
from attacks.attack import SHORT, shorten
from course_folders import ds101
from grading_course import LAB, make_course, mutated, solved
from grading_lms import CANVAS_GRADEBOOK, NOTEBOOK

from autograder.mutants import mutant_named
from ds101.labs.specification import find_lab

pytestmark = [pytest.mark.grading, pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]


def shortened(path):
    notebook = nbformat.read(path, as_version=4)
    shorten(notebook)
    nbformat.write(notebook, path)
    return notebook


def grade(root):
    """Run `ds101 grade` in its own process, assert that it succeeds, and return its output."""
    command = [sys.executable, "-m", "ds101", "grade", "lab01", "--jobs", "1"]
    process = subprocess.run(command, cwd=root, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert process.returncode == 0, process.stdout + process.stderr
    return process.stdout


def test_a_correct_submission_gets_full_points_and_a_buggy_one_loses_those_of_its_bug(tmp_path):
    make_course(tmp_path)
    released, reference = (shortened(tmp_path / folder / LAB / NOTEBOOK) for folder in ("labs", "solutions"))
    correct = solved(released, reference, set(SHORT))
    properties = [checked for checked in find_lab("lab01").properties if checked.needs[0] in ("encode", "Decoder")]
    total = sum(checked.points for checked in properties)
    mutant = mutant_named("lab01", "one message per call")
    (tmp_path / "class.csv").write_text(CANVAS_GRADEBOOK.replace("36.00", f"{total:.2f}"), encoding="utf-8")
    with ZipFile(tmp_path / "submissions.zip", "w") as archive:
        archive.writestr(f"voglida_5001_70_{NOTEBOOK}", nbformat.writes(correct))
        archive.writestr(f"kimben_5003_71_{NOTEBOOK}", nbformat.writes(mutated(correct, mutant)))

    ds101(tmp_path, "students", "class.csv")
    ds101(tmp_path, "collect", "lab01", "submissions.zip")
    output = grade(tmp_path)
    ds101(tmp_path, "export", "lab01", "--format", "canvas", "--output", "grades.csv")

    assert "2 submissions, 2 graded now." in output
    assert "without the sandbox" not in output
    with (tmp_path / "grades.csv").open(encoding="utf-8-sig") as file:
        grades = {row["ID"]: row[f"{LAB} (88123)"] for row in csv.DictReader(file) if row["ID"]}
    lost = sum(checked.points for checked in properties if checked.title in mutant.breaks)
    assert 0 < lost < total
    assert {student: float(grade) for student, grade in grades.items() if grade} == {
        "5001": total,
        "5003": total - lost,
    }
