"""A manual score of zero replaces a positive automatic score. Zero is false in Python, so it is easily overlooked."""

import csv
import io

import nbformat
import pytest
from grading_course import LAB, feedback_page, scores, submit, use_formgrader
from grading_lms import CANVAS_GRADEBOOK, column, enroll, exported, grade, work

from autograder.grading.assignments.edits import cells_by_name
from autograder.grading.course import Course
from autograder.grading.lms.export import export
from autograder.grading.lms.group_lists import import_groups

pytestmark = pytest.mark.grading

STUDENT = "ivogl"
OVERRULED = "check-encode"
WRITTEN = "reflection-limit"


def overrule_late_work(course: Course) -> None:
    enroll(course, CANVAS_GRADEBOOK)
    (course.root / "deadlines.csv").write_text(
        "lab,due,timezone,percent_per_day\nlab01,2026-10-12,UTC,10\n", encoding="utf-8"
    )
    folder = submit(course, STUDENT, notebook=work(3))
    (folder / "timestamp.txt").write_text("2026-10-13 12:00:00 UTC", encoding="utf-8")
    grade(course)
    assert scores(course)[STUDENT, OVERRULED] == (3, None, False)
    use_formgrader(course, STUDENT, OVERRULED, 0)
    use_formgrader(course, STUDENT, WRITTEN, 2)


@pytest.fixture
def course(saved_courses) -> Course:
    """Return a course with a late submission, whose 3 automatic points were replaced by 0. It earns 2 elsewhere."""
    return saved_courses.restore(overrule_late_work)


def test_a_manual_zero_replaces_the_automatic_score_in_the_export_and_the_late_penalty(course: Course) -> None:
    (row,) = (row for row in exported(course) if row["student"] == STUDENT)
    assert [float(row[f"lab01_{title}"]) for title in ("raw", "penalty", "final")] == [2, 0.2, 1.8]
    assert float(column(exported(course, "canvas"), "ID", f"{LAB} (88123)")["5001"]) == 1.8
    questions = list(csv.DictReader(io.StringIO(export(course, "lab01", by_question=True))))
    assert column(questions, "student", f"lab01:{OVERRULED} (max 4)")[STUDENT] == "0"


@pytest.mark.extended
def test_a_manual_zero_replaces_the_automatic_score_in_the_feedback(course: Course) -> None:
    assert "Your grade: 1.8 of 36" in feedback_page(course, STUDENT)


def test_a_manual_zero_is_kept_and_flagged_for_review_when_the_automatic_score_changes(course: Course) -> None:
    submit(course, STUDENT, notebook=work(4))
    grade(course)
    assert scores(course)[STUDENT, OVERRULED] == (4, 0, True)


def test_a_manual_zero_replaces_the_automatic_score_of_every_group_member(course: Course) -> None:
    (course.root / "groups.csv").write_text(f"group,student\nRed,{STUDENT}\nRed,bkim\n", encoding="utf-8")
    import_groups(course, course.root / "groups.csv", LAB)
    grade(course)
    assert scores(course)["bkim", OVERRULED] == (3, 0, False)


@pytest.mark.extended
def test_a_manual_zero_is_flagged_when_the_points_change_and_returns_with_a_removed_cell(course: Course) -> None:
    use_formgrader(course, STUDENT, WRITTEN, 0)
    path = course.root / "solutions" / LAB / f"{LAB}.ipynb"
    notebook = nbformat.read(path, as_version=4)
    answer = cells_by_name(notebook)[WRITTEN]
    answer.metadata.nbgrader.points = 5
    nbformat.write(notebook, path)
    grade(course)
    assert scores(course)[STUDENT, WRITTEN][1:] == (0, True)

    with_answer = path.read_bytes()
    notebook.cells.remove(answer)
    nbformat.write(notebook, path)
    grade(course)
    assert (STUDENT, WRITTEN) not in scores(course)
    path.write_bytes(with_answer)
    grade(course)
    assert scores(course)[STUDENT, WRITTEN][1] == 0
