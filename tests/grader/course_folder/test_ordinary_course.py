"""An existing nbgrader course works without an edit, and gets the scores that nbgrader gives."""

import csv
import io
import re
import shutil
import sys
from contextlib import chdir
from datetime import datetime, timedelta
from functools import partial
from pathlib import Path

import nbformat
import pytest
from course_folders import ds101, grading_without_workers
from grading_course import make_course
from nbformat import v4
from nbgrader.api import Gradebook
from nbgrader.apps.baseapp import NbGrader
from nbgrader.converters import Autograde, GenerateAssignment
from nbgrader.plugins import CsvExportPlugin
from nbgrader_assignments import cell, write

from autograder.grading.advice import SEE_STATUS
from autograder.grading.course import CourseError, open_course
from autograder.grading.doctor import examine_setup
from autograder.grading.ordinary_course import ignored_settings

pytestmark = pytest.mark.grading

SOLUTION = "def square(n):\n    ### BEGIN SOLUTION\n    return n * n\n    ### END SOLUTION"
CONFIGURATION = """
c.CourseDirectory.root = "fall"
c.CourseDirectory.directory_structure = "work/{nbgrader_step}/{student_id}/{assignment_id}"
c.CourseDirectory.source_directory = "masters"
c.CourseDirectory.submitted_directory = "inbox"
c.CourseDirectory.db_url = "sqlite:///grades.db"
c.IncludeHeaderFooter.header = "header.ipynb"
c.Autograde.exclude_overwriting = {"ps1": ["own.txt"]}
c.AssignLatePenalties.plugin_class = "hourly_penalty.Hourly"
"""
PLUGIN = """
from nbgrader.plugins import BasePlugin

class Hourly(BasePlugin):
    def late_submission_penalty(self, student_id, score, total_seconds_late):
        submission = self.parent.gradebook.find_submission(self.parent.assignment_id, student_id)
        return score * submission.total_seconds_late / 3600 / 10
"""


@pytest.fixture(autouse=True)
def user_configuration(tmp_path, monkeypatch):
    """Return the user's own configuration file, which does not exist yet."""
    (folder := tmp_path / "jupyter").mkdir()
    monkeypatch.setenv("JUPYTER_CONFIG_DIR", str(folder))
    monkeypatch.delenv("DS101_SECRET", raising=False)
    monkeypatch.setattr(sys, "path", list(sys.path))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    return folder / "nbgrader_config.py"


def small_course(root, settings=None, source="source"):
    write(root / source / "ps1/problem.ipynb", [cell("square", SOLUTION, solution=True)])
    if settings is not None:
        (root / "nbgrader_config.py").write_text(settings, encoding="utf-8")
    return root


def stock(folder, converter):
    with chdir(folder):
        application = NbGrader()
        application.initialize([])
        application.coursedir.assignment_id = "ps1"
        converter(coursedir=application.coursedir, parent=application).start()


def state(home):
    """Return every score, comment and penalty, and the output of nbgrader's export."""
    with Gradebook(f"sqlite:///{home / 'fall/grades.db'}") as book:
        CsvExportPlugin(to=str(home.parent / "export.csv")).export(book)
        (notebook,) = book.find_submission("ps1", "ada").notebooks
        grades = {row.name: (row.auto_score, row.manual_score, row.needs_manual_grade) for row in notebook.grades}
        comments = {row.name: row.manual_comment for row in notebook.comments}
        return (
            grades,
            comments,
            notebook.late_submission_penalty,
            (home.parent / "export.csv").read_text(encoding="utf-8"),
        )


