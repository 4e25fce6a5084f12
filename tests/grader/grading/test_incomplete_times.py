"""An unclear deadline stops a command, and an unknown submission time holds a grade that may have a penalty."""

from datetime import datetime
from pathlib import Path
from time import time as clock
from unittest.mock import patch

import pytest
from grading_course import LAB, make_course, submit
from grading_lms import NOTEBOOK, collect_files, enroll, exported, grade, moodle, work
from nbgrader.api import Gradebook
from sqlalchemy import delete

from autograder import commands
from autograder.grading import doctor
from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.database import DUE_DATES, FIRST_GRADED, SUBMISSIONS
from autograder.grading.gradebook.identity import CollectionTime, open_directory
from autograder.grading.next_steps import holds
from autograder.grading.submissions.finality import Term

pytestmark = pytest.mark.grading
RULE = "lab01,,2020-10-12 23:59-07:00,,10"
NAMED_ZONE = "lab01,,2020-10-12 23:59,America/Los_Angeles,10"
EXTENSION = "lab01,ida,2020-10-19 23:59,,"


@pytest.fixture
def course(tmp_path: Path) -> Course:
    course = make_course(tmp_path / "course")
    enroll(course, "id,first_name,last_name,lms_user_id\nida,Ida,Vogl,5001\nben,Ben,Kim,5002\n")
    return course


def set_rules(course: Course, *rows: str) -> None:
    text = "\n".join(["lab,student,due,timezone,percent_per_day", *rows])
    (course.root / "deadlines.csv").write_text(text, encoding="utf-8")


def collect_late(course: Course, day: int, score: int, *answers: str) -> str:
    with patch("autograder.grading.submissions.late_uploads.now", return_value=datetime(2020, 10, day)):
        return "\n".join(collect_files(course, {f"voglida_LATE_5001_{day}_{NOTEBOOK}": score}, *answers))


def held(course: Course) -> set[str]:
    reasons = {row["student"]: row.get("lab01_open", "") for row in exported(course)}
    return {student for student, reason in reasons.items() if "Canvas marked" in reason}


def submit_at(course: Course, student: str, time: str) -> None:
    folder = submit(course, student, notebook=work(4))
    if time:
        (folder / "timestamp.txt").write_text(time, encoding="utf-8-sig")


def penalties(course: Course) -> dict[str, str]:
    """Return each submission's penalty, or else the doubt about its time."""
    rows = [row for row in exported(course) if row["lab01_raw"]]
    return {row["student"]: row.get("lab01_open") or row["lab01_penalty"] for row in rows}


def forget_what_2_0_records(course: Course) -> None:
    with open_directory(course) as directory:
        directory.session.execute(FIRST_GRADED.delete())
        directory.session.execute(DUE_DATES.delete().where(DUE_DATES.c.id == "deadlines.csv"))


def test_a_deadline_without_a_zone_stops_every_command_that_needs_it(course: Course) -> None:
    set_rules(course, NAMED_ZONE, "lab01,ben,2020-10-14,,")
    submit_at(course, "ida", "2020-10-12 21:00 America/Los_Angeles")
    grade(course)
    set_rules(course, "lab01,,2020-10-12 23:59,,10")
    for command in (exported, grade):
        with pytest.raises(CourseError, match="line 2: the deadline has no time zone"):
            command(course)
    assert [is_ok for is_ok, message in doctor.examine_setup(course) if "line 2" in message] == [False]


