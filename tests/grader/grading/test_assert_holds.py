"""An ordinary test gives a final zero only if the student's code ran and is wrong, or if there is none."""

import shutil
from dataclasses import replace

import pytest
from nbformat import from_dict, v4
from nbgrader_assignments import cell, write
from paths import ROOT

from autograder.execute import execute
from autograder.gradescope.__main__ import _attempts
from autograder.grading.assignments.source import open_source
from autograder.grading.course import open_course
from autograder.grading.submissions.prepare import prepare
from autograder.jobs import Limits

pytestmark = [pytest.mark.grading, pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]
# Each case is a task with its own test, so that one kernel can run them all. NAME stands for the case's function.
SKELETON = "def NAME(n):\n    ### BEGIN SOLUTION\n    return n // 2 + 1\n    ### END SOLUTION"
TEST = "assert NAME(3) == 2\n### BEGIN HIDDEN TESTS\nassert NAME(4) == 3\n### END HIDDEN TESTS"
RIGHT, WRONG = "def NAME(n):\n    return n // 2 + 1", "def NAME(n):\n    return (n + 1) // 2"


def inside(statement):
    return RIGHT.replace("return", f"{statement}\n    return")


# The student's version of each cell, and the score or a part of the reason for holding it.
CASES = {
    "right": ({"task": RIGHT}, 1),
    "right_with_failing_demo": ({"task": f"{RIGHT}\ninput()"}, 1),
    "wrong": ({"task": WRONG}, 0),
    "crashing": ({"task": inside("n += undefined")}, 0),
    "unanswered": ({}, 0),
    "wrong_with_unrelated_error": ({"task": WRONG, "above": "import no_such_package"}, 0),
    "wrong_with_warning": ({"task": f"import warnings\n{WRONG.replace('return', 'warnings.warn(str(n)); return')}"}, 0),
    "missing_package": ({"task": f"import no_such_package\n{RIGHT}"}, "stopped with ModuleNotFoundError"),
    "lazy_import": ({"task": inside("import no_such_package")}, "needs a module that is neither next to"),
    "star_import": ({"above": "from no_such_package import *", "task": inside("floor(n)")}, "ModuleNotFoundError"),
    "prompt": ({"task": f"size = int(input())\n{RIGHT}"}, "stopped with StdinNotImplementedError"),
    "prompt_in_function": ({"task": inside("input()")}, "input"),
    "missing_file": ({"task": inside("open('/home/ada/sizes.txt')")}, "needs a file that does not exist"),
    "failed_helper": ({"above": "1 / 0\ndef half(n): return n // 2", "task": inside("half(n)")}, "ZeroDivisionError"),
    "syntax_error": ({"task": f"{RIGHT}\n)"}, "stopped with SyntaxError"),
    "code_below_stub": ({"task": f"raise NotImplementedError()\n{RIGHT}"}, "stopped with NotImplementedError"),
    "warning": ({"task": inside("__import__('warnings').warn('old')")}, "standard error"),
    "renamed": ({"task": RIGHT.replace("NAME", "quorum")}, "may have been renamed"),
    "in_new_cell": ({"above": RIGHT}, 1),
    "in_module": ({"file": RIGHT}, "There is code for this task in in_module.py"),
    "in_text_cell": ({"text": RIGHT}, "There is code for this task"),
    "in_test_cell": ({"test": f"{RIGHT}\nassert NAME(3) == 2"}, "There is code for this task"),
    "second_version": ({"task": WRONG, "below": RIGHT}, "There is code for this task"),
}


def prepared_for(root, cells, edit, files=()):
    """Prepare a submission whose cells are `edit(released_cells)`."""
    shutil.copy(ROOT / "nbgrader_config.py", root)
    write(root / "solutions/quiz/quiz.ipynb", cells)
    with open_source(open_course(root), "quiz") as source:
        write(root / "submitted/ada/quiz/quiz.ipynb", from_dict(edit(source.released.cells)))
        for name, text in files:
            (root / "submitted/ada/quiz" / name).write_text(text, encoding="utf-8")
        return prepare(source, "ada")


