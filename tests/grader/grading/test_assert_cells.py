"""Ordinary nbgrader tests, graded in the real sandbox and compared with an unmodified `nbgrader autograde`."""

import io
import shutil
from contextlib import nullcontext
from unittest.mock import patch

import nbformat
import pytest
from grading_course import LAB, make_course, solved
from nbformat import v4
from nbgrader.api import Gradebook
from nbgrader_assignments import cell, nbgrader, write
from rich.console import Console

from autograder.execute import execute
from autograder.grading.assignments.questions import questions_of
from autograder.grading.assignments.source import open_source
from autograder.grading.course import CourseError, open_course, short_name
from autograder.grading.grade import Options, grade
from autograder.grading.reports.feedback import feedback
from autograder.grading.reports.report import write_report
from autograder.grading.submissions.staleness import stale_warnings
from autograder.grading.submissions.submission_files import submissions
from autograder.jobs import Job, Limits

pytestmark = [pytest.mark.grading, pytest.mark.extended, pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]
NAME, NOTEBOOK = "ps-1", "problem 1"
SETTINGS = "\nc.IgnorePattern.enabled = True\nc.IgnorePattern.pattern = 'harmless'\n"
HIDDEN = "### BEGIN HIDDEN TESTS\n{}\n### END HIDDEN TESTS"
TESTS = {
    "visible": "assert square(2) == 4",
    "hidden": "assert square(0) == 0\n" + HIDDEN.format("secret = 31337\nassert square(secret) == secret**2, 'large'"),
    "dependent": HIDDEN.format("assert secret"),
    "helper": HIDDEN.format("def verify(n):\n    assert n == 27182"),
    "caller": HIDDEN.format("verify(1)"),
    "partial": "sum(square(n) == n * n for n in range(4)) / 2",
    "zero": "0",
    "negative": "-1",
    "nan": "float('nan')",
    "boolean": "False",
    "stderr": "import sys\nprint('oops', file=sys.stderr)\n1",
    "ignored-stderr": "print('harmless', file=sys.stderr)",
    "late-stderr": "print('x\\n' * 1200, flush=True)\nprint('oops', file=sys.stderr)",
    "flood": "print('x' * 2_000_000)\nassert False",
    "data": "assert open('data/numbers.txt').read() == '1 2 3'",
    "magic": "%time check = square\nassert check(3) == 9",
    "prompt": "input()",
    "import": "import no_such_package",
    "silenced": "get_ipython().showtraceback = lambda *_, **__: None\nassert False",
}


def source_path(course, name=NOTEBOOK):
    return course.folder("source") / NAME / f"{name}.ipynb"


def make_assignment(root, tests):
    make_course(root)
    (root / "my_course.py").write_text("c = get_config()" + SETTINGS, encoding="utf-8")
    course = open_course(root)
    cells = [
        cell("square", "def square(n):\n    ### BEGIN SOLUTION\n    return n * n\n    ### END SOLUTION", solution=True)
    ]
    cells += [cell(name, code, grade=True, points=2) for name, code in tests.items()]
    cells += [cell("why", "Because.", new=v4.new_markdown_cell, grade=True, solution=True, points=3)]
    cells += [cell("style", "Write neatly.", new=v4.new_markdown_cell, task=True, locked=True, points=1)]
    write(source_path(course), cells)
    (source_path(course).parent / "data").mkdir()
    (source_path(course).parent / "data/numbers.txt").write_text("1 2 3", encoding="utf-8")
    return course


def submit(course, student, changes):
    """Submit the released notebook with new code in some cells. None deletes a cell."""
    with open_source(course, NAME) as source:
        cells = source.released.cells
    for each in cells:
        each.source = changes.get(each.metadata.nbgrader.grade_id, each.source)
    folder = course.folder("submitted") / student / NAME
    write(folder / f"{NOTEBOOK}.ipynb", [each for each in cells if each.source is not None])
    (folder / "data").mkdir()
    (folder / "data/numbers.txt").write_text("edited", encoding="utf-8")