@pytest.mark.parametrize("is_old", [False, True])
def test_a_lost_file_stops_commands_until_it_is_restored_or_emptied(
    course: Course, is_old: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    submit_at(course, "ida", "2020-10-15 10:00 UTC")
    grade(course)
    assert penalties(course) == {"ida": "0"}  # A course needs no deadlines.
    set_rules(course, NAMED_ZONE)
    assert penalties(course) == {"ida": "1.2"}
    if is_old:
        forget_what_2_0_records(course)
    (course.root / "deadlines.csv").unlink()
    monkeypatch.chdir(course.root)
    for command in (exported, grade, lambda _: commands.feedback("lab01"), lambda _: commands.release()):
        with pytest.raises(CourseError, match="is missing, but this course had deadlines"):
            command(course)
    assert [is_ok for is_ok, message in doctor.examine_setup(course) if "had deadlines" in message] == [False]
    (course.root / "deadlines.csv").write_text("lab,due", encoding="utf-8")
    assert penalties(course) == {"ida": "0"}


def test_times_are_read_in_the_zone_of_the_lab_and_unknown_ones_are_held(course: Course) -> None:
    set_rules(course, NAMED_ZONE)
    times = {"ida": "2020-10-15 10:00 PDT", "ben": "2020-10-13 06:00\r\n", "cy": "", "di": "2020-10-13 06:00 IST"}
    times["eve"] = "2020-10-11 10:00"  # A class in which everyone is late would be held.
    for student, time in times.items():
        submit_at(course, student, time)
    grade(course)
    result = penalties(course)
    assert (result["ida"], result["ben"]) == ("1.2", "0.4")
    assert "its time is unknown" in result["cy"]
    assert "its time is unclear" in result["di"]

    set_rules(course, "lab01,,2020-10-13 06:59,UTC,10")  # the same moment
    assert "has changed since grading" in penalties(course)["ben"]
    submit_at(course, "cy", "2020-10-12")
    grade(course)
    assert [penalties(course)[student] for student in ("ben", "cy")] == ["0", "0"]


@pytest.mark.parametrize("rule", ["lab01,,2020-10-12,UTC,", "lab01,,2999-10-12,UTC,10"])
def test_no_time_is_needed_if_no_penalty_is_possible(course: Course, rule: str) -> None:
    set_rules(course, rule)
    submit_at(course, "ida", "")
    submit_at(course, "ben", "soon")
    grade(course)
    assert penalties(course) == {"ida": "0", "ben": "0"}


def test_moodle_work_is_held_without_a_worksheet_unless_it_was_collected_in_time(course: Course) -> None:
    set_rules(course, NAMED_ZONE)
    with patch("autograder.grading.submissions.late_uploads.now", return_value=datetime(2020, 10, 11)):
        collect_files(course, {moodle("Ben Kim", 801): 4})
    saved = clock()
    collect_files(course, {moodle("Ben Kim", 801): 4, moodle("Ida Vogl", 802): 4}, saved=saved)
    grade(course)
    assert penalties(course)["ben"] == "0"
    assert "Moodle's grading worksheet" in penalties(course)["ida"]
    header = "Identifier,Full name,Grade,Maximum grade,Last modified (submission)"
    enroll(course, f'{header}\nParticipant 802,Ida Vogl,,36,"Tuesday, 13 October 2020, 2:59 AM"\n', LAB, saved=saved)
    assert penalties(course) == {"ida": "0.4", "ben": "0"}


def test_grades_of_an_earlier_release_keep_their_times(course: Course) -> None:
    for student, time in {"ida": "2020-10-13 06:00", "ben": "", "cy": "2020-10-15 10:00 PDT"}.items():
        submit_at(course, student, time)
    grade(course)
    with Gradebook(course.db_url) as book:  # 1.5.0 could not read the abbreviation.
        book.find_submission(LAB, "cy").timestamp = None
        book.db.commit()
    forget_what_2_0_records(course)
    set_rules(course, NAMED_ZONE)
    grade(course)
    assert penalties(course) == {"ida": "0", "ben": "0", "cy": "0"}


def test_late_canvas_work_is_on_time_if_it_was_first_collected_by_the_students_deadline(course: Course) -> None:
    set_rules(course, RULE)
    assert "Fill in submission-times.csv" in collect_late(course, 15, 3)
    grade(course)
    assert held(course) == {"ida"}
    set_rules(course, RULE, EXTENSION)
    assert (held(course), holds(Term(course), LAB)) == (set(), [])
    for _ in range(2):
        assert "it is on time" in collect_late(course, 21, 3)
    assert held(course) == set()
    collect_late(course, 22, 4)
    grade(course)
    assert held(course) == {"ida"}


def test_an_upload_from_an_earlier_release_was_collected_by_the_time_of_its_first_grade(course: Course) -> None:
    set_rules(course, RULE, EXTENSION)
    collect_late(course, 15, 3, "5001=ida,ben")
    grade(course)
    with open_directory(course) as directory:
        directory.session.execute(delete(CollectionTime))
    for day in (16, 25):
        with open_directory(course) as directory:
            directory.session.execute(SUBMISSIONS.update().values(recorded=datetime(2020, 10, day)))
        assert held(course) == {"ben"}
