"""After a regrade, `ds101 feedback` names the pages that changed, and the command that returns only those."""

import io
import re
import shlex
from zipfile import ZipFile

import pytest
from course_folders import ds101
from grading_course import LAB
from grading_lms import CANVAS_GRADEBOOK, NOTEBOOK, collect_files, enroll, grade
from nbgrader.api import Gradebook
from rich.console import Console

from autograder.grading.lms.feedback_archive import write_archive
from autograder.grading.reports.feedback import feedback
from autograder.grading.reports.returned_pages import unreturned
from autograder.grading.submissions.finality import Term

pytestmark = [pytest.mark.grading, pytest.mark.extended]
IDA, OWLS = f"voglida_5001_70_{NOTEBOOK}", f"owls_5002_71_{NOTEBOOK}"


@pytest.fixture
def course(course):
    enroll(course, CANVAS_GRADEBOOK)
    collect_files(course, {IDA: 1, OWLS: 4}, "5002=bkim,wli")
    grade(course)
    return course


def named(course, system="canvas", students=()):
    """Write the feedback, and return the students in the command that it suggests."""
    out = Console(file=io.StringIO())
    if system:
        messages = "\n".join(write_archive(course, "lab01", system, out, students=students))
    else:
        feedback(course, "lab01", out, students)
        messages = out.file.getvalue()
    return re.findall(r"--student (\w+)", messages)


def archived(course):
    with ZipFile(course.root / "feedback-lab01-canvas.zip") as archive:
        return len(archive.namelist())


def comment_on(course, student, text):
    with Gradebook(course.db_url) as book:
        book.find_comment("reflection-limit", LAB, LAB, student).manual_comment = text
        book.db.commit()


def test_changed_pages_are_named_until_the_suggested_command_has_run(course):
    assert unreturned(Term(course), LAB) == (["bkim", "ivogl", "wli"], [], "")
    assert named(course) == []
    grade(course, force=True)
    assert unreturned(Term(course), LAB) == ([], [], "canvas")
    comment_on(course, "wli", "Well argued.")
    assert unreturned(Term(course), LAB) == ([], ["bkim", "wli"], "canvas")
    named(course, "", ["wli"])  # A look at the page returns nothing to Canvas.
    assert named(course) == ["bkim", "wli"]
    assert unreturned(Term(course), LAB) == ([], [], "canvas")
    output = ds101(course.root, "feedback", "lab01", "--format", "canvas").output
    assert archived(course) == 2
    (command,) = re.findall(r"only these pages, run `(.*?)`", output)
    assert command == "ds101 feedback lab01 --format canvas --student bkim --student wli"
    ds101(course.root, *shlex.split(command)[1:])
    assert archived(course) == 1
    assert named(course) == []


def test_a_resubmission_is_named_once_it_is_graded(course):
    assert named(course, students=["bkim"]) == []  # The instructor tries one page first.
    assert unreturned(Term(course), LAB).missing == ["ivogl"]
    assert named(course) == []
    collect_files(course, {f"voglida_5001_90_{NOTEBOOK}": 2})
    assert named(course) == []
    grade(course)
    assert named(course) == ["ivogl"]


def test_without_an_archive_pages_that_were_sent_by_hand_are_compared(course):
    assert named(course, "") == []
    comment_on(course, "ivogl", "Well argued.")
    assert named(course, "") == ["ivogl"]
    assert named(course) == []  # The first archive is new to the whole class.


def test_hidden_details_and_an_extension_are_changes(course):
    deadlines, header = course.root / "deadlines.csv", "lab,student,due,percent_per_day\n"
    for student, day in {"bkim": 11, "wli": 11, "ivogl": 13}.items():
        timestamp = course.folder("submitted") / student / LAB / "timestamp.txt"
        timestamp.write_text(f"2020-10-{day} 10:00:00 UTC", encoding="utf-8")
    grade(course)
    rule = "lab01,,2020-10-12 23:59 UTC,25\n"
    deadlines.write_text(f"{header}{rule}lab01,lwei,2999-01-01 12:00 UTC,\n", encoding="utf-8")
    assert named(course) == []
    deadlines.write_text(header + rule, encoding="utf-8")
    assert named(course) == ["bkim", "ivogl", "wli"]
    named(course, students=["bkim", "ivogl"])
    deadlines.write_text(f"{header}{rule}lab01,ivogl,2020-10-20 12:00 UTC,\n", encoding="utf-8")
    assert named(course) == ["ivogl"]
