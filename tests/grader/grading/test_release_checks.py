"""The bundle has every assignment, and none of their solutions, hidden tests or hidden files."""

import copy
import io
import shutil
from contextlib import nullcontext
from pathlib import Path
from random import Random
from unittest.mock import patch

import nbformat
import pytest
from nbformat import v4
from nbgrader.api import Gradebook
from nbgrader.converters import GenerateAssignment, NbGraderException
from nbgrader.coursedir import CourseDirectory
from nbgrader_assignments import cell, write
from paths import ROOT
from rich.console import Console
from traitlets.config import Config

from autograder.execute import execute
from autograder.grading.assignments.regions import configured_markers, marker_problems, split_cell
from autograder.grading.assignments.release import release
from autograder.grading.course import CourseError, open_course
from autograder.grading.grade import Options, grade
from autograder.grading.reports.answers import write_answers

pytestmark = pytest.mark.grading
MARKERS = configured_markers(Config())
SOLUTION = "def majority(n):\n    ### BEGIN SOLUTION\n    return n // 2 + 1\n    ### END SOLUTION"
TASK = "Print a table.\n\n=== BEGIN MARK SCHEME ===\nOne point per column.\n=== END MARK SCHEME ==="


def hidden(code, begin="### BEGIN HIDDEN TESTS", end="### END HIDDEN TESTS"):
    return f"assert majority(3) == 2\n{begin}\n{code}\n{end}"


def write_source(root, test=None, extra=(), files=None):
    cells = [cell("majority", SOLUTION, solution=True), cell("test", test or hidden("pass"), grade=True, points=4)]
    write(root / "solutions/quiz/quiz.ipynb", [*cells, *extra])
    for name, text in (files or {}).items():
        (root / "solutions/quiz" / name).parent.mkdir(exist_ok=True)
        (root / "solutions/quiz" / name).write_text(text, encoding="utf-8")


def generate(root, database=False):
    """Run nbgrader's converter as formgrader's Generate button does."""
    config = copy.deepcopy(open_course(root).config)
    config.CourseDirectory.assignment_id, config.SaveCells.enabled = "quiz", database
    converter = GenerateAssignment(coursedir=CourseDirectory(config=config), config=config)
    converter.force, converter.no_database = True, not database
    converter.start()


def files_in(folder):
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.fixture
def root(tmp_path: Path) -> Path:
    (root := tmp_path / "course").mkdir()
    shutil.copy(ROOT / "nbgrader_config.py", root)
    (root / "ds101").mkdir()  # Only this much of the library is needed to recognize a bundle.
    (root / "ds101/__init__.py").touch()
    return root


@pytest.mark.parametrize(
    "line",
    [
        "### BEGIN HIDDEN TEST", "### begin hidden tests", "### BEGIN  HIDDEN\u00a0TESTS", "### BEGIN_HIDDEN_TESTS",
        "# START HIDDEN TESTS", "### BEGIN HIDEN TESTS", "### BEGNI HIDDEN TESTS", "### HIDDEN TESTS BEGIN",
        "###BEGINSOLUTION", "x = 1  # Begin solution", "### BEGIN SOLUTOIN", "# end of solution", "begin mark scheme",
        "=== BEGIN MARKING SCHEME ===", "<!-- begin mark scheme -->", "### BEGIN HIDDEN TEST (2 points)",
        "### END HIDDEN TESTS", "### BEGIN HIDDEN TESTS", "### BEGIN SOLUTION\n### END SOLUTION",
        "### BEGIN HIDDEN TESTS\n### END SOLUTION", "### BEGIN MARK SCHEME\n### END MARK SCHEME",
    ],
)  # fmt: skip
def test_a_misspelled_unbalanced_or_misplaced_marker_is_found(line):
    assert list(marker_problems(v4.new_notebook(cells=[cell("test", line, grade=True)]), MARKERS))


