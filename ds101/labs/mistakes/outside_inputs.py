"""The notes that a solution uses the system clock, a generator other than `self.random`, or the keyboard.

The model checker's probes know which functions do that. They are looked up in the source here, because watching the
calls would alter the student's run, and would miss the lines that a failing run never reaches.
"""

import ast
import inspect
import linecache
import sys
import warnings
from collections.abc import Iterator, Mapping
from contextlib import suppress
from random import Random
from types import FunctionType
from typing import Any
from uuid import uuid8

from ds101.explorer.probes.readings import kind_of_input
from ds101.introspection.reading_flow import ParsedSource, callee_of, ends_in_logs, source_of
from ds101.introspection.shared_variables import Reach
from ds101.introspection.source_location import SourceLocation, cell_of, definition_of, format_location, link_to
from ds101.introspection.user_code import is_user_code
from ds101.labs.specification import Lab, Parts
from ds101.model.node import Node
from ds101.text import join_names

PROBLEMS = {
    "clock": "Your code reads the system clock, which does not follow simulated time.",
    "random": "Your code uses a random generator that the checks do not control.",
    "keyboard": "A breakpoint or a prompt for input does not work in a check, and it can make every property fail.",
}
REMEDIES = {
    "clock": (
        "Measure durations in seconds with the node's `self.now()`, and pass it to any helper. "
        "It differs between nodes, so it cannot order their events."
    ),
    "random": "Use the node's `self.random`, as in `self.random.uniform(a, b)` or `self.random.getrandbits(64)`.",
    "keyboard": "Remove that call. To step through a failing run, open the card's Debugger, or use `pdb=` in `check`.",
}
WITHOUT_NODE = "This code is not a node, so compute its result only from the values that it is given."
WITHOUT_DEBUGGER = "Remove that call. To step through this code, call it yourself, outside the check."
NO_PENALTY = "This note costs no points, but if a check fails, fix this first."
Scope = Mapping[str, Any]


def input_notes(lab: Lab, parts: Parts) -> tuple[str, ...]:
    """Return a note for each kind of outside input that reaches more than log lines."""
    is_simulated = any(prop.stages for prop in lab.properties)
    remedies: dict[str, dict[SourceLocation, str]] = {}
    for part in parts.values():
        is_node = isinstance(part, type) and issubclass(part, Node)
        # A solution can have any design, and only a note depends on this. Python warned when it compiled the code.
        with suppress(Exception), warnings.catch_warnings(action="ignore"):
            for kind, location in sorted(_uses(part)):
                if is_simulated or kind == "keyboard":
                    remedies.setdefault(kind, {}).setdefault(location, _remedy(kind, is_node=is_node))
    notes = []
    for kind, places in remedies.items():
        first, *others = places
        lines = [
            link_to(file, line) or f"line {line}" + ("" if file == first[0] else f" of {cell_of(file)}")
            for file, line, _ in others
        ]
        also = f" Change {join_names(lines)} too." if lines else ""
        penalty = "" if kind == "keyboard" else f" {NO_PENALTY}"
        notes.append(f"{PROBLEMS[kind]}\n  {format_location(first)}\n{places[first]}{also}{penalty}")
    return tuple(notes)


def _remedy(kind: str, *, is_node: bool) -> str:
    if is_node:
        return REMEDIES[kind]
    return WITHOUT_DEBUGGER if kind == "keyboard" else WITHOUT_NODE


def _uses(part: Any) -> Iterator[tuple[str, SourceLocation]]:
    trees = list(_trees(part))
    program = {node: source for _, source, tree, _ in trees for node in ast.walk(tree)}
    for file, source, tree, outer in trees:
        scope = {**outer, **dict(_local_names(tree))}
        for node in ast.walk(tree):
            function, parent = _resolve(node, scope), source.parents[node]
            call = parent if isinstance(parent, ast.Call) and parent.func is node else None
            if call and isinstance(tree, ast.FunctionDef) and _waits_for_keyboard(call, scope):
                yield "keyboard", _location(file, source, call)
            kind = kind_of_input(function, len(call.args) if call else 0)
            if not kind or (kind == "random" and _is_repeatable(function, parent, source)):
                continue
            if isinstance(node, ast.expr) and not ends_in_logs(node, program):
                yield kind, _location(file, source, node)


