"""Exported grades have the LMS's scale and the right penalty, and are safe to open and to keep in the clone."""

import csv
import io
import shutil
import subprocess
from datetime import datetime, timedelta
from pathlib import Path

import pytest
from grading_course import LAB, ROOT
from grading_lms import NOTEBOOK, collect_files, column, exported, grade
from hypothesis import example, given
from hypothesis import strategies as st
from nbgrader.api import Gradebook

from autograder.grading.course import Course
from autograder.grading.gradebook.nbgrader_scores import deadline_warnings
from autograder.grading.lms.scaling import parse_points
from autograder.grading.parsing.spreadsheet import spreadsheet_cell

pytestmark = pytest.mark.grading


def set_deadline(course: Course, due: str, zone: str = "UTC", extension: str = "") -> None:
    rows = f"lab01,,{due},{zone},25\n" + (extension and f"lab01,ida,{extension},,\n")
    (course.root / "deadlines.csv").write_text(f"lab,student,due,timezone,percent_per_day\n{rows}", encoding="utf-8")


def blackboard(date: str) -> dict[str, int | bytes]:
    prefix = "Lab 1_ida_attempt_2026-10-12-23-58-01"
    return {f"{prefix}_{NOTEBOOK}": 4, f"{prefix}.txt": f"Name: Ida Vogl (ida)\nDate Submitted: {date}\n\n".encode()}


@given(st.integers(0, 10**8), st.sampled_from([",.", ".,", " ,", "'."]), st.booleans())
def test_a_maximum_is_read_in_any_locale(cents: int, separators: str, is_grouped: bool) -> None:
    text = f"{cents / 100:{',' * is_grouped}.2f}".translate(str.maketrans(",.", separators))
    assert parse_points(text) == cents / 100


@given(st.lists(st.text(',;|\t\r\n "=+-@a1', max_size=8), min_size=1, max_size=3), st.sampled_from(",;|\t "))
@example(["", ", ="], " ")
@example(["a -", "1"], " ")
def test_no_cell_is_a_formula_whichever_delimiter_is_used(row: list[str], delimiter: str) -> None:
    csv.writer(out := io.StringIO()).writerow(map(spreadsheet_cell, row))
    for cells in csv.reader(io.StringIO(out.getvalue(), newline=""), delimiter=delimiter):
        for cell in cells:
            is_lone_sign = delimiter == " " and len(cell.split()[0] if cell.split() else "") == 1
            assert is_lone_sign or not cell.strip().startswith(("=", "+", "-", "@"))


@pytest.mark.in_ci("PST")
@pytest.mark.parametrize(
    ("date", "zone", "expected", "is_certain"),
    [
        ("October 12, 2026 11:58:01 PM PST", "Asia/Manila", "2026-10-12 15:58:01", True),
        ("November 1, 2026 1:30:00 AM PST", "America/Los_Angeles", "2026-11-01 09:30:00", True),
        ("October 12, 2026 11:58:01 PM CDT", "America/Havana", "2026-10-13 03:58:01", True),
        ("October 12, 2026 11:58:01 PM EDT", "Asia/Manila", "2026-10-13 03:58:01", True),
        ("October 12, 2026 11:58:01 PM SGT", "Asia/Singapore", "2026-10-12 15:58:01", True),
        ("October 12, 2026 11:58:01 PM PST", "UTC", "2026-10-12 15:58:01", False),
    ],
)
def test_the_deadlines_zone_decides_what_an_abbreviation_means(
    course: Course, date: str, zone: str, expected: str, is_certain: bool
) -> None:
    set_deadline(course, "2026-10-12 23:59", zone)
    assert collect_files(course, blackboard(date)).complete
    timestamp = course.folder("submitted") / "ida" / LAB / "timestamp.txt"
    assert timestamp.read_text(encoding="utf-8") == f"{expected} UTC\n"
    grade(course)
    assert is_certain == ("several time zones" not in str(exported(course)))
    timestamp.write_text("2026-10-12 10:00 UTC", encoding="utf-8")
    assert collect_files(course, blackboard(date)).complete
    grade(course)
    assert column(exported(course), "student", "lab01_needs_person")["ida"] == "no"


def test_dates_that_were_edited_in_formgrader_are_kept_and_reported(course: Course) -> None:
    def penalty() -> str:
        return column(exported(course), "student", "lab01_penalty")["ida"]

    set_deadline(course, "2026-10-11 23:59")
    collect_files(course, blackboard("October 12, 2026 11:58:01 PM UTC"))
    grade(course)
    set_deadline(course, "2026-10-10 23:59")
    assert (deadline_warnings(course), penalty()) == ([], "2")
    with Gradebook(course.db_url) as book:
        assert book.find_assignment(LAB).duedate == datetime(2026, 10, 10, 23, 59)
        book.update_or_create_assignment(LAB, duedate="2026-10-14 23:59 UTC")
        book.find_submission(LAB, "ida").extension = timedelta(days=1)
        book.db.commit()
    assert penalty() == "2"
    due_date, extension = deadline_warnings(course, LAB)
    assert "due date 2026-10-14 23:59 UTC in formgrader, but this is not used" in due_date
    assert "ida has an extension of 1 day" in extension
    (course.root / "deadlines.csv").write_text("lab,due\n", encoding="utf-8")
    assert (penalty(), len(deadline_warnings(course))) == ("0", 2)
    set_deadline(course, "2026-10-14", extension="2026-10-15")
    assert (deadline_warnings(course), penalty()) == ([], "0")


@pytest.mark.needs("git")
def test_git_ignores_the_files_that_hold_student_data(tmp_path: Path) -> None:
    private = [
        "gradebook.csv", "worksheet.csv", "class.csv", "classroom_roster.csv", "Grades-DS101-Lab 1-77.csv", "gc.xls",
        "grades.csv", "submissions.zip", "lab1.zip", "lab1/Red/a.ipynb", "all.tar.gz", "backup.tgz",
        "quorums-submissions/quorums-ida/a.ipynb", "downloaded/quorums-ida/a.ipynb", "feedback-lab01-moodle.zip",
    ]  # fmt: skip
    shutil.copy(ROOT / ".gitignore", tmp_path)
    subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
    command = ["git", "check-ignore", *private, f"labs/{LAB}/data.csv", "solutions/quorums/data.zip"]
    assert subprocess.run(command, cwd=tmp_path, capture_output=True, text=True).stdout.splitlines() == private
