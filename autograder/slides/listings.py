"""The protocol code of a cell, divided into listings that are short enough to read from the back of a room."""

from __future__ import annotations

import ast
import re
import textwrap
from itertools import takewhile

from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import PythonLexer

MAX_LINES = 14
EXERCISE_MARK = "# your turn"
EXPERIMENT = re.compile(r"\b(Simulation|Cluster|LineServer|world|curve|yield)\b")


def protocol_listings(source: str) -> list[str]:
    """Return the cell's classes that have methods, and its functions except for those that run experiments."""
    try:
        statements = ast.parse(source).body
    except SyntaxError:  # The cell uses IPython's syntax.
        return []
    lines = source.split("\n")
    pieces = []
    for statement in statements:
        if not isinstance(statement, ast.ClassDef | ast.FunctionDef):
            continue
        comments = takewhile(lambda line: line.startswith(" "), lines[statement.end_lineno :])  # The parser omits them.
        code = "\n".join([*lines[statement.lineno - 1 : statement.end_lineno], *comments])
        if isinstance(statement, ast.ClassDef) and "def " in code:
            header, _, body = code.partition("\n")
            pieces += [f"{header}\n{part}" for part in _packed(body.split("\n\n"), MAX_LINES - 1)]
        elif isinstance(statement, ast.FunctionDef) and not EXPERIMENT.search(code):
            pieces.append(code)
    return _packed(pieces, MAX_LINES)


def answer_listings(fence: str) -> list[str]:
    """Return the code of a fenced Markdown block."""
    return _packed(textwrap.dedent("\n".join(fence.split("\n")[1:-1])).split("\n\n"), MAX_LINES)


def _packed(pieces: list[str], limit: int) -> list[str]:
    listings: list[str] = []
    for piece in pieces:
        if listings and (joined := f"{listings[-1]}\n\n{piece}").count("\n") < limit:
            listings[-1] = joined
        else:
            listings.append(piece)
    return listings


def listing_title(code: str) -> str:
    names = re.findall(r"(?m)^(?:class|def) (\w+)", code)
    return ", ".join(f"<code>{name}</code>" for name in list(dict.fromkeys(names))[:3])


def highlighted(code: str) -> str:
    marked = [number for number, line in enumerate(code.split("\n"), 1) if EXERCISE_MARK in line]
    return str(highlight(code, PythonLexer(), HtmlFormatter(cssclass="code", hl_lines=marked)))