def _location(file: str, source: ParsedSource, node: ast.expr) -> SourceLocation:
    return file, node.lineno, getattr(source.function_of(node), "name", "<module>")


def _waits_for_keyboard(call: ast.Call, scope: Scope) -> bool:
    """Return whether a call starts a debugger or a prompt. A kernel replaces these functions, so their names decide."""
    match call.func:
        case ast.Name("breakpoint" | "input" as name):
            return name not in scope
        case ast.Name("set_trace") | ast.Attribute(ast.Name("pdb" | "ipdb"), "set_trace"):
            return True
    return False


def _is_repeatable(function: Any, use: ast.AST, source: ParsedSource) -> bool:
    """Return whether a generator is only named as a type, is seeded from `self.random`, or serves as a hash."""
    if function is uuid8 and isinstance(use, ast.Call) and len(use.args) + len(use.keywords) == 3:
        return True  # It draws only the blocks that are omitted.
    if function is not Random:
        calls = (node for node in ast.walk(source.function_of(use)) if isinstance(node, ast.Call))
        return any(callee_of(call) == "seed" and call.args for call in calls)
    if not isinstance(use, ast.Call):
        return not isinstance(use, ast.keyword)
    is_kept = any(isinstance(target, ast.Attribute) for target in getattr(source.parents[use], "targets", ()))
    return bool(use.args) and (not is_kept or "self.random" in ast.unparse(use))


def _trees(part: Any) -> Iterator[tuple[str, ParsedSource, ast.AST, Scope]]:
    """Yield the student's functions that a part can reach, and the assignments to their class and global variables."""
    reach = Reach(part)
    functions = [
        each for each in reach.values if type(each) is FunctionType and is_user_code(each.__code__.co_filename)
    ]
    functions = [each for each in functions if not str(each.__module__).startswith("ds101.")]
    classes = [each for each in reach.values if isinstance(each, type) and not each.__module__.startswith("ds101.")]
    scopes = {file: functions[0].__globals__ for file in map(_file_of, classes) if file}
    scopes |= {function.__code__.co_filename: function.__globals__ for function in functions}
    variables = {variable.name for variable in reach.variables}
    for file, scope in scopes.items():
        source = source_of(file)
        starts = {each.__code__.co_firstlineno for each in functions if each.__code__.co_filename == file}
        for node, parent in source.parents.items():
            match node, parent:
                case ast.FunctionDef(decorator_list=decorators, lineno=line), _:
                    is_reached = (decorators[0].lineno if decorators else line) in starts
                case ast.Assign() | ast.AnnAssign(), ast.ClassDef(name=name):
                    is_reached = any(cls.__name__ == name for cls in classes)
                case ast.Assign(targets=[ast.Name(name)]) | ast.AnnAssign(target=ast.Name(name)), ast.Module():
                    is_reached = f"the global `{name}`" in variables and not kind_of_input(scope.get(name), 0)
                case _:
                    is_reached = False
            if is_reached:
                yield file, source, node, scope


def _file_of(cls: type) -> str:
    """Return the file or cell of a class, or "". A dataclass does not record it, so the latest definition counts."""
    if place := definition_of(cls):
        return place[0]
    if not any(kind_of_input(field.default_factory, 0) for field in getattr(cls, "__dataclass_fields__", {}).values()):
        return ""
    files = filter(is_user_code, reversed(list(linecache.cache)))
    return next((file for file in files if f"class {cls.__name__}" in "".join(linecache.getlines(file))), "")


def _local_names(tree: ast.AST) -> Iterator[tuple[str, Any]]:
    """Yield the names that hide globals in a function. Only the value of an import is known."""
    if not isinstance(tree, ast.FunctionDef):
        return
    for node in ast.walk(tree):
        match node:
            case ast.arg(name) | ast.Name(name, ast.Store()):
                yield name, None
            case ast.Import(names):
                yield from ((each.asname or each.name, sys.modules.get(each.name)) for each in names)
            case ast.ImportFrom(str(module), names):
                yield from (
                    (each.asname or each.name, getattr(sys.modules.get(module), each.name, None)) for each in names
                )


def _resolve(node: ast.AST, scope: Scope) -> Any:
    match node:
        case ast.Name(name, ast.Load()):
            return scope.get(name)
        case ast.Attribute(parent, name):
            owner = _resolve(parent, scope)
            return getattr(owner, name, None) if inspect.ismodule(owner) or isinstance(owner, type | Random) else None
    return None
