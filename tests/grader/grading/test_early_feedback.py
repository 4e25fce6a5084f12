"""Feedback comes from the current facts, and gives no hidden test away while anyone can still submit."""

from contextlib import nullcontext
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from unittest.mock import patch
from zipfile import ZipFile

import grading_course
import nbformat
import pytest
from course_folders import ds101
from grade_histories import assignment
from grade_histories.model import BLANK, CHECKS, Work
from grading_course import LAB
from grading_lms import collect_files, enroll
from nbgrader.api import Gradebook
from nbgrader.apps.api import NbGraderAPI
from nbgrader.coursedir import CourseDirectory
from rich.console import Console

from autograder.grading.course import open_course
from autograder.grading.grade import Options, grade
from autograder.grading.reports.feedback_comments import LATER
from autograder.grading.reports.feedback_files import waiting_notice
from autograder.grading.submissions.finality import Term
from autograder.jobs import needs_manual_review

# nbgrader does not close timestamp.txt, and its API misspells an argument.
pytestmark = [pytest.mark.grading, pytest.mark.filterwarnings("ignore::ResourceWarning", "ignore:.*authentictor")]
CLASS = "id,first_name,last_name,email,lms_user_id\nida,Ida,Vogl,ida@example.edu,803\n"
BEN = "ben,Ben,Kim,ben@example.edu,804\n"
PAST, EXTENSION = "ps1,,2020-10-01 23:59,UTC,0,10,", "ps1,ben,2999-01-01 12:00,,,,"
SECRET, PUBLIC = (f"Report of {name}" for name in CHECKS)
WORK = assignment.submitted_notebook(Work("good", BLANK))


def set_rules(course, *rows):
    header = "lab,student,due,timezone,grace_minutes,percent_per_day,status"
    (course.root / "deadlines.csv").write_text("\n".join([header, *rows]), encoding="utf-8")


def run_grader(course, *, holds=False):
    def execute(job):
        result = assignment.execute(job)
        grades = [replace(each, html=f"Report of {each.grade_id}") for each in result.grades]
        held = [needs_manual_review(job.questions[0], SECRET), grades[1]]
        return replace(result, grades=tuple(held if holds else grades))

    with (
        patch.object(grading_course, "execute", execute),
        patch("autograder.grading.grade.open_workers", lambda *_, **__: nullcontext(grading_course.InProcessWorkers())),
    ):
        grade(course, "ps1", Options(force=holds), execute, Console(quiet=True), lambda _: True)


def make_class(course):
    for folder, text in (("solutions", assignment.source_notebook(0)), ("labs", assignment.released_notebook())):
        (course.root / folder / "ps1").mkdir()
        (course.root / folder / "ps1/ps1.ipynb").write_text(text, encoding="utf-8")
    set_rules(course, PAST)
    enroll(course, CLASS + BEN)
    folder = course.folder("submitted") / "ida/ps1"
    folder.mkdir(parents=True)
    files = {"ps1.ipynb": WORK, "submission_secret.txt": "secret", "timestamp.txt": "2020-10-02 12:00:00 UTC"}
    for name, text in files.items():
        (folder / name).write_text(text, encoding="utf-8")
    run_grader(course)
    (course.root / "exchange").mkdir(exist_ok=True)


@pytest.fixture
def course(saved_courses, monkeypatch):
    monkeypatch.delenv("DS101_EXCHANGE", raising=False)
    return saved_courses.restore(make_class)


def press_button(course, button, *student):
    config = open_course(course.root).config
    result = getattr(NbGraderAPI(CourseDirectory(config=config), config=config), button)("ps1", *student)
    assert result["success"], result
    return result.get("log", "")


def released(course):
    return [path.read_text(encoding="utf-8") for path in (course.root / "exchange").rglob("*.html")]


def written(course):
    return (course.folder("feedback") / "ida/ps1/ps1.html").read_text(encoding="utf-8")


def test_a_release_sends_the_current_grade_and_no_page_of_a_student_without_one(course):
    press_button(course, "release_feedback", "ben")
    assert released(course) == []
    press_button(course, "release_feedback")
    assert "Your grade: 7.2 of 10" in released(course)[0]
    left_over = course.folder("feedback") / "ben/ps1"
    left_over.mkdir(parents=True)
    for name in ("ps1.html", "timestamp.txt", "submission_secret.txt"):
        (left_over / name).write_text("left over", encoding="utf-8")
    set_rules(course, PAST, "ps1,ida,2020-10-05,,,,")
    press_button(course, "release_feedback", "*")
    [page] = released(course)
    assert "Your grade: 8 of 10" in page