def files(folder):
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def late_submission(home):
    """Create a customized course with one submission that is two hours late, after an extension."""
    source, mode = home / "fall/work/masters/ps1", "import os\nassert os.environ['NBGRADER_EXECUTION'] == 'autograde'"
    tests = {"right": "assert square(2) == 4", "wrong": "assert square(3) == 9", "mode": mode}
    tests["own"] = "assert open('own.txt').read() == 'student'"
    cells = [cell(name, code, grade=True, locked=True, points=2) for name, code in tests.items()]
    essay = cell("why", "Because.", new=v4.new_markdown_cell, grade=True, solution=True, points=3)
    write(source / "problem.ipynb", [cell("square", SOLUTION, solution=True), *cells, essay])
    write(home / "fall/header.ipynb", [v4.new_markdown_cell("Write your name here.")])
    (source / "own.txt").write_text("instructor", encoding="utf-8")
    (home / "nbgrader_config.py").write_text(CONFIGURATION, encoding="utf-8")
    (home / "hourly_penalty.py").write_text(PLUGIN, encoding="utf-8")
    stock(home, GenerateAssignment)
    folder = shutil.copytree(home / "fall/work/release/ps1", home / "fall/work/inbox/ada/ps1")
    notebook = nbformat.read(folder / "problem.ipynb", 4)
    notebook.cells[1].source, notebook.cells[-1].source = "def square(n): return n + n", "So <script>alert(1)</script>"
    nbformat.write(notebook, folder / "problem.ipynb")
    (folder / "own.txt").write_text("student", encoding="utf-8")
    (folder / "timestamp.txt").write_text("2026-10-12 15:00:00 UTC", encoding="utf-8")
    with Gradebook(f"sqlite:///{home / 'fall/grades.db'}") as book:
        book.update_or_create_assignment("ps1", duedate=datetime(2026, 10, 12, 12))
        book.add_student("ada", last_name="Lovelace")
        book.add_submission("ps1", "ada").extension = timedelta(hours=1)
        book.db.commit()
    return home


@pytest.mark.extended
@pytest.mark.filterwarnings("ignore:Object of type:sqlalchemy.exc.SAWarning")  # from nbgrader's add_submission
@pytest.mark.sandbox
@pytest.mark.notebook
@pytest.mark.needs("bubblewrap")
@grading_without_workers()
def test_a_customized_course_gets_the_grades_of_nbgrader_and_keeps_them(tmp_path):
    fresh = late_submission(tmp_path / "fresh")
    graded = shutil.copytree(fresh, tmp_path / "graded")
    stock(graded, Autograde)

    before = files(fresh)
    assert "Warning" not in ds101(fresh / "fall/work", "grade", "ps1").output
    assert state(fresh) == state(graded)
    assert state(fresh)[2] == pytest.approx(1.2)
    changed = {name for name, content in files(fresh).items() if before.get(name) != content}
    others = {name for name in changed if not name.startswith(("fall/work/autograded/", "fall/.ds101-written"))}
    assert others == {"fall/grades.db", "fall/marks-ps1-answers.html"}

    with Gradebook(f"sqlite:///{graded / 'fall/grades.db'}") as book:
        grade = book.find_grade("why", "problem", "ps1", "ada")
        grade.manual_score, grade.needs_manual_grade = 3, False
        book.find_comment("why", "problem", "ps1", "ada").manual_comment = "Good."
        book.db.commit()
    expected = state(graded)
    exported = ds101(graded, "export")
    (row,) = csv.DictReader(io.StringIO(exported.stdout))
    assert (row["last_name"], row["ps1_final"], exported.stderr) == ("Lovelace", "7.8", f"{SEE_STATUS}\n")
    ds101(graded, "feedback", "ps1")
    page = (graded / "fall/work/feedback/ada/ps1/problem.html").read_text(encoding="utf-8")
    assert "Good." in page
    assert "<script>alert(1)" not in page
    for command in ("grade", "report", "answers"):
        assert "Warning" not in ds101(graded, command, "ps1").output
    assert state(graded) == expected

    for home, hour, penalty in ((fresh, 13, 0.6), (fresh, 15, None), (fresh, 11, 1.8), (graded, 13, 0.9)):
        with Gradebook(f"sqlite:///{home / 'fall/grades.db'}") as book:
            book.update_or_create_assignment("ps1", duedate=datetime(2026, 10, 12, hour))
        ds101(home, "export")
        assert state(home)[2] == pytest.approx(penalty)


