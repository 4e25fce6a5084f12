"""Cut a few lines out of the student's code."""

from __future__ import annotations

import ast
import linecache
import re
import warnings
from collections.abc import Collection, Iterator, Sequence
from functools import lru_cache
from textwrap import dedent

from ds101.debugger.line_tracer import Line
from ds101.labs.reports.card.model import CodeLine
from ds101.labs.specification import Parts
from ds101.model.source_location import cell_of
from ds101.model.student_state import is_own_code
from ds101.text import plain

MAX_LINES = 9
MIN_LINES = 3  # Fewer lines of a longer function say nothing.


def text_at(line: Line) -> str:
    """Return a line of source code, or an empty string if its file is unknown."""
    return plain(linecache.getline(*line).expandtabs(4).rstrip())


def function_at(line: Line, *, with_docstring: bool = False) -> list[Line]:
    """Return the lines of code of the function that contains a line, or else that line and its neighbors."""
    numbers = set(range(line.number - 1, line.number + MIN_LINES))
    for function in _statements(line.file):
        if not isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef):
            continue
        if any(line.number in _extent(node) for node in (function, *function.decorator_list)):
            has_docstring = not with_docstring and ast.get_docstring(function) is not None
            docstring = _extent(function.body[0]) if has_docstring else ()
            numbers = set(_extent(function)).difference(docstring)
            break
    lines = (Line(line.file, number) for number in sorted(numbers))
    return [each for each in lines if text_at(each).lstrip()[:1] not in ("", "#")]


def window(line: Line, size: int = MAX_LINES) -> list[Line]:
    """Return a line with its `def`, the conditions that enclose it and its neighbors, most of which precede it."""
    lines = sorted({line, *function_at(line)})
    enclosing = {statement.lineno for statement in _statements(line.file) if line.number in _extent(statement)}

    def distance(other: Line) -> float:
        offset = lines.index(other) - lines.index(line)
        return 0 if other == line or other.number in enclosing else max(-offset, 1.5 * offset)

    return sorted(sorted(reversed(lines), key=distance)[:size])


def with_others(lines: Sequence[Line], others: Sequence[Line], size: int = MAX_LINES) -> list[Line]:
    """Fill the room that an excerpt leaves with windows around lines of other functions."""
    chosen = list(lines)
    for other in others:
        function, room = function_at(other), size - len(chosen)
        if room >= min(MIN_LINES, len(function)) and set(function).isdisjoint(chosen):
            chosen += window(other, room)
    return chosen


def listing(lines: Sequence[Line], marked: Collection[Line] = (), ran: Collection[Line] = ()) -> Iterator[CodeLine]:
    """Yield numbered lines, with an ellipsis wherever code is left out. Without `ran`, no line counts as skipped."""
    texts = dedent("\n".join(map(text_at, lines))).split("\n")
    for previous, line, text in zip([*lines[:1], *lines], lines, texts, strict=False):
        if previous.file != line.file:
            yield CodeLine(None, f"… {cell_of(line.file)}")
        elif any(previous < other < line for other in function_at(line)) and previous in function_at(line):
            yield CodeLine(None, "…")
        yield CodeLine(line.number, text, line in marked, bool(ran) and _was_skipped(line, ran))


def definitions(parts: Parts) -> dict[str, Line]:
    """Return the `def` line of the student's functions and methods, by their qualified names."""
    members = [
        member for part in parts.values() for base in getattr(part, "__mro__", ()) for member in vars(base).values()
    ]
    lines = {}
    for function in (*parts.values(), *members):
        code = getattr(function, "__code__", None)
        if code and is_own_code(code.co_filename, function.__module__ or ""):
            for line in function_at(Line(code.co_filename, code.co_firstlineno))[:1]:
                lines[code.co_qualname.split("<locals>.")[-1]] = line
    return lines


def names_in(lines: Sequence[Line]) -> list[str]:
    """Return the attributes of `self` that some lines mention, in order."""
    return list(dict.fromkeys(re.findall(r"\bself\.(\w+)", "\n".join(map(text_at, lines)))))


def _was_skipped(line: Line, ran: Collection[Line]) -> bool:
    """Judge a line by its innermost statement, because Python never reports a `def` or a closing bracket as run."""
    extents = [extent for extent in map(_extent, _statements(line.file)) if line.number in extent]
    return bool(extents) and not any(Line(line.file, number) in ran for number in min(extents, key=len))


def _extent(node: ast.stmt | ast.expr) -> range:
    return range(node.lineno, (node.end_lineno or node.lineno) + 1)


def _statements(file: str) -> list[ast.stmt]:
    return _parsed("".join(linecache.getlines(file)))


@lru_cache(maxsize=16)
def _parsed(source: str) -> list[ast.stmt]:
    """Return all statements, the outer ones first."""
    without_magics = re.sub(r"(?m)^[%!]", "#", source)
    try:
        with warnings.catch_warnings(action="ignore"):  # The student saw any warning when the cell ran.
            return [node for node in ast.walk(ast.parse(without_magics)) if isinstance(node, ast.stmt)]
    except (SyntaxError, ValueError):
        return []
