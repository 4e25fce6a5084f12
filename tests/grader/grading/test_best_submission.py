"""With `c.Ds101.submission = "best"`, a late fix never costs points, and no grader's entry is lost."""

from contextlib import AbstractContextManager
from dataclasses import replace
from pathlib import Path
from unittest.mock import patch

import grading_lms
import pytest
from grading_course import LAB, make_course, scores, use_formgrader
from grading_lms import NOTEBOOK, collect_files, column, enroll, exported, grade, placed
from nbgrader.api import Gradebook

from autograder.grading.course import Course, CourseError
from autograder.grading.grade import Stopped
from autograder.grading.lms.archives import collect

pytestmark = pytest.mark.grading
CLASS = "id,first_name,last_name,email\nida,Ida,Vogl,ida@example.edu\nben,Ben,Kim,\n"
DEADLINES = "lab,student,due,timezone,percent_per_day\nlab01,,2020-10-12 23:59,UTC,10\n"


@pytest.fixture
def course(tmp_path: Path) -> Course:
    course = make_course(tmp_path / "course")
    course.config.Ds101.submission = "best"
    (course.root / "deadlines.csv").write_text(DEADLINES, encoding="utf-8")
    enroll(course, CLASS)
    return course


def attempt(day: int, name: str = "Ida Vogl") -> str:
    """Return the path in a Brightspace archive of an attempt on this day. The 15th costs 30%."""
    return f"41001-77120 - {name} - Oct {day}, 2020 912 AM/{NOTEBOOK}"


def final(course: Course, student: str = "ida") -> str:
    """Return a student's grade, or "held"."""
    rows = exported(course)
    is_held = column(rows, "student", "lab01_needs_person")[student] == "yes"
    return "held" if is_held else column(rows, "student", "lab01_final")[student]


def graded_notebook(course: Course) -> str:
    """Return the notebook from which feedback and the pages of written answers are made."""
    return (course.folder("autograded") / "ida" / LAB / NOTEBOOK).read_text(encoding="utf-8")


def reversed_scores() -> AbstractContextManager[object]:
    """Make the checks award the points that each notebook used to lose."""
    score = grading_lms._score
    return patch.object(grading_lms, "_score", lambda notebook: 4 - score(notebook))


def test_a_losing_resubmission_leaves_the_graders_entries_alone(course: Course) -> None:
    collect_files(course, {attempt(11): 3})
    grade(course)
    use_formgrader(course, "ida", "reflection-limit", 1)
    before = scores(course)
    for _ in range(2):
        collect_files(course, {attempt(11): 3, attempt(15): 4, attempt(16): 2})
        assert "ida: an earlier submission counts" in grade(course)
        assert (scores(course), final(course)) == (before, "4")


def test_an_extension_or_another_setting_holds_the_grade_until_the_other_version_is_graded(course: Course) -> None:
    collect_files(course, {attempt(10): 1, attempt(11): 3, attempt(15): 4})
    grade(course)
    assert final(course) == "3"
    course.config.Ds101.submission = "latest"
    assert final(course) == "held"
    grade(course)
    assert final(course) == "2.8"
    course.config.Ds101.submission = "best"
    grade(course)
    assert final(course) == "3"
    (course.root / "deadlines.csv").write_text(DEADLINES + "lab01,ida,2020-10-20 23:59,UTC,10\n", encoding="utf-8")
    assert final(course) == "held"
    grade(course)
    assert final(course) == "4"
    assert "SCORE = 4" in graded_notebook(course)


def test_an_older_archive_adds_its_attempt_without_replacing_the_latest(course: Course) -> None:
    collect_files(course, {attempt(12): 2})
    assert "is only an earlier version" in collect_files(course, {attempt(10): 4})[0]
    grade(course)
    assert (placed(course), final(course)) == ({"ida": 2}, "4")


def test_an_earlier_version_follows_a_change_of_the_time_zone(course: Course) -> None:
    collect_files(course, {attempt(12): 4, attempt(15): 2})
    grade(course)
    (course.root / "deadlines.csv").write_text(DEADLINES.replace("23:59,UTC", "10:00,Asia/Tokyo"), encoding="utf-8")
    assert final(course) == "held"
    grade(course)
    assert final(course) == "4"


