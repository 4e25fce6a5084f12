"""Assignments with several graded notebooks, graded in the real sandbox and compared with an unmodified nbgrader."""

import csv
import io
import shutil
from contextlib import nullcontext
from pathlib import Path
from unittest.mock import patch
from zipfile import ZipFile

import nbformat
import nbgrader as nbgrader_package
import pytest
from forked_commands import nbgrader
from grading_course import make_course
from grading_lms import CANVAS_GRADEBOOK, enroll
from nbformat import v4
from nbgrader.api import Gradebook
from nbgrader_assignments import cell, write
from rich.console import Console

from autograder.execute import execute
from autograder.grading.assignments.source import open_sources
from autograder.grading.course import CourseError, open_course
from autograder.grading.grade import Options, Stopped, grade
from autograder.grading.lms.archives import collect
from autograder.grading.lms.export import export
from autograder.grading.lms.feedback_archive import write_archive
from autograder.grading.lms.group_lists import import_groups
from autograder.grading.reports.answers import write_answers
from autograder.grading.reports.report import write_report
from autograder.grading.submissions.prepare import submission_of
from autograder.grading.submissions.staleness import stale_warnings
from autograder.jobs import TEST_SUFFIX, QuestionGrade, Result

pytestmark = [pytest.mark.grading, pytest.mark.extended, pytest.mark.timeout(600)]
NAME, FIRST, SECOND = "ps1", "ps1-1", "ps1-2"  # Canvas gives a second upload of ps1.ipynb the same names.


def part(title):
    """Return the cells of a notebook. All notebooks use the same IDs."""
    return [
        v4.new_markdown_cell(f"# {title}"),
        cell("code", "### BEGIN SOLUTION\nanswer = 1\n### END SOLUTION", solution=True),
        cell("test", f"assert answer, {title!r}", grade=True, points=2),
        cell("why", "Because.", new=v4.new_markdown_cell, grade=True, solution=True, points=3),
    ]


def source_path(course, name):
    return course.folder("source") / NAME / f"{name}.ipynb"


@pytest.fixture
def course(course):
    for name in (FIRST, SECOND):
        write(source_path(course, name), part(name))
    return course


def work(title, points, why="So."):
    """Return a notebook to which `Workers` gives these points."""
    cells = part(title)
    cells[1].source, cells[3].source = f"answer = {points}", why
    return nbformat.writes(v4.new_notebook(cells=cells)).encode()


def submit(course, student, files):
    folder = course.folder("submitted") / student / NAME
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    for name, content in files.items():
        (folder / (name if "." in name else f"{name}.ipynb")).write_bytes(content)


class Workers:
    """Workers that read the points from the notebook instead of running it, and stop after `limit` jobs."""

    def __init__(self, limit=None):
        self.jobs, self.limit = [], limit

    def run(self, jobs):
        for prepared in jobs:
            if len(self.jobs) == self.limit:
                raise KeyboardInterrupt
            job, cells = prepared.job, nbformat.reads(prepared.job.notebook.decode(), 4).cells
            self.jobs.append((cells[0].source[2:], *(question.grade_id for question in job.questions)))
            points = float(cells[1].source[-1])
            grades = tuple(
                QuestionGrade(name, points, 2, ((name + TEST_SUFFIX, "broken"),), "", "", "", 0, 0)
                for name in self.jobs[-1][1:]
            )
            yield prepared, Result(job.student, job.lab, job.notebook, grades, (), 0.0)


def run(course, workers=None, answer=True, **options):
    """Grade the assignment, and return the notebook and the questions of each job."""
    workers = workers or Workers()
    with patch("autograder.grading.grade.open_workers", lambda *_, **__: nullcontext(workers)):
        assert grade(course, NAME, Options(**options), execute, Console(file=io.StringIO()), lambda _: answer)
    return workers.jobs


def review(course, student, notebook, score):
    with Gradebook(course.db_url) as book:
        row = book.find_grade("why", notebook, NAME, student)
        row.manual_score, row.needs_manual_grade = score, False
        book.db.commit()


def exported(course, student):
    """Return a student's total, maximum and whether it is held, followed by the points for each question."""
    rows = csv.DictReader(io.StringIO(export(course, NAME, by_question=True)))
    row = next(row for row in rows if row["student"] == student)
    questions = {title[4:].partition(" ")[0]: value for title, value in row.items() if ":" in title}
    return (row["ps1_final"], row["ps1_max"], row["ps1_needs_person"]), questions


