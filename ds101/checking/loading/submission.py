"""Load a solution from a notebook or a Python file, by running its statements in order as a kernel would.

Each task is checked at the point where the notebook checks it, so it sees the same definitions. Loading stops once no
task is left. The only other statements that do not run are those that cannot define anything for the solution: calls of
ds101's own pictures and experiments, IPython commands, and a script's main block. They are reported unless the
lab itself provides them.
"""

import __future__

import ast
import io
import linecache
import sys
from collections.abc import Callable, Generator, Iterable, Iterator, Sequence
from contextlib import chdir, closing, contextmanager, redirect_stdout, suppress
from pathlib import Path
from types import FunctionType, ModuleType
from typing import Any

from ds101.checking.api import Task, check, recording_checks
from ds101.checking.editing.file_format import MAIN_GUARDS
from ds101.checking.loading.source_cells import Cell, parse, read_cells
from ds101.checking.loading.statement_timeout import run_with_timeout
from ds101.errors import Mistake
from ds101.introspection.cell_syntax import RUN_FILE
from ds101.introspection.source_location import link_to, name_line, user_frames
from ds101.introspection.user_code import is_user_code
from ds101.labs.specification import find_lab
from ds101.model.node import Node
from ds101.model.type_discovery import discover_types

DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)
IMPORTS = (ast.Import, ast.ImportFrom)
FUTURE_FLAGS = __future__.annotations.compiler_flag  # The other features are always on.


