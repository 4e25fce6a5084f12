"""Find the text, the statement and the function of a line of the user's code."""

import ast
import linecache
import re
from collections.abc import Collection, Sequence
from functools import lru_cache

from ds101.debugger.line_tracer import Line
from ds101.introspection.cell_syntax import parse_executed
from ds101.text import plain

MAX_LINES = 13


def text_at(line: Line) -> str:
    """Return a line of source code, or an empty string if its file is unknown."""
    return plain(linecache.getline(*line).expandtabs(4).rstrip())


def function_at(line: Line, *, with_docstring: bool = False) -> list[Line]:
    """Return the lines of code of the function that contains a line, or else that line and its neighbors."""
    numbers = set(range(line.number - 1, line.number + 3))
    for function in reversed(enclosing_statements(line)):
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef):
            has_docstring = not with_docstring and ast.get_docstring(function) is not None
            docstring = _extent(function.body[0]) if has_docstring else ()
            numbers = set(_extent(function)).difference(docstring)
            break
    lines = (Line(line.file, number) for number in sorted(numbers))
    return [each for each in lines if text_at(each).lstrip()[:1] not in ("", "#")]


def window(line: Line, size: int = MAX_LINES) -> list[Line]:
    """Return a line with its `def`, the conditions that enclose it and its neighbors, most of which precede it."""
    lines = sorted({line, *function_at(line)})
    enclosing = {statement.lineno for statement in enclosing_statements(line)}

    def distance(other: Line) -> float:
        offset = lines.index(other) - lines.index(line)
        if other in (line, lines[0]):
            return -1
        return 0 if other.number in enclosing else max(-offset, 1.5 * offset)

    return sorted(sorted(lines, key=lambda other: (distance(other), -other.number))[:size])


def statement_at(line: Line) -> list[Line]:
    """Return all lines of the simple statement that contains a line, or else only that line."""
    for statement in enclosing_statements(line)[-1:]:
        if not hasattr(statement, "body") and not isinstance(statement, ast.Match):
            return [Line(line.file, number) for number in _extent(statement)]
    return [line]


def class_at(line: Line) -> str:
    """Return the name of the class that contains a line, or an empty string."""
    return next((node.name for node in enclosing_statements(line) if isinstance(node, ast.ClassDef)), "")


def names_in(lines: Sequence[Line]) -> list[str]:
    """Return the attributes of `self` that some lines mention, in order."""
    return list(dict.fromkeys(re.findall(r"\bself\.(\w+)", "\n".join(map(text_at, lines)))))


def is_skipped(line: Line, ran: Collection[Line]) -> bool:
    """Judge a line by its innermost statement, because Python never reports a `def` or a closing bracket as run."""
    numbers = statement_extent(line)
    return bool(numbers) and not any(Line(line.file, number) in ran for number in numbers)


def statement_extent(line: Line) -> range:
    """Return the line numbers of the innermost statement that contains a line. There may be none."""
    statements = enclosing_statements(line)
    return _extent(statements[-1]) if statements else range(0)


def _extent(node: ast.stmt) -> range:
    return range(node.lineno, (node.end_lineno or node.lineno) + 1)


def enclosing_statements(line: Line) -> list[ast.stmt]:
    """Return the statements that contain a line, the outermost first."""
    return _statements_by_line("".join(linecache.getlines(line.file))).get(line.number, [])


@lru_cache(maxsize=16)
def _statements_by_line(source: str) -> dict[int, list[ast.stmt]]:
    statements: dict[int, list[ast.stmt]] = {}
    without_magics = re.sub(r"(?m)^[%!]", "#", source)
    for node in ast.walk(parse_executed(without_magics)):
        if isinstance(node, ast.stmt):
            first = min(each.lineno for each in (node, *getattr(node, "decorator_list", ())))
            for number in range(first, _extent(node).stop):
                statements.setdefault(number, []).append(node)
    return statements
