"""Harmless oddities in an upload raise no question and hold no grade."""

import json

import pytest
from grading_lms import NOTEBOOK, collect_files, column, enroll, exported, grade, work

from autograder.grading.course import Course

pytestmark = pytest.mark.grading


@pytest.fixture
def course(course: Course) -> Course:
    enroll(course, 'Student,ID,SIS User ID,SIS Login ID,Section\n"Müller, Zoë",5001,,zoe,A\n')
    return course


@pytest.mark.parametrize("name", ["mullerzoe", "muellerzoe", "mllerzo"])
def test_a_canvas_name_without_its_accents_is_not_taken_for_a_group(course: Course, name: str) -> None:
    assert collect_files(course, {f"{name}_5001_900_{NOTEBOOK}": 3}) == [f"zoe: {NOTEBOOK}"]


def test_a_format_version_that_is_a_string_is_graded(course: Course) -> None:
    notebook = json.loads(work(3)) | {"nbformat": "4"}
    collect_files(course, {f"mullerzoe_5001_900_{NOTEBOOK}": json.dumps(notebook).encode()})
    grade(course)
    assert column(exported(course), "student", "lab01_final") == {"zoe": "3"}