@pytest.mark.parametrize(
    "line",
    [
        "# Hidden tests follow", "### HIDDEN TESTS",
        "## Solution", "# find solution", "# send solution", "start = solution(3)",
        "end(solution)", "assert start == solution", "Start your solution with a loop.", "### START CODE HERE ###",
        "# start hiding", "solution, end = f()", "# 42",
    ],
)  # fmt: skip
def test_ordinary_text_is_not_a_marker(line):
    assert list(marker_problems(v4.new_notebook(cells=[cell("test", line, grade=True)]), MARKERS)) == []


def test_a_model_answer_may_contain_its_mark_scheme():
    answers = (TASK, f"Answer:\n### BEGIN SOLUTION\n{TASK}\n### END SOLUTION")
    cells = [cell("why", text, new=v4.new_markdown_cell, solution=True, grade=True) for text in answers]
    assert list(marker_problems(v4.new_notebook(cells=cells), MARKERS)) == []


def test_a_hidden_line_is_never_visible_in_a_cell_whose_markers_are_accepted():
    random = Random(1)
    for _ in range(500):
        lines = ["### BEGIN HIDDEN TESTS", "secret", "### END HIDDEN TESTS"]
        for index in random.sample([0, 2], random.randint(0, 2)):
            at = random.randrange(len(lines[index]))
            typo = random.choice(["", "X", " ", lines[index][at].lower()])
            lines[index] = lines[index][:at] + typo + lines[index][at + 1 :]
        test = cell("test", "\n".join(lines), grade=True)
        is_refused = any(marker_problems(v4.new_notebook(cells=[test]), MARKERS))
        assert is_refused or "secret" not in split_cell(test, MARKERS)[""], lines


def test_a_misspelled_marker_stops_the_release_and_keeps_the_earlier_bundle(root):
    write_source(root)
    generate(root)
    folder, _ = release(root)
    before = files_in(folder.parent)
    write_source(root, hidden("assert majority(4) == 3", "### BEGIN HIDDEN TEST", "### END HIDDEN TEST"))
    with pytest.raises(NbGraderException, match="looks like a marker"):
        generate(root)
    with pytest.raises(CourseError, match=r"quiz.ipynb, cell 2: '### BEGIN HIDDEN TEST' looks like a marker"):
        release(root)
    assert files_in(folder.parent) == before


@pytest.mark.parametrize(
    ("path", "message"),
    [
        ("solutions/quiz/quiz.ipynb", "no student version in labs/. Either run `nbgrader generate_assignment quiz"),
        ("solutions/quiz.ipynb", "not in an assignment's folder"),
        ("my-labs/solutions/quiz.py", "has not been built. Run `ds101 notebooks quiz`"),
    ],
)
def test_no_assignment_is_left_out(root, path, message):
    write(root / path, [v4.new_markdown_cell("Read this.")])
    with pytest.raises(CourseError, match=message):
        release(root)


@pytest.mark.parametrize(
    ("edit", "message"),
    [
        (lambda cells: cells[0].update(source="def majority(n):\n    return n // 2 + 1"), "differs from its source"),
        (lambda cells: cells[1].update(source="assert majority(3) == 2\npass"), "differs from its source"),
        (lambda cells: cells[1].outputs.append(v4.new_output("stream", text="3")), "has outputs"),
        (lambda cells: cells.append(v4.new_code_cell("print(3)")), "has other cells"),
    ],
)
def test_an_edited_or_outdated_student_version_stops_the_release(root, edit, message):
    write_source(root)
    generate(root)
    cells = nbformat.read(root / "labs/quiz/quiz.ipynb", 4).cells
    edit(cells)
    write(root / "labs/quiz/quiz.ipynb", cells)
    with pytest.raises(CourseError, match=message):
        release(root)


@pytest.mark.parametrize(
    ("code", "name", "text"),
    [
        ("open('expected.txt')", "expected.txt", "3"),
        ("open(f'data/case{n}.txt')", "data/case1.txt", "3"),
        ("os.listdir('data')", "data/case1.txt", "3"),
        ("import oracle", "oracle.py", "ANSWER = 3"),
        ("pass", "notes.py", "def majority(n):\n    return n // 2 + 1"),
    ],
)
def test_a_file_that_only_grading_needs_stops_the_release(root, code, name, text):
    write_source(root, hidden(code), files={name: text})
    generate(root)
    with pytest.raises(CourseError, match=rf"solutions/quiz/{name}.*Move it to solutions/quiz/hidden/"):
        release(root)


