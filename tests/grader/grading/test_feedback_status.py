"""A feedback page says which submission counts, and has no points until the grade is final. The report agrees."""

import re
from dataclasses import replace
from pathlib import Path
from unittest.mock import patch

import grading_course
import pytest
from course_folders import ds101
from grading_course import LAB, feedback_page, make_course, run, submit, use_formgrader
from grading_fake import fake_grade
from grading_lms import NOTEBOOK, collect_files, enroll, grade
from nbgrader.apps.api import NbGraderAPI
from nbgrader.coursedir import CourseDirectory
from rich.console import Console

from autograder.grading.course import Course, CourseError
from autograder.grading.lms.archives import collect
from autograder.grading.reports.feedback import feedback
from autograder.grading.reports.report import write_report
from autograder.jobs import Job, Result, held

pytestmark = pytest.mark.grading


@pytest.fixture
def course(tmp_path: Path) -> Course:
    course = make_course(tmp_path / "course")
    rule = "lab,due,timezone,percent_per_day\nlab01,2020-10-12 23:59,UTC,10\n"
    (course.root / "deadlines.csv").write_text(rule, encoding="utf-8")
    enroll(course, "id,first_name,last_name\nida,Ida,Vogl\nben,Ben,Kim\n")
    return course


def upload(course: Course, day: int, score: int) -> None:
    """Collect an attempt of Ida's. One on the 15th loses 30%."""
    collect_files(course, {f"41001-77120 - Ida Vogl - Oct {day}, 2020 912 AM/{NOTEBOOK}": score})


def page(course: Course, route: str = "ds101") -> str:
    if route == "ds101":
        return feedback_page(course, "ida")
    api = NbGraderAPI(CourseDirectory(config=course.config), config=course.config)
    assert api.generate_feedback(LAB)["success"]
    return (course.folder("feedback") / "ida" / LAB / f"{LAB}.html").read_text(encoding="utf-8")


@pytest.mark.in_make_test("best")
@pytest.mark.parametrize(
    ("rule", "route", "number", "day", "reason"),
    [("best", "ds101", 1, 11, "has the highest automatic score"), ("latest", "formgrader", 2, 15, "is the latest")],
)
def test_a_page_says_which_submission_counts_and_why(
    course: Course, rule: str, route: str, number: int, day: int, reason: str
) -> None:
    course.config.Ds101.submission = rule
    upload(course, 11, 3)
    grade(course)
    assert "collected submissions" not in page(course, route)
    upload(course, 15, 4)
    assert "collected submissions" not in page(course, route)  # The new one has not been graded.
    grade(course)
    text = page(course, route)
    assert f"number {number} of your 2 collected submissions. It counts because it {reason}" in text
    assert f"October {day}, 2020, at 09:12 UTC" in text


@pytest.mark.parametrize("route", ["ds101", "formgrader"])
def test_a_page_with_a_held_check_says_so_and_has_no_points(course: Course, route: str) -> None:
    def execute(job: Job) -> Result:
        first, *others = (replace(fake_grade(question), points=0.0, html="<p>0 of 8</p>") for question in job.questions)
        return Result(job.student, job.lab, job.notebook, (held(first, "It was too slow."), *others), (), 0.0)

    upload(course, 11, 3)
    with patch.object(grading_course, "execute", execute):
        run(course)
    use_formgrader(course, "ida", "check-serve", 1)
    provisional = page(course, route)
    assert provisional.count("This check is held for manual review.") == 1
    assert "At least one check is held for manual review." in provisional
    assert "It was too slow." in provisional
    assert not re.search(r"Your grade:|0 of [48]|who gave", provisional)
    use_formgrader(course, "ida", "check-encode", 1)
    final = page(course, route)
    assert final.count("<p>0 of 8</p>") == 4
    assert "held for manual review" not in final.casefold()


def test_feedback_can_be_generated_for_one_student(course: Course) -> None:
    for student in ("ida", "ben"):
        submit(course, student)
    run(course)
    ds101(course.root, "feedback", "lab01", "--student", "IDA")
    assert [path.parts[-3] for path in course.folder("feedback").rglob("*.html")] == ["ida"]
    with pytest.raises(CourseError, match="no graded submission from 'cyd'"):
        feedback(course, LAB, Console(quiet=True), ["cyd"])


def test_the_report_uses_the_points_after_penalties_and_names_the_held_grades(course: Course) -> None:
    upload(course, 15, 4)
    grade(course)
    submit(course, "ben")
    report = write_report(course, LAB, None).read_text(encoding="utf-8")
    assert re.search(r'>0 to 3\.6</td>\s*<td class="count">1<', report)  # Ida's 4 points have become 2.8.
    assert "after late penalties, as in the export. Submissions with a penalty: 1." in report
    assert "Grades that are not final: 1 (ben)." in report
    assert "No submission from" not in report


@pytest.mark.parametrize("is_edited", [True, False])
def test_discarding_a_submission_keeps_only_a_page_that_the_instructor_edited(course: Course, is_edited: bool) -> None:
    upload(course, 11, 3)
    grade(course)
    text = page(course) + "<p>Please see me.</p>"
    folder = course.folder("feedback") / "ida" / LAB
    if is_edited:
        (folder / f"{LAB}.html").write_text(text, encoding="utf-8")
    collect(course, LAB, None, discards=["41001"])
    assert not folder.exists()
    kept = [path.read_text(encoding="utf-8") for path in course.folder("feedback").rglob("*.html")]
    assert kept == [text] * is_edited
