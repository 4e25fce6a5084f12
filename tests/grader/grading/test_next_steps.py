"""`ds101 status` and the end of each command name the same next step, through a whole week."""

from pathlib import Path
from unittest.mock import Mock

import pytest
from course_folders import ds101, files_in
from grading_answers import answer
from grading_course import LAB, run, submit, use_formgrader
from grading_lms import NOTEBOOK, collect_files, enroll, grade, moodle

from autograder.grading.course import Course
from autograder.grading.submissions import finality

pytestmark = pytest.mark.grading
FEEDBACK = ["feedback", "lab01", "--format", "canvas"]
EXPORT = ["export", "lab01", "--format", "canvas", "--output", "lab01-grades.csv"]
PAST, FUTURE = "lab01,,2020-10-12,UTC,10", "lab01,ben,2999-10-12,,"


def gradebook(**grades: str) -> str:
    rows = [f'"Doe, {name}",{5001 + row},,{name},A,{grades.get(name, "")}\n' for row, name in enumerate(["ida", "ben"])]
    return f"Student,ID,SIS User ID,SIS Login ID,Section,{LAB} (88)\n{''.join(rows)}"


def set_rules(course: Course, *rows: str) -> None:
    text = "\n".join(["lab,student,due,timezone,percent_per_day", *rows])
    (course.root / "deadlines.csv").write_text(text, encoding="utf-8")


def status(course: Course) -> str:
    return ds101(course.root, "status").stdout


def next_after(course: Course, *arguments: str | Path) -> str:
    """Run a command, and return its only next step, which must be its last line and agree with the status."""
    lines = ds101(course.root, *arguments).output.splitlines()
    assert [line for line in lines if line.startswith("Next: ")] == lines[-1:]
    step = lines[-1].removeprefix("Next: ")
    assert step in status(course)
    return step


@pytest.fixture
def graded(course: Course) -> Course:
    set_rules(course, PAST)
    enroll(course, gradebook())
    collect_files(course, {f"doeida_5001_1_{NOTEBOOK}": 4})
    grade(course)
    return course


def test_a_lab_is_listed_once_its_deadline_has_passed(course: Course) -> None:
    set_rules(course, "lab01,,2999-10-12,UTC,10")
    assert "No work has been collected yet." in status(course)
    set_rules(course, PAST)
    assert "lab01: not collected\n  Next: The deadline of lab01 has passed." in status(course)


def test_each_command_leads_to_the_next_until_nothing_is_left(graded: Course) -> None:
    assert next_after(graded, "grade", "lab01") == f"Return feedback to 1 student: `ds101 {' '.join(FEEDBACK)}`."
    assert not list(graded.root.glob("marks*"))
    assert next_after(graded, *FEEDBACK) == f"Export 1 new or changed grade: `ds101 {' '.join(EXPORT)}`."
    assert next_after(graded, "export", "lab01").startswith("Export 1")  # A table without a format is a preview.
    assert next_after(graded, *EXPORT).startswith("Zeros for missing work are due for ben.")
    assert next_after(graded, "zero-missing", "lab01").startswith("Export 1")
    assert next_after(graded, *EXPORT) == "Nothing is left to do for lab01."

    use_formgrader(graded, "ida", "check-encode", 1.5)
    enroll(graded, gradebook(ida="2"))
    files = files_in(graded.root)
    assert "Next: Return updated feedback to 1 student" in status(graded)
    assert files_in(graded.root) == files
    assert next_after(graded, *FEEDBACK).startswith("Export 1")
    assert "Skipped in" in ds101(graded.root, *EXPORT).stderr
    assert "Nothing is left to do for lab01." in status(graded)


def test_an_export_names_the_zeros_that_are_due_and_keeps_its_table_clean(graded: Course) -> None:
    for lab in (["lab01"], []):
        result = ds101(graded.root, "export", *lab, "--format", "canvas")
        assert len(result.stdout.splitlines()) == 2
        assert "Zeros for missing work are due for ben." in result.stderr
    set_rules(graded, PAST, FUTURE)
    assert "zero" not in ds101(graded.root, *EXPORT).output.lower()
    assert "Work can arrive until 2999-10-12" in next_after(graded, *FEEDBACK)
    set_rules(graded, PAST)
    enroll(graded, gradebook(ben="3"))
    assert "zero" not in ds101(graded.root, *EXPORT).output.lower()


def test_a_held_grade_comes_before_everything_else(graded: Course) -> None:
    collect_files(graded, {f"doeben_LATE_5002_2_{NOTEBOOK}": 3})
    assert "Next: Grade 1 new submission: `ds101 grade lab01`." in status(graded)
    grade(graded)
    assert next_after(graded, *EXPORT).startswith(f"The grade of ben in {LAB} is held. Canvas marked")
    assert "lab01: 2 submissions, 1 with a final grade" in status(graded)


def test_an_import_names_an_open_match_without_computing_any_grade(course: Course, monkeypatch) -> None:
    enroll(course, "id,first_name,last_name\nida,Ida,Vogl\n")
    collect_files(course, {moodle("Ida Vogl", 1): 4}, yes=False)
    assert '"Ida Vogl" (Moodle number 1) is ida: `ds101 collect lab01 --yes`.' in status(course)
    monkeypatch.setattr(finality, "_lab_results", Mock(side_effect=AssertionError))
    output = ds101(course.root, "collect", "lab01", "--yes").stdout
    assert output.endswith("Next: Grade 1 new submission: `ds101 grade lab01`.\n")


def test_grading_keeps_one_current_grading_page(course: Course) -> None:
    page = course.root / "marks-lab01-answers.html"
    for text in ("My first reason.", "My second reason."):
        answer(course, "ada", text)
        run(course)
        assert next_after(course, "grade", "lab01").startswith(f"Grade 1 written answer in {page.name}, and import")
        assert text in page.read_text(encoding="utf-8")
    submit(course, "ada")
    run(course)
    assert "grading page" not in ds101(course.root, "grade", "lab01").output
    assert "second reason" not in page.read_text(encoding="utf-8")
    assert list(course.root.glob("marks*")) == [page]