def scores(db_url):
    with Gradebook(db_url) as book:
        return {
            (submission.student.id, notebook.name, row.name): (row.auto_score, row.needs_manual_grade)
            for submission in book.assignment_submissions(NAME)
            for notebook in submission.notebooks
            for row in notebook.grades
        }


@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
def test_the_example_of_nbgrader_gets_the_scores_that_nbgrader_gives(tmp_path):
    example = Path(nbgrader_package.__file__).parent / "docs/source/user_guide"
    course, stock = make_course(tmp_path / "ds101"), make_course(tmp_path / "stock").root
    (stock / "nbgrader_config.py").write_text(
        "c = get_config()\nc.CourseDirectory.course_id = 'ds101'", encoding="utf-8"
    )
    for source, root in ((course.folder("source"), course.root), (stock / "source", stock)):
        shutil.copytree(example / "source" / NAME, source / NAME)
        shutil.copytree(example / "submitted/bitdiddle", root / "submitted/bitdiddle")
    nbgrader(stock, "generate_assignment", NAME)
    nbgrader(stock, "autograde", NAME)
    with open_sources(course, NAME) as sources:
        for source in sources:
            released = nbformat.read(stock / "release" / NAME / f"{source.notebook_name}.ipynb", 4)
            assert [each.source for each in source.released.cells] == [each.source for each in released.cells]
    workers = Workers()
    workers.run = lambda jobs: ((prepared, execute(prepared.job)) for prepared in jobs)
    run(course, workers)
    actual = scores(course.db_url)
    assert actual == scores(f"sqlite:///{stock / 'gradebook.db'}")
    assert {notebook for _, notebook, _ in actual} == {"problem1", "problem2"}
    assert {0.0, 1.0, None} <= {score for score, _ in actual.values()}
    cells = nbformat.read(course.folder("autograded") / "bitdiddle" / NAME / "problem1.ipynb", 4).cells
    (picture,) = (each for each in cells if "we'll be using the Jupyter notebook" in each.source)
    assert picture.metadata.nbgrader.locked
    assert picture.attachments


def test_a_group_is_collected_graded_and_given_feedback(course):
    enroll(course, CANVAS_GRADEBOOK)
    (course.root / "groups.csv").write_text("group,student\nRed,ivogl\nRed,bkim\n", encoding="utf-8")
    import_groups(course, course.root / "groups.csv", "")
    with ZipFile(course.root / "canvas.zip", "w") as archive:
        archive.writestr(f"voglida_5001_900_{FIRST}.ipynb", work(FIRST, 0))
        archive.writestr(f"voglida_5001_901_{SECOND}.ipynb", work(SECOND, 1, "Second reason."))
        archive.writestr(f"voglida_5001_902_{FIRST}-1.ipynb", work(FIRST, 2, "First reason."))
    assert collect(course, NAME, course.root / "canvas.zip").complete
    assert run(course) == [(FIRST, "test"), (SECOND, "test")]
    review(course, "ivogl", FIRST, 3)
    review(course, "bkim", SECOND, 0.5)
    expected = {"ps1-1/test": "2", "ps1-1/why": "3", "ps1-2/test": "1", "ps1-2/why": "0.5"}
    assert exported(course, "ivogl") == exported(course, "bkim") == (("6.5", "10", "no"), expected)

    assert write_archive(course, NAME, "canvas", Console(file=io.StringIO())).complete
    with ZipFile(course.root / "feedback-ps1-canvas.zip") as archive:
        assert b"First reason." in archive.read("voglida_5001_902_feedback-ps1-1-ps1-1.html")
        assert b"Second reason." in archive.read("voglida_5001_902_feedback-ps1-2-ps1-2.html")
        for page in map(archive.read, archive.namelist()):  # Each page has the arithmetic of the whole lab.
            assert all(text in page for text in (b"Your grade: 6.5 of 10", b">ps1-1: ", b">ps1-2: "))
    page = write_answers(course, NAME, None).read_text(encoding="utf-8")
    assert page.index("First reason.") < page.index('data-name="ps1-2/why"') < page.index("Second reason.")
    assert "ps1-2/test (nbgrader test)" in write_report(course, NAME, None).read_text(encoding="utf-8")

    with ZipFile(course.root / "canvas.zip", "w") as archive:
        archive.writestr(f"voglida_5001_903_{SECOND}.ipynb", work(SECOND, 2))
    assert f"No file is named after {FIRST}" in collect(course, NAME, course.root / "canvas.zip")[0]
    assert exported(course, "bkim")[0][2] == "yes"