def test_a_late_canvas_upload_needs_a_time_only_if_it_may_be_the_best(course: Course) -> None:
    collect_files(course, {f"voglida_5001_900_{NOTEBOOK}": 3}, "5001=ida")
    grade(course)
    collect_files(course, {f"voglida_LATE_5001_901_{NOTEBOOK}": 2})
    grade(course)
    assert final(course) == "3"
    collect_files(course, {f"voglida_LATE_5001_902_{NOTEBOOK}": 4})
    grade(course)
    assert final(course) == "held"
    (course.folder("submitted") / "ida" / LAB / "timestamp.txt").write_text("2020-10-15 09:00 UTC", encoding="utf-8")
    grade(course)
    assert final(course) == "3"


def test_earlier_versions_follow_their_owner_and_discarded_ones_never_count(course: Course) -> None:
    collect_files(course, {attempt(11): 3, attempt(15): 4})
    grade(course)
    collect(course, LAB, None, ["41001=ben"])
    collect_files(course, {f"41002-77120 - Ida Vogl - Oct 11, 2020 912 AM/{NOTEBOOK}": 1})
    grade(course)
    assert (final(course, "ben"), final(course)) == ("3", "1")
    collect(course, LAB, None, discards=["41001"])
    collect_files(course, {f"41003-77120 - Ben Kim - Oct 11, 2020 912 AM/{NOTEBOOK}": 2})
    grade(course)
    assert final(course, "ben") == "2"


def test_each_version_is_ranked_with_the_decisions_about_it_even_after_a_regrade(course: Course) -> None:
    collect_files(course, {attempt(11): 3})
    grade(course)
    use_formgrader(course, "ida", "check-encode", 4)
    collect_files(course, {attempt(11): 3, attempt(15): b"damaged"})
    assert "1 submission, 1 graded now." in grade(course)
    for (_, cell), (_, _, is_waiting) in scores(course).items():
        if is_waiting:
            use_formgrader(course, "ida", cell, 0)
    grade(course)
    assert final(course) == "4"
    grade(course, force=True)
    assert final(course) == "4"


def test_a_corrected_data_file_ranks_every_version_again(course: Course) -> None:
    collect_files(course, {attempt(10): 0, attempt(11): 3})
    grade(course)
    (course.folder("source") / LAB / "order.txt").write_text("big", encoding="utf-8")
    with reversed_scores():
        grade(course)
    assert final(course) == "4"


def test_a_regrade_asks_before_another_version_counts(course: Course) -> None:
    collect_files(course, {attempt(10): 0, attempt(11): 2})
    grade(course)
    with reversed_scores():
        with pytest.raises(Stopped):
            grade(course, force=True)
        assert final(course) == "2"
        output = grade(course, force=True, yes=True)
    assert "ida: the grade changes to that of the submission in" in output
    assert "No grades changed" not in output
    assert final(course) == "4"


def test_an_unknown_rule_is_refused_before_anything_is_collected(course: Course) -> None:
    course.config.Ds101.submission = "highest"
    with pytest.raises(CourseError, match="must be 'latest' or 'best'"):
        collect_files(course, {attempt(11): 3})
    assert placed(course) == {}


def test_an_ordinary_course_compares_the_versions_with_its_own_penalty_plugin(tmp_path: Path) -> None:
    course = replace(make_course(tmp_path / "course"), is_ordinary=True)
    course.config.Ds101.submission = "best"
    del course.config.AssignLatePenalties["plugin_class"]
    course.config.LateSubmissionPlugin.penalty_method = "zero"
    enroll(course, CLASS)
    with Gradebook(course.db_url, course.course_id) as book:
        book.update_or_create_assignment(LAB, duedate="2020-10-12 23:59 UTC")
    collect_files(course, {attempt(10): 1, attempt(11): 3, attempt(15): 4})
    grade(course)
    assert final(course) == "3"
