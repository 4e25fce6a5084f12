r"""The global names that a cell defines, even if it has a syntax error.

>>> list(definitions_in("LIMIT = 3\nclass Server(Node)\n    def start(self): ..."))
['LIMIT', 'Server']
>>> list(definitions_in("FIRST = LAST = 0"))
['FIRST', 'LAST']
"""

import ast
import re
import warnings
from collections.abc import Iterable, Iterator
from itertools import chain

from ds101.introspection.cell_syntax import parse_source

Definitions = dict[str, ast.stmt | None]  # The last statement that defines each name, or None in an invalid cell.
HEADER = re.compile(
    r"""
      ^[ \t]* (?:class|def) [ ]+ (\w+)\b (?!\(\s*(?:self|cls)\b)  # with any indentation, but not a method
    | ^(?!(?:if|elif|for|while|with|except|match)\b) (?:\w+[ ]+)? (\w+) (?:\(.*\))? :[ ]*$  # with a mistyped keyword
    | ^(\w+) [ ]* (?::[^=\n]+)? =(?!=)  # an assignment
    """,
    re.MULTILINE | re.VERBOSE,
)


def definitions_in(source: str) -> Definitions:
    """Return the classes, functions, variables and imports of a cell."""
    try:
        with warnings.catch_warnings(action="ignore"):  # Python warns when it runs the cell.
            statements, _ = parse_source(source, "cell", in_notebook=True)
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return dict.fromkeys(map("".join, HEADER.findall(source)))
    return dict(_bindings(statements))


def _bindings(nodes: Iterable[ast.AST]) -> Iterator[tuple[str, ast.stmt]]:
    for node in nodes:
        match node:
            case ast.ClassDef(name=name) | ast.FunctionDef(name=name) | ast.AsyncFunctionDef(name=name):
                yield name, node
            case ast.Import(names=aliases) | ast.ImportFrom(names=aliases):
                for alias in aliases:
                    yield alias.asname or alias.name, node
            case ast.TypeAlias(name=ast.Name(name)):
                yield name, node
            case ast.Assign() | ast.AnnAssign():
                targets = node.targets if isinstance(node, ast.Assign) else [node.target]
                for part in chain.from_iterable(map(ast.walk, targets)):
                    if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store):
                        yield part.id, node
            case ast.stmt():
                yield from _bindings(ast.iter_child_nodes(node))
