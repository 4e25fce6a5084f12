"""Hold the deductions of ordinary nbgrader tests for manual review, unless the student's code ran and is wrong.

The rules are those for checks, with one difference. A failing test, an unanswered task and a provided cell that calls a
buggy solution all stop with an error. So an error in a cell that the student did not write explains a deduction only if
the grading machine caused it.
"""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from nbformat import NotebookNode

from autograder.jobs import CellTest, QuestionGrade, held_for_review
from autograder.judge.cell_results import FAILED_RUN
from autograder.judge.cell_tests import INCONCLUSIVE_ERRORS, STUB_ERRORS, WROTE_TO_STDERR, caught_errors, outcome_of
from autograder.judge.errors import UNDEFINED
from autograder.judge.interruptions import CALLS, DEFINITION, Cell, cell_problem, dependencies, global_names
from autograder.judge.untrusted_text import printable
from autograder.sandbox.notebook_runner import CellRun, grade_id_of

# The errors that correct code can raise only because it runs on the grading machine, each with what the code needs.
MACHINE_ERRORS = {
    "ModuleNotFoundError": "a module that is neither next to the notebook nor installed on the grading machine",
    "ImportError": "a package that cannot be imported on the grading machine",
    "FileNotFoundError": "a file that does not exist on the grading machine",
    "PermissionError": "a file that it may not use on the grading machine",
    "StdinNotImplementedError": "keyboard input, which is not available during grading",
    "URLError": "the network, which is not available during grading",
    "gaierror": "the network, which is not available during grading",
}
CODE_AFTER_STUB = re.compile(r"^raise (?:NotImplementedError|NotYet)\b.*\n\s*(?:#.*\n\s*)*[^#\s]", re.MULTILINE)
REPORTS_ON_STDERR = re.compile(r"\b(?:stderr|logging|warnings)\b")
TEST_CASE = re.compile(r"^[ \t]*(?:>>> |class \w+\(.*TestCase\b).*", re.MULTILINE)
DISCOVERS_CASES = re.compile(r"\b(?:testmod|run_docstring_examples|main|DocTestSuite|loadTestsFromModule)\(")
NOT_IN_NOTEBOOK = re.compile(r"module '__main__' has no attribute '(\w+)'")  # A test in a file fails in this way.
STAR_IMPORT = re.compile(r"\bimport\s+\*")


@dataclass(frozen=True)
class _Notebook:
    """The facts about an executed notebook that decide whether a deduction is final."""

    cells: list[Cell]
    written: frozenset[int]  # the numbers of the code cells that the student wrote or edited
    tasks: frozenset[int]  # the numbers of the cells with an nbgrader ID. Of these, students can edit only tasks.
    star_imports: frozenset[int]  # the numbers of the cells with `from module import *`, which may bind any name
    misplaced: frozenset[str]  # the names that text cells define
    removed: frozenset[str]  # the names that only the released notebook defines
    own_test_cases: frozenset[int]  # the numbers of the cells to which the student added a doctest or a `TestCase`


def hold_unclear_tests(
    notebook: NotebookNode,
    tests: Sequence[CellTest],
    grades: Sequence[QuestionGrade],
    provided: Collection[str],
    runs: Mapping[int, CellRun] = {},
) -> tuple[QuestionGrade, ...]:
    """Hold each test that lost points for a reason that may not be a bug in the solution.

    Args:
        notebook: The executed notebook, with the outputs of its tests.
        tests: All of its ordinary tests.
        grades: The grades of some of these tests.
        provided: The code of each released cell.
        runs: What happened in each cell that its outputs may not show, by the cell's number.
    """
    if all(grade.points in (None, grade.max_points) for grade in grades):
        return tuple(grades)
    by_name = {test.grade_id: test for test in tests}
    sources = {test.grade_id: test.source for test in tests}
    facts = _examine(notebook, sources, provided, runs)
    numbers = {grade_id_of(cell): number for number, cell in enumerate(notebook.cells, 1)}
    reviewed = []
    for grade in grades:
        reason = ""
        if number := numbers.get(grade.grade_id):
            cell, test = notebook.cells[number - 1], by_name[grade.grade_id]
            reasons = _reasons(facts, number, cell, test, runs.get(number, CellRun()))
            reason = next(reasons, "")
        reviewed.append(held_for_review(grade, reason) if reason else grade)
    return tuple(reviewed)


