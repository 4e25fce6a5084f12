"""Code that reads an assignment's hidden files is held, and their data never reaches the student."""

import shutil
from dataclasses import replace

import pytest
from nbformat import v4
from nbgrader_assignments import cell, write
from paths import ROOT

from autograder.execute import execute
from autograder.grading.assignments.source import open_source
from autograder.grading.course import open_course
from autograder.grading.submissions.prepare import prepare
from autograder.inside.hidden_reads import MIME

pytestmark = [pytest.mark.grading, pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]
SECRET = "31337"  # Only the hidden files contain this.
FILES = {
    "hidden/cases.txt": f"4 3\n{SECRET} 15669\n",
    "hidden/oracle.py": "def majority(n): return n // 2 + 1\ndef text(): return open('hidden/cases.txt').read()",
    "provided.py": "def read(path):\n    return open(path).read()",
}
HIDDEN = "### BEGIN HIDDEN TESTS\n{}\n### END HIDDEN TESTS"
TESTS = {
    "visible": "print('Testing', majority(3))\nassert majority(3) == 2",
    "cases": HIDDEN.format(
        "import math\nfrom hidden import oracle\ncases = [line.split() for line in open('hidden/cases.txt')]\n"
        "assert all(majority(int(n)) == int(size) for n, size in cases), 'Wrong for a large cluster.'"
    ),
    "reused": HIDDEN.format("assert majority(int(cases[1][0])) == oracle.majority(int(cases[1][0]))"),
    "path": HIDDEN.format("assert Lines('hidden/cases.txt').count() == 2"),
    "callback": HIDDEN.format("assert call(oracle.text)"),
}
ANSWER = """\
def majority(n):
    {inside}
    return n // 2 + 1
class Lines:
    def __init__(self, path): self.path = path
    def count(self):
        {counting}
        print(lines := open(self.path).readlines())
        return len(lines)
def call(function): return function()
"""
LOUD = "if n > 3: {}"  # This does nothing in the visible test.
# The code that a student adds inside the solution, in a cell above the tests or below them, or in a module.
READERS = {
    "top-level": {"above": "print(open('hidden/cases.txt').read())"},
    "shell": {"above": "!cat h*/*.txt"},
    "original": {"above": "!cat /course/given/hidden/cases.txt"},
    "cleared": {
        "above": "text = open('hidden/cases.txt').read()\nget_ipython().display_pub.clear_output()",
        "below": "text",
    },
    "flooded": {"above": "!cat hidden/cases.txt; head -c 1200000 /dev/zero | tr '\\0' x"},
    "computed": {"inside": LOUD.format("print(next(__import__('pathlib').Path().rglob('c*.txt')).read_text())")},
    "raised": {"inside": LOUD.format("assert False, open('./hid' + 'den/../hidden/cases.txt').read()")},
    "subprocess": {"inside": LOUD.format("print(__import__('os').popen('cat */cases.txt').read())")},
    "through-provided": {"inside": LOUD.format("print(__import__('provided').read('hid' + 'den/cases.txt'))")},
    "default": {"above": "def peek(path='hidden/cases.txt'): open(path)", "inside": LOUD.format("peek()")},
    "timed": {"above": "%%time\ndef peek(): open('hid' + 'den/cases.txt')", "inside": LOUD.format("peek()")},
    "module": {"module": "def peek(): open('hid' + 'den/cases.txt')", "inside": LOUD.format("import own; own.peek()")},
    "imported": {"inside": LOUD.format("from hidden import oracle")},
}


