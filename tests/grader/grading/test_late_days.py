"""Free late days and statuses, on the routes and in the messages that the generated histories do not reach."""

import csv
import io
import shutil
import warnings
from datetime import UTC, datetime, timedelta
from pathlib import Path
from unittest.mock import patch
from zipfile import ZipFile

import pytest
from course_folders import ds101
from grading_lms import collect_files
from late_day_courses import LABS, notebook, run_grader, submit, term_course, write_rows
from nbgrader.api import Gradebook
from nbgrader.coursedir import CourseDirectory
from nbgrader.exchange import ExchangeError

from autograder.grading.course import Course, CourseError, open_course
from autograder.grading.gradebook.dates_page import format_due_dates
from autograder.grading.gradebook.deadlines import read_deadlines
from autograder.grading.lms.nbgrader_export import FinalGradesPlugin
from autograder.grading.plugins.exchange import ReleaseFeedback

pytestmark = pytest.mark.grading


@pytest.fixture
def course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Course:
    return term_course(tmp_path, monkeypatch)


def export(course: Course, *arguments: str, status: int = 0) -> tuple[list[dict[str, str]], str]:
    result = ds101(course.root, "export", *arguments, status=status)
    return list(csv.DictReader(io.StringIO(result.stdout))), result.stderr


def result_of(course: Course, lab: str, student: str = "ida") -> tuple[str, str]:
    """Return the final grade, or "held", and the days that were used."""
    [row] = [row for row in export(course, lab)[0] if row["student"] == student]
    return "held" if row[f"{lab}_needs_person"] == "yes" else row[f"{lab}_final"], row[f"{lab}_late_days"]


def page(course: Course, student: str, lab: str) -> Path:
    return course.folder("feedback") / student / lab / f"{lab}.html"


def release_feedback(course: Course, lab: str) -> list[str]:
    """Return the pages that students can fetch."""
    (course.root / "exchange").mkdir(exist_ok=True)
    config = open_course(course.root).config
    with warnings.catch_warnings(action="ignore", category=ResourceWarning):  # nbgrader does not close timestamp.txt.
        ReleaseFeedback(coursedir=CourseDirectory(config=config, assignment_id=lab), config=config).start()
    return [path.read_text(encoding="utf-8") for path in (course.root / "exchange").rglob("*.html")]


def test_a_fall_is_named_until_its_lab_is_exported_and_an_extension_undoes_it(course: Course) -> None:
    submit(course, "ida", "ps2", 13)
    run_grader(course, "ps2")
    assert result_of(course, "ps2") == ("8", "2")
    submit(course, "ida", "ps1", 3)
    assert "The grade of ida in ps2 is held, and may fall from 8." in export(course, "ps2")[1]
    run_grader(course, "ps1")
    for lab in ("ps1", "ps1", "ps2"):
        assert "The grade of ida in ps2 falls from 8 to 7.2." in export(course, lab)[1]
    assert "The grade of" not in export(course)[1]
    write_rows(course, "ps1,ida,2020-10-05,,,,,\n")
    assert "The grade of ida in ps2 rises from 7.2 to 8." in export(course, "ps1")[1]


@pytest.mark.slow
def test_a_preview_does_not_end_the_reminder_about_a_grade_in_the_lms(course: Course) -> None:
    submit(course, "ida", "ps2", 13)
    run_grader(course, "ps2")
    export(course, "ps2", "--format", "canvas")
    submit(course, "ida", "ps1", 3)
    run_grader(course, "ps1")
    for _ in range(2):
        assert export(course)[1].count("Export ps2 again for your LMS.") == 1
    assert "falls from 8 to 7.2" in export(course, "ps2", "--format", "canvas")[1]
    assert "falls" not in export(course)[1]


def test_a_zero_without_a_time_holds_no_later_lab(course: Course) -> None:
    submit(course, "ida", "ps1", None, "zero")
    submit(course, "ida", "ps2", 13)
    run_grader(course, *LABS)
    assert result_of(course, "ps2") == ("8", "2")


