"""An upload that the late penalty would reduce to zero does not replace an earlier one."""

from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from unittest.mock import patch

import grading_course
import pytest
from grading_course import LAB, feedback_page, make_course, scores, use_formgrader
from grading_lms import NOTEBOOK, collect_files, column, enroll, enter_missing_times, exported, grade, moodle, work
from nbgrader.api import Gradebook

from autograder.grading.course import Course
from autograder.grading.grade import Stopped
from autograder.grading.gradebook.database import RELEASES, open_gradebook
from autograder.grading.next_steps import holds
from autograder.grading.submissions.finality import Term

pytestmark = pytest.mark.grading
CLASS = "id,first_name,last_name,email\nida,Ida,Vogl,ida@example.edu\nben,Ben,Kim,\n"
EXTENSION = "lab01,ida,2020-10-20 23:59"


@pytest.fixture
def course(tmp_path: Path) -> Course:
    course = make_course(tmp_path / "course")
    set_deadlines(course)
    enroll(course, CLASS)
    return course


def set_deadlines(course: Course, *rows: str) -> None:
    """Make work lose half of its points on the 13th, and all of them from the 14th."""
    lines = ["lab,student,due,timezone,percent_per_day,status", "lab01,,2020-10-12 23:59,UTC,50", *rows]
    (course.root / "deadlines.csv").write_text("\n".join(lines), encoding="utf-8")


def upload(course: Course, points_by_day: dict[int, int], *answers: str) -> None:
    folder = "41001-77120 - Ida Vogl - Oct {}, 2020 912 AM"
    files = {f"{folder.format(day)}/{NOTEBOOK}": points for day, points in points_by_day.items()}
    collect_files(course, files, *answers)


def final(course: Course, student: str = "ida") -> str:
    rows = exported(course)
    is_held = column(rows, "student", "lab01_needs_person")[student] == "yes"
    return "held" if is_held else column(rows, "student", "lab01_final")[student]


@pytest.mark.parametrize(
    ("points_by_day", "expected"),
    [
        pytest.param({10: 4, 13: 2, 14: 3, 15: 1}, "1", id="the latest that earns points, and not the best"),
        pytest.param({10: 1, 11: 2, 12: 1, 15: 4}, "1", id="work to which the student went back"),
        pytest.param({14: 3, 15: 4}, "0", id="all past the cutoff"),
    ],
)
def test_only_the_attempt_that_counts_runs(course: Course, points_by_day: dict[int, int], expected: str) -> None:
    upload(course, points_by_day)
    workers = grading_course.InProcessWorkers
    with patch.object(workers, "run", autospec=True, side_effect=workers.run) as run:
        grade(course)
    assert (final(course), run.call_count) == (expected, 1)


def test_an_extension_makes_the_upload_count_until_it_is_withdrawn(course: Course) -> None:
    upload(course, {11: 2})
    grade(course)
    use_formgrader(course, "ida", "check-encode", 3)
    before = scores(course)
    upload(course, {11: 2, 15: 4})
    assert final(course) == "held"
    assert "The late penalty would reduce the latest one to zero" in grade(course)
    assert (final(course), scores(course)) == ("3", before)
    assert "the late penalty does not reduce to zero" in feedback_page(course, "ida")
    set_deadlines(course, EXTENSION)
    assert final(course) == "held"
    grade(course)
    use_formgrader(course, "ida", "check-encode", 4)
    assert final(course) == "4"
    set_deadlines(course)
    assert final(course) == "held"
    grade(course)
    assert (final(course), scores(course)) == ("3", before)


def test_an_unclear_extension_holds_the_earlier_submission_and_an_excusal_ends_the_cutoff(course: Course) -> None:
    upload(course, {11: 2, 15: 4})
    grade(course)
    set_deadlines(course, EXTENSION.replace("ida", "idda"))
    assert final(course) == "held"
    set_deadlines(course, "lab01,ida,,,,excused")
    assert "an earlier submission counts" not in grade(course)


def test_a_repair_of_the_earlier_submission_survives_the_next_archive(course: Course) -> None:
    upload(course, {11: 1})
    (course.folder("submitted") / "ida" / LAB / NOTEBOOK).write_bytes(work(3))
    upload(course, {11: 1, 15: 4})
    grade(course)
    assert final(course) == "3"


