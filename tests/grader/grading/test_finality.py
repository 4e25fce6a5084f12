"""A grade is held on every route after an instructor's change, and stays final after an upgrade."""

import csv
import errno
import os

import nbformat
import pytest
from course_folders import ds101, edit, files_in, write
from grading_course import LAB, calls, make_course, run, submit
from nbgrader.apps.api import NbGraderAPI
from nbgrader.coursedir import CourseDirectory
from nbgrader_assignments import cell
from paths import ROOT
from rich.console import Console

from autograder.grading.assignments.edits import name_of
from autograder.grading.course import CourseError, open_course
from autograder.grading.files.folders import FolderError
from autograder.grading.gradebook.database import EDITIONS, RELEASES, VERSIONS, open_gradebook
from autograder.grading.lms.export import export
from autograder.grading.reports.feedback import feedback

pytestmark = pytest.mark.grading


@pytest.fixture
def course(saved_courses):
    return saved_courses.restore(grade_ada)


def grade_ada(course):
    submit(course, "ada")
    run(course)


def row(course):
    (only,) = csv.DictReader(export(open_course(course.root)).splitlines())
    return only


def is_held(course):
    return row(course)["lab01_needs_person"] == "yes"


def change_cell(course, name, change):
    path = course.folder("source") / LAB / f"{LAB}.ipynb"
    notebook = nbformat.read(path, as_version=4)
    if name:
        change(next(item for item in notebook.cells if name_of(item) == name))
    else:
        change(notebook)
    nbformat.write(notebook, path)


def enlarge(course):
    change_cell(course, "check-encode", lambda check: check.update(source=check.source.replace("2081, 1", "2081, 3")))


def store_as(course, release, edition="1.5"):
    with open_gradebook(course) as book, book.transaction() as session:
        session.execute(RELEASES.update().values(ds101_version=release))
        session.execute(EDITIONS.update().values(ds101_version=release, edition=edition))


def set_points(course, name):
    write(course.root / "my_course.py", f'c.Ds101.points = {{"lab01": {{"{name}": 5}}}}')


CHANGES = {
    "notebook": lambda course: submit(course, "ada", do="other"),
    "check": enlarge,
    "data": lambda course: write(course.folder("source") / LAB / "limits.csv"),
    "property's points": lambda course: set_points(course, "message size limit"),
    "answer's points": lambda course: set_points(course, "reflection-limit"),
}


@pytest.mark.in_ci("-]", "check-1.5.0")  # Each change, and one of them after an earlier release.
@pytest.mark.parametrize("release", ["", "1.5.0"])
@pytest.mark.parametrize("change", CHANGES)
def test_an_instructors_change_holds_a_grade_until_a_plain_regrade(course, change, release):
    if release:
        store_as(course, release)
    CHANGES[change](course)
    held = row(course)
    assert held["lab01_needs_person"] == "yes"
    assert "Run `ds101 grade lab01`." in held["lab01_open"]
    assert run(open_course(course.root))[0]
    assert not is_held(course)


def test_a_built_in_lab_that_only_an_upgrade_changed_keeps_its_grades(course):
    before = row(course)
    with open_gradebook(course) as book, book.transaction() as session:
        for table in (VERSIONS, RELEASES):  # The earlier release had other locked cells.
            session.execute(table.update().values(checks="v:earlier"))
    store_as(course, "1.5.0")
    assert "an upgrade has changed the lab" in run(course)[1]
    assert (row(course), calls(course)) == (before, 1)


def test_an_own_lab_keeps_its_grades_after_a_required_edit_but_not_after_an_edited_test(tmp_path, monkeypatch):
    monkeypatch.setattr("ds101.labs.own_labs.is_replaced", lambda lab: True)
    specification = write(tmp_path / "specification/__init__.py", "stage(since='1.2')")
    monkeypatch.setattr("ds101.labs.lab01.__file__", str(specification))
    course = make_course(tmp_path / "course")
    change_cell(course, "", lambda notebook: notebook.cells.append(cell("extra", "pass", grade=True, points=1)))
    submit(course, "ada")
    run(course)
    store_as(course, "1.5.0")
    before = row(course)
    assert not is_held(course)
    write(specification, "stage()")
    run(course)
    assert (row(course), calls(course)) == (before, 1)
    write(specification, "stage(since='1.2')")
    change_cell(course, "extra", lambda test: test.update(source="assert False"))
    assert is_held(course)
    assert "--force" in row(course)["lab01_open"]


def test_a_lab_that_the_instructor_broke_holds_its_grades(course):
    change_cell(course, "check-encode", lambda check: check.metadata.nbgrader.update(points=6))
    assert is_held(course)


@pytest.mark.parametrize(("old", "new"), [("2081, 1", "2081, 3"), ('"points": 2', '"points": 7')])
def test_a_source_that_was_edited_but_not_built_stops_grading_and_holds_the_grades(course, old, new):
    text = write(course.root / "solutions/lab01_framing.py", (ROOT / "solutions/lab01_framing.py").read_text("utf-8"))
    os.utime(course.folder("source") / LAB / f"{LAB}.ipynb", (0, 0))
    edit(text, "# %% [markdown]\n", "# %% [markdown]\n# Prose affects no grade.\n")
    assert run(course)[0]
    assert not is_held(course)
    edit(text, old, new)
    advice = "Run `ds101 notebooks lab01-framing`"
    with pytest.raises(CourseError, match=advice):
        run(course, force=True, yes=True)
    with pytest.raises(CourseError, match=advice):
        ds101(course.root, "gradescope", "lab01")
    assert advice in formgrader(course).autograde(LAB, "ada")["log"]
    assert is_held(course)


def test_a_repeated_check_is_refused_on_every_route(course):
    def repeat(notebook):
        check = next(item for item in notebook.cells if name_of(item) == "check-encode")
        notebook.cells.append(cell("again", check.source, grade=True, locked=True, points=4))

    change_cell(course, "", repeat)
    for command in (["grade", "lab01"], ["gradescope", "lab01"], ["release"]):
        with pytest.raises(CourseError, match="count more than once"):
            ds101(course.root, *command)
    for result in (formgrader(course).autograde(LAB, "ada"), formgrader(course).generate_assignment(LAB)):
        assert not result["success"]
        assert "count more than once" in result["log"]


def formgrader(course):
    return NbGraderAPI(CourseDirectory(config=course.config), config=course.config)


def test_a_failed_write_keeps_the_earlier_feedback_and_reports_the_cause(course, monkeypatch):
    def full_disk(*_arguments, **_options):
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    feedback(course, "lab01", Console(quiet=True))
    before = files_in(course.folder("feedback") / "ada" / LAB)
    monkeypatch.setattr("os.replace", full_disk)
    with pytest.raises(FolderError, match="No space left on device"):
        feedback(course, "lab01", Console(quiet=True))
    assert files_in(course.folder("feedback") / "ada" / LAB) == before
