"""The warning that a check judges older code than the student sees.

A cell that fails leaves its previous definitions in the kernel, and so does an edit that has not been run. Cells are
matched by the names that they define, because not every editor sends their IDs. A script, `ds101 check`, the
workbench and the website's labs need no warning, because they begin every run with an empty namespace.
"""

import ast
import json
import os
import re
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import cache, lru_cache
from pathlib import Path
from traceback import walk_tb
from types import FunctionType
from typing import Any, NamedTuple

from ds101.checking.cell_definitions import Definitions, definitions_in
from ds101.introspection.bytecode import global_names
from ds101.introspection.shared_variables import Reach

FAILED = (
    "The cell that defines `{name}` failed with {error}, so this result is for your old code. "
    "Fix that cell, run it, and check again."
)
INTERRUPTED = (
    "The cell that defines `{name}` was interrupted, so this result is for your old code. "
    "Run that cell to its end, and check again."
)
NOT_RUN = (
    "The saved version of `{name}` has not run, so this result is for your old code. "
    "Run the cell that defines it, and check again."
)
NOT_CODE = (
    "The cell that defines `{name}` was saved as text, so this result is for your old code. "
    "Change the cell's type to Code, run it, and check again."
)
IMPORTS = (ast.Import, ast.ImportFrom)
UNNUMBERED = re.compile(r"\A(\s*\n)?(%%time\b.*\n(\s*\n)?)?")  # IPython counts a cell's lines after these.
CODE_IS_CURRENT = ContextVar("code_is_current", default=False)  # This is true while the workbench runs a cell.


def old_code_warning(solution: Iterable[Any]) -> str:
    """Return a warning if a solution, or anything that it uses, is older than its cell. Otherwise, return ""."""
    with suppress(Exception):  # A solution can have any design, and the saved notebook can be damaged.
        if not CODE_IS_CURRENT.get() and (history := watch_cells()):
            return next(history.warnings(solution), "")
    return ""


def watch_edits(solution: Iterable[Any]) -> Callable[[], str]:
    """Return a function that names a definition of the solution once another version of it has been run or saved."""
    history = watch_cells()
    if history is None:
        return str
    original: dict[str, _Attempt] = {}
    with suppress(Exception):  # A solution can have any design.
        original = history.attempts_behind(solution)

    @lru_cache(maxsize=1)
    def edited_name(saved_at: int | None, _: int) -> str:
        with suppress(Exception):  # The saved notebook can be damaged.
            return next(history.edits_since(original, saved_at), "")
        return ""

    return lambda: edited_name(_saved_at(), history.runs)


def watch_cells() -> _History | None:
    """Return the history of IPython's cells, which begins with the first call, or None outside IPython."""
    ipython = sys.modules.get("IPython")
    shell = ipython.get_ipython() if ipython else None
    return None if shell is None else _history_of(shell)


class CellRun(NamedTuple):
    """Code that the kernel has run, with the editor's name for its cell if that is known."""

    source: str
    cell_id: str | None = None
    has_succeeded: bool = True


@dataclass
class _Attempt:
    """One run of a cell.

    Attributes:
        cell_id: The editor's name for the cell, if it sends one.
        definitions: What the cell defines.
        saved_at: The modification time of the notebook's file when the run began.
        earlier_names: What the previous run of the same cell defined.
        error: The name of the exception that ended the run.
        old_values: The value of each name whose definition that exception prevented.
    """

    cell_id: str | None
    definitions: Definitions
    saved_at: int | None
    earlier_names: list[str] = field(default_factory=list)
    error: str = ""
    old_values: dict[str, Any] = field(default_factory=dict)

    def is_same_cell(self, earlier: _Attempt) -> bool:
        if self.cell_id and earlier.cell_id:
            return self.cell_id == earlier.cell_id
        shared = self.definitions.keys() & earlier.definitions.keys()
        return any(isinstance(self.definitions[name], ast.ClassDef | ast.FunctionDef) for name in shared)


