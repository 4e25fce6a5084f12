"""Archives and class lists as Canvas and Moodle write them, and a judge that gives each notebook a chosen score."""

import csv
import io
import os
import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import cache
from itertools import count
from pathlib import Path
from unittest.mock import patch
from zipfile import ZIP_DEFLATED, ZipFile

import grading_course
import nbformat
from grading_course import LAB, released
from grading_fake import fake_grade

from autograder.grading.course import Course
from autograder.grading.lms.archives import collect
from autograder.grading.lms.export import export
from autograder.grading.lms.placement import Outcome
from autograder.grading.lms.roster import import_students
from autograder.grading.submissions.submission_files import read_submission, submissions
from autograder.jobs import Job, Result

NOTEBOOK = f"{LAB}.ipynb"
CANVAS_GRADEBOOK = f"""Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 quiz (7),{LAB} (88123),Current Score
,,,,,,Manual Posting,
    Points Possible,,,,,5.00,36.00,(read only)
"Vogl, Ida",5001,S1,ivogl,A,,,
"Kim, Ben",5002,S2,bkim,A,,,
"Kim, Ben",5003,S3,bkim2,A,,,
"Li, Wei",5031,,wli,A,,,
"Wei, Li",5032,,lwei,A,,,
"Student, Test",5099,,{"0a" * 20},A,,,
"""
MOODLE_GRADEBOOK = """"First name","Last name","ID number",Institution,"Email address","Assignment: lab01 (Real)"
Tom,Reyes,900011,,tom@example.edu,-
Ida,Vogl,,,ida@example.edu,-
Ben,Kim,900021,,bkim1@example.edu,-
Ben,Kim,900022,,bkim2@example.edu,-
"""
WORKSHEET = """\ufeffIdentifier,"Full name","Email address",Grade,"Maximum grade","Last modified (submission)"
"Participant 802","Tom Reyes",tom@example.edu,,36.00,"Thursday, 15 October 2026, 2:59 AM"
"Participant 803","Ida Vogl",ida@example.edu,,36.00,-
"Participant 811","Ben Kim",bkim2@example.edu,,36.00,"Monday, 12 October 2026, 11:58 PM"
"Participant 812","Ben Kim",bkim1@example.edu,,36.00,"Monday, 12 October 2026, 9:00 AM"
"""
_numbers = count()


@cache
def work(score: int) -> bytes:
    """Return a notebook to which `grade` gives this score, which must be between 0 and 4."""
    notebook = released()
    answer = next(cell for cell in notebook.cells if cell.metadata.get("nbgrader", {}).get("grade_id") == "encode")
    answer.source = f"SCORE = {score}"
    return nbformat.writes(notebook).encode()


def moodle(name: str, number: int, file: str = NOTEBOOK) -> str:
    return f"{name}_{number}_assignsubmission_file/{file}"


def zipped(files: Mapping[str, bytes]) -> bytes:
    with ZipFile(content := io.BytesIO(), "w") as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return content.getvalue()


def collect_files(
    course: Course, files: Mapping[str, int | bytes], *answers: str, saved: float | None = None, **options: object
) -> Outcome:
    """Collect an archive of these files, downloaded now or at `saved`. An integer is a notebook with that score.

    The proposed matches are accepted, unless `yes` is False.
    """
    path = course.root / f"archive{next(_numbers)}.zip"
    with ZipFile(path, "w", ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(name, work(content) if isinstance(content, int) else content)
    if saved:
        os.utime(path, (saved, saved))
    return collect(course, LAB, path, answers, **{"yes": True} | options)


def enroll(course: Course, table: str, lab: str = "", *, saved: float | None = None) -> Outcome:
    path = course.root / "class.csv"
    path.write_text(table, encoding="utf-8")
    if saved:
        os.utime(path, (saved, saved))
    return import_students(course, path, lab)


def grade(course: Course, **options: object) -> str:
    """Grade the class, and return what was printed."""

    def execute(job: Job) -> Result:
        scores = [_score(job.notebook), *[0] * len(job.questions)]
        grades = (
            replace(fake_grade(question), points=float(score))
            for question, score in zip(job.questions, scores, strict=False)
        )
        return Result(job.student, job.lab, job.notebook, tuple(grades), (), 0.0)

    with patch.object(grading_course, "execute", execute):
        return grading_course.run(course, **options)[1]


def enter_missing_times(root: Path, time_of: Callable[[dict[str, str]], str]) -> list[dict[str, str]]:
    """Fill in the rows of `submission-times.csv` that have no time, and return them."""
    path = root / "submission-times.csv"
    reader = csv.DictReader(io.StringIO(path.read_text(encoding="utf-8-sig")))
    rows = list(reader)
    missing = [row for row in rows if not row["time"]]
    for row in missing:
        row["time"] = time_of(row)
    with path.open("w", encoding="utf-8", newline="") as file:
        writer = csv.DictWriter(file, reader.fieldnames)
        writer.writeheader()
        writer.writerows(rows)
    return missing


def placed(course: Course) -> dict[str, int]:
    """Return the score of the notebook in each student's folder, without grading it."""
    folder = course.folder("submitted")
    return {name: _score(read_submission(folder, name, LAB, []).notebook or b"") for name in submissions(folder, LAB)}


def exported(course: Course, system: str = "", outcome: Outcome | None = None) -> list[dict[str, str]]:
    """Return the rows of an export in the lab's own points, which needs no maximum from the LMS."""
    return list(csv.DictReader(io.StringIO(export(course, "lab01", system, outcome, scale=False))))


def column(rows: list[dict[str, str]], key: str, value: str) -> dict[str, str]:
    """Map one column to another. The keys must be unique."""
    values = {row[key]: row[value] for row in rows}
    assert len(values) == len(rows)
    return values


def _score(notebook: bytes) -> int:
    match = re.search(rb"SCORE = (\d)", notebook)
    return int(match[1]) if match else 0
