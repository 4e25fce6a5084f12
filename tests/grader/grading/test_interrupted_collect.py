"""After Ctrl+C, a kill or a failed write, repeating `collect` gives the result of an uninterrupted run."""

import io
import multiprocessing
import os
import resource
import signal
import sys
import warnings
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest
from grading_course import LAB, SavedCourses
from grading_lms import NOTEBOOK, column, enroll, exported, grade, placed, work

from autograder.grading.course import Course
from autograder.grading.lms.archives import collect
from ds101.cli import main

pytestmark = [pytest.mark.grading, pytest.mark.subprocess]
CLASS = "id,first_name,last_name\nann,Ann,Test\nben,Ben,Test\n"
DEADLINES = "lab,due,timezone,percent_per_day\nlab01,{},10\n"


@pytest.fixture
def course(saved_courses: SavedCourses) -> Course:
    return saved_courses.restore(grade_class)


def grade_class(course: Course) -> None:
    """Give two students 4 points for work that was on time."""
    (course.root / "deadlines.csv").write_text(DEADLINES.format("2020-10-12 23:59,UTC"), encoding="utf-8")
    enroll(course, CLASS)
    collect(course, LAB, archive(course, ann=(12, 4), ben=(12, 4)), yes=True)
    grade(course)


def archive(course: Course, **attempts: tuple[int, int]) -> Path:
    """Write a Brightspace archive, given the day and the score of each student's attempt."""
    path = course.root / "download.zip"
    with ZipFile(path, "w") as file:
        for number, (name, (day, score)) in enumerate(attempts.items()):
            file.writestr(f"4100{number}-77120 - {name.title()} Test - Oct {day}, 2020 912 PM/{NOTEBOOK}", work(score))
    return path


def interrupt(course: Course, fault: str, events: str, text: str, path: Path) -> None:
    """Collect an archive, with a fault after these audit events have occurred in order for paths that contain `text`.

    The command runs in a fork, which has nothing to import. test_repeated_commands.py interrupts new processes.
    """
    expected = events.split()

    def hook(event: str, arguments: tuple[Any, ...]) -> None:
        if expected[:1] == [event] and text in str(arguments[:2]) and (event != "open" or arguments[2] & os.O_WRONLY):
            del expected[0]
            if expected:
                return
            if fault == "full":
                resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))
            else:
                signal.raise_signal(signal.Signals[fault])

    def run() -> None:
        os.chdir(course.root)
        sys.argv = ["ds101", "collect", "lab01", str(path)]
        sys.stdout = sys.stderr = io.StringIO()  # pytest captures these in files, which the full disk would break.
        sys.dont_write_bytecode = True
        sys.addaudithook(hook)
        main()

    process = multiprocessing.get_context("fork").Process(target=run)
    # The warning is about threads. Those of pytest hold no lock that a command needs.
    with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
        process.start()
    process.join()
    assert process.exitcode in {"SIGKILL": [-signal.SIGKILL], "SIGINT": [130], "full": [1, 2]}[fault]


def finals(course: Course) -> dict[str, str]:
    return column(exported(course), "student", "lab01_final")


def test_identical_late_work_keeps_its_time_after_ctrl_c(course: Course) -> None:
    path = archive(course, ann=(12, 4), ben=(15, 4))
    interrupt(course, "SIGINT", "open", ".ipynb", path)
    collect(course, LAB, path)
    assert finals(course) == {"ann": "4", "ben": "4"}


def test_new_late_work_keeps_its_penalty_after_a_failed_write(course: Course) -> None:
    path = archive(course, ann=(12, 4), ben=(15, 3))
    interrupt(course, "full", "open", "submitted/ben/", path)
    collect(course, LAB, path)
    grade(course)
    assert finals(course) == {"ann": "4", "ben": "2.1"}


def test_new_late_work_keeps_its_penalty_if_collect_is_killed_once_the_files_are_in_place(course: Course) -> None:
    path = archive(course, ann=(15, 3))
    interrupt(course, "SIGKILL", "os.rename shutil.rmtree", "submitted/.collecting", path)
    assert placed(course)["ann"] == 3
    collect(course, LAB, path)
    grade(course)
    assert finals(course) == {"ann": "2.1", "ben": "4"}


def test_a_new_time_zone_applies_after_collect_is_killed(course: Course) -> None:
    (course.root / "deadlines.csv").write_text(DEADLINES.format("2020-10-12 23:59,Asia/Tokyo"), encoding="utf-8")
    path = archive(course, ann=(12, 4))
    interrupt(course, "SIGKILL", "open", "submitted/ben/", path)
    assert column(exported(course), "student", "lab01_needs_person") == {"ann": "no", "ben": "yes"}
    collect(course, LAB, path)
    assert column(exported(course), "student", "lab01_needs_person") == {"ann": "no", "ben": "no"}
    assert finals(course) == {"ann": "4", "ben": "4"}
