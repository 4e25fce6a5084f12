"""A manual score of zero replaces a positive automatic score. Zero is false in Python, so it is easily overlooked."""

import csv
import io
from pathlib import Path

import nbformat
import pytest
from grading_course import LAB, make_course, scores, submit
from grading_lms import CANVAS_GRADEBOOK, column, enroll, exported, grade, work
from nbgrader.api import Gradebook
from rich.console import Console

from autograder.grading.course import Course
from autograder.grading.lms.export import export
from autograder.grading.lms.group_lists import import_groups
from autograder.grading.reports.feedback import feedback

pytestmark = pytest.mark.grading

STUDENT = "ivogl"
OVERRULED = "check-encode"
WRITTEN = "reflection-limit"


@pytest.fixture
def course(tmp_path: Path) -> Course:
    """Return a course with a late submission, whose 3 automatic points were replaced by 0. It earns 2 elsewhere."""
    course = make_course(tmp_path / "course")
    enroll(course, CANVAS_GRADEBOOK)
    (course.root / "deadlines.csv").write_text(
        "lab,due,timezone,percent_per_day\nlab01,2026-10-12,UTC,10\n", encoding="utf-8"
    )
    folder = submit(course, STUDENT, notebook=work(3))
    (folder / "timestamp.txt").write_text("2026-10-13 12:00:00 UTC", encoding="utf-8")
    grade(course)
    assert scores(course)[STUDENT, OVERRULED] == (3, None, False)
    with Gradebook(course.db_url) as book:
        book.find_grade(OVERRULED, LAB, LAB, STUDENT).manual_score = 0
        book.find_grade(WRITTEN, LAB, LAB, STUDENT).manual_score = 2
        book.db.commit()
    return course


def exported_points(course: Course, title: str) -> float:
    return float(column(exported(course), "student", title)[STUDENT])


def test_a_manual_zero_replaces_the_automatic_score_in_the_export(course: Course) -> None:
    assert exported_points(course, "lab01_raw") == 2
    assert float(column(exported(course, "canvas"), "ID", f"{LAB} (88123)")["5001"]) == 1.8
    questions = list(csv.DictReader(io.StringIO(export(course, "lab01", by_question=True))))
    assert column(questions, "student", f"lab01:{OVERRULED} (max 4)")[STUDENT] == "0"


def test_a_manual_zero_replaces_the_automatic_score_in_the_late_penalty(course: Course) -> None:
    assert exported_points(course, "lab01_penalty") == 0.2
    assert exported_points(course, "lab01_final") == 1.8


@pytest.mark.extended
def test_a_manual_zero_replaces_the_automatic_score_in_the_feedback(course: Course) -> None:
    feedback(course, LAB, Console(quiet=True))
    page = (course.folder("feedback") / STUDENT / LAB / f"{LAB}.html").read_text(encoding="utf-8")
    assert "(Score: 1.8 / 36.0)" in page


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
    with Gradebook(course.db_url) as book:
        book.find_grade(WRITTEN, LAB, LAB, STUDENT).manual_score = 0
        book.db.commit()
    path = course.root / "solutions" / LAB / f"{LAB}.ipynb"
    notebook = nbformat.read(path, as_version=4)
    (answer,) = [cell for cell in notebook.cells if cell.metadata.get("nbgrader", {}).get("grade_id") == WRITTEN]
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