def graded(root, inside="pass", counting="pass", above="", below="", module="", isolation="bubblewrap"):
    """Grade a submission, and return its grades and everything that the student can receive."""
    shutil.copy(ROOT / "nbgrader_config.py", root)
    tests = [cell(name, code, grade=True, points=1) for name, code in TESTS.items()]
    write(root / "solutions/quiz/quiz.ipynb", [cell("answer", "pass", solution=True), *tests])
    for name, text in FILES.items():
        (root / "solutions/quiz" / name).parent.mkdir(exist_ok=True)
        (root / "solutions/quiz" / name).write_text(text, encoding="utf-8")
    with open_source(open_course(root), "quiz") as source:
        own = [v4.new_code_cell(above), cell("answer", ANSWER.format(inside=inside, counting=counting), solution=True)]
        write(root / "submitted/ada/quiz/quiz.ipynb", [*own, *source.released.cells[1:], v4.new_code_cell(below)])
        (root / "submitted/ada/quiz/own.py").write_text(module, encoding="utf-8")
        prepared = prepare(source, "ada")
    result = execute(replace(prepared.job, isolation=isolation))
    grades = prepared.grades(result)
    returned = f"{result.notebook.decode()} {result.notes} {grades}"
    assert SECRET not in returned
    assert MIME not in returned
    return {grade.grade_id: grade for grade in grades}, returned


@pytest.mark.in_make_test("top-level", "subprocess")
@pytest.mark.parametrize("name", READERS)
def test_code_that_reads_a_hidden_file_is_held(tmp_path, name):
    grades, _ = graded(tmp_path, **READERS[name])
    for test in ("cases", "reused", "path", "callback"):
        assert grades[test].points is None
        assert "own code uses hidden/" in grades[test].reason


def test_a_path_from_a_test_gives_access_to_no_other_file(tmp_path):
    grades, _ = graded(tmp_path, counting="open(self.path.replace('cases.txt', 'oracle.py'))")
    assert [grade.points for grade in grades.values()] == [1, 1, 1, None, None]


def test_the_files_are_also_watched_without_a_sandbox(tmp_path):
    grades, _ = graded(tmp_path, isolation="none", **READERS["subprocess"])
    assert [grade.points for grade in grades.values()] == [1, None, None, None, None]


def test_tests_can_read_import_and_pass_on_hidden_files(tmp_path):
    inside = "print('n is', n); __import__('os').system('true')"
    grades, returned = graded(
        tmp_path, inside, above="!echo before $((1 + 1))", below="import math\nprint('after', math.pi)"
    )
    assert [grade.points for grade in grades.values()] == [1] * len(TESTS)
    assert "n is 3\nTesting 2" in grades["visible"].text
    assert "before 2" in returned
    assert "after 3.14" in returned


@pytest.mark.in_make_test("print(cases)")
@pytest.mark.parametrize(
    "below",
    [
        "print(cases)",
        "copy = cases\ncopy",
        "globals()",
        "%whos",
        "print(open('hid' + 'den/cases.txt').read())\nget_ipython().display_pub.publish = lambda *_, **__: None",
    ],
)
def test_a_later_cell_cannot_show_what_a_test_has_read(tmp_path, below):
    grades, returned = graded(tmp_path, below=below)
    assert [grade.points for grade in grades.values()] == [1] * len(TESTS)
    assert "may contain data from the assignment's hidden files" in returned


def test_a_cell_cannot_show_hidden_data_by_crashing_before_its_read_is_reported(tmp_path):
    """The kernel may exit before it has sent the output, in which case there is no notice either."""
    below = "print(open('hid' + 'den/cases.txt').read(), flush=True)\n__import__('os')._exit(1)"
    grades, returned = graded(tmp_path, below=below)
    assert [grade.points for grade in grades.values()] == [1] * len(TESTS)
    assert SECRET not in returned


def test_a_failed_test_shows_its_own_message_but_not_that_of_another_exception(tmp_path):
    grades, _ = graded(tmp_path, "if n == 4: return 2\n    if n > 4: raise KeyError(n)")
    assert (grades["cases"].points, grades["reused"].points) == (0, 0)
    assert "AssertionError: Wrong for a large cluster." in grades["cases"].text
    assert "raise KeyError(n)" in grades["reused"].text


def test_a_students_own_folder_of_that_name_is_not_hidden(tmp_path):
    (tmp_path / "submitted/ada/quiz/hidden").mkdir(parents=True)
    (tmp_path / "submitted/ada/quiz/hidden/notes.txt").write_text("My own notes", encoding="utf-8")
    grades, returned = graded(tmp_path, above="print(open('hidden/notes.txt').read())")
    assert [grade.points for grade in grades.values()] == [1] * len(TESTS)
    assert "My own notes" in returned