def test_an_export_that_cannot_be_written_does_not_use_up_the_message(course: Course) -> None:
    submit(course, "ida", "ps2", 13)
    run_grader(course, "ps2")
    export(course)
    submit(course, "ida", "ps1", 4)
    run_grader(course, "ps1")
    with patch("autograder.commands.replacing", side_effect=KeyboardInterrupt):
        ds101(course.root, "export", "--output", "grades.csv", status=130)
    assert "falls from 8 to 6.4" in export(course)[1]


def test_grading_stores_the_penalty_after_the_free_days_in_nbgraders_row(course: Course) -> None:
    submit(course, "ida", "ps2", 14)
    run_grader(course, "ps2")
    with Gradebook(course.db_url) as book:
        assert book.find_submission_notebook("ps2", "ps2", "ida").late_submission_penalty == 0.8


@pytest.mark.parametrize(
    ("day", "code", "expected"),
    [(3, "zero", ("0", "0")), (9, "good", ("4", "0")), (8, "good", ("4.8", "3")), (None, "good", ("held", ""))],
)
def test_days_are_spent_only_if_they_lower_the_penalty(course: Course, day, code, expected) -> None:
    submit(course, "ida", "ps1", day, code)
    run_grader(course, "ps1")
    assert result_of(course, "ps1") == expected


def test_unmatched_work_holds_the_grades_that_it_could_change(course: Course) -> None:
    files = {"41001-77120 - I. Bird - Oct 4, 2020 912 AM/ps1.ipynb": notebook()}
    with patch("grading_lms.LAB", "ps1"):
        collect_files(course, files, force=True)
        submit(course, "ida", "ps2", 13)
        submit(course, "ben", "ps2", 11)
        run_grader(course, *LABS)
        assert (result_of(course, "ps2"), result_of(course, "ps2", "ben")) == (("held", ""), ("8", "0"))
        collect_files(course, files, "41001=ida")
    assert result_of(course, "ps2") == ("6.4", "0")


def test_late_work_of_canvass_test_student_holds_no_grade(course: Course) -> None:
    with patch("grading_lms.LAB", "ps1"):
        collect_files(course, {"studenttest_LATE_5099_7_ps1.ipynb": notebook()}, force=True)
    submit(course, "ida", "ps2", 13)
    run_grader(course, *LABS)
    assert result_of(course, "ps2") == ("8", "2")


@pytest.mark.parametrize(("days_ago", "has_zero"), [(1.5, False), (2.5, True)])
def test_no_zero_is_given_while_the_days_that_the_lab_allows_last(course: Course, days_ago, has_zero) -> None:
    due = datetime.now(UTC) - timedelta(days=days_ago)
    write_rows(course, rules=f"ps2,,{due:%Y-%m-%d %H:%M},UTC,10,50,2,\n")
    submit(course, "ida", "ps2", 1)
    run_grader(course, "ps2")
    assert ("Zero for missing work in ps2: ben" in ds101(course.root, "zero-missing", "ps2").stdout) == has_zero


@pytest.mark.parametrize(("system", "cell"), [("canvas", "EX"), ("brightspace", None), ("moodle", None)])
def test_an_excusal_reaches_every_lms_or_is_named(course: Course, system: str, cell: str | None) -> None:
    write_rows(course, "ps1,Ben Kim,,,,,,Excused\n")
    submit(course, "ida", "ps1", 1)
    run_grader(course, "ps1")
    assert "No zero for ben: The student is excused." in ds101(course.root, "zero-missing", "ps1").stdout
    rows, messages = export(course, "ps1", "--format", system, "--no-scale")
    cells = {value for row in rows for title, value in row.items() if title.startswith("ps1")}
    assert cells == ({"8", cell} if cell else {"8"})
    assert ("Excused from ps1, but not in this file: ben." in messages) == (cell is None)


def test_withheld_feedback_reaches_no_route_until_the_status_is_cleared(course: Course) -> None:
    submit(course, "ida", "ps1", 3)
    run_grader(course, "ps1")
    ds101(course.root, "feedback", "ps1")
    write_rows(course, "ps1,ida,,,,,,withheld\n")
    assert release_feedback(course, "ps1") == []
    ds101(course.root, "feedback", "ps1")
    assert not page(course, "ida", "ps1").exists()
    rows, messages = export(course, "ps1", "--format", "canvas")
    assert rows == []
    assert "ida. A grade that is already in the LMS stays there." in messages
    assert result_of(course, "ps1") == ("8", "2")
    FinalGradesPlugin(config=course.config, to=str(course.root / "all.csv")).export(None)
    assert ",ida,Vogl,Ida,ida@example.edu,,,,10.0," in (course.root / "all.csv").read_text(encoding="utf-8")
    write_rows(course)
    ds101(course.root, "feedback", "ps1")
    [released] = release_feedback(course, "ps1")
    assert "This lab used 2 free late days, which leaves 1 for all labs that are due after it." in released


