"""The marks for the student's editor, which cover whole functions and not only the card's excerpt."""

import ast
import linecache
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import enclosing_statements, function_at, statement_extent
from ds101.reports.card.model import Mark, MarkKind

if TYPE_CHECKING:
    from ds101.debugger.recording import Function, Recording


def marks_at(lines: Iterable[Line], kind: MarkKind, fact: str = "") -> tuple[Mark, ...]:
    """Return a mark for each of these lines that is in a notebook's cell."""
    return tuple(Mark(cell, line.number, kind, fact) for line in lines if (cell := _cell_text(line.file)))


def handler_mark(line: Line, fact: str = "") -> tuple[Mark, ...]:
    """Return the mark for the `def` of the function that contains a line, if there is one."""
    definition = _definition_at(line)
    if definition is None:
        return ()
    return marks_at([Line(line.file, definition.lineno)], "handler", fact or f"defines `{definition.name}`")


def lines_of(function: "Function") -> list[Line]:
    """Return a function's lines of code, beginning with its `def`. A lambda has no lines of its own."""
    first = Line(function.file, function.first)
    definition = _definition_at(first)
    return function_at(first) if definition and definition.lineno >= function.first else []


def cell_outlines(recording: "Recording") -> list[dict[str, Any]]:
    """Return the data from which web/lines.js marks any event. The marks of all events would be much larger."""
    outlines: dict[str, dict[str, Any]] = {
        file: {"label": source.label, "text": _cell_text(file), "functions": {}}
        for file, source in recording.sources.items()
    }
    for function in dict.fromkeys(function for step in recording.steps for function in step.functions):
        extents = {line.number: statement_extent(line) for line in lines_of(function)}
        rows = [(number, extent.start, extent.stop) for number, extent in extents.items()]
        outlines[function.file]["functions"][function.first] = rows
    return [outline for outline in outlines.values() if outline["text"]]


def _definition_at(line: Line) -> ast.FunctionDef | ast.AsyncFunctionDef | None:
    statements = reversed(enclosing_statements(line))
    return next((each for each in statements if isinstance(each, ast.FunctionDef | ast.AsyncFunctionDef)), None)


def _cell_text(file: str) -> str:
    """Return the code of a cell, or an empty string for a file on disk, which has a modification time."""
    text = "".join(linecache.getlines(file))
    return text if None in linecache.cache.get(file, ()) else ""
