"""`ds101 export --by-question` adds the points for each question to the ordinary export."""

import csv
import io

import pytest
from grading_course import LAB, released
from grading_lms import CANVAS_GRADEBOOK, NOTEBOOK, collect_files, enroll, exported, grade
from nbgrader.api import Gradebook

from autograder.grading.course import Course, CourseError
from autograder.grading.lms.export import export

pytestmark = pytest.mark.grading


@pytest.mark.extended
def test_questions_add_up_to_the_raw_score_and_unfinished_ones_are_empty(course: Course) -> None:
    enroll(course, CANVAS_GRADEBOOK.replace("Vogl, Ida", "=Vogl, Ida"))
    collect_files(course, {f"a_{user}_70_{NOTEBOOK}": 3 for user in (5001, 5002, 5003)})
    grade(course)
    collect_files(course, {f"a_5003_71_{NOTEBOOK}": 1, f"a_5031_72_{NOTEBOOK}": 1})
    with Gradebook(course.db_url) as book:
        answer = book.find_grade("reflection-limit", LAB, LAB, "ivogl")
        answer.manual_score, answer.extra_credit = 1.5, 0.25
        held = book.find_grade("reflection-limit", LAB, LAB, "bkim")
        held.auto_score, held.needs_manual_grade = None, True
        book.db.commit()
    rows = list(csv.DictReader(io.StringIO(export(course, "lab01", by_question=True))))
    ordinary = exported(course)
    assert [{title: row[title] for title in ordinary[0]} for row in rows] == ordinary
    cells = [cell.metadata.get("nbgrader", {}) for cell in released().cells]
    titles = [f"lab01:{cell.grade_id} (max {cell.points:g})" for cell in cells if cell.get("grade")]
    assert list(rows[0])[len(ordinary[0]) :] == titles
    by_student = {row["student"]: row for row in rows}
    ida = by_student["ivogl"]
    assert sum(float(ida[title]) for title in titles) == float(ida["lab01_raw"]) == 4.75
    assert ida["last_name"] == "'=Vogl"
    assert [title.split()[0] for title in titles if not by_student["bkim"][title]] == ["lab01:reflection-limit"]
    for student in ("bkim2", "wli", "lwei"):  # They resubmitted, have not been graded, and submitted nothing.
        assert {by_student[student][title] for title in titles} == {""}
    with pytest.raises(CourseError, match="either --by-question or --format"):
        export(course, "lab01", "canvas", by_question=True)
