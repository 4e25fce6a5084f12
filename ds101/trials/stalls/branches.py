"""The conditions in the user's source code, and what their branches would do."""

import ast
import inspect
from collections.abc import Iterable, Iterator, Sequence
from types import FunctionType
from typing import NamedTuple

from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import enclosing_statements
from ds101.debugger.writes import modified_at
from ds101.model.student_state import is_own_code

SENDS = ("send", "broadcast")
SET_TIMER = "set_timer"
Branching = ast.If | ast.While | ast.For


class Effects(NamedTuple):
    """What some code can do, including the methods that it calls.

    Attributes:
        sends: Whether it can send a message.
        names: The functions and the node's methods that it calls, among which are the types of its messages.
        changes: Whether it can set a timer or change an attribute.
    """

    sends: bool
    names: frozenset[str]
    changes: bool


def condition_at(line: Line) -> Branching | None:
    """Return the `if`, `while` or `for` statement that begins on a line, if there is one."""
    for statement in enclosing_statements(line)[-1:]:
        if isinstance(statement, Branching) and statement.lineno == line.number:
            return statement
    return None


def subject_of(statement: Branching) -> ast.expr:
    """Return the expression that decides whether a statement's body runs."""
    return statement.iter if isinstance(statement, ast.For) else statement.test


def function_of(line: Line) -> Line | None:
    """Return the `def` line of the outermost function that contains a line."""
    functions = (statement for statement in enclosing_statements(line) if isinstance(statement, ast.FunctionDef))
    return next((Line(line.file, function.lineno) for function in functions), None)


def skipped_effects(line: Line, was_entered: bool, cls: type) -> Effects:
    """Return the effects of the code that a condition skipped, given whether its body ran and the node's class."""
    *outer, statement = enclosing_statements(line)
    assert isinstance(statement, Branching)
    skipped = list(statement.orelse if was_entered else statement.body)
    exit_statement = statement.body[-1]
    if was_entered and isinstance(exit_statement, ast.Return | ast.Continue | ast.Break):
        scopes = ast.FunctionDef if isinstance(exit_statement, ast.Return) else ast.For | ast.While
        scope = next((block for block in reversed(outer) if isinstance(block, scopes)), statement)
        later = (node for node in ast.walk(scope) if isinstance(node, ast.stmt))
        skipped += [node for node in later if node.lineno > (statement.end_lineno or 0)]
    return _effects(line.file, skipped, cls)


def _effects(file: str, statements: Sequence[ast.stmt], cls: type) -> Effects:
    names: set[str] = set()
    changes = False
    unread = [(file, statement) for statement in statements]
    while unread:
        file, statement = unread.pop()
        numbers = range(statement.lineno, (statement.end_lineno or statement.lineno) + 1)
        changes = changes or any(modified_at(Line(file, number)) for number in numbers)
        called = set(_called_names(statement)) - names
        names |= called
        unread += _definitions(cls, called)
    return Effects(not names.isdisjoint(SENDS), frozenset(names), changes or SET_TIMER in names)


def _called_names(statement: ast.stmt) -> Iterator[str]:
    for node in ast.walk(statement):
        match node:
            case ast.Call(func=ast.Name(id=name)):
                yield name
            case ast.Call(func=ast.Attribute(value=owner, attr=name)) if ast.unparse(owner) in ("self", "super()"):
                yield name


def _definitions(cls: type, names: Iterable[str]) -> Iterator[tuple[str, ast.stmt]]:
    """Yield the user's methods with these names in a class and its bases, each with its file."""
    for method in (vars(base).get(name) for name in names for base in cls.__mro__):
        if isinstance(method, FunctionType):
            method = inspect.unwrap(method)
            code = method.__code__
            if is_own_code(code.co_filename, method.__module__ or ""):
                for definition in enclosing_statements(Line(code.co_filename, code.co_firstlineno))[-1:]:
                    yield code.co_filename, definition
