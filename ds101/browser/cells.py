"""Compiling cells, and keeping their source for tracebacks and `inspect`."""

import ast
import inspect
import io
import itertools
import linecache
import re
import tokenize
import traceback
from collections.abc import Callable
from types import CodeType
from typing import Any

from ds101.errors import Ds101Error
from ds101.introspection.source_location import format_location
from ds101.introspection.user_code import is_user_code

# Every run gets its own file name, because classes from an earlier version of a cell may still be in use.
FOLDER = re.compile(r"/cells/\d+/")
_runs = itertools.count(1)


class Cell:
    """One run of a cell.

    Raises:
        SyntaxError: If the source is not valid Python.
    """

    def __init__(self, source: str, name: str) -> None:
        self.filename = f"/cells/{next(_runs)}/{name.replace('/', ' ')}"
        lines = io.StringIO(source.removeprefix("\ufeff"), newline=None).readlines()
        source = "".join(lines)
        # An entry without a modification time is never discarded as out of date.
        linecache.cache[self.filename] = (
            len(source),
            None,
            [line.rstrip("\n") + "\n" for line in lines],
            self.filename,
        )
        tree = ast.parse(source, self.filename)
        self._classes = {(node.name, _first_line(node)) for node in ast.walk(tree) if isinstance(node, ast.ClassDef)}
        self._result: CodeType | None = None
        if tree.body and isinstance(last := tree.body[-1], ast.Expr) and not _ends_with_semicolon(source):
            self._result = compile(ast.Expression(last.value), self.filename, "eval", dont_inherit=True)
            tree.body.pop()
        self._body = compile(tree, self.filename, "exec", dont_inherit=True)

    def execute(self, namespace: dict[str, Any]) -> Any:
        """Run the cell, and return the value of its last expression or None."""
        exec(self._body, namespace)
        return eval(self._result, namespace) if self._result else None

    def may_define(self, cls: type) -> bool:
        """Return whether the cell has a class statement with this class's name and first line."""
        return (cls.__name__, vars(cls).get("__firstlineno__")) in self._classes


def _first_line(node: ast.ClassDef) -> int:
    return node.decorator_list[0].lineno if node.decorator_list else node.lineno


def _ends_with_semicolon(source: str) -> bool:
    tokens = tokenize.generate_tokens(io.StringIO(source).readline)
    return [token.string for token in tokens if token.string.strip() and token.type != tokenize.COMMENT][-1] == ";"


def getfile_with_cells(cells: list[Cell], getfile: Callable[[Any], str]) -> Callable[[Any], str]:
    """Extend `inspect.getfile` to the classes of cells. It normally uses a class's module, which here has no file."""

    def getfile_or_cell(value: Any) -> str:
        if not (inspect.isclass(value) and value.__module__ == "__main__"):
            return getfile(value)
        candidates = [cell.filename for cell in reversed(cells) if cell.may_define(value)]
        files = {method.__code__.co_filename for method in vars(value).values() if inspect.isfunction(method)}
        return max(candidates, key=files.__contains__) if candidates else getfile(value)

    return getfile_or_cell


def format_error(error: BaseException) -> list[str]:
    """Return the lines of a traceback that shows only the user's own code."""
    summary = traceback.TracebackException.from_exception(error)
    if isinstance(error, Ds101Error):  # The message explains the problem, so the line of the cell is enough context.
        frames = _visible_frames(summary)
        places = [format_location((frame.filename, frame.lineno or 0, frame.name)) for frame in frames[-1:]]
        return [*error._render_traceback_(), *(f"  at {place}" for place in places if place not in str(error))]
    _hide_library_frames(summary)
    return re.sub(rf'File "{FOLDER.pattern}(.*?)"', r"\1", "".join(summary.format())).splitlines()


def _visible_frames(summary: traceback.TracebackException) -> list[traceback.FrameSummary]:
    """Return the frames of user code. A cell whose name is in angle brackets belongs to the page, not to the user."""
    return [frame for frame in summary.stack if is_user_code(frame.filename) and not frame.filename.endswith(">")]


def _hide_library_frames(summary: traceback.TracebackException) -> None:
    summary.stack[:] = _visible_frames(summary)
    for related in (summary.__cause__, summary.__context__, *(summary.exceptions or ())):
        if related is not None:
            _hide_library_frames(related)