@pytest.mark.parametrize(("late_days", "expected", "used"), [(1, "2", 0), (2, "2", 2), (3, "4", 3)])
def test_free_days_move_the_cutoff_and_are_spent_only_on_the_upload_that_counts(
    course: Course, late_days: int, expected: str, used: int
) -> None:
    course.config.Ds101.late_days = late_days
    upload(course, {11: 2, 15: 4})
    grade(course)
    assert (final(course), Term(course).grades(LAB)["ida"].late_days.used) == (expected, used)
    assert holds(Term(course), LAB) == []


def test_a_late_canvas_upload_is_held_until_its_time_shows_which_one_counts(course: Course) -> None:
    for name, points in {"5001_900": 1, "LATE_5001_901": 4, "LATE_5001_902": 3}.items():
        collect_files(course, {f"voglida_{name}_{NOTEBOOK}": points}, "5001=ida")
    for version, day in (("version 3", 15), ("version 2, replaced", 13)):
        grade(course)
        assert final(course) == "held"
        assert "Enter the time in submission-times.csv" in column(exported(course), "student", "lab01_open")["ida"]
        (row,) = enter_missing_times(course.root, lambda _, day=day: f"Oct {day} at 9am")
        assert row["upload"].startswith(version)
    grade(course)
    assert final(course) == "2"


def test_an_earlier_upload_that_was_collected_by_the_deadline_needs_no_time(course: Course) -> None:
    collect_files(course, {f"ida/{NOTEBOOK}": 2})
    rule = f"lab,due,percent_per_day\nlab01,{datetime.now(UTC).isoformat()},100\n"
    (course.root / "deadlines.csv").write_text(rule, encoding="utf-8")
    collect_files(course, {f"ida/{NOTEBOOK}": 4})
    (course.folder("submitted") / "ida" / LAB / "timestamp.txt").write_text("2999-01-01 09:00 UTC", encoding="utf-8")
    grade(course)
    assert final(course) == "2"


def test_moodles_worksheets_show_which_upload_is_past_the_cutoff(course: Course) -> None:
    header = "Identifier,Full name,Email address,Grade,Maximum grade,Last modified (submission)"
    for day, points in {11: 2, 15: 4}.items():
        saved = datetime(2020, 10, day, 12, tzinfo=UTC).timestamp()
        collect_files(course, {moodle("Ida Vogl", 803): points}, saved=saved)
        enroll(
            course, f"{header}\nParticipant 803,Ida Vogl,ida@example.edu,,36,2020-10-{day} 09:00\n", LAB, saved=saved
        )
        grade(course)
    assert final(course) == "2"


def test_each_member_of_a_group_has_their_own_cutoff(course: Course) -> None:
    set_deadlines(course, EXTENSION)
    upload(course, {11: 2, 15: 4}, "41001=ida,ben")
    assert "different files" not in grade(course)
    assert (final(course), final(course, "ben")) == ("4", "2")


def test_a_zero_from_an_earlier_release_stays_until_a_regrade_is_confirmed(course: Course) -> None:
    set_deadlines(course, EXTENSION)
    upload(course, {11: 2, 15: 4})
    grade(course)
    with open_gradebook(course) as book, book.transaction() as session:
        session.execute(RELEASES.update().values(ds101_version="2.1.0"))
    set_deadlines(course)
    assert "run `ds101 grade lab01 --student ida`" in grade(course)
    with pytest.raises(Stopped):
        grade(course, force=True)
    assert final(course) == "0"
    assert "No grades changed" not in grade(course, force=True, yes=True)
    assert final(course) == "2"


def test_the_penalty_plugin_of_an_ordinary_course_has_a_cutoff_too(tmp_path: Path) -> None:
    course = replace(make_course(tmp_path / "course"), is_ordinary=True)
    del course.config.AssignLatePenalties["plugin_class"]
    course.config.LateSubmissionPlugin.penalty_method = "zero"
    enroll(course, CLASS)
    with Gradebook(course.db_url, course.course_id) as book:
        book.update_or_create_assignment(LAB, duedate="2020-10-12 23:59 UTC")
    upload(course, {11: 3, 15: 4})
    grade(course)
    assert final(course) == "3"
