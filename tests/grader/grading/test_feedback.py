"""Grades are exported as CSV that is safe in a spreadsheet, and as feedback, with raw scores and penalties."""

import csv
import io
from pathlib import Path

import pytest
from grading_course import LAB, make_course, recorded, released, run, submit
from nbgrader.api import Gradebook
from rich.console import Console

from autograder import commands
from autograder.grading.course import Course, CourseError
from autograder.grading.doctor import examine_setup
from autograder.grading.files.folders import FolderError
from autograder.grading.lms.export import export
from autograder.grading.reports.feedback import feedback

pytestmark = [pytest.mark.grading, pytest.mark.timeout(300)]
DEADLINES = """lab,student,due,timezone,grace_minutes,percent_per_day,most_percent
lab01,,2026-10-12 12:00,UTC,0,10,50
lab01,bob,2026-10-14 12:00,UTC,,,
"""


@pytest.fixture(scope="module")
def course(tmp_path_factory: pytest.TempPathFactory) -> Course:
    """Return a graded class in which four students submitted on October 13."""
    course = make_course(tmp_path_factory.mktemp("back") / "course")
    (course.root / "deadlines.csv").write_text(DEADLINES, encoding="utf-8")
    notebook = released()
    next(
        cell for cell in notebook.cells if cell.metadata.get("nbgrader", {}).get("grade_id") == "reflection-limit"
    ).source = "so"
    for student in ("ada", "bob", "=cmd|'C calc'!A0", "ada [she]"):
        folder = submit(course, student, notebook=notebook if student == "ada" else None)
        (folder / "timestamp.txt").write_text("2026-10-13 10:00:00 UTC", encoding="utf-8")
        (folder / f"{LAB}.html").mkdir()  # This folder has the name of the feedback page.
        (folder / f"{LAB}.html" / "x").touch()
    (submit(course, "broken", notebook=b"{") / "timestamp.txt").write_text("2026-10-12", encoding="utf-8")
    with Gradebook(course.db_url) as book:
        book.update_or_create_student("absent", first_name="@SUM(1)", last_name="Ünal")
    run(course)
    return course


def rows(course: Course) -> dict[str, dict[str, str]]:
    return {row["student"]: row for row in csv.DictReader(io.StringIO(export(course, "lab01")))}


def test_raw_score_penalty_and_final_score_are_separate_columns(course: Course) -> None:
    by_student = rows(course)
    raw = sum(grade.points or 0 for grade in recorded(course)["ada"].grades.values())
    ada, bob = by_student["ada"], by_student["bob"]
    assert (float(ada["lab01_raw"]), float(ada["lab01_penalty"])) == (raw, round(raw / 10, 2))
    assert float(ada["lab01_final"]) == pytest.approx(raw * 0.9)
    assert (float(bob["lab01_raw"]), bob["lab01_penalty"]) == (raw, "0")  # bob has an extension.
    assert (ada["lab01_max"], ada["lab01_needs_person"], bob["lab01_needs_person"]) == ("36", "yes", "no")
    assert by_student["broken"]["lab01_final"] == "0"
    assert by_student["absent"]["lab01_raw"] == ""


def test_a_cell_that_looks_like_a_formula_is_escaped(course: Course) -> None:
    by_student = rows(course)
    assert "'=cmd|'C calc'!A0" in by_student
    assert by_student["absent"]["first_name"] == "'@SUM(1)"
    assert by_student["absent"]["last_name"] == "Ünal"


def test_nbgrader_has_the_same_due_date_and_penalty(course: Course) -> None:
    with Gradebook(course.db_url) as book:
        ada, bob = (book.find_submission(LAB, student) for student in ("ada", "bob"))
        assert (ada.total_seconds_late, bob.total_seconds_late) == (22 * 3600, 0)
        assert ada.late_submission_penalty == pytest.approx(float(rows(course)["ada"]["lab01_penalty"]))


def test_an_unknown_student_in_the_deadlines_is_reported(
    course: Course, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    rows = "lab01,bobb,2026-10-19,,,,\nlab01,absent,2026-10-19,,,,\n"  # An extension may precede the submission.
    warning = "deadlines.csv has a row for bobb, but there is no such student in submitted/ or the gradebook."
    monkeypatch.chdir(course.root)
    (course.root / "deadlines.csv").write_text(DEADLINES + rows, encoding="utf-8")
    commands.export("lab01")
    assert capsys.readouterr().err.startswith(f"{warning}\n")
    assert (False, warning) in examine_setup(course)
    (course.root / "deadlines.csv").write_text(DEADLINES, encoding="utf-8")
    commands.export("lab01")
    assert "deadlines.csv" not in capsys.readouterr().err


def test_an_unwritable_output_file_is_reported(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(course.root)
    with pytest.raises(FolderError, match=r"Cannot write missing/marks\.csv \(No such file or directory\)\. "):
        commands.export("lab01", Path("missing/marks.csv"))


@pytest.mark.extended
def test_feedback_shows_reports_and_refusal_reasons_but_not_hidden_tests(course: Course) -> None:
    out = Console(width=200, record=True, file=io.StringIO())
    assert feedback(course, "lab01", out)
    pages = {
        path.parent.parent.name: path.read_text(encoding="utf-8")
        for path in (course.root / "feedback").glob("*/*/*.html")
    }
    assert len(pages) == 5
    assert "<p>report on <b>check-decoder</b></p>" in pages["bob"]  # Only a final grade shows its cards.
    assert "not valid JSON" in pages["broken"]
    for page in pages.values():
        assert "HIDDEN TESTS" not in page
        assert "2082" not in page.replace("</span>", "").split("check-decoder")[-1][:3000]
    assert "The grade is not final for ada, so the feedback shows no score." in out.export_text()


def test_feedback_and_export_fail_if_there_are_no_grades(tmp_path: Path) -> None:
    course = make_course(tmp_path / "course")
    with pytest.raises(CourseError, match=r"lab01-framing has no grades yet\. Run `ds101 grade lab01` first"):
        feedback(course, "lab01", Console(file=io.StringIO()))
    with pytest.raises(CourseError, match="There are no grades yet"):
        export(course)