class SandboxWorkers:
    def run(self, jobs):
        return ((prepared, execute(prepared.job)) for prepared in jobs)


def run(course, name=NAME, **options):
    out = Console(width=500, file=io.StringIO())
    with patch("autograder.grading.grade.open_workers", lambda *_, **__: nullcontext(SandboxWorkers())):
        assert grade(course, name, Options(**options), execute, out, lambda _: True)
    return out.file.getvalue()


def scores(db_url, name=NAME):
    with Gradebook(db_url) as book:
        return {
            (submission.student.id, row.name): row.auto_score
            for submission in book.assignment_submissions(name)
            for notebook in submission.notebooks
            for row in notebook.grades
        }


def register(course, root):
    with open_source(course, NAME) as source:
        source.register(f"sqlite:///{root / 'gradebook.db'}")


@pytest.fixture(scope="module")
def course(tmp_path_factory):
    course = make_assignment(tmp_path_factory.mktemp("asserts") / "course", TESTS)
    submit(course, "ada", {"square": "def square(n): return n + n", "why": "So.", "hidden": "pass", "partial": None})
    run(course)
    return course


def test_the_scores_equal_those_of_nbgrader(course, tmp_path):
    stock = make_course(tmp_path).root
    config = "c = get_config()\nc.CourseDirectory.course_id = 'ds101'\nc.OverwriteCells.add_missing_cells = True"
    (stock / "nbgrader_config.py").write_text(config + SETTINGS, encoding="utf-8")
    shutil.copytree(course.folder("source") / NAME, stock / "source" / NAME)
    shutil.copytree(course.folder("submitted"), stock / "submitted")
    register(course, stock)
    nbgrader(stock, "autograde", NAME)
    actual = scores(course.db_url)
    expected = scores(f"sqlite:///{stock / 'gradebook.db'}")
    held = {("ada", "prompt"): None, ("ada", "import"): None}  # These fail only because of the grading machine.
    assert [expected[key] for key in held] == [0, 0]
    corrected = {("ada", "boolean"): 0, ("ada", "negative"): None, ("ada", "nan"): None}
    assert [expected[key] for key in corrected] == [2, 2, 2]
    assert actual == expected | held | corrected
    assert [actual["ada", name] for name in ("visible", "hidden", "partial", "data", "why")] == [2, 0, 1, 2, None]


def test_the_feedback_explains_each_score_without_the_hidden_tests(course):
    with Gradebook(course.db_url) as book:  # The feedback has no reports while the grade is held.
        for row in book.find_submission_notebook(NOTEBOOK, NAME, "ada").grades:
            if row.needs_manual_grade:
                row.manual_score, row.needs_manual_grade = 0, False
        book.db.commit()
    assert feedback(course, NAME, Console(file=io.StringIO()))
    page = (course.folder("feedback") / "ada" / NAME / f"{NOTEBOOK}.html").read_text(encoding="utf-8")
    for expected in ("the test raised AssertionError", "AssertionError: large", "returned 1 as its score", "ordinary"):
        assert expected in page
    assert "secret = 31337" not in page
    assert "secret**2" not in page
    assert "n == 27182" not in page
    assert "verify(n)" not in page
    assert "hidden (nbgrader test)" in write_report(course, NAME, None).read_text(encoding="utf-8")
    assert stale_warnings(course) == []


