"""`c.Ds101.points` gives one solution the same score on every route."""

import json
import re
import shutil
import subprocess
import sys
from dataclasses import replace

import nbformat
import pytest
from course_folders import ds101, grading_without_workers
from grading_course import LAB, make_course, recorded, run, submit
from nbformat import v4
from nbgrader.api import Gradebook
from nbgrader.utils import compute_checksum
from nbgrader_assignments import cell, generate, nbgrader, write
from paths import ROOT

from autograder.execute import close_judge_process
from autograder.gradescope.__main__ import grade_submission
from autograder.gradescope.archive import archive_files
from autograder.gradescope.settings import Visibility
from autograder.grading.assignments.point_overrides import all_overrides, with_points
from autograder.grading.assignments.source import open_source
from autograder.grading.course import CourseError, open_course
from autograder.grading.lms.export import export
from autograder.grading.reports.answers import write_answers
from autograder.grading.submissions.staleness import stale_warnings
from autograder.jobs import Question
from autograder.judge.scoring import grade_from_report
from ds101.checks.result import holds, inconclusive
from ds101.labs.course_points import using_points
from ds101.labs.specification import find_lab
from ds101.reports.report import Report

# This solution has the right frame format, and no size limit.
ENCODE = "def encode(message):\n    data = message.encode()\n    return len(data).to_bytes(4, 'big') + data"
POINTS = {"frame format": 7, "message size limit": 0, "test": 1.5, "why": 4, "style": 0}
CELL_POINTS = {"check-encode": 7, "test": 1.5, "why": 4, "style": 0}
RELEASED = f"labs/{LAB}/{LAB}.ipynb"


@pytest.fixture
def course(tmp_path):
    return make_course(tmp_path / "course")


def configured(course, points):
    (course.root / "my_course.py").write_text(f"nan = float('nan')\nc.Ds101.points = {points!r}\n", encoding="utf-8")
    return open_course(course.root)


def add_assignment(course):
    """Add ps1, which has a cell of each kind, and a submission that was made with the default points."""
    cells = [
        v4.new_code_cell("from ds101.labs import check"),
        cell("encode", ENCODE, solution=True),
        cell("check-encode", 'check("lab01", encode)', grade=True, locked=True, points=4),
        cell("test", "assert encode('') == bytes(4)", grade=True, locked=True, points=1),
        cell("why", "Because.", new=v4.new_markdown_cell, grade=True, solution=True, points=2),
        cell("style", "Write neatly.", new=v4.new_markdown_cell, task=True, locked=True, points=1),
    ]
    write(course.root / "solutions/ps1/ps1.ipynb", cells)
    write(course.root / "submitted/ada/ps1/ps1.ipynb", cells)


def cell_points(content):
    settings = (each.metadata.get("nbgrader", {}) for each in nbformat.reads(content, 4).cells)
    return {each["grade_id"]: each["points"] for each in settings if "points" in each}


def assert_graded_with_overrides(course):
    with Gradebook(course.db_url) as book:
        submission = book.find_submission("ps1", "ada")
        assert (submission.score, submission.max_score) == (8.5, 12.5)
    notebook = (course.root / "autograded/ada/ps1/ps1.ipynb").read_text(encoding="utf-8")
    assert cell_points(notebook) == CELL_POINTS
    assert "7 of 7 points" in notebook
    assert stale_warnings(course) == []


@pytest.mark.parametrize(
    ("points", "message"),
    [
        ([5], r"is \[5\], but it must be a dictionary"),
        ({"lab77": {}}, "no lab called 'lab77'. Available labs: lab01-framing"),
        ({"lab01": {}, LAB: {}}, "two entries for lab01-framing"),
        ({"lab01": 100}, "ds101 export lab01 --out-of.*'frame format': 3"),
        ({"lab01": {"frame": 1}}, "called 'frame'.*'check-encode': 4, made up of 'frame format': 3.*reflection-limit"),
        ({"lab01": {"encode": 1}}, "no property or graded cell called 'encode'"),
        ({"lab01": {"frame format": 1.5}}, "must be a whole number"),
        ({"lab01": {"check-encode": 5}}, "cannot be divided.*'frame format': 3, 'message size limit': 1"),
        ({"lab01": {"check-encode": 8, "frame format": 1}}, "'frame format' twice"),
        *(({"lab01": {"reflection-limit": bad}}, "a number from 0") for bad in (-1, float("nan"), True, "5", 10**400)),
    ],
)
def test_a_mistake_in_the_setting_is_explained(course, points, message):
    with pytest.raises(CourseError, match=re.compile(message, re.DOTALL)):
        all_overrides(configured(course, points))


def test_a_check_is_scaled_and_a_property_is_found_by_its_title(course):
    title = find_lab("lab01").property("idle timeout").title
    points = {"check-encode": 8, "check-exchange": 0, title: 4.0}
    with open_source(configured(course, {LAB: points}), LAB) as source:
        assert [question.points for question in source.questions] == [8, 11, 0, 10]
        assert list(source.weights["check-encode"].values()) == [6, 2]
    assert find_lab("lab01").property(title).points == 2


def test_an_id_that_two_notebooks_use_needs_the_name_of_the_notebook(course):
    for name in ("a", "b"):
        write(course.root / f"solutions/ps2/{name}.ipynb", [cell("test", "pass", grade=True, points=1)])
    with pytest.raises(CourseError, match="could mean 'a/test' or 'b/test'"):
        all_overrides(configured(course, {"ps2": {"test": 2}}))
    assert all_overrides(configured(course, {"ps2": {"b/test": 2}}))["ps2"].cells == {("b", "test"): 2}