def _examine(
    notebook: NotebookNode, sources: Mapping[str, str], provided: Collection[str], runs: Mapping[int, CellRun]
) -> _Notebook:
    unedited = {tuple(code.split()) for code in (*provided, "")}
    cells, written, tasks = [], set(), set()
    for number, cell in enumerate(notebook.cells, 1):
        if cell.cell_type != "code":
            continue
        test = sources.get(grade_id_of(cell))
        binds, uses = global_names(cell.source if test is None else test)
        error = _error(cell).get("ename")
        if test is None and tuple(cell.source.split()) not in unedited:
            written.add(number)
            is_unanswered = error in STUB_ERRORS and not CODE_AFTER_STUB.search(cell.source)
            problem = "" if is_unanswered else cell_problem(number, cell, runs)
        elif error in MACHINE_ERRORS or (test is None and error == "KeyboardInterrupt"):
            problem = cell_problem(number, cell, runs)
        else:
            problem = ""
        if grade_id_of(cell):
            tasks.add(number)
        cells.append(Cell(number, binds, uses, problem))
    star_imports = frozenset(
        cell.number for cell in cells if STAR_IMPORT.search(notebook.cells[cell.number - 1].source)
    )
    prose = (cell.source for cell in notebook.cells if cell.cell_type != "code")
    misplaced = frozenset(name for text in prose for name in DEFINITION.findall(text))
    released = frozenset(name for code in provided for name in global_names(code)[0])
    removed = released.difference(*(cell.binds for cell in cells))
    given_cases = {case.strip() for code in provided for case in TEST_CASE.findall(code)}
    own_test_cases = frozenset(
        number
        for number in written
        if any(case.strip() not in given_cases for case in TEST_CASE.findall(notebook.cells[number - 1].source))
    )
    return _Notebook(cells, frozenset(written), frozenset(tasks), star_imports, misplaced, removed, own_test_cases)


def _reasons(notebook: _Notebook, number: int, executed: NotebookNode, test: CellTest, run: CellRun) -> Iterator[str]:
    """Yield the reasons to review a test that lost points."""
    outputs = executed.get("outputs", [])
    outcome = outcome_of(test, outputs, run)
    error = _error(executed)
    errors = [(str(error.get("ename", "")), str(error.get("evalue", ""))), *caught_errors(test, outputs)]
    has_work = any(written < number for written in notebook.written)
    earlier = [cell for cell in notebook.cells if cell.number < number]
    if "input" in test.source:  # The test supplies the input, so the solution is meant to ask for it.
        earlier = [replace(cell, problem="") if cell.problem == CALLS.format("input") else cell for cell in earlier]
    undefined = [missing for name, message in errors for missing in UNDEFINED.findall(f"{name}: {message}")]
    undefined += [missing for _, message in errors for missing in NOT_IN_NOTEBOOK.findall(message)]
    used = [*global_names(test.source)[1], *undefined]
    if outcome == FAILED_RUN:  # A runner finds its test cases in the whole notebook.
        used += [name for cell in earlier for name in cell.binds]
        for own in sorted(notebook.own_test_cases):
            if own < number and DISCOVERS_CASES.search(test.source):
                yield f"Cell {own} has test cases that the student wrote, and this test may have run them too."
    for cell in sorted(dependencies(used, earlier), key=lambda cell: cell.number):
        if cell.problem:
            yield f"Cell {cell.number} {cell.problem}, and this test depends on it."
    for name, message in errors:
        # An unanswered task does not write the file that its test reads.
        if name in MACHINE_ERRORS and (has_work or name != "FileNotFoundError"):
            yield f"The code needs {MACHINE_ERRORS[name]} ({name}: {printable(message[:200])})."
        if name in INCONCLUSIVE_ERRORS:
            yield "A test case was inconclusive."
    # Later tasks often reuse a name, such as `answer`, and a task that stopped at its stub binds only some names.
    elsewhere = notebook.written - notebook.tasks
    defined = notebook.misplaced.union(*(cell.binds for cell in notebook.cells if cell.number in elsewhere))
    for missing in undefined:
        if missing in defined:
            yield f"The notebook defines {missing}, but it was not defined when this test ran."
        if missing in notebook.removed and has_work:
            yield f"The released notebook defines {missing}, but the submission does not. It may have been renamed."
        for cell in earlier:
            if cell.problem and cell.number in notebook.star_imports:
                yield f"Cell {cell.number} {cell.problem}, and it may define {missing}."
    if outcome.phrase == WROTE_TO_STDERR and not error and has_work and not REPORTS_ON_STDERR.search(test.source):
        yield "The test raised no exception, but the code printed a warning or other text to standard error."


def _error(cell: NotebookNode) -> Mapping[str, object]:
    return next((output for output in cell.get("outputs", []) if output.get("output_type") == "error"), {})
