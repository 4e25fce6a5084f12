"""However a student edits a lab, the workbench's key shows the points that grading gives, or names a cell."""

import ast
import copy
import json
import multiprocessing
import sys
from collections import Counter
from contextlib import suppress
from types import ModuleType
from uuid import uuid4

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st
from kernels import notebook_in
from lab_notebooks import checks_of, released, tasks_of
from nbformat.v4 import new_code_cell, new_notebook

from autograder.grading.assignments.edits import name_of
from autograder.grading.submissions.prepare import _deduplicate_cells
from autograder.grading.submissions.recovery import recover_code

pytestmark = [
    pytest.mark.slow,
    pytest.mark.notebook,
    pytest.mark.filterwarnings("ignore:.*is multi-threaded:DeprecationWarning"),
]

IMPORTS = """from ds101 import Node, Simulation
from ds101.labs.lab01 import LIMIT, FrameTooLarge
class Idle(Node): ..."""
# This test has the task's two properties. The lab's own check would start processes for every example.
CHECK = """points = 0
for text in "café", "x" * (2**20 + 1):
    try:
        points += 3 * (encode(text) == bytes([0, 0, 0, 5]) + text.encode())
    except Exception as error:
        points += isinstance(error, FrameTooLarge) and text != "café"
print(points)"""
ANSWER = """def encode(message):
    payload = message.encode()
    if len(payload) > LIMIT:
        raise FrameTooLarge()
    return header(len(payload)) + payload"""
DEFINITIONS = [
    "import struct",
    "ORDER = {'sign': '>'}",
    "CODE = 'I'",
    "def header(length): return struct.pack(ORDER['sign'] + CODE, length)",
]
SCRATCH = [
    *DEFINITIONS,
    ANSWER,
    "import json as struct",
    "ORDER['sign'] = '<'",
    "alias = ORDER\nalias['sign'] = '<'",
    "def flip(order): order['sign'] = '<'\nflip(ORDER)",
    "other = CODE = 'H'",
    "for CODE in 'IH': pass",
    "del CODE",
    "LIMIT *= 2",
    "def header(length): return length.to_bytes(4, 'big')",
    "len = id",
]
EXPERIMENT = "print('experiment', encode(''), Simulation(Idle, n=1).close())"
LAYOUTS = ["{}", f"{{}}\n{EXPERIMENT}", f"{EXPERIMENT}\n{{}}"]
REPLACEMENTS = [("CODE", "KIND"), ("header", "prefix"), ("'I'", "'H'"), ("'>'", "'<'"), ("+ payload", "* 2")]
PLACES = st.integers(0, 9)
EDITS = st.one_of(
    st.tuples(st.just("add"), PLACES, st.sampled_from(SCRATCH), st.sampled_from(LAYOUTS)),
    st.tuples(st.sampled_from(["run", "delete", "press_key"]), PLACES),
    st.tuples(st.sampled_from(["copy", "move"]), PLACES, PLACES),
    st.tuples(st.just("replace"), PLACES, st.integers(0, len(REPLACEMENTS))),
    st.tuples(st.just("add_experiment"), PLACES, st.sampled_from(LAYOUTS[1:])),
)


class Student:
    """The first task of lab01, solved in several cells. Its methods send the requests that the extension sends."""

    def __init__(self, kernel, lab):
        self.kernel = kernel
        self.answer, self.check = copy.deepcopy(lab.cells)
        self.answer.source = ANSWER
        self.cells = [*map(new_code_cell, [IMPORTS, *DEFINITIONS]), self.answer, self.check]
        kernel.run("%reset_selective -f ^[A-Za-z]")
        kernel.run("\n".join(cell.source for cell in self.cells[:-1]))

    def cell(self, place):
        editable = [cell for cell in self.cells[1:] if cell is not self.check]
        return editable[place % len(editable)]

    def add(self, place, code, layout="{}"):
        cell = new_code_cell(layout.format(code))
        self.cells.insert(1 + place, cell)
        return self.execute(cell)

    def add_experiment(self, place, layout):
        if not name_of(cell := self.cell(place)):
            cell.source = layout.format(cell.source)

    def run(self, place):
        self.execute(self.cell(place))

    def delete(self, place):
        if (cell := self.cell(place)) is not self.answer:
            self.cells.remove(cell)

    def copy(self, place, target):
        cell = copy.deepcopy(self.cell(place))
        cell.id = uuid4().hex
        self.cells.insert(1 + target, cell)

    def move(self, place, target):
        self.cells.remove(cell := self.cell(place))
        self.cells.insert(1 + target, cell)

    def replace(self, place, choice):
        cell = self.cell(place)
        if possible := [pair for pair in REPLACEMENTS if pair[0] in cell.source]:
            cell.source = cell.source.replace(*possible[choice % len(possible)])

    def execute(self, cell, **metadata):
        return self.kernel.finish(self.kernel.begin(cell.source, cellId=cell.id, **metadata))

    def press_key(self, _place=0):
        """Return the points, or None if the panel names a cell instead of vouching for any."""
        request = {"cells": self.cells, "check": self.cells.index(self.check), "origin": self.cells.index(self.answer)}
        library = '__import__("importlib").import_module("ds101.workbench.kernel")'
        plan = ast.literal_eval(self.kernel.run(f"print({library}.plan({json.dumps(request)!r}).data)").stdout)
        note = plan.get("note")
        if note and (note["preventsCheck"] or "only if the experiment succeeds" in note["text"]):
            assert note["text"].split("`")[1] in self.cells[note["cell"]].source
            return None
        for step in plan["steps"]:
            run = self.execute(self.cells[step["cell"]], ds101_check=True)
            assert "experiment" not in run.stdout
            if run.failure:
                return None
        return int(self.execute(self.check, ds101_check=True).stdout)