@pytest.mark.extended
@pytest.mark.slow
def test_changing_the_setting_makes_grades_stale_and_changes_the_rubric(course):
    submit(course, "ada")
    run(course)
    course = configured(course, {"lab01": {"frame format": 1, "message size limit": 3}})  # The total is the same.
    assert "points, cells or checks have changed" in stale_warnings(course)[0]
    course = configured(course, {"lab01": {"frame format": 5, "reflection-limit": 3}})
    assert "regraded because the lab changed: 1" in run(course)[1]
    assert (recorded(course)["ada"].grades["check-encode"].max_points, stale_warnings(course)) == (6, [])
    page = write_answers(course, "lab01", None).read_text(encoding="utf-8")
    assert "reflection-limit (3 points)" in page
    assert "Give 1.5 points for each" in page


def test_an_inconclusive_property_holds_the_grade_only_if_it_is_worth_points():
    lab = find_lab("lab01")
    first, second = lab.properties[:2]
    report = Report(lab, (first, second), {first.title: holds(), second.title: inconclusive("The machine was busy.")})
    question = Question("check-encode", "lab01", ("encode",), 4, 1, 1)
    with using_points(lab.properties, {second.title: 0}):
        assert grade_from_report(replace(question, points=3), report).points == 3
    assert grade_from_report(question, report).points is None


@pytest.mark.extended
@pytest.mark.sandbox
def test_grade_and_export_use_the_points(bubblewrap, course):
    add_assignment(course)
    course = configured(course, {"ps1": POINTS})
    with grading_without_workers():
        ds101(course.root, "grade", "ps1", "--jobs", "1")
    assert_graded_with_overrides(course)
    assert ",8.5,12.5," in export(course, "ps1")


@pytest.mark.extended
@pytest.mark.sandbox
def test_nbgraders_commands_use_the_points_even_if_they_changed_after_generating(bubblewrap, course):
    add_assignment(course)
    configured(course, {"ps1": {"why": 9}})
    generate(course.root, "ps1", no_database=False)
    assert cell_points((course.root / "labs/ps1/ps1.ipynb").read_text(encoding="utf-8"))["why"] == 9
    with Gradebook(course.db_url) as book:
        assert book.find_assignment("ps1").max_score == 15
    course = configured(course, {"ps1": POINTS})
    nbgrader(course.root, "autograde", "ps1")
    assert_graded_with_overrides(course)


@pytest.mark.extended
@pytest.mark.sandbox
def test_a_gradescope_archive_has_the_points_of_its_own_assignment(bubblewrap, course, tmp_path):
    add_assignment(course)
    with open_source(configured(course, {"ps1": POINTS, "lab01": {"frame format": 9}}), "ps1") as source:
        files = archive_files(source, 10, Visibility.VISIBLE)
    for name, content in files.items():
        if not name.startswith("code/"):
            (tmp_path / "source" / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / "source" / name).write_bytes(content)
    shutil.copytree(course.root / "submitted/ada/ps1", tmp_path / "submission")
    try:
        *_, results = grade_submission(tmp_path)
    finally:
        close_judge_process()
    entries = [(entry["score"], entry["max_score"], entry["status"]) for entry in results["tests"] if "score" in entry]
    assert entries == [(7, 7, "passed"), (0, 0, "failed"), (1.5, 1.5, "passed")]


@pytest.mark.subprocess
def test_check_uses_the_points_and_fails_for_a_broken_property_without_points(course):
    configured(course, {"lab01": {"frame format": 7, "message size limit": 0}})
    (course.root / "mine.py").write_text(ENCODE, encoding="utf-8")
    assert "lab01: 7 of 7 points" in ds101(course.root, "check", "lab01", "mine.py", status=1).output
    assert find_lab("lab01").property("frame format").points == 3


@pytest.mark.subprocess
def test_the_bundle_has_the_points_in_its_notebooks_and_in_its_library(course, tmp_path):
    files = {RELEASED: (ROOT / RELEASED).read_bytes()}
    assert with_points(files, course) == files
    files = with_points(files, configured(course, {"lab01": {"frame format": 7, "reflection-limit": 0}}))
    points = cell_points(files[RELEASED].decode())
    assert (points["check-encode"], points["reflection-limit"], points["reflection-silence"]) == (8, 0, 2)
    for each in nbformat.reads(files[RELEASED].decode(), 4).cells:
        if "checksum" in each.metadata.get("nbgrader", {}):
            assert each.metadata.nbgrader.checksum == compute_checksum(each)
    bundle = tmp_path / "bundle"
    shutil.copytree(ROOT / "ds101", bundle / "ds101")
    for name, content in files.items():
        (bundle / name).parent.mkdir(parents=True, exist_ok=True)
        (bundle / name).write_bytes(content)
    program = (
        "from pathlib import Path; from ds101.student_copy.progress import _part\n"
        "from ds101.checking.points import cell_points\n"
        f"print(_part('lab01', Path({RELEASED!r})).total, cell_points('check(\"lab01\", encode)'))"
    )
    process = subprocess.run([sys.executable, "-c", program], cwd=bundle, capture_output=True, text=True, check=False)
    assert process.stdout.split() == ["34", "8"], process.stderr


def test_a_bundle_cannot_give_one_property_two_values(course):
    add_assignment(course)
    files = {RELEASED: (ROOT / RELEASED).read_bytes(), "labs/ps1/data.txt": b""}
    with pytest.raises(CourseError, match="ps1 and lab01-framing both check 'frame format'"):
        with_points(files, configured(course, {"ps1": {"frame format": 5}}))
    agreed = with_points(files, configured(course, {"ps1": {"frame format": 5}, "lab01": {"frame format": 5}}))
    assert list(json.loads(agreed["ds101/labs/points.json"])["lab01"].values()) == [5]