def test_the_bundle_has_the_visible_files_but_no_image_from_a_model_answer(root):
    (root / "my_course.py").write_text("c.IncludeHeaderFooter.header = 'header.ipynb'", encoding="utf-8")
    write(root / "header.ipynb", [v4.new_markdown_cell("Your name:")])
    model = cell("why", "![](attachment:a.png)", new=v4.new_markdown_cell, solution=True, grade=True, points=1)
    model.attachments = {"a.png": {"image/png": "MODELAAA"}}
    files = {"source/sizes.db": "3", "hidden/expected.txt": "2"}
    write_source(root, hidden("open('source/sizes.db')"), [v4.new_markdown_cell("Read sizes.db."), model], files)
    generate(root)
    released = files_in(release(root)[0] / "labs/quiz")
    assert released.keys() == files_in(root / "labs/quiz").keys() == {"quiz.ipynb", "source/sizes.db"}
    assert b"MODELAAA" not in released["quiz.ipynb"]
    (root / "solutions/quiz/more.txt").write_text("new", encoding="utf-8")
    with pytest.raises(CourseError, match=r"labs/quiz/more\.txt is missing"):
        release(root)


def test_neither_the_clone_nor_a_folder_with_other_files_is_replaced_by_the_bundle(root):
    write_source(root)
    generate(root)
    (papers := root.with_name("papers")).mkdir()
    (papers / "thesis.txt").write_bytes(b"mine")
    for folder in (root, papers):
        with pytest.raises(CourseError, match=r"already contains other files\. Choose an empty folder"):
            release(root, folder)
    assert (root / "solutions/quiz/quiz.ipynb").is_file()
    assert files_in(papers) == {"thesis.txt": b"mine"}


def test_a_failed_rebuild_keeps_the_released_folder(root):
    write_source(root, files={"data.txt": "3"})
    generate(root)
    before = files_in(root / "labs")
    write_source(root, hidden("pass", end=""))
    with pytest.raises(NbGraderException):
        generate(root)
    assert files_in(root / "labs") == before


class SandboxWorkers:
    def run(self, jobs):
        return ((prepared, execute(prepared.job)) for prepared in jobs)


@pytest.mark.extended
@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
def test_an_assignment_with_a_hidden_file_is_graded_and_then_gets_a_task(root):
    def run():
        with patch("autograder.grading.grade.open_workers", lambda *_, **__: nullcontext(SandboxWorkers())):
            assert grade(open_course(root), "quiz", Options(), execute, Console(file=io.StringIO()), lambda _: True)
        with Gradebook(open_course(root).db_url) as book:
            submission = book.find_submission("quiz", "ada")
            return submission.score, submission.max_score

    test = hidden("assert majority(4) == int(open('hidden/expected.txt').read())")
    write_source(root, test, files={"hidden/expected.txt": "3"})
    answer = [cell("majority", "def majority(n): return n // 2 + 1", solution=True), cell("test", "", grade=True)]
    write(root / "submitted/ada/quiz/quiz.ipynb", answer)
    assert run() == (4, 4)
    assert "ada/quiz/hidden/expected.txt" not in files_in(root / "autograded")

    task = cell("table", TASK, new=v4.new_markdown_cell, task=True, locked=True, points=2)
    write_source(root, test, [task])
    generate(root, database=True)
    released = nbformat.read(release(root)[0] / "labs/quiz/quiz.ipynb", 4).cells
    assert released[-1].source.strip() == "Print a table."

    write(root / "submitted/ada/quiz/quiz.ipynb", [*answer, released[-1], v4.new_code_cell("print('<b>', 2)")])
    assert run() == (4, 6)
    page = write_answers(open_course(root), "quiz", None).read_text(encoding="utf-8")
    for expected in ("table (2 points)", "Print a table.", "One point per column.", "<pre>print(&#x27;&lt;b&gt;"):
        assert expected in page
    assert "BEGIN MARK SCHEME" not in page