def graded_points(cells, lab):
    """Arrange the cells as the grader does, and run all of them up to the check in a new process."""
    notebook = new_notebook(cells=copy.deepcopy(cells))
    recover_code(notebook, lab)
    list(_deduplicate_cells(notebook, {name_of(cell): cell for cell in lab.cells}))
    sources = [cell.source for cell in notebook.cells]
    context = multiprocessing.get_context("fork")
    points = context.Value("i", -1)

    def run_all():
        module = sys.modules["__main__"] = ModuleType("__main__")
        for source in sources[: sources.index(CHECK) + 1]:
            with suppress(Exception):
                exec(source, vars(module))
        points.value = module.points

    process = context.Process(target=run_all)
    process.start()
    process.join()
    return points.value


@pytest.fixture(scope="module")
def kernel(tmp_path_factory):
    with notebook_in(tmp_path_factory.mktemp("lab")) as kernel:
        yield kernel


@pytest.fixture(scope="module")
def lab():
    notebook = released("lab01")
    notebook.cells = [tasks_of(notebook)[0], checks_of(notebook)[0]]
    notebook.cells[1].source = CHECK
    exec(IMPORTS, {})  # The forked processes inherit the modules that this imports.
    return notebook


def test_the_key_agrees_with_grading_after_any_edits(kernel, lab, count):
    outcomes = Counter()

    @settings(max_examples=count(15, 500), database=None)
    @given(st.lists(EDITS, min_size=1, max_size=6))
    @example([("copy", 4, 5), ("replace", 5, 1)])  # A backup of the answer is changed.
    @example([("copy", 4, 9), ("replace", 5, 1)])  # The same backup is below the check.
    @example([("delete", 0)])  # An import is deleted.
    @example([("replace", 2, 0)])  # A constant is renamed.
    @example([("move", 3, 9)])  # A helper is below the check.
    @example([("add_experiment", 2, LAYOUTS[1]), ("replace", 2, 1)])  # An experiment's constant is changed.
    # An import is below the check, and a change follows an experiment that fails only in grading.
    @example([("move", 0, 5), ("copy", 3, 0), ("add", 1, "LIMIT *= 2", LAYOUTS[2])])
    def compare(edits):
        student = Student(kernel, lab)
        for action, *arguments in edits:
            getattr(student, action)(*arguments)
        points = student.press_key()
        outcomes[points] += 1
        if points is not None:
            assert points == graded_points(student.cells, lab)

    compare()
    assert outcomes[4] > 0
    assert outcomes[None] < outcomes.total() / 2, "naming a cell must be the exception"


def test_hidden_names_return_after_a_check_and_after_an_error(kernel, lab):
    student = Student(kernel, lab)
    assert "experiment" in student.add(4, "results = []\nCODE = 'I'", LAYOUTS[1]).stdout
    kernel.run("results.append(7)")
    assert student.press_key() == 4
    student.answer.source += "\n1 / 0"
    assert student.press_key() is None
    assert kernel.run("CODE = 'B'\nresults, len(encode(''))").result == "([7], 1)"


def test_the_key_reads_the_students_module_again(kernel, lab):
    student = Student(kernel, lab)
    module = kernel.folder / "codes.py"
    module.write_text("CODE = 'I'", encoding="utf-8")
    student.add(4, "%%capture\nfrom codes import CODE")
    assert student.press_key() == 4
    module.write_text("CODE = 'H'  # Two bytes are too few.", encoding="utf-8")
    assert student.press_key() < 4


def test_a_deleted_future_import_no_longer_applies(kernel, lab):
    student = Student(kernel, lab)
    student.add(0, "from __future__ import annotations")
    student.answer.source += "\ndef typed(x: int): ...\nassert typed.__annotations__ == {'x': 'int'}"
    assert student.press_key() == 4
    student.delete(0)
    assert student.press_key() is None