def test_grading_resumes_and_regrades_one_notebook_at_a_time(course):
    files = {FIRST: work(FIRST, 2, ""), SECOND: work(SECOND, 1, ""), "plot.png": b"picture"}
    submit(course, "ada", files)
    with pytest.raises(Stopped):
        run(course, Workers(limit=1))
    assert exported(course, "ada")[0] == ("2", "10", "yes")
    assert "ps1/ps1-2 has ungraded submissions from ada" in stale_warnings(course)[0]
    assert run(course) == [(SECOND, "test")]
    assert run(course, force=True, questions=("ps1-1/test",)) == [(FIRST, "test")]
    assert run(course, force=True, questions=("test",)) == [(FIRST, "test"), (SECOND, "test")]
    with pytest.raises(CourseError, match="one of: ps1-1/test, ps1-2/test"):
        run(course, force=True, questions=("ps1-3/test",))

    submit(course, "ada", files | {SECOND: b'{"cells": ['})
    assert run(course) == []
    assert exported(course, "ada") == (
        ("2", "10", "yes"),
        {"ps1-1/test": "2", "ps1-1/why": "", "ps1-2/test": "", "ps1-2/why": ""},
    )
    graded = {path.name for path in (course.folder("autograded") / "ada" / NAME).iterdir()}
    assert graded == {f"{FIRST}.ipynb", f"{SECOND}.ipynb", "plot.png"}


def test_a_missing_notebook_is_held_even_if_it_has_no_tests(course):
    write(source_path(course, SECOND), [each for each in part(SECOND) if "assert" not in each.source])
    submit(course, "ada", {FIRST: work(FIRST, 2)})
    run(course)
    assert scores(course.db_url)["ada", SECOND, "why"] == (None, True)


def test_manual_grades_survive_changes_to_the_cells_and_the_notebooks(course):
    source_path(course, SECOND).unlink()
    submit(course, "ada", {FIRST: work(FIRST, 2), SECOND: work(SECOND, 1)})
    run(course)
    review(course, "ada", FIRST, 3)
    write(source_path(course, SECOND), part(SECOND))
    assert run(course) == [(SECOND, "test")]
    review(course, "ada", SECOND, 0.5)
    write(source_path(course, SECOND), [*part(SECOND), cell("added", "pass", grade=True, points=2)])
    assert run(course) == [(SECOND, "test", "added")]
    assert exported(course, "ada")[0] == ("7.5", "12", "no")

    source_path(course, SECOND).rename(source_path(course, "extra"))
    run(course)
    assert exported(course, "ada")[0] == ("7.5", "12", "no")
    removed = source_path(course, "extra").rename(course.root / "extra.ipynb")
    assert run(course) == []
    assert exported(course, "ada") == (("5", "5", "no"), {"test": "2", "why": "3"})
    assert [path.stem for path in course.folder("autograded").rglob("*.ipynb")] == [FIRST]
    removed.rename(source_path(course, "extra"))
    run(course)
    assert exported(course, "ada")[0][:2] == ("7.5", "12")


def test_submitted_files_are_matched_by_content_and_then_by_name(course):
    write(source_path(course, "reading"), [v4.new_markdown_cell("This notebook has no points.")])
    first, second = work(FIRST, 2), work(SECOND, 1)
    scratch = nbformat.writes(v4.new_notebook(cells=[v4.new_code_cell("answer = 2")])).encode()
    with open_sources(open_course(course.root), NAME) as sources:
        blank, reading = nbformat.writes(sources[1].released).encode(), source_path(course, "reading").read_bytes()
        for files, expected in [
            ({FIRST: second, SECOND: first}, [first, second]),
            ({"mine": first, "Untitled": second}, [first, second]),
            ({FIRST: first, SECOND: first}, [first, None]),
            ({FIRST: first, SECOND: blank, "PS1_2 (1)": second}, [first, second]),
            ({FIRST: first, SECOND: scratch}, [first, scratch]),
            ({FIRST: first, SECOND: blank, "reading": reading}, [first, blank]),
            ({FIRST: first, SECOND: blank, "Untitled": scratch}, [first, None]),
            ({FIRST: first, SECOND: blank, "Untitled": b"{"}, [first, None]),
        ]:
            submit(course, "ada", files)
            assert [submission_of(source, "ada").notebook for source in sources] == expected, list(files)
