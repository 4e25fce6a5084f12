"""A row of `deadlines.csv` can name a section or add late days, and one that could have no effect is refused."""

import pytest
from grading_course import LAB, submit
from grading_lms import enroll, exported, grade, work

from autograder.grading.course import CourseError, open_course
from autograder.grading.gradebook.dates_page import format_due_dates
from autograder.grading.gradebook.deadlines import read_deadlines
from autograder.grading.gradebook.nbgrader_scores import deadline_warnings

pytestmark = pytest.mark.grading
HEADER = "lab,student,section,due,timezone,percent_per_day,max_percent,max_late_days,extra_late_days,notes"
RULE = "lab01,,,2020-10-12 23:59,UTC,10"
CLASS = 'id,section\nida,Monday\nben,Wednesday\ncy,"Monday, Wednesday, and Lab 1"\ndee,Monday 2\n'


@pytest.fixture
def course(course):
    enroll(course, CLASS)
    return course


def set_rows(course, *rows):
    (course.root / "deadlines.csv").write_text("\n".join([HEADER, *rows]), encoding="utf-8")


def submit_on(course, **days):
    for student, day in days.items():
        (submit(course, student, notebook=work(4)) / "timestamp.txt").write_text(f"2020-10-{day} 10:00")
    grade(course)


def penalties(course):
    rows = [row for row in exported(course) if row["lab01_raw"]]
    return {row["student"]: row.get("lab01_open") or row["lab01_penalty"] for row in rows}


def test_a_section_has_its_own_deadline_and_the_latest_of_several_applies(course):
    set_rows(course, RULE, "lab01,,monday,2020-10-10", "lab01,,Wednesday,2020-10-14")
    submit_on(course, ida=12, ben=15, cy=14, dee=12)
    assert penalties(course) == {"ida": "0.8", "ben": "0.4", "cy": "0", "dee": "0"}
    page = format_due_dates(read_deadlines(course))
    assert f"- **{LAB}**: Wednesday: Wednesday, October 14, 2020" in page
    assert f"- **{LAB}**: All other sections: Monday, October 12, 2020" in page


def test_sections_need_no_row_for_the_class(course):
    set_rows(course, "lab01,,Monday,2020-10-10,UTC,10", "lab01,,Wednesday,2020-10-14,UTC,10")
    submit_on(course, ida=12, ben=14, dee=15)
    assert penalties(course) == {"ida": "0.8", "ben": "0", "dee": "0.4"}
    assert deadline_warnings(course) == []


def test_a_students_row_builds_on_that_of_the_section(course):
    sections = ["lab01,,Monday,2020-10-10", "lab01,,Wednesday,2020-10-14"]
    set_rows(course, RULE, *sections, "lab01,ben,,,,5", "lab01,ida,,2020-10-11", "lab01,cy,,2020-10-13")
    submit_on(course, ida=12, ben=15, cy=14)
    assert penalties(course) == {"ida": "0.4", "ben": "0.2", "cy": "0"}
    (warning,) = deadline_warnings(course)
    assert "line 7: the extension for cy ends before the section's deadline" in warning


def test_a_move_to_another_section_changes_only_the_labs_that_are_not_graded(course):
    set_rows(course, RULE, "lab01,,Wednesday,2020-10-14")
    submit_on(course, ben=14)
    enroll(course, "id,section\nida,Wednesday\nben,Monday\ncy,Monday\ndee,Monday\n")
    enroll(course, "id,email\nida,\nben,\ncy,\ndee,\neve,\n")
    submit_on(course, ida=14, cy=14)
    assert penalties(course) == {"ida": "0", "ben": "0", "cy": "0.8"}


def test_an_unknown_section_stops_the_lab(course):
    set_rows(course, RULE, "lab01,,Friday,2020-10-16")
    with pytest.raises(CourseError, match=r'"Friday", but the class list has no such section.* "Monday 2"'):
        submit_on(course, ida=12)


def test_a_mistyped_year_holds_only_its_section(course):
    set_rows(course, RULE, "lab01,,Monday,2019-10-10")
    submit_on(course, ida=10, cy=10, ben=12)
    assert {student for student, text in penalties(course).items() if "2019-10-10" in text} == {"ida", "cy"}


@pytest.mark.parametrize("lab", ["", "lab01"])
@pytest.mark.parametrize(
    ("late_days", "expected"), [(0, {"ida": "0.4", "ben": "1.2"}), (1, {"ida": "0", "ben": "0.8"})]
)
def test_extra_late_days_add_to_one_students_days(course, lab, late_days, expected):
    (course.root / "my_course.py").write_text(f"c = get_config()\nc.Ds101.late_days = {late_days}\n")
    course = open_course(course.root)
    set_rows(course, RULE, f"{lab},ida,,,,,,,2")
    submit_on(course, ida=15, ben=15, cy=12)
    assert penalties(course) == expected | {"cy": "0"}


@pytest.mark.parametrize(
    ("row", "message"),
    [
        ("lab01,ida,,,,,,,,one more week", "line 3: ida has no due date, status or other value"),
        ("lab01,ida,,,UTC", "line 3: ida has no due date"),
        ("lab01,,Monday", "line 3: Monday has no due date"),
        (",ida,,2020-10-19", "line 3: the row names no lab"),
        ("lab01,ida,Monday,2020-10-19", "either a student or a section"),
        ("lab01,,Monday,,,,,,1", "extra late days are for one student"),
        ("lab01,ida,,,,,,,1.5", "must be a whole number"),
        (",nobody,,,,,,,1", "gives nobody extra late days, but there is no such student"),
        ("lab01,ida,,,,,,2", "ida has 0. To give free late days, use the column extra_late_days"),
        ("lab01,,Monday,,,,,2", "the course has 0. To give free late days, set c.Ds101.late_days"),
    ],
)
def test_a_row_that_could_have_no_effect_is_refused(course, row, message):
    set_rows(course, RULE, row)
    with pytest.raises(CourseError, match=message):
        submit_on(course, ida=12)


def test_a_maximum_without_a_daily_penalty_is_refused(course):
    set_rows(course, "lab01,,,2020-10-12,UTC", "lab01,ida,,,,,50")
    with pytest.raises(CourseError, match="max_percent only limits percent_per_day"):
        read_deadlines(course)