@pytest.mark.extended
@pytest.mark.sandbox
@pytest.mark.notebook
@pytest.mark.needs("bubblewrap")
@pytest.mark.in_ci("two")
@pytest.mark.parametrize("notebooks", [["problem"], ["first", "second"]], ids=["one", "two"])
@grading_without_workers()
def test_nbgrader_skips_what_ds101_has_graded_and_a_score_that_it_replaces_is_held(tmp_path, monkeypatch, notebooks):
    def exported():
        (row,) = csv.DictReader(io.StringIO(ds101(root, "export").stdout))
        return row["ps1_final"] if row["ps1_needs_person"] == "no" else "held"

    root = tmp_path / "course"
    for name in notebooks:  # nbgrader passes a test that ends with False.
        test = cell("test", str(name != notebooks[-1]), grade=True, locked=True, points=2)
        write(root / f"source/ps1/{name}.ipynb", [test, cell("other", "pass", grade=True, locked=True, points=1)])
    stock(root, GenerateAssignment)
    folder = shutil.copytree(root / "release/ps1", root / "submitted/ada/ps1")
    (folder / "timestamp.txt").write_text("2026-10-12 15:00:00 +0200", encoding="utf-8")
    ds101(root, "grade", "ps1")
    expected, graded = str(3 * len(notebooks) - 2), files(root / "autograded")
    stock(root, Autograde)
    assert (exported(), files(root / "autograded")) == (expected, graded)

    stock(root, partial(Autograde, force=True))
    assert exported() == "held"
    assert "nbgrader has graded it again" in ds101(root, "export").stderr
    with monkeypatch.context() as earlier:  # An upgrade holds no grade.
        earlier.setattr("autograder.grading.gradebook.database.release_number", lambda _: (2, 0, 0))
        assert exported() != "held"
    assert "1 graded now" in ds101(root, "grade", "ps1").output
    assert exported() == expected


@pytest.mark.subprocess
def test_the_doctor_does_not_claim_that_nbgrader_is_sandboxed(tmp_path):
    root = small_course(tmp_path / "course", "c.Execute.kernel_name = 'statistics'")
    findings = list(examine_setup(open_course(root)))
    text = "\n".join(message for _, message in findings)
    assert "run submissions without a sandbox" in text
    text = re.sub(r"(?<!\w)/\S+", "PATH", text)  # The name of a folder can contain any of these words.
    assert not [word for word in ("own commands also", "make ", "clone", "my_course.py", "lab01") if word in text]
    assert [passed for passed, message in findings if "the kernel 'statistics'" in message] == [False]
    assert not (root / "grading_secret").exists()


def test_a_course_needs_no_configuration_and_ignores_that_of_a_parent_folder(tmp_path, capsys):
    (tmp_path / "nbgrader_config.py").write_text("raise RuntimeError", encoding="utf-8")
    root = small_course(tmp_path / "course")
    course = open_course(root / "source/ps1")
    assert (course.root, course.labs()) == (root, ["ps1"])
    assert f"{tmp_path / 'nbgrader_config.py'} is not read" in capsys.readouterr().err


def test_the_configuration_may_be_the_users_own(tmp_path, user_configuration):
    root = small_course(tmp_path / "course", source="masters")
    settings = "c.CourseDirectory.source_directory = 'masters'\nc.Ds101.workers = 5\n"
    user_configuration.write_text(settings, encoding="utf-8")
    assert (open_course(root).labs(), open_course(root).workers) == (["ps1"], 5)
    user_configuration.write_text(f"{settings}c.CourseDirectory.root = {str(root)!r}", encoding="utf-8")
    assert open_course(tmp_path).root == root


