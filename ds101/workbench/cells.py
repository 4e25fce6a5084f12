"""The cells in the order in which grading runs them, and what their statements do."""

import ast
import re
import sys
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ds101.checking.loading.released_cells import is_unedited
from ds101.checking.loading.source_cells import read_cells
from ds101.checking.loading.statement_names import FUNCTIONS, Statement, statement_of, statements_in
from ds101.errors import Mistake

EXPERIMENT_TAGS = ("experiment", "raises-exception")
RUNNERS = frozenset(
    {"check", "check_warm_up", "judge", "Cluster", "Simulation", "explore", "operate", "running", "spawn"}
)
DEFINITIONS = (ast.ClassDef, *FUNCTIONS)
NO_BODY: list[ast.stmt] = [ast.Pass()]
UNNUMBERED = re.compile(r"\A\s*\n")  # IPython does not count leading blank lines.


@dataclass(eq=False)
class Cell:
    """A cell that grading runs.

    Attributes:
        index: Its position among all of the notebook's cells.
        grade_id: Its name in nbgrader's metadata, which its copies share.
        has_failed: Whether its outputs contain an error.
        may_run: Whether it may run as a whole. Of an experiment or another check, only single statements run.
    """

    index: int
    source: str
    statements: list[Statement]
    grade_id: str
    is_answer: bool
    is_graded: bool
    is_unedited: bool
    has_failed: bool
    may_run: bool

    @property
    def definitions(self) -> set[str]:
        """The names of its classes and functions."""
        return {statement.node.name for statement in self.statements if isinstance(statement.node, DEFINITIONS)}


def in_grading_order(notebook: list[dict[str, Any]], check: int, answers: Collection[int]) -> list[Cell]:
    """Return the cells that grading runs, in its order.

    Grading ignores starter code that has been solved in another cell. If an answer or a check has been copied, it uses
    the last copy, and moves the check below it.

    Args:
        notebook: The cells, as a notebook's file has them.
        check: The index of the check.
        answers: The indexes of the task's answers, which a warm-up does not mark with metadata.
    """
    cells = list(_code_cells(notebook, answers))
    cells = [cell for cell in cells if not _is_solved_elsewhere(cell, cells)]
    grade_ids = {cell.grade_id for cell in cells if cell.index <= check and cell.grade_id}
    if any(cell.index == check and cell.is_graded for cell in cells):
        last = max((cell.index for cell in cells if cell.grade_id in grade_ids), default=check)
        cells.sort(key=lambda cell: (max(check, last), 1) if cell.index == check else (cell.index, 0))
    effects = _Effects()
    for cell in cells:
        cell.statements = list(effects.follow(cell.statements, is_answer=cell.is_answer))
        if any(statement.is_experiment for statement in cell.statements):
            cell.may_run = False
    return cells


def _code_cells(notebook: list[dict[str, Any]], answers: Collection[int]) -> Iterator[Cell]:
    for index, cell in enumerate(notebook):
        role = cell["metadata"].get("nbgrader") or {}
        is_code = cell["cell_type"] == "code"
        if not is_code and role.get("cell_type") != "code":  # Grading turns an answer back into code.
            continue
        is_answer = bool(role.get("solution")) or index in answers
        is_graded = bool(role.get("grade"))
        is_tagged = any(tag in EXPERIMENT_TAGS for tag in cell["metadata"].get("tags") or ())
        yield Cell(
            index,
            cell["source"],
            list(statements_in(UNNUMBERED.sub("", cell["source"]))),
            grade_id=str(role.get("grade_id", "")),
            is_answer=is_answer,
            is_graded=is_graded,
            is_unedited=is_unedited(cell | {"cell_type": "code", "metadata": {"nbgrader": role}}),
            has_failed=any(output["output_type"] == "error" for output in cell.get("outputs", ())),
            may_run=is_code and (is_answer or not (is_graded or is_tagged)),
        )


def _is_solved_elsewhere(cell: Cell, cells: list[Cell]) -> bool:
    if not (cell.is_answer and cell.is_unedited and cell.grade_id):
        return False
    return any(
        other.grade_id == cell.grade_id if other.grade_id else other.definitions & cell.definitions
        for other in cells
        if other.statements and not other.is_unedited
    )


class _Effects:
    """What statements do through the functions and the variables that earlier statements have defined."""

    def __init__(self) -> None:
        self._runners = set(RUNNERS)
        self._results: set[str] = set()  # These names have values from experiments.
        self._definitions: dict[str, Statement] = {}
        self._mutators: set[str] = set()
        self._aliases: dict[str, set[str]] = defaultdict(set)

    def follow(self, statements: Iterable[Statement], *, is_answer: bool) -> Iterator[Statement]:
        """Yield the next statements with their indirect changes, and mark those that are part of an experiment."""
        for statement in statements:
            node = statement.node
            is_experiment = not is_answer and bool(statement.calls & self._runners or statement.reads & self._results)
            if is_experiment and isinstance(node, ast.With) and node.body is not NO_BODY:
                # A block such as `with Cluster(...)` can contain definitions that do not depend on it.
                header = ast.fix_missing_locations(ast.With(node.items, NO_BODY))
                yield from self.follow(map(statement_of, [header, *node.body]), is_answer=False)
                continue
            changes = self._changes(statement)
            self._record(statement)
            if is_experiment:
                self._results |= statement.defines | statement.changes
            yield replace(statement, changes=changes, is_experiment=is_experiment)

    def _changes(self, statement: Statement) -> set[str]:
        changes = statement.changes.union(*map(_definitions_in_file, statement.files))
        called = list(statement.calls)
        for name in called:
            if function := self._definitions.get(name):
                changes |= function.changes_later
                called += function.reads_later.difference(called)
        changes.update(name for function, name in statement.arguments if function in self._mutators)
        return changes.union(*(self._aliases[name] for name in changes))

    def _record(self, statement: Statement) -> None:
        self._results -= statement.defines
        self._mutators |= statement.mutators
        self._runners |= {name for name, origin in statement.imports.items() if origin.rpartition(".")[2] in RUNNERS}
        match statement.node:
            case ast.FunctionDef(name) | ast.AsyncFunctionDef(name):
                self._definitions[name] = statement
                self._runners.discard(name)
                if statement.reads_later & self._runners:
                    self._runners.add(name)
            case ast.Assign([ast.Name(alias)], ast.Name(name)):
                group = {alias, name, *self._aliases[name]}
                self._aliases |= dict.fromkeys(group, group)


def _definitions_in_file(file: str) -> Iterator[str]:
    """Yield the names that one of the student's files defines, apart from its imports."""
    for statement in _read_file(file) or ():
        yield from (statement.defines | statement.changes) - statement.imports.keys()


def may_import(file: str, name: str) -> bool:
    """Return whether a file or module may provide a name. Importing a module to find out would run its code."""
    if (statements := _read_file(file)) is not None:
        return any(statement.files or name in statement.imports for statement in statements)
    if module := sys.modules.get(file.removesuffix(".py").replace("/", ".")):
        return name in getattr(module, "__all__", vars(module))
    return True


def _read_file(file: str) -> list[Statement] | None:
    try:
        return [statement for cell in read_cells(Path(file)) for statement in statements_in(cell.source)]
    except Mistake, ValueError:
        return None
