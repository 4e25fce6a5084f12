"""The code of a chapter's classes, methods and functions, selected by name."""

import ast
from collections.abc import Iterable, Iterator
from itertools import takewhile

from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import PythonLexer, TextLexer

EXERCISE_MARK = "# your turn"


def listing(names: Iterable[str], cells: Iterable[str]) -> str:
    r"""Return the named definitions. Consecutive methods of a class share its first line.

    >>> print(listing(["Bank.pay"], ["class Bank(Node):\n    def start(self): ...\n    def pay(self): ..."]))
    class Bank(Node):
        def pay(self): ...

    Raises:
        LookupError: If no cell defines one of the names.
    """
    definitions = dict(definition for cell in cells for definition in _definitions(cell))
    pieces = []
    previous_class = ""
    for name in names:
        if name not in definitions:
            raise LookupError(f"The chapter defines no class, method or function named {name!r}.")
        class_name = name.rpartition(".")[0]
        code = definitions[name]
        if class_name and class_name != previous_class:
            header = next(line for line in definitions[class_name].split("\n") if line.startswith("class "))
            code = f"{header}\n{code}"
        pieces.append(code)
        previous_class = class_name
    return "\n\n".join(pieces)


def _definitions(cell: str) -> Iterator[tuple[str, str]]:
    try:
        statements = ast.parse(cell).body
    except SyntaxError:  # The cell uses IPython's syntax.
        return
    lines = cell.split("\n")
    for statement in statements:
        if isinstance(statement, ast.ClassDef | ast.FunctionDef):
            yield statement.name, _source_of(statement, lines)
        if isinstance(statement, ast.ClassDef):
            for method in statement.body:
                if isinstance(method, ast.FunctionDef):
                    yield f"{statement.name}.{method.name}", _source_of(method, lines)


def _source_of(definition: ast.ClassDef | ast.FunctionDef, lines: list[str]) -> str:
    """Return a definition with its decorators and its trailing comments, which the parser omits."""
    first = min(node.lineno for node in (definition, *definition.decorator_list))
    indentation = " " * (definition.col_offset + 1)
    comments = takewhile(lambda line: line.startswith(indentation), lines[definition.end_lineno :])
    return "\n".join([*lines[first - 1 : definition.end_lineno], *comments])


def highlighted(code: str, *, is_python: bool = True) -> str:
    """Render code as HTML, and mark the lines that an exercise leaves to the students."""
    marked = [number for number, line in enumerate(code.split("\n"), 1) if EXERCISE_MARK in line]
    lexer = PythonLexer() if is_python else TextLexer()
    return str(highlight(code, lexer, HtmlFormatter(cssclass="code", hl_lines=marked)))
