"""A Moodle grade is final if its files have a certain time, and every hold names a step that clears it."""

import re
import time

import pytest
from grading_course import LAB
from grading_lms import NOTEBOOK, collect_files, enroll, enter_missing_times, exported, grade, moodle, placed, work

from autograder.grading.course import Course, CourseError
from autograder.grading.lms.placement import Outcome

pytestmark = pytest.mark.grading
DEADLINES = "lab,student,due,timezone,percent_per_day\nlab01,,2020-10-12 23:59,UTC,10\n"
SUBMITTED = "Submitted for grading"
EXTENDED = f"{SUBMITTED} - Extension granted until: Monday, 19 October 2020, 11:59 PM"


@pytest.fixture
def course(course: Course) -> Course:
    set_deadlines(course, DEADLINES)
    enroll(course, "id,first_name,last_name,email\nida,Ida,Vogl,ida@example.edu\nben,Ben,Kim,ben@example.edu\n")
    return course


def set_deadlines(course: Course, text: str) -> None:
    (course.root / "deadlines.csv").write_text(text, encoding="utf-8")


def archive(course: Course, score: int, saved: float | None = None) -> Outcome:
    return collect_files(course, {moodle("Ida Vogl", 803): score}, saved=saved)


def worksheet(course: Course, day: int, saved: float | None = None, status: str = SUBMITTED) -> Outcome:
    table = (
        "Identifier,Full name,Email address,Status,Maximum grade,Last modified (submission)\n"
        f'Participant 803,Ida Vogl,ida@example.edu,"{status}",36.00,"{day} October 2020, 9:00 PM"\n'
    )
    return enroll(course, table, LAB, saved=saved)


def download(course: Course, score: int, day: int, status: str = SUBMITTED) -> float:
    """Save both files, run both commands as the manual says, and return the time of the download."""
    saved = time.time()
    worksheet(course, day, saved, status)
    archive(course, score, saved)
    return saved


def result(course: Course, student: str = "ida") -> str:
    """Return a student's final grade, or the reason for its hold."""
    (row,) = (row for row in exported(course) if row["student"] == student)
    return row["lab01_final"] if row["lab01_needs_person"] == "no" else row["lab01_open"]


def graded(course: Course) -> str:
    grade(course)
    return result(course)


def write_time(course: Course, reason: str, text: str) -> None:
    if "Enter the time in submission-times.csv" in reason:
        enter_missing_times(course.root, lambda _: text)
    else:
        (course.root / re.search(r"Write the time to (\S+),", reason)[1]).write_text(text, encoding="utf-8")


@pytest.mark.slow
def test_old_downloads_change_nothing(course: Course) -> None:
    old = download(course, 1, 10)
    download(course, 4, 15)
    assert graded(course) == "2.8"
    for saved in (old, None):
        with pytest.raises(CourseError, match="was imported before"):
            worksheet(course, 10, saved)
        assert result(course) == "2.8"
    assert not archive(course, 1, old).complete
    assert (placed(course), graded(course)) == ({"ida": 4}, "2.8")


@pytest.mark.slow
def test_the_same_work_keeps_its_time_if_the_downloads_are_read_in_reverse_order(course: Course) -> None:
    first = time.time() - 3600
    download(course, 4, 15)
    archive(course, 4, first)
    worksheet(course, 10, first)
    assert graded(course) == "4"


@pytest.mark.slow
def test_work_that_returns_gets_its_first_time_and_its_first_files(course: Course) -> None:
    download(course, 4, 10)
    download(course, 1, 11)
    saved = time.time()
    files = {moodle("Ida Vogl", 803): 4, moodle("Ida Vogl", 803, "submission_secret.txt"): b"late code"}
    assert not collect_files(course, files, saved=saved).complete
    collect_files(course, files, saved=saved, force=True)
    worksheet(course, 15, saved)
    assert graded(course) == "4"
    assert not list(course.folder("submitted").rglob("submission_secret.txt"))


def test_collected_work_keeps_its_time_when_a_worksheet_shows_a_newer_upload(course: Course) -> None:
    download(course, 4, 10)
    grade(course)
    worksheet(course, 15)
    assert result(course) == "4"


@pytest.mark.slow
@pytest.mark.parametrize("step", ["download", "timestamp"])
def test_both_steps_clear_the_hold_of_a_time_that_may_be_another_uploads(course: Course, step: str) -> None:
    archive(course, 1)
    worksheet(course, 15)
    assert "may be late" in graded(course)
    assert "submission time" not in archive(course, 4)[0]
    worksheet(course, 15)
    reason = graded(course)
    assert "download the submissions and Moodle's grading worksheet again" in reason
    if step == "download":
        download(course, 4, 15)
    else:
        write_time(course, reason, "2020-10-15 21:00:00 UTC")
    assert graded(course) == "2.8"


def test_a_later_worksheet_shows_that_work_was_on_time_but_an_earlier_one_does_not(course: Course) -> None:
    worksheet(course, 10)
    archive(course, 4)
    assert "may be late" in graded(course)
    worksheet(course, 11)
    assert result(course) == "4"