class Loader:
    """The execution of one solution's cells.

    Attributes:
        errors: A description of each statement that failed.
    """

    def __init__(self, lab: str, cells: Sequence[Cell], name: str) -> None:
        self.lab, self._cells, self._name = find_lab(lab), cells, name
        self.errors: list[str] = []
        self._rejected: dict[str, Mistake] = {}  # By the name of the part whose class statement failed.
        self._skipped: list[str] = []
        self._rest = ""  # The code that has not been reached yet.
        self._module = ModuleType("__main__")
        self._names = vars(self._module)
        self._names[RUN_FILE] = self._run_file
        self._names["display"] = lambda *_, **__: None  # A kernel provides this function without an import.
        self._wanted: Callable[..., object] | None = None  # A function whose calls are not skipped.
        self._flags = 0  # Like a kernel, remember `from __future__` imports for the later statements.

    @property
    def skipped(self) -> list[str]:
        """A description of each piece of the student's code that has not been run."""
        return [*self._skipped, self._rest] if self._rest else self._skipped

    def copy(self) -> Loader:
        """Return a loader that runs the same cells from the beginning, in a new namespace."""
        return Loader(self.lab.name, self._cells, self._name)

    def tasks(self, defining: str = "") -> Generator[Task]:
        """Run the code, and yield a task at each check of this lab and one with all parts at the end.

        The code runs only as far as the caller iterates. Until the iterator is closed, its namespace is `__main__`.

        Args:
            defining: The name of a class that the caller needs. If the lab never checks it, it gets a task of its own.

        Raises:
            Mistake: If the code defines none of the lab's parts, or if a Python file has an invalid definition.
        """
        steps = [(cell, statement) for cell in self._cells for statement in self._parse(cell)]
        failed_cell = None
        with _as_main(self._module):
            for index, (cell, statement) in enumerate(steps):
                if cell is failed_cell:
                    continue
                with recording_checks(self.lab) as tasks:
                    if not self._run(cell, statement, steps) and cell.in_notebook:
                        failed_cell = cell
                if defining in self._names and defining not in self.lab.parts:
                    yield Task({defining: self._names[defining]})
                for task in tasks:
                    later = [following for _, following in steps[index + 1 :]]
                    if self._counts(task, cell, later):
                        self._rest = _describe_rest(_place(cell, statement.lineno), steps[index + 1 :])
                        yield task
            self._rest = ""
            yield Task(self._parts())

    def calls_of(self, function: Callable[..., object]) -> Generator[None]:
        """Run the code as `tasks` does, but also its calls of one of the library's functions, and yield after each."""
        steps = [(cell, statement) for cell in self._cells for statement in self._parse(cell)]
        self._wanted = function
        failed_cell = None
        with _as_main(self._module):
            for cell, statement in steps:
                if cell is failed_cell:
                    continue
                with recording_checks(self.lab):
                    if not self._run(cell, statement, steps) and cell.in_notebook:
                        failed_cell = cell
                if any(self._names.get(name) is function for name in _names_read_by([statement])):
                    yield

    def parts(self) -> tuple[Any, ...]:
        """Return the lab's parts, running the code only until all of them have been checked."""
        parts: dict[str, Any] = {}
        with closing(self.tasks()) as tasks:
            for task in tasks:
                parts |= task.parts
                nodes = [part for part in parts.values() if isinstance(part, type) and issubclass(part, Node)]
                with suppress(Mistake):  # Annotations can be resolved only while their namespace is `__main__`.
                    discover_types(*nodes)
                if len(parts) == len(self.lab.parts):
                    break
        return tuple(parts[name] for name in self.lab.parts if name in parts)

    def node_class(self, name: str) -> type[Node]:
        """Return a node class that the code has defined so far, or raise `Mistake`."""
        value = self._names.get(name)
        if isinstance(value, type) and issubclass(value, Node):
            return value
        advice = self.errors[0] if self.errors else "Check that it is the right file."
        raise Mistake(f"{self._name} does not define the node class {name}. {advice}")

    def raise_if_rejected(self) -> None:
        """Raise the first mistake that has kept one of the lab's parts from being defined, if there is one."""
        for name, mistake in self._rejected.items():
            if name not in self._names:
                raise mistake

    def _parts(self) -> dict[str, Any]:
        parts = {name: self._names[name] for name in self.lab.parts if name in self._names}
        if not parts:
            self.raise_if_rejected()
            advice = self.errors[0] if self.errors else "Check that it is the right file."
            raise Mistake(f"{self._name} defines none of {', '.join(self.lab.parts)}. {advice}")
        return parts

    def _counts(self, task: Task, cell: Cell, later: Iterable[ast.stmt]) -> bool:
        """Return whether a check is one that grading uses, as opposed to a check of an earlier attempt."""
        if any(other.is_graded for other in self._cells):
            return cell.is_graded
        return not any(isinstance(statement, DEFINITIONS) and statement.name in task.parts for statement in later)

    def _parse(self, cell: Cell) -> list[ast.stmt]:
        text = cell.listing or cell.source
        linecache.cache[cell.name] = (len(text), None, text.splitlines(keepends=True), cell.name)
        try:
            statements, commands = parse(cell)
        except (SyntaxError, ValueError) as error:  # A lone surrogate raises `ValueError`.
            reason = getattr(error, "msg", error)
            message = f"{_full_place(cell, getattr(error, 'lineno', 0) or 1)} is not valid Python: {reason}."
            if not cell.in_notebook:
                raise Mistake(message) from None
            self.errors.append(f"{message} The {_unit(cell)} was not run.")
            return []
        self._skipped += [f"the IPython command in {_place(cell, line)}" for line in commands if not cell.is_unedited]
        return statements

    def _run(self, cell: Cell, statement: ast.stmt, steps: Sequence[tuple[Cell, ast.stmt]]) -> bool:
        """Run or skip a statement, and return False if it failed."""
        if reason := self._reason_to_skip(cell, statement, steps):
            if not cell.is_unedited:
                self._skipped.append(f"{reason} in {_place(cell, statement.lineno)}")
            return True
        try:
            with _without_output(), _without_input():
                run_with_timeout(lambda: self._execute(cell, statement))
        except (Exception, SystemExit) as error:
            message = _describe_error(error, _full_place(cell, statement.lineno))
            if isinstance(error, Mistake) and error.is_located:
                message = str(error)
                if isinstance(statement, ast.ClassDef) and statement.name in self.lab.parts:
                    self._rejected[statement.name] = error
            if not cell.in_notebook and isinstance(statement, DEFINITIONS + IMPORTS):
                raise Mistake(message) from None
            self.errors.append(f"{message} The rest of the {_unit(cell)} was not run." if cell.in_notebook else message)
            return False
        return True

    def _execute(self, cell: Cell, statement: ast.stmt) -> None:
        if not cell.in_notebook:
            self._names.setdefault("__file__", cell.name)
        code = compile(ast.Module([statement], type_ignores=[]), cell.name, "exec", self._flags, dont_inherit=True)
        self._flags |= code.co_flags & FUTURE_FLAGS
        exec(code, self._names)

    def _run_file(self, name: str) -> None:
        """Run another file in this namespace, as `%run` does."""
        for cell in read_cells(Path(name)):
            for statement in self._parse(cell):
                self._execute(cell, statement)

    def _reason_to_skip(self, cell: Cell, statement: ast.stmt, steps: Sequence[tuple[Cell, ast.stmt]]) -> str:
        """Return a description of a statement that cannot affect the solution, or else an empty string."""
        match statement:
            case ast.Expr(ast.Call(ast.Name(name))) if _is_experiment(self._names.get(name)):
                return "" if self._names[name] is self._wanted else f"the call of {name}"
            case ast.If(test, _, []) if not cell.in_notebook and ast.unparse(test) in MAIN_GUARDS:
                needed = _names_read_by(other for _, other in steps if other is not statement).union(self.lab.parts)
                return "" if needed & _names_changed_by(statement) else "the main block"
        return ""


