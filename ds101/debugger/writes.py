"""Find the variables that a line of the student's code reads or writes."""

import ast
from collections.abc import Iterable, Iterator

from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import enclosing_statements, statement_extent

MUTATORS = frozenset({
    "add", "append", "appendleft", "clear", "discard", "extend", "insert", "pop", "popitem", "popleft", "remove",
    "setdefault", "sort", "update",
})  # fmt: skip


def read_at(line: Line) -> set[str]:
    """Return the attributes of `self` whose earlier values a line uses."""
    nodes = list(_expressions_at(line))
    updated = [node.target for node in nodes if isinstance(node, ast.AugAssign)]
    return {name for node in nodes if (node in updated or not _is_target(node)) and (name := _own_attribute(node))}


def inputs_of(lines: Iterable[Line]) -> list[str]:
    """Return the attributes whose earlier values could affect what an execution of these lines did, in order.

    An attribute does not count if it is merely updated, as a counter is, or if it is replaced before it is read.
    """
    inputs: list[str] = []
    replaced: set[str] = set()
    for line in lines:
        for statement in enclosing_statements(line)[-1:]:
            whole = [Line(line.file, number) for number in statement_extent(line)]
            inputs += sorted(read_at(line) - _merely_updated(statement) - replaced)
            replaced |= {name for name in assigned_at(line) if not any(name in read_at(each) for each in whole)}
    return list(dict.fromkeys(inputs))


def _merely_updated(statement: ast.stmt) -> set[str]:
    """Return the attribute that receives the only result of a statement, if there is one."""
    target: ast.expr
    match statement:
        case ast.Assign(targets=[target]) | ast.AugAssign(target=target) | ast.Delete(targets=[target]):
            pass
        case ast.Expr(value=ast.Call(func=ast.Attribute(value=target, attr=method))) if method in MUTATORS:
            pass
        case _:
            return set()
    while isinstance(target, ast.Attribute | ast.Subscript | ast.Call):
        if name := _own_attribute(target):
            return {name}
        target = target.func if isinstance(target, ast.Call) else target.value
    return set()


def assigned_at(line: Line) -> set[str]:
    """Return the attributes of `self` to which a line assigns a whole new value."""
    return {name for node in _expressions_at(line) if _is_target(node) and (name := _own_attribute(node))}


def modified_at(line: Line) -> set[str]:
    """Return the attributes of `self` that a line assigns or modifies in place."""
    return assigned_at(line) | {name for node in _containers_at(line) if (name := _own_attribute(node))}


def modifies_in_place(line: Line, name: str) -> bool:
    """Return whether a line modifies the contents of a variable or of any object's attribute with this name."""
    return any(name in (getattr(node, "id", ""), getattr(node, "attr", "")) for node in _containers_at(line))


def _containers_at(line: Line) -> Iterator[ast.AST]:
    """Yield the objects whose contents a line changes. For `a.b[0].add(1)`, these are `a.b[0]`, `a.b` and `a`."""
    for node in _expressions_at(line):
        if isinstance(node, ast.AugAssign):
            yield node.target
        elif _is_target(node) or (isinstance(node, ast.Attribute) and node.attr in MUTATORS):
            inner = node
            while isinstance(inner, ast.Attribute | ast.Subscript):
                inner = inner.value
                yield inner


def _expressions_at(line: Line) -> Iterator[ast.AST]:
    for statement in enclosing_statements(line)[-1:]:
        yield from (node for node in ast.walk(statement) if getattr(node, "lineno", 0) == line.number)


def _is_target(node: ast.AST) -> bool:
    return isinstance(getattr(node, "ctx", None), ast.Store | ast.Del)


def _own_attribute(node: ast.AST) -> str:
    match node:
        case ast.Attribute(value=ast.Name(id="self")):
            return node.attr
    return ""