def test_no_member_of_a_group_receives_another_ones_balance(course: Course) -> None:
    (course.root / "groups.csv").write_text("group,members\nRed,ben ida\n", encoding="utf-8")
    ds101(course.root, "groups", "groups.csv", "--lab", "ps2")
    submit(course, "ida", "ps1", 2)
    submit(course, "ben", "ps2", 12)
    run_grader(course, *LABS)
    ds101(course.root, "feedback", "ps2")
    assert "which leaves 1 for" in page(course, "ida", "ps2").read_text(encoding="utf-8")
    [released] = release_feedback(course, "ps2")
    assert "which leaves 2 for" in released
    for student in ("ben", "ida"):
        shutil.rmtree(course.folder("submitted") / student / "ps2")
    with patch("grading_lms.LAB", "ps2"):
        collect_files(course, {"red_804_900_ps2.ipynb": notebook()})
    run_grader(course, "ps2")
    ds101(course.root, "feedback", "ps2", "--format", "canvas", "--output", "pages.zip")
    with ZipFile(course.root / "pages.zip") as archive:
        [shared] = map(archive.read, archive.namelist())
    assert b"Your grade: 8 of" in shared
    assert b"late day" not in shared


@pytest.mark.in_make_test("exempt")
@pytest.mark.parametrize(
    ("row", "message"),
    [
        ("ps1,ida,,,,,-1,", "line 4: max_late_days is .-1., but it must be a number between 0"),
        ("ps1,ida,,,,,1.5,", "line 4: max_late_days is .1.5., but it must be a whole number"),
        ("ps1,ida,,,,,,exempt", "line 4: the status is .exempt., but it must be excused, withheld or empty"),
        ("lab01,,,,,,,withheld", "line 4: a status applies to one student"),
        ("ps1,idda,,,,,,withheld", "line 4: idda is withheld, but there is no such student"),
        ("ps1,ida,,,,,,withheld\nps1,Ida Vogl,,,,,,excused", "line 5: .* ida has another status"),
    ],
)
def test_a_wrong_row_stops_every_route_and_is_named(course: Course, row: str, message: str) -> None:
    submit(course, "ida", "ps1", 1)
    run_grader(course, "ps1")
    write_rows(course, row)
    for command in ("export", "feedback", "zero-missing", "grade"):
        with pytest.raises(CourseError, match=message):
            ds101(course.root, command, "ps1")
    (course.root / "feedback").mkdir(exist_ok=True)
    with pytest.raises(ExchangeError, match=message):
        release_feedback(course, "ps1")


@pytest.mark.parametrize("value", [-1, 1.5, "3", True, 366])
def test_the_number_of_days_must_be_a_whole_number(course: Course, value: object) -> None:
    course.config.Ds101.late_days = value
    with pytest.raises(CourseError, match=f"c.Ds101.late_days = {value!r}, but"):
        read_deadlines(course)


def test_a_lost_file_does_not_publish_a_withheld_grade(course: Course) -> None:
    (course.root / "deadlines.csv").write_text("lab,student,status\nps1,ida,withheld\n", encoding="utf-8")
    submit(course, "ida", "ps1", 1)
    run_grader(course, "ps1")
    assert export(course, "ps1", "--format", "canvas")[0] == []
    (course.root / "deadlines.csv").unlink()
    with pytest.raises(CourseError, match="is missing"):
        export(course, "ps1", "--format", "canvas")


def test_students_read_the_policy_but_no_status(course: Course) -> None:
    write_rows(course, "ps1,ida,,,,,,withheld\n")
    dates = format_due_dates(read_deadlines(course), course.late_days)
    assert "You have 3 free late days for the whole course." in dates
    assert dates.count("You can use at most 2 of your free late days.") == 1
    assert "ida" not in dates