@pytest.mark.parametrize("route", ["feedback", "generate_feedback", "release_feedback"])
def test_a_hidden_test_shows_only_its_points_until_the_last_extension_ends(course, route):
    def publish():
        said = ds101(course.root, route, "ps1").output if route == "feedback" else press_button(course, route)
        return said, released(course)[0] if route == "release_feedback" else written(course)

    set_rules(course, PAST, EXTENSION)
    said, page = publish()
    assert "because ben can still submit. Run this command again after 2999-01-01 12:00 UTC" in said
    assert (SECRET in page, PUBLIC in page, page.count(LATER)) == (False, True, 1)
    assert "Your grade: 7.2 of 10" in page
    assert "2999" not in page
    set_rules(course, PAST)
    said, page = publish()
    assert "can still submit" not in said
    assert (SECRET in page, LATER in page) == (True, False)


def test_an_archive_has_no_hidden_test_either(course):
    with patch("grading_lms.LAB", "ps1"):
        collect_files(course, {"kimben_804_900_ps1.ipynb": WORK.encode()})
    run_grader(course)
    set_rules(course, PAST, EXTENSION)
    said = ds101(course.root, "feedback", "ps1", "--format", "canvas", "--student", "ben", "--output", "a.zip").output
    assert "ben can still submit" in said
    with ZipFile(course.root / "a.zip") as archive:
        [page] = (archive.read(name).decode() for name in archive.namelist())
    assert (SECRET in page, PUBLIC in page) == (False, True)


def test_neither_the_reason_for_a_hold_nor_code_that_nbgrader_left_gives_a_test_away(course):
    run_grader(course, holds=True)
    path = course.folder("autograded") / "ida/ps1/ps1.ipynb"
    notebook = nbformat.read(path, as_version=4)
    notebook.cells[1].source += "\n### BEGIN HIDDEN TESTS\nsecret_case()\n### END HIDDEN TESTS"
    nbformat.write(notebook, path)
    for rows, is_shown in (([PAST], True), ([PAST, EXTENSION], False)):
        set_rules(course, *rows)
        ds101(course.root, "feedback", "ps1")
        assert (SECRET in written(course), "secret_case" in written(course)) == (is_shown, is_shown)


def test_feedback_waits_for_everyone_who_has_time_and_for_no_one_else(course):
    def waits_for(*rows):
        set_rules(course, *rows)
        notice = waiting_notice(Term(open_course(course.root)), "ps1")
        return notice.partition("because ")[2].partition(" can still")[0]

    recent = f"{datetime.now(UTC) - timedelta(hours=1):%Y-%m-%d %H:%M},UTC"
    assert waits_for() == waits_for(f"ps1,,{recent},0,10,") == ""
    assert waits_for(f"ps1,,{recent},120,10,") == "the class"
    assert waits_for(PAST, "ps1,ida,2999-01-01,,,,withheld") == "ida"
    assert waits_for(PAST, f"{EXTENSION}excused") == ""
    (course.root / "my_course.py").write_text("c = get_config()\nc.Ds101.late_days = 1\n", encoding="utf-8")
    assert waits_for(f"ps1,,{recent},0,10,") == "ben, ida"
    assert waits_for(PAST) == ""
    enroll(course, CLASS)
    assert waits_for(PAST, EXTENSION) == ""


def test_only_a_failed_check_keeps_its_card_secret_and_an_unknown_student_is_named(tmp_path):
    course = grading_course.make_course(tmp_path)
    set_rules(course, "lab01,,2020-10-01,UTC,0,0,", "lab01,zoe,2999-01-01,,,,")
    grading_course.submit(course, "ada")
    grading_course.run(course)
    for share, is_secret in ((0, True), (1, False)):
        with Gradebook(course.db_url) as book:
            for row in book.find_submission_notebook(LAB, LAB, "ada").grades:
                row.auto_score = share * row.max_score
            book.db.commit()
        assert ("zoe can still submit" in ds101(course.root, "feedback", "lab01").output) == is_secret
        page = (course.folder("feedback") / "ada" / LAB / f"{LAB}.html").read_text(encoding="utf-8")
        assert (LATER in page, "Graded with version" in page) == (is_secret, not is_secret)


@pytest.mark.parametrize(("email", "name"), [("ben@example.edu", "ben"), ("", "participant 7")])
def test_feedback_waits_for_an_extension_in_moodle(course, email, name):
    status = "No submission - Extension granted until: Tuesday, 1 January 2999, 11:59 PM"
    header = "Identifier,Full name,Email address,Status,Grade,Maximum Grade,Last modified (submission)"
    row = f'Participant 7,{email and "Ben Kim"},{email},"{status}",,10,-'
    (course.root / "Grades-ps1.csv").write_text(f"{header}\n{row}\n", encoding="utf-8")
    ds101(course.root, "students", "Grades-ps1.csv", "--lab", "ps1")
    assert f"because {name} can still submit" in waiting_notice(Term(course), "ps1")
