"""A new built-in lab costs no student any points, and an instructor's lab with the same number keeps working."""

import csv
import io
from importlib.machinery import PathFinder
from pathlib import Path

import pytest
from course_folders import write
from grading_course import LAB, make_course, run, submit
from nbgrader.api import Gradebook

import ds101.labs
from autograder.course_folder.clone import is_supplied
from autograder.grading.assignments.selection import read_selection
from autograder.grading.course import CourseError, open_course
from autograder.grading.lms.export import export
from ds101.labs import own_labs
from ds101.labs.checks_version import is_built_in

pytestmark = pytest.mark.grading
BUILT_IN, OWN = "lab14-own-design", "lab14-essay"


def course_with(root, *labs):
    course = make_course(root)
    write(root / "ds101/__init__.py", "")
    for lab in labs:
        write(root / "solutions" / lab / f"{lab}.ipynb", '{"cells": []}')
    return course


def test_the_short_name_means_the_instructors_lab_and_the_full_name_the_built_in_one(tmp_path):
    course = course_with(tmp_path, BUILT_IN, OWN)
    assert (course.lab("lab14"), course.lab(BUILT_IN)) == (OWN, BUILT_IN)


def test_a_short_name_is_still_ambiguous_between_two_other_labs(tmp_path):
    course = course_with(tmp_path, "lab01-essay")
    with pytest.raises(CourseError, match="could mean lab01-essay or lab01-framing"):
        course.lab("lab01")


@pytest.mark.parametrize("labs", [(BUILT_IN, OWN), (OWN,)])
def test_a_selection_of_lab14_releases_only_the_instructors_lab(tmp_path, labs):
    course_with(tmp_path, *labs)
    write(tmp_path / "my_course.py", "c.Ds101.labs = ['lab01', 'lab14']")
    assert read_selection(open_course(tmp_path), tmp_path).withheld_labs == {BUILT_IN}


def test_the_instructors_own_checks_keep_their_number(tmp_path):
    def specification() -> Path:
        return Path(PathFinder.find_spec("lab14", ds101.labs.__path__).origin)

    built_in = specification()
    own = write(tmp_path / own_labs.SPECIFICATIONS / "lab14/__init__.py", "")
    own_labs.use_course(tmp_path)
    assert (specification(), is_built_in(OWN), is_built_in("lab13")) == (own, False, True)
    own_labs.use_course(own_labs.DEFAULT_ROOT)
    assert (specification(), is_built_in(BUILT_IN)) == (built_in, True)


def test_the_files_of_the_instructors_lab_are_moved_out_of_a_clone():
    assert not is_supplied(Path("solutions/lab14_essay.py"))
    assert not is_supplied(Path("solutions", OWN))
    assert is_supplied(Path("solutions/lab14_own_design.py"))
    assert is_supplied(Path("solutions/lab14_notes.md"))


@pytest.mark.extended
@pytest.mark.parametrize("system", ["", "canvas"])
def test_a_lab_that_was_never_assigned_gives_nobody_a_zero(tmp_path, system):
    course = course_with(tmp_path)
    submit(course, "ada")
    run(course)
    before = export(course, system=system, scale=False)
    assert LAB in before or "lab01_final" in before

    write(tmp_path / "solutions" / BUILT_IN / f"{BUILT_IN}.ipynb", '{"cells": []}')
    assert export(course, system=system, scale=False) == before

    with Gradebook(f"sqlite:///{tmp_path / 'gradebook.db'}", "ds101") as book:
        book.add_assignment(BUILT_IN)  # Generating the student version in formgrader does this.
    if system:
        assert export(course, system=system, scale=False) == before
    else:
        (row,) = csv.DictReader(io.StringIO(export(course)))
        assert {cell for column, cell in row.items() if column.startswith("lab14")} == {""}