class _History:
    """The latest attempt to define each global name."""

    def __init__(self, namespace: dict[str, Any]) -> None:
        self._namespace = namespace
        self._latest: dict[str, _Attempt] = {}
        self._running = _Attempt(None, {}, None)
        self.runs = 0
        self.finished: dict[int, CellRun] = {}  # The keys are execution counts.

    def begin(self, source: str, cell_id: str | None = None) -> None:
        """Record a cell before it runs, because it may both define a solution and check it."""
        attempt = _Attempt(cell_id, definitions_in(UNNUMBERED.sub("", source)), _saved_at())
        for name, earlier in list(self._latest.items()):
            if attempt.is_same_cell(earlier):
                del self._latest[name]  # A fix may have removed this definition.
                if not isinstance(earlier.definitions[name], IMPORTS):
                    attempt.earlier_names.append(name)
        self._latest |= dict.fromkeys(attempt.definitions, attempt)
        self._running = attempt
        self.runs += 1

    def end(self, result: Any) -> None:
        """Record the definitions that a cell did not reach. A canceled cell has no `ExecutionResult`."""
        if result is not None and result.execution_count and result.info.store_history:
            run = CellRun(result.info.raw_cell, getattr(result.info, "cell_id", None), result.success)
            self.finished[result.execution_count] = run
        if result is None or result.success:
            return
        error = result.error_before_exec or result.error_in_exec
        line = self._line_of(error)
        attempt = self._running
        attempt.error = type(error).__name__
        if isinstance(error, SyntaxError) and not any(attempt.definitions.values()):  # The error may hide a name.
            attempt.definitions |= dict.fromkeys(attempt.earlier_names)
            self._latest |= dict.fromkeys(attempt.earlier_names, attempt)
        for name, statement in attempt.definitions.items():
            if isinstance(statement, IMPORTS):
                continue  # Many cells repeat an import, which would have changed nothing.
            if statement is None or (statement.end_lineno or 0) >= line:
                attempt.old_values[name] = self._namespace.get(name)

    def warnings(self, solution: Iterable[Any]) -> Iterator[str]:
        """Yield the warnings about failed cells, and then those about the saved notebook."""
        attempts = self.attempts_behind(solution)
        for name, attempt in attempts.items():
            # A command such as `%run` may have replaced the value since.
            if name in attempt.old_values and attempt.old_values[name] is self._namespace.get(name):
                template = INTERRUPTED if attempt.error == KeyboardInterrupt.__name__ else FAILED
                yield template.format(name=name, error=attempt.error)
        # The file is usually older than the kernel's code. It is newer only if it has been saved since the cell ran.
        saved_at = _saved_at()
        ran = {name: attempt.definitions[name] for name, attempt in attempts.items() if attempt.saved_at != saved_at}
        if ran:
            yield from (template.format(name=name) for name, template in _saved_edits(ran))

    def attempts_behind(self, solution: Iterable[Any]) -> dict[str, _Attempt]:
        """Return the latest attempt to define each name that a solution uses."""
        return {name: self._latest[name] for name in self._names_in(solution) if name in self._latest}

    def edits_since(self, attempts: dict[str, _Attempt], saved_at: int | None) -> Iterator[str]:
        """Yield each name that has another definition than in these attempts. A mere rerun of its cell is no edit."""
        for name, attempt in attempts.items():
            old = attempt.definitions[name]
            new = self._latest.get(name, attempt).definitions[name]
            if old is None or new is None or (not isinstance(old, IMPORTS) and ast.dump(old) != ast.dump(new)):
                yield name
        ran = {name: attempt.definitions[name] for name, attempt in attempts.items() if attempt.saved_at != saved_at}
        yield from (name for name, _ in _saved_edits(ran))

    def _names_in(self, solution: Iterable[Any]) -> Iterator[str]:
        """Yield the global names of a solution's classes and functions, and of everything that they use."""
        for value in Reach(tuple(solution)).values:
            if isinstance(value, type | FunctionType) and value.__module__ == self._namespace["__name__"]:
                yield value.__qualname__.partition(".")[0]
            if isinstance(value, FunctionType) and value.__globals__ is self._namespace:
                yield from sorted(global_names(value.__code__))

    def _line_of(self, error: BaseException) -> int:
        """Return the line at which a cell stopped. IPython compiles and runs one statement at a time."""
        line = 0
        for frame, number in walk_tb(error.__traceback__):
            is_timed = frame.f_code.co_filename.startswith("<timed") and frame.f_code.co_name == "<module>"
            if frame.f_globals is self._namespace and (line == 0 or (line == 1 and is_timed)):
                line = number
        return line or getattr(error, "lineno", None) or 0


@cache
def _history_of(shell: Any) -> _History:
    history = _History(shell.user_ns)
    # The running cell may be the first to import `check`, directly after a failure.
    if previous := shell.last_execution_result:
        history.begin(previous.info.raw_cell)
        history.end(previous)
    history.begin(shell.history_manager.input_hist_raw[-1])
    shell.events.register("pre_run_cell", lambda info: history.begin(info.raw_cell, getattr(info, "cell_id", None)))
    shell.events.register("post_run_cell", history.end)
    return history


def _saved_edits(ran: Definitions) -> Iterator[tuple[str, str]]:
    """Yield the name and the warning of each definition whose code, and not only its layout, differs in the file."""
    code: list[Definitions] = []
    text: list[Definitions] = []
    for cell in json.loads(_notebook().read_bytes())["cells"]:
        cells = code if cell["cell_type"] == "code" else text
        cells.append(definitions_in("".join(cell["source"])))
    for name, statement in ran.items():
        if statement is None or isinstance(statement, IMPORTS):
            continue
        versions = [cell[name] for cell in code if name in cell]
        if ast.dump(statement) in map(ast.dump, filter(None, versions)):
            continue
        if any(cell.get(name) for cell in text):  # An example within prose has no statement.
            yield name, NOT_CODE
        elif versions:
            yield name, NOT_RUN


def _notebook() -> Path:
    """Return the file that Jupyter names as this kernel's notebook. Other editors cause a `KeyError`."""
    return Path(Path(os.environ["JPY_SESSION_NAME"]).name)


def _saved_at() -> int | None:
    try:
        return _notebook().stat().st_mtime_ns
    except KeyError, OSError:
        return None


with suppress(Exception):  # An unusual shell must not prevent the import of `check`.
    watch_cells()
