"""A course with two small labs and three free late days, which is graded in the test's own process."""

from contextlib import nullcontext
from pathlib import Path
from unittest.mock import patch

import grading_course
import pytest
from grade_histories import assignment
from grade_histories.model import BLANK, Work
from grading_lms import enroll
from rich.console import Console

from autograder.grading.course import Course, open_course
from autograder.grading.grade import Options, grade

LABS = ("ps1", "ps2")
HEADER = "lab,student,due,timezone,percent_per_day,max_percent,max_late_days,status\n"
RULES = "ps1,,2020-10-01 23:59,UTC,10,50,,\nps2,,2020-10-11 23:59,UTC,10,50,2,\n"
CLASS = "id,first_name,last_name,email,lms_user_id\nida,Ida,Vogl,ida@example.edu,803\nben,Ben,Kim,ben@example.edu,804\n"


def term_course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Course:
    root = grading_course.make_course(tmp_path / "course").root
    monkeypatch.setenv("DS101_EXCHANGE", str(root / "exchange"))
    for lab in LABS:
        for folder, text in (("solutions", assignment.source_notebook(0)), ("labs", assignment.released_notebook())):
            (root / folder / lab).mkdir()
            (root / folder / lab / f"{lab}.ipynb").write_text(text, encoding="utf-8")
    (root / "my_course.py").write_text("c = get_config()\nc.Ds101.late_days = 3\n", encoding="utf-8")
    course = open_course(root)
    write_rows(course)
    enroll(course, CLASS)
    return course


def write_rows(course: Course, rows: str = "", rules: str = RULES) -> None:
    (course.root / "deadlines.csv").write_text(HEADER + rules + rows, encoding="utf-8")


def notebook(code: str = "good") -> bytes:
    """Return work that earns 8 points, or 0 if its code is "zero"."""
    return assignment.submitted_notebook(Work(code, BLANK)).encode()


def submit(course: Course, student: str, lab: str, day: int | None, code: str = "good") -> None:
    folder = course.folder("submitted") / student / lab
    folder.mkdir(parents=True, exist_ok=True)
    (folder / f"{lab}.ipynb").write_bytes(notebook(code))
    (folder / "submission_secret.txt").write_text(f"secret of {student}", encoding="utf-8")
    if day:
        (folder / "timestamp.txt").write_text(f"2020-10-{day:02} 12:00:00 UTC", encoding="utf-8")


def run_grader(course: Course, *labs: str) -> None:
    workers = nullcontext(grading_course.InProcessWorkers())
    with (
        patch.object(grading_course, "execute", assignment.execute),
        patch("autograder.grading.grade.open_workers", lambda *_, **__: workers),
    ):
        for lab in labs:
            grade(course, lab, Options(), assignment.execute, Console(quiet=True), lambda _: False)
