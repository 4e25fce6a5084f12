"""What the code of an ordinary test says about the meaning of its outputs."""

import ast
import builtins
import re
from collections.abc import Iterator
from dataclasses import dataclass

lazy from IPython.core.inputtransformer2 import TransformerManager

RUNNER = re.compile(r"\b(?:doctest|unittest|i?pytest)\b")
ASSERTING_CALL = re.compile(r"(?:.*\.)?(?:assert\w*|raises|ok_|eq_)")
# For these numbers, 0 means success, whereas a score of 0 means failure.
FAILURE_COUNT = re.compile(
    r"(?:os\.system|subprocess\.(?:check_)?call|int\(pytest\.main)\(.*\)"
    r"|[^ ]*(?:\(.*\))?\.(?:returncode|failed)"
    r"|len\([\w.]+\.(?:failures|errors)\)"
    r"|_exit_code"
)


@dataclass(frozen=True)
class CellCode:
    """The facts about a test's code that its score depends on.

    Attributes:
        uses_runner: It names doctest, unittest or pytest.
        asserts: It makes an assertion of its own, outside any function or class.
        ends_with_assertion: Its last statement makes one.
        only_shows_value: It ends with a literal, or with something that one of its assertions has tested.
        ends_with_failure_count: It ends with an exit status or a number of failures.
    """

    uses_runner: bool = False
    asserts: bool = False
    ends_with_assertion: bool = False
    only_shows_value: bool = False
    ends_with_failure_count: bool = False


def examine(source: str) -> CellCode:
    r"""Return the facts about the code of a test, which may use IPython's magics.

    >>> [examine(f"assert table.size == 3\n{end}").only_shows_value for end in ("table.head()", "grade(table)")]
    [True, False]
    """
    uses_runner = bool(RUNNER.search(source))
    try:
        *earlier, last = ast.parse(TransformerManager().transform_cell(source)).body
    except SyntaxError, ValueError:  # The cell is invalid or empty.
        return CellCode(uses_runner)
    assertions = [assertion for statement in earlier for assertion in _assertions(statement)]
    tested = {node.id for assertion in assertions for node in ast.walk(assertion) if isinstance(node, ast.Name)}
    tested -= vars(builtins).keys()
    ends_with_assertion = any(_assertions(last))
    value = last.value if isinstance(last, ast.Expr) else None
    return CellCode(
        uses_runner,
        asserts=ends_with_assertion or bool(assertions),
        ends_with_assertion=ends_with_assertion,
        only_shows_value=ends_with_assertion or isinstance(value, ast.Constant) or _subject(value) in tested,
        ends_with_failure_count=value is not None and bool(FAILURE_COUNT.fullmatch(ast.unparse(value))),
    )


def _assertions(node: ast.AST) -> Iterator[ast.AST]:
    match node:
        case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.ClassDef():
            return
        case ast.Assert() | ast.Raise():
            yield node
        case ast.Call(func=function) if ASSERTING_CALL.fullmatch(ast.unparse(function)):
            yield node
        case _:
            for child in ast.iter_child_nodes(node):
                yield from _assertions(child)


def _subject(value: ast.expr | None) -> str:
    """Return the name with which an expression such as `table.head()[0]` starts, or "" for any other expression."""
    match value:
        case ast.Name(id=name):
            return name
        case ast.Attribute(value=inner) | ast.Subscript(value=inner) | ast.Call(func=inner):
            return _subject(inner)
    return ""
