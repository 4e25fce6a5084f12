"""The instructor enters the unknown submission times in one table, as the LMS displays them."""

import csv
from datetime import datetime, timedelta

import pytest
from grading_course import LAB
from grading_lms import NOTEBOOK, collect_files, enroll, exported, grade, work
from hypothesis import given
from hypothesis import strategies as st

from autograder.grading.lms.archives import collect
from autograder.grading.lms.group_lists import import_groups
from autograder.grading.parsing.dates import displayed_readings

pytestmark = pytest.mark.grading
PUNCTUAL = {f"cy_5003_400_{NOTEBOOK}": 4}
LATE = {f"ida_LATE_5001_500_{NOTEBOOK}": 4, f"ben_LATE_5002_501_{NOTEBOOK}": 4}
ENTER = "Enter the time in submission-times.csv"
TERM = timedelta(days=150)


@pytest.fixture
def course(course):
    enroll(course, "id,last_name,lms_user_id\nida,Ida,5001\nben,Ben,5002\ncy,Cy,5003\n")
    rule = "lab,due,timezone,percent_per_day\nlab01,2020-11-09 23:59,America/New_York,10"
    (course.root / "deadlines.csv").write_text(rule, encoding="utf-8")
    return course


def read_rows(course):
    lines = (course.root / "submission-times.csv").read_text(encoding="utf-8-sig").splitlines()
    return list(csv.DictReader(lines, delimiter=";" if ";" in lines[0] else ","))


def enter(course, **times):
    """Fill in each student's last row, and save the table as a German Excel does, with a column for notes."""
    rows = [{"notes": "", **row} for row in read_rows(course)]
    for student, time in times.items():
        [row for row in rows if student in row["student"]][-1].update(time=time, notes="from SpeedGrader")
    with (course.root / "submission-times.csv").open("w", encoding="cp1252", newline="") as file:
        writer = csv.DictWriter(file, list(rows[0]), delimiter=";")
        writer.writeheader()
        writer.writerows(rows)


def penalties(course):
    rows = [row for row in exported(course) if row["lab01_raw"]]
    return {row["student"]: row.get("lab01_open") or row["lab01_penalty"] for row in rows}


def test_an_ordinary_week_has_no_table(course):
    collect_files(course, PUNCTUAL)
    grade(course)
    assert not (course.root / "submission-times.csv").exists()


def test_the_late_uploads_are_listed_when_they_are_collected(course):
    assert "The time of 2 uploads is unknown" in "\n".join(collect_files(course, PUNCTUAL | LATE))
    assert [(row["student"], row["name"], row["time"]) for row in read_rows(course)] == [
        ("ben", "Ben", ""),
        ("ida", "Ida", ""),
    ]
    enter(course, ida="Nov 10 at 11:30pm", ben="Nov 11 at 12:04am")
    grade(course)
    assert penalties(course) == {"cy": "0", "ida": "0.4", "ben": "0.8"}


def test_a_corrected_or_erased_time_holds_the_grade_until_it_is_read(course):
    collect_files(course, PUNCTUAL | LATE)
    grade(course)
    enter(course, ida="Nov 10 at 9am", ben="Nov 10 at 9am")
    grade(course)
    enter(course, ida="Nov 12 at 9am", ben="")
    assert ["has changed" in text for text in penalties(course).values()] == [True, False, True]
    grade(course)
    assert penalties(course)["ida"] == "1.2"
    assert ENTER in penalties(course)["ben"]


def test_a_time_does_not_pass_to_a_resubmission(course):
    collect_files(course, PUNCTUAL | LATE)
    enter(course, ida="Nov 10 at 9am", ben="Nov 10 at 9am")
    collect_files(course, PUNCTUAL | {f"ida_LATE_5001_600_{NOTEBOOK}": 3, f"ben_LATE_5002_501_{NOTEBOOK}": 4})
    grade(course)
    assert ENTER in penalties(course)["ida"]
    assert [(row["student"], row["upload"], row["notes"]) for row in read_rows(course)] == [
        ("ben", "version 1", "from SpeedGrader"),
        ("ida", "version 1", "from SpeedGrader"),
        ("ida", "version 2", ""),
    ]
    enter(course, ida="Nov 11 at 9am")
    grade(course)
    assert penalties(course) == {"cy": "0", "ida": "0.6", "ben": "0.4"}


def test_a_group_has_one_row(course):
    (path := course.root / "groups.csv").write_text("group,student\nRed,ida\nRed,ben\n")
    import_groups(course, path, "")
    collect_files(course, {f"red_LATE_5001_500_{NOTEBOOK}": 4})
    assert len(read_rows(course)) == 1
    enter(course, ida="Nov 10 at 9am")
    grade(course)
    assert penalties(course) == {"ida": "0.4", "ben": "0.4"}


def test_a_time_applies_again_to_work_that_is_collected_again(course):
    collect_files(course, PUNCTUAL | LATE)
    enter(course, ida="Nov 10 at 9am")
    grade(course)
    collect(course, LAB, None, discards=["5001"])
    collect_files(course, PUNCTUAL | LATE, force=True)
    grade(course)
    assert penalties(course)["ida"] == "0.4"


def test_work_that_was_put_in_place_by_hand_is_listed_too(course):
    (folder := course.folder("submitted") / "ida").mkdir(parents=True)
    (folder / "Lab01 (1).ipynb").write_bytes(work(4))
    grade(course)
    enter(course, ida="2020-11-10 09:00")
    grade(course)
    assert penalties(course) == {"ida": "0.4"}


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("Nov 10", "is not a past date with a time of day"),
        ("yesterday at 9am", "is not a past date"),
        ("Nov 10, 2099 at 9am", "is not a past date"),
        ("11/12/2020 9:00", "may be 2020-11-12 09:00:00 or 2020-12-11 09:00:00"),
    ],
)
def test_an_unclear_time_is_reported_with_its_line(course, text, message):
    collect_files(course, PUNCTUAL | LATE)
    enter(course, ben="11/10/2020 9:00", ida=text)
    assert f'submission-times.csv, line 3: "{text}" {message}' in grade(course)
    assert penalties(course)["ben"] == "0.4"
    assert ENTER in penalties(course)["ida"]


@pytest.mark.parametrize(
    "text",
    [
        "Oct 13 at 9:04pm",
        "Submitted: Oct 13, 2026 at 9:04pm LATE",
        "Tue Oct 13, 2026 9:04pm",
        "13 Oct at 21:04",
        "Tuesday, 13 October 2026, 9:04 PM",
        "Oct 13, 2026 9:04\u202fPM",
        "10/13/26, 9:04 PM",
        "13.10.2026 21:04",
        "2026-10-13T21:04",
    ],
)
def test_a_time_is_read_as_each_lms_displays_it(text):
    assert displayed_readings(text, datetime(2026, 10, 12)) == ["2026-10-13 21:04:00"]


@given(st.datetimes(datetime(2000, 1, 1), datetime(2060, 1, 1)), st.timedeltas(-TERM, TERM))
def test_a_time_without_a_year_is_the_one_near_the_deadline(time, distance):
    time = time.replace(second=0, microsecond=0)
    assert displayed_readings(f"{time:%b} {time.day} at {time:%I:%M%p}", time + distance) == [str(time)]


@given(st.text())
def test_no_text_raises_an_error(text):
    assert len(displayed_readings(text, datetime(2026, 10, 12))) <= 2
