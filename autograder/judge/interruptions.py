"""Hold grades for manual review if the solution depends on a cell that did not run normally during grading.

If a cell stops halfway, the rest of its definitions are missing, and correct code that uses them fails. Such a result
says nothing about the student's work, so it is held for manual review.
"""

import re
import symtable
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from nbformat import NotebookNode

from autograder.jobs import Question, QuestionGrade, held_for_review
from autograder.judge.untrusted_text import printable
from autograder.sandbox.notebook_runner import CellRun

MAGIC = re.compile(r"^([ \t]*)[%!].*$", re.MULTILINE)
BINDING = re.compile(r"^[ \t]*(?:(?:async\s+)?(?:def|class)\s+(\w+)|(\w+)\s*(?::[^=\n]+)?=(?!=))", re.MULTILINE)
DEFINITION = re.compile(r"^(?:def|class) +(\w+)", re.MULTILINE)
MUTATION = re.compile(r"^(\w+)[.\[]", re.MULTILINE)
INTERACTIVE = re.compile(r"(?<![\w.])(input|breakpoint|exit|quit)\(|\b(getpass|set_trace)\(")
CALLS = "calls {}(), which works differently during grading"


@dataclass(frozen=True)
class Cell:
    """A code cell of an executed notebook."""

    number: int
    binds: frozenset[str]
    uses: frozenset[str]
    problem: str  # the reason that the cell may have behaved differently during grading


def hold_interrupted(
    notebook: NotebookNode, questions: Sequence[Question], grades: Sequence[QuestionGrade], runs: Mapping[int, CellRun]
) -> tuple[QuestionGrade, ...]:
    """Hold each grade that lost points and depends on a cell that did not run normally.

    Args:
        notebook: The executed notebook.
        questions: The questions that were graded.
        grades: Their grades, in the same order.
        runs: What happened in each cell that its outputs may not show, by the cell's number.
    """
    if all(grade.points in (None, grade.max_points) for grade in grades):
        return tuple(grades)
    code = [(number, cell) for number, cell in enumerate(notebook.cells, 1) if cell.cell_type == "code"]
    cells = [Cell(number, *global_names(cell.source), cell_problem(number, cell, runs)) for number, cell in code]
    numbers = {cell.metadata.get("nbgrader", {}).get("grade_id"): number for number, cell in code}
    defined = {name for cell in cells for name in cell.binds}
    defined |= {name for cell in notebook.cells for name in DEFINITION.findall(cell.source)}  # includes text cells
    reviewed = []
    for question, grade in zip(questions, grades, strict=True):
        earlier = [cell for cell in cells if cell.number < numbers.get(question.grade_id, 0)]
        reasons = [
            f"Cell {cell.number} {cell.problem}, and this check depends on it."
            for cell in sorted(dependencies(question.parts, earlier), key=lambda cell: cell.number)
            if cell.problem
        ]
        reasons += [
            f"The notebook defines {name}, but it was not defined when this check ran."
            for name in grade.undefined_names
            if name in defined
        ]
        reviewed.append(held_for_review(grade, reasons[0]) if reasons else grade)
    return tuple(reviewed)


def dependencies(parts: Sequence[str], cells: list[Cell]) -> Iterator[Cell]:
    """Yield the cells that bind the parts, or any global name that these use, transitively."""
    binders: dict[str, list[Cell]] = {}
    for cell in cells:
        for name in cell.binds:
            binders.setdefault(name, []).append(cell)
    pending, seen = list(parts), set()
    while pending:
        for cell in binders.pop(pending.pop(), []):
            if cell.number not in seen:
                seen.add(cell.number)
                pending += cell.uses
                yield cell


def cell_problem(number: int, cell: NotebookNode, runs: Mapping[int, CellRun]) -> str:
    """Return why a cell may not have run as it did for the student, as a phrase that follows "Cell 3", or ""."""
    for output in cell.get("outputs", []):
        if output.get("output_type") == "error":
            return f"stopped with {printable(str(output.get('ename'))[:60])}"
    run = runs.get(number, CellRun())
    if run.timed_out or run.truncated:  # Its error may be in the truncated output.
        return "may not have run to completion"
    if call := INTERACTIVE.search(re.sub(r"#.*", "", cell.source)):
        return CALLS.format(call[1] or call[2])
    return ""


def global_names(source: str) -> tuple[frozenset[str], frozenset[str]]:
    """Return the global names that a cell binds or modifies, and those that it uses."""
    try:
        module = symtable.symtable(MAGIC.sub(r"\1pass", source), "cell", "exec")
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return frozenset(map("".join, BINDING.findall(source))), frozenset()
    binds = {symbol.get_name() for symbol in module.get_symbols() if symbol.is_assigned() or symbol.is_imported()}
    uses = {name for magic in MAGIC.finditer(source) for name in re.findall(r"\w+", magic[0])}  # as in %time f()
    tables = [module]
    while tables:
        table = tables.pop()
        uses |= {symbol.get_name() for symbol in table.get_symbols() if symbol.is_global() and symbol.is_referenced()}
        tables += table.get_children()
    return frozenset(binds | set(MUTATION.findall(source))), frozenset(uses)