def submitted_cells(released):
    for (name, (case, _)), task, test in zip(CASES.items(), released[::2], released[1::2], strict=True):
        code = {place: text.replace("NAME", name) for place, text in case.items()}
        yield from [v4.new_code_cell(code["above"])] if "above" in code else []
        yield {**task, "source": code.get("task", task["source"])}
        yield from [v4.new_markdown_cell(code["text"])] if "text" in code else []
        yield {**test, "source": code.get("test", test["source"])}
        yield from [v4.new_code_cell(code["below"])] if "below" in code else []


@pytest.fixture(scope="module")
def grades(tmp_path_factory):
    cells = []
    for name in CASES:
        cells.append(cell(name, SKELETON.replace("NAME", name), solution=True))
        cells.append(cell(f"test-{name}", TEST.replace("NAME", name), grade=True, points=1))
    files = [(f"{name}.py", case["file"].replace("NAME", name)) for name, (case, _) in CASES.items() if "file" in case]
    prepared = prepared_for(tmp_path_factory.mktemp("holds"), cells, lambda own: list(submitted_cells(own)), files)
    return {grade.grade_id: grade for grade in prepared.grades(execute(prepared.job))}


@pytest.mark.parametrize("name", CASES)
def test_only_a_wrong_or_missing_solution_gets_a_final_zero(grades, name):
    grade, expected = grades[f"test-{name}"], CASES[name][1]
    if isinstance(expected, str):
        assert grade.points is None
        assert expected in grade.reason
        assert grade.reason.endswith("The test scored 0 of 1.")
    else:
        assert grade.points == expected, grade.reason


def test_errors_that_follow_from_an_unanswered_task_are_final(tmp_path):
    cells = [
        cell("first", "### BEGIN SOLUTION\nanswer = 1\n### END SOLUTION\nshown = answer", solution=True),
        v4.new_code_cell("double = 2 * answer"),
        cell("direct", "copy = answer", grade=True, points=1),
        cell("derived", "assert double == 2", grade=True, points=1),
        cell("chained", "assert copy == shown", grade=True, points=1),
        cell("written", "assert open('answer.txt').read()", grade=True, points=1),
        cell("second", "answer = 2", solution=True),
        cell("reused", "assert answer == 2", grade=True, points=1),
    ]
    prepared = prepared_for(tmp_path, cells, lambda own: [*own[:6], {**own[6], "source": "answer = 2"}, own[7]])
    grades = prepared.grades(execute(prepared.job))
    assert [grade.points for grade in grades] == [0, 0, 0, 0, 1], [grade.reason for grade in grades]


@pytest.mark.extended
@pytest.mark.realtime
def test_on_gradescope_a_timeout_is_final_only_in_the_test_and_after_a_retry(tmp_path, monkeypatch):
    cells = [
        cell("slow", "def slow(): pass", solution=True),
        cell("after-interrupt", "slow()", grade=True, points=1),
        cell("endless", "def endless(): pass", solution=True),
        cell("never-ends", "endless()", grade=True, points=1),
    ]
    wait = "__import__('signal').pause()"
    code = {0: f"{wait}\ndef slow(): pass", 2: f"def endless(): {wait}"}
    prepared = prepared_for(
        tmp_path, cells, lambda own: [{**each, "source": code.get(at, each["source"])} for at, each in enumerate(own)]
    )
    monkeypatch.setattr("autograder.gradescope.__main__.fit_limits", lambda limits, _: replace(limits, judging=60))
    attempts = _attempts(prepared, Limits(cell=2), deadline=float("inf"))
    assert [[grade.points for grade in grades] for grades, _ in attempts] == [[None, None], [None, 0]]
