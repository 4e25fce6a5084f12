"""Fixtures for the tests of grading. The imports are lazy, because some files do not need nbgrader."""

from collections.abc import Iterator
from pathlib import Path

import pytest
lazy from grading_course import SavedCourses, make_course

lazy from autograder.execute import close_judge_process
lazy from autograder.grading.course import Course


@pytest.fixture
def course(tmp_path: Path) -> Course:
    return make_course(tmp_path / "course")


@pytest.fixture(scope="module")
def saved_courses(tmp_path_factory: pytest.TempPathFactory) -> SavedCourses:
    return SavedCourses(tmp_path_factory.mktemp("saved"))


@pytest.fixture(scope="module", autouse=True)
def shared_judge() -> Iterator[None]:
    """Stop the judge's process after the last test of a file. `execute` starts it on first use."""
    yield
    close_judge_process()
