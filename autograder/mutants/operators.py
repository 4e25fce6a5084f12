"""The mutation operators, each of which makes one small change to a correct solution.

>>> source = "def add(a, b):\\n    return a + b"
>>> for change, changed in changes(source):
...     print(change, "|", changed.splitlines()[1].strip())
add: without `return a + b` | pass
add: `a - b` for `a + b` | return a - b

The operators delete a statement, delay a storage write, change a comparison, swap `and` and `or`, drop a `not`, add one
to a number, swap `+` and `-`, omit one recipient of a broadcast, and empty or swap the fields of a message. They also
drop an operand of `and` or `or`, and flip a Boolean constant. In a notebook's source, they change only solution cells.
"""

import ast
import functools
import re
from collections import Counter
from collections.abc import Container, Iterator
from itertools import pairwise
from typing import Any

from autograder.mutants import designs

MAX_SHOWN = 80  # The number of characters of code in the name of a change.
COMPARISONS: dict[type[ast.cmpop], type[ast.cmpop]] = {
    ast.Lt: ast.LtE, ast.LtE: ast.Lt, ast.Gt: ast.GtE, ast.GtE: ast.Gt, ast.Eq: ast.NotEq, ast.NotEq: ast.Eq,
    ast.In: ast.NotIn, ast.NotIn: ast.In, ast.Is: ast.IsNot, ast.IsNot: ast.Is,
}  # fmt: skip
SWAPPED: dict[type[ast.operator], type[ast.operator]] = {ast.Add: ast.Sub, ast.Sub: ast.Add}
NOT_MUTATED = (ast.Raise, ast.JoinedStr, ast.Assert)  # These affect only error messages and type checking.
NOT_RUN = {"annotation", "returns", "decorator_list", "type_comment"}
EMPTY_VALUE = "type({})()"  # The empty value of the same type.
CELL_MARKERS = ("# %%", "#%%")
SOLUTION_METADATA = re.compile(r'"solution"\s*:\s*true')


@functools.cache
def changes_of(lab: str, solution: str) -> tuple[str, ...]:
    """Return the names of the possible changes to a correct solution."""
    return tuple(name for name, _ in _mutated_trees(designs(lab)[solution]))


def changed_source(lab: str, solution: str, change: str) -> str:
    """Return the source of a correct solution with the change that has this name."""
    for name, tree in _mutated_trees(designs(lab)[solution]):
        if name == change:
            return ast.unparse(tree)
    raise KeyError(change)


def changes(source: str) -> Iterator[tuple[str, str]]:
    """Yield the name of each possible change and the mutated source, in a deterministic order."""
    return ((name, ast.unparse(tree)) for name, tree in _mutated_trees(source))


def _mutated_trees(source: str) -> Iterator[tuple[str, ast.AST]]:
    """Yield the name of each change, with a tree that has this change until the next one is requested."""
    tree, seen = ast.parse(source), Counter[str]()
    solution_lines = _solution_lines(source)
    for where, function in _functions(tree, ""):
        if function.lineno not in solution_lines:
            continue
        for description in _in_place(function):
            name = f"{where}: {description}"
            seen[name] += 1
            yield name if seen[name] == 1 else f"{name} ({seen[name]})", tree


def _solution_lines(source: str) -> Container[int]:
    """Return the numbers of the lines in solution cells, or of all lines if the source has no such cell.

    Students do not write the other cells, such as a lab's experiments, so no check could catch a change to them.
    """
    lines = source.split("\n")
    numbers = set()
    in_solution = False
    for number, line in enumerate(lines, start=1):
        if line.startswith(CELL_MARKERS):
            in_solution = SOLUTION_METADATA.search(line) is not None
        elif in_solution:
            numbers.add(number)
    return numbers or range(1, len(lines) + 1)


def _functions(node: ast.AST, inside: str) -> Iterator[tuple[str, ast.FunctionDef]]:
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.FunctionDef | ast.ClassDef):
            name = f"{inside}{child.name}"
            if isinstance(child, ast.FunctionDef):
                yield name, child
            else:
                yield from _functions(child, f"{name}.")