@pytest.mark.parametrize("folder", ["submitted", "autograded", "inbox"])
def test_a_configuration_in_a_submission_never_runs(tmp_path, folder):
    root = small_course(tmp_path / "course", "c.CourseDirectory.submitted_directory = 'inbox'")
    submission = small_course(root / folder / "ada/ps1", "raise RuntimeError")
    assert open_course(submission).root == root


def test_a_submission_is_not_a_course_even_if_its_course_cannot_be_found(tmp_path):
    submission = small_course(tmp_path / "submitted/ada/ps1", "raise RuntimeError")
    with pytest.raises(CourseError, match="is not inside a course"):
        open_course(submission)


@pytest.mark.parametrize("has_stray_file", [False, True])
def test_outside_a_course_the_error_suggests_init(tmp_path, has_stray_file):
    write(tmp_path / "docs/source/guide/tutorial.ipynb", [v4.new_code_cell("1")])
    if has_stray_file:
        (tmp_path / "nbgrader_config.py").write_text("c.CourseDirectory.course_id = 'other'", encoding="utf-8")
    with pytest.raises(CourseError, match=r"is not inside a course\. Create one with `ds101 init FOLDER`"):
        open_course(tmp_path / "docs")


@pytest.mark.parametrize(
    ("settings", "seconds"),
    [
        ("", (30, 300)),
        ("c.Execute.timeout = 120", (120, 1200)),
        ("c.ExecutePreprocessor.timeout = -1", (3600, 3600)),
        ("c.Execute.timeout = 120\nc.Ds101.limits = {'cell': 5}", (5, 1200)),
    ],
)
def test_the_time_limits_follow_the_timeout_of_nbgrader(tmp_path, settings, seconds):
    limits = open_course(small_course(tmp_path / "course", settings)).limits
    assert (limits.cell, limits.notebook) == seconds


@pytest.mark.parametrize(
    "setting",
    [
        "c.CourseDirectory.student_id_exclude = 'ada'",
        "c.Autograde.autograde_preprocessors = []",
        "c.Autograde.Execute.timeout = 5",
        "c.ExecutePreprocessor.interrupt_on_timeout = False",
        "c.OverwriteCells.add_missing_cells = False",
    ],
)
def test_a_setting_that_is_not_applied_gets_a_warning(tmp_path, setting):
    harmless = "c.Execute.kernel_name = 'python3'\nc.Autograde.create_student = True\n"
    (warning,) = ignored_settings(open_course(small_course(tmp_path / "course", harmless + setting)))
    assert f"does not apply {'.'.join(setting.split()[0].split('.')[:3])}" in warning


def test_a_layout_that_ds101_cannot_read_is_refused(tmp_path):
    settings = "c.CourseDirectory.directory_structure = '{student_id}/{assignment_id}/{nbgrader_step}'"
    with pytest.raises(CourseError, match=r"directory_structure is .* but ds101 needs"):
        open_course(small_course(tmp_path / "course", settings))


def test_my_course_py_gets_a_warning_in_an_ordinary_course(tmp_path, capsys):
    root = small_course(tmp_path / "course", "")
    (root / "my_course.py").write_text("c.Ds101.workers = 2", encoding="utf-8")
    assert open_course(root).workers is None
    assert "my_course.py is not read in this course" in capsys.readouterr().err


@pytest.mark.parametrize("name", ["Ds101.worker", "DS101.workers", "ds101.workers", "Ds10.workers"])
@pytest.mark.parametrize("is_ordinary", [False, True])
def test_a_misspelled_setting_is_refused(tmp_path, name, is_ordinary):
    root: Path = small_course(tmp_path / "course", "") if is_ordinary else make_course(tmp_path / "course").root
    (root / open_course(root).settings_file).write_text(f"c.{name} = 2\nc.Ds101.chapters = ['00']\n", encoding="utf-8")
    with pytest.raises(CourseError, match=rf"c.{name} is not a setting. Did you mean c.Ds101.workers\?"):
        open_course(root)