def test_tests_can_be_added_and_corrected_after_manual_grading(tmp_path):
    course = make_assignment(tmp_path, {"first": HIDDEN.format("limit = 3")})
    submit(course, "ada", {"square": "def square(n): return n + n", "why": "So."})
    run(course)
    with Gradebook(course.db_url) as book:
        manual = book.find_grade("why", NOTEBOOK, NAME, "ada")
        manual.manual_score, manual.needs_manual_grade = 2.5, False
        book.find_comment("why", NOTEBOOK, NAME, "ada").manual_comment = "Good."
        book.db.commit()
    cells = nbformat.read(source_path(course), 4).cells
    cells.insert(2, cell("added", "assert square(limit) == 9", grade=True, points=5))
    write(source_path(course), cells)
    run(course)
    assert scores(course.db_url)["ada", "added"] == 0
    cells[2].source = "assert square(limit - 1) == 4"  # This needs the hidden part of a test that is not regraded.
    write(source_path(course), cells)
    assert "checks have changed" in stale_warnings(course)[0]
    run(course, force=True, questions=("added",))
    assert scores(course.db_url)["ada", "added"] == 5
    assert stale_warnings(course) == []
    with Gradebook(course.db_url) as book:
        manual = book.find_grade("why", NOTEBOOK, NAME, "ada")
        assert (manual.score, manual.needs_manual_grade) == (2.5, False)
        assert book.find_comment("why", NOTEBOOK, NAME, "ada").comment == "Good."


def test_a_test_can_be_added_to_a_lab_with_checks(tmp_path):
    course = make_course(tmp_path)
    path = course.folder("source") / LAB / f"{LAB}.ipynb"
    with open_source(course, LAB) as source:
        answer, cells = solved(source.released, source.notebook, {"encode"}), source.notebook.cells
    write(course.folder("submitted") / "ada" / LAB / path.name, answer.cells)
    write(path, [*cells, cell("empty", "assert encode('') == bytes(4)", grade=True, points=1.5)])
    run(course, LAB)
    actual = scores(course.db_url, LAB)
    assert [actual["ada", name] for name in ("empty", "check-encode", "check-decoder")] == [1.5, 4, 0]


def grades_of(root, tests, limits):
    with open_source(make_assignment(root, tests), NAME) as source:
        notebook = nbformat.writes(source.released).encode()
        job = Job("ada", NAME, notebook, (), source.questions, limits, alone=True, tests=tuple(source.tests.values()))
    return execute(job).grades


@pytest.mark.realtime
def test_a_timeout_scores_zero_even_if_the_interrupt_is_caught(tmp_path):
    loop = "import time\ntry: time.sleep(3600)\nexcept KeyboardInterrupt: pass"
    (result,) = grades_of(tmp_path, {"loop": loop}, Limits(cell=2))
    assert (result.points, result.reason) == (0, "The test timed out after 2 s.")


def test_unknown_results_are_held_for_review(tmp_path):
    tests = {"excess": "3", "flood": "print('x' * 2_000_000)", "crash": "import os\nos._exit(1)", "unreached": "pass"}
    assert [result.points for result in grades_of(tmp_path, tests, Limits())] == [None] * 4


def test_a_command_for_one_notebook_refuses_several(tmp_path):
    course = make_assignment(tmp_path, {"first": "pass"})
    write(source_path(course, "a reading"), [v4.new_markdown_cell("This notebook has no points.")])
    assert course.notebook_name(NAME) == NOTEBOOK
    shutil.copy(source_path(course), source_path(course, "problem 2"))
    with pytest.raises(CourseError, match=r"2 graded notebooks \(problem 1, problem 2\)"), open_source(course, NAME):
        pass


def test_assignments_with_similar_names_are_kept_apart(tmp_path):
    for folder in ("ada/quiz", "bob/quiz-2"):
        (tmp_path / folder).mkdir(parents=True)
    assert submissions(tmp_path, "quiz", ["quiz", "quiz-2"]) == ["ada"]
    assert short_name("quiz-2") == "quiz-2"


def test_hidden_asserts_in_a_check_cell_are_refused():
    mixed = cell("both", HIDDEN.format("assert False") + '\ncheck("lab01", encode)', grade=True, points=4)
    with pytest.raises(CourseError, match="would never run"):
        questions_of([mixed], LAB, b"")