@contextmanager
def loading(path: Path, lab: str, cells: Sequence[Cell] | None = None) -> Iterator[Loader]:
    """Provide the loader for a file. As in a kernel, its folder is the working directory and is on the import path."""
    loader = Loader(lab, cells or read_cells(path), str(path))
    folder = str(path.resolve().parent)
    sys.path.insert(0, folder)
    try:
        with chdir(folder):
            yield loader
    finally:
        sys.path.remove(folder)


@contextmanager
def _as_main(module: ModuleType) -> Iterator[None]:
    """Make a module `__main__`, which is where `dataclasses`, `typing` and `pickle` look up a notebook's names."""
    original = sys.modules["__main__"]
    sys.modules["__main__"] = module
    try:
        yield
    finally:
        sys.modules["__main__"] = original


@contextmanager
def _without_output() -> Iterator[None]:
    """Hide standard output. A logging handler that keeps the stream writes to standard error afterward."""
    with redirect_stdout(io.StringIO()) as stream:
        yield
    vars(stream)["write"] = _write_to_stderr


def _write_to_stderr(text: str) -> int:
    return sys.stderr.write(text)


@contextmanager
def _without_input() -> Iterator[None]:
    """Make `input` fail instead of waiting for an answer to a prompt that is not shown."""
    original, sys.stdin = sys.stdin, io.StringIO()
    try:
        yield
    finally:
        sys.stdin = original


def _is_experiment(function: Any) -> bool:
    """Return whether a value is one of the library's functions that only display or measure something."""
    return isinstance(function, FunctionType) and function.__module__.startswith("ds101.") and function is not check


def _names_read_by(statements: Iterable[ast.stmt]) -> set[str]:
    nodes = (node for statement in statements for node in ast.walk(statement))
    return {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load)}


def _names_changed_by(statement: ast.stmt) -> set[str]:
    """Return the names that a statement binds, and those whose items or attributes it assigns."""
    names = set()
    for node in ast.walk(statement):
        match node:
            case ast.Name(name, ast.Store()) | ast.FunctionDef(name) | ast.ClassDef(name):
                names.add(name)
            case ast.Subscript(ast.Name(name), _, ast.Store()) | ast.Attribute(ast.Name(name), _, ast.Store()):
                names.add(name)
            case ast.alias(name, alias):
                names.add(alias or name.partition(".")[0])
    return names


def _describe_error(error: BaseException, place: str) -> str:
    """Describe the failure of the statement at a place, with a link to the line that raised it if that is another."""
    reason = str(error)
    links = [link_to(file, line) for file, line, _ in user_frames(error) if is_user_code(file)]
    if isinstance(error, SyntaxError) and (link := link_to(error.filename or "", error.lineno or 1)):
        reason = error.msg
        links.append(link)
    origin = f" It happened in {links[-1]}." if links and links[-1] not in ("", place) else ""
    return f"{place}: {type(error).__name__}: {reason.rstrip('.')}.{origin}"


def _describe_rest(check_place: str, later: Sequence[tuple[Cell, ast.stmt]]) -> str:
    """Describe the student's code after a check, if there is any. A linked file does not contain the check itself."""
    own = [(cell, statement) for cell, statement in later if not cell.is_unedited]
    for cell, statement in own:
        if cell.listing:
            return f"everything from {_place(cell, statement.lineno)} onward"
    return f"everything after {check_place}" if own else ""


def _unit(cell: Cell) -> str:
    return "section" if cell.listing else "cell"


def _full_place(cell: Cell, line: int) -> str:
    return link_to(cell.name, line) or f"{cell.name}, line {line}"


def _place(cell: Cell, line: int) -> str:
    """Return a location within the file that is being checked, such as "cell 3, line 1"."""
    number = cell.name.rpartition(" (")[2].rstrip(")")
    return f"{number}, line {line}" if cell.in_notebook and not cell.listing else name_line(cell.name, line)