def test_an_export_writes_no_time_and_waits_for_a_new_time_zone_to_be_applied(course: Course) -> None:
    download(course, 4, 12)
    grade(course)
    path = course.folder("submitted") / "ida" / LAB / "timestamp.txt"
    set_deadlines(course, DEADLINES.replace("UTC", "Asia/Tokyo"))
    assert "Run `ds101 grade lab01`" in result(course)
    assert path.read_text(encoding="utf-8") == "2020-10-12 21:00:00 UTC\n"
    assert graded(course) == "4"
    assert path.read_text(encoding="utf-8") == "2020-10-12 12:00:00 UTC\n"


@pytest.mark.slow
def test_a_group_has_the_time_of_its_members(course: Course) -> None:
    saved = time.time()
    rows = [f'Participant {row},Red,"15 October 2020, 9:00 PM"\n' for row in ("803,Ida Vogl", "804,Ben Kim")]
    enroll(course, "Identifier,Full name,Group,Last modified (submission)\n" + "".join(rows), LAB, saved=saved)
    collect_files(course, {moodle("Red", 7): 4}, saved=saved)
    assert (graded(course), result(course, "ben")) == ("2.8", "2.8")


@pytest.mark.slow
@pytest.mark.parametrize("ending", ["", " - "])
def test_a_groups_later_worksheet_is_recognized_by_its_numbers(course: Course, ending: str) -> None:
    saved = time.time()
    table = (
        "Identifier,Full name,Group,Status,Last modified (submission)\n"
        'Participant 803,Ida Vogl,Red,"{}","15 October 2020, 9:00 PM"\n'
    )
    enroll(course, table.format(SUBMITTED), LAB, saved=saved)
    collect_files(course, {moodle("Red", 7): 4}, saved=saved)
    enroll(course, table.format(EXTENDED + ending), saved=saved + 1)
    assert graded(course) == "4"


@pytest.mark.slow
def test_an_excused_student_has_no_penalty(course: Course) -> None:
    download(course, 4, 15)
    set_deadlines(course, DEADLINES.replace("day\n", "day,status\n") + "lab01,ida,,,,excused\n")
    assert graded(course) == "4"
    set_deadlines(course, DEADLINES)
    assert result(course) == "2.8"


@pytest.mark.slow
def test_the_students_who_need_the_same_step_share_one_message(course: Course) -> None:
    worksheet(course, 10)
    collect_files(course, {moodle("Ida Vogl", 803): 4, moodle("Ben Kim", 804): 4})
    grade(course)
    outcome = Outcome()
    exported(course, "moodle", outcome)
    assert "not exported: ben, ida. The submission may be late" in "".join(outcome)


@pytest.mark.slow
def test_an_extension_in_the_newest_worksheet_applies_unless_the_student_has_a_row(course: Course) -> None:
    old = download(course, 4, 15)
    assert graded(course) == "2.8"
    assert "ida: Moodle has an extension until 2020-10-19 23:59." in worksheet(course, 15, status=EXTENDED)
    worksheet(course, 15, old)
    assert result(course) == "4"
    set_deadlines(course, DEADLINES + "lab01,ida,2020-10-14 23:59,,\n")
    assert result(course) == "3.6"
    set_deadlines(course, DEADLINES)
    worksheet(course, 15)
    assert result(course) == "2.8"


def test_a_worksheet_for_an_unknown_lab_says_that_its_times_are_not_used(course: Course) -> None:
    table = 'Identifier,Full name,Last modified (submission)\nParticipant 803,Ida Vogl,"9 October 2020, 9:00 PM"\n'
    assert "--lab" in enroll(course, table)[-1]
    archive(course, 4)
    assert "--lab" not in "".join(enroll(course, table))


def test_an_unreadable_extension_is_refused(course: Course) -> None:
    with pytest.raises(CourseError, match='line 2: the extension "soon" is invalid'):
        worksheet(course, 15, status=f"{SUBMITTED} - Extension granted until: soon - Graded")


@pytest.mark.slow
@pytest.mark.parametrize(("step", "expected"), [("submit", "2.8"), ("timestamp", "4")])
def test_a_draft_is_held_until_it_is_submitted_or_given_a_time(course: Course, step: str, expected: str) -> None:
    download(course, 4, 10, "Draft (not submitted)")
    reason = graded(course)
    assert "Moodle lists the work as a draft" in reason
    if step == "submit":
        download(course, 4, 15)
    else:
        write_time(course, reason, "2020-10-10 21:00")
    assert graded(course) == expected


@pytest.mark.slow
def test_canvas_work_that_returns_late_is_still_on_time(course: Course) -> None:
    for name, score in (("5001_1", 4), ("5001_2", 1), ("LATE_5001_3", 4)):
        collect_files(course, {f"voglida_{name}_{NOTEBOOK}": work(score)})
    assert graded(course) == "4"