def _in_place(node: ast.AST) -> Iterator[str]:
    """Apply each change to the tree in turn, yield its description, and undo it."""
    if isinstance(node, NOT_MUTATED):
        return
    for field, value in ast.iter_fields(node):
        if field in NOT_RUN:
            continue
        if isinstance(value, ast.expr):
            for changed in _other_expressions(value):
                setattr(node, field, changed)
                yield _describe(changed, value)
            setattr(node, field, value)
            yield from _in_place(value)
        elif isinstance(value, list):
            for index, item in enumerate(list(value)):
                yield from _in_list(value, index, item)


def _in_list(items: list[Any], index: int, item: Any) -> Iterator[str]:
    if isinstance(item, ast.stmt):
        yield from _other_statements(items, index, item)
    elif isinstance(item, ast.expr):
        for changed in _other_expressions(item):
            items[index] = changed
            yield _describe(changed, item)
        items[index] = item
    if isinstance(item, ast.AST):
        yield from _in_place(item)


def _other_statements(block: list[ast.stmt], index: int, statement: ast.stmt) -> Iterator[str]:
    """Delete a statement, delay it if it is a storage write, or omit one recipient if it is a broadcast."""
    if isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant):  # a docstring
        return
    if isinstance(statement, (ast.Pass, *NOT_MUTATED)) or _declares(statement):
        return
    block[index] = ast.Pass()
    yield f"without `{_shown(statement)}`"
    block[index] = statement
    if _stores(statement) and index + 1 < len(block):
        block[index : index + 2] = block[index + 1], statement
        yield f"`{_shown(statement)}` one step later"
        block[index : index + 2] = statement, block[index]
    if message := _broadcast(statement):
        block[index] = ast.parse(f"for peer in self.peers[1:]: self.send(peer, {ast.unparse(message)})").body[0]
        yield f"`{_shown(statement)}` to one node fewer"
        block[index] = statement


def _other_expressions(value: ast.expr) -> Iterator[ast.expr]:
    match value:
        case ast.Compare(left, [first, *more], others) if type(first) in COMPARISONS:
            yield ast.Compare(left, [COMPARISONS[type(first)](), *more], others)
        case ast.BoolOp(operator, values):
            yield ast.BoolOp(ast.Or() if isinstance(operator, ast.And) else ast.And(), values)
            for index in range(len(values)):
                rest = [*values[:index], *values[index + 1 :]]
                yield rest[0] if len(rest) == 1 else ast.BoolOp(operator, rest)
        case ast.UnaryOp(ast.Not(), operand):
            yield operand
        case ast.BinOp(left, operator, right) if type(operator) in SWAPPED and not isinstance(right, ast.Tuple):
            yield ast.BinOp(left, SWAPPED[type(operator)](), right)
        case ast.Constant(bool() as truth):
            yield ast.Constant(not truth)
        case ast.Constant(int() | float() as number):
            yield ast.Constant(number + 1)
        case ast.Call(ast.Name(name), arguments, []) if name[0].isupper():
            yield from _other_messages(value, arguments)


def _other_messages(call: ast.Call, fields: list[ast.expr]) -> Iterator[ast.expr]:
    for index, field in enumerate(fields):
        if isinstance(field, ast.Starred):
            continue
        empty = ast.parse(EMPTY_VALUE.format(ast.unparse(field)), mode="eval").body
        yield ast.Call(call.func, [*fields[:index], empty, *fields[index + 1 :]], [])
    for index, (left, right) in enumerate(pairwise(fields)):
        yield ast.Call(call.func, [*fields[:index], right, left, *fields[index + 2 :]], [])


def _declares(statement: ast.stmt) -> bool:
    match statement:
        case ast.FunctionDef() | ast.ClassDef() | ast.AnnAssign(value=None):
            return True
    return False


def _stores(statement: ast.stmt) -> bool:
    """Return whether a statement assigns to a storage key."""
    return any("storage" in ast.unparse(target) for target in getattr(statement, "targets", ()))


def _broadcast(statement: ast.stmt) -> ast.expr | None:
    match statement:
        case ast.Expr(ast.Call(ast.Attribute(ast.Name("self"), "broadcast"), [message])):
            return message
    return None


def _describe(changed: ast.expr, value: ast.expr) -> str:
    return f"`{_shown(changed)}` for `{_shown(value)}`"


def _shown(node: ast.AST) -> str:
    first, *more = ast.unparse(node).splitlines()
    text = f"{first} ..." if more else first
    return text if len(text) <= MAX_SHOWN else f"{text[:MAX_SHOWN]}..."
