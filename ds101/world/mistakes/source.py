"""The syntax trees of the student's code that a node class uses."""

import ast
import inspect
import linecache
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from types import FunctionType
from typing import Any

from ds101.introspection.bytecode import names_used_by
from ds101.introspection.cell_syntax import parse_executed
from ds101.introspection.code_transfer import walk
from ds101.introspection.source_location import SourceLocation, definition_of
from ds101.introspection.user_code import is_user_code
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, handler_for


@dataclass(frozen=True)
class Function:
    """One of the student's functions or methods, with its syntax tree and the class that defines it, if any."""

    value: FunctionType
    tree: ast.FunctionDef
    owner: type | None

    @property
    def name(self) -> str:
        return self.tree.name

    def at(self, node: ast.stmt | ast.expr) -> SourceLocation:
        """Return the location of a piece of this function."""
        return self.value.__code__.co_filename, node.lineno, self.name

    def is_local(self, name: str) -> bool:
        """Return whether a name is a parameter or a local variable."""
        return name in self.value.__code__.co_varnames or name in self.value.__code__.co_cellvars

    def resolve(self, expression: ast.expr) -> Any:
        """Return the value of a nonlocal name or of a module's attribute, or None for any other expression."""
        match expression:
            case ast.Name(name) if name in self.value.__code__.co_freevars:
                cell = (self.value.__closure__ or ())[self.value.__code__.co_freevars.index(name)]
                with suppress(ValueError):  # The cell may be empty.
                    return cell.cell_contents
            case ast.Name(name) if not self.is_local(name):
                return self.value.__globals__.get(name)
            case ast.Attribute(parent, name) if inspect.ismodule(module := self.resolve(parent)):
                return vars(module).get(name)
        return None


class Source:
    """The student's code behind one node class. Code without a source file has no trees, and yields no findings.

    Attributes:
        part: The node class.
        given: The message and timer types that the node may have to handle, such as a lab's, by name.
        classes: The student's classes among the part and its bases, with the part first.
        events: The message and timer types that the student's code uses.
        functions: The student's functions and methods.
        properties: The names of the properties in that code, whose use runs a function.
        used_names: Every name and string that those functions mention.
    """

    def __init__(self, part: type[Node], namespace: Mapping[str, Any]) -> None:
        self.part = part
        self.given = {name: value for name, value in namespace.items() if is_event(value) and value.__name__ == name}
        self.classes = [cls for cls in part.__mro__ if is_students(cls)]
        self._modules: dict[str, ast.Module] = {}
        # `walk` does not enter a class that can be imported, such as a puzzle's.
        methods = [each for cls in self.classes for each in vars(cls).values() if isinstance(each, FunctionType)]
        reached = [reference.value for reference in walk([part, *methods])]
        self.events = list(dict.fromkeys(filter(is_event, (*reached, *part.__ds101_handlers__))))
        own = [value for value in reached if isinstance(value, FunctionType) and _is_students_function(value)]
        self.functions = [function for value in own if (function := self._function(value))]
        bases = {base for cls in reached if isinstance(cls, type) for base in cls.__mro__}
        members = (item for base in bases for item in vars(base).items())
        self.properties = {name for name, member in members if isinstance(member, property | cached_property)}
        self.properties -= vars(Node).keys()
        self.used_names = {name for value in own for name in names_used_by(value.__code__)}
        constants = (node for each in self.functions for node in ast.walk(each.tree) if isinstance(node, ast.Constant))
        self.used_names |= {node.value for node in constants if isinstance(node.value, str)}

    def module(self, file: str) -> ast.Module:
        """Return the tree of a file or a cell, which is empty if its text is missing or is not plain Python."""
        if file not in self._modules:
            self._modules[file] = parse_executed("".join(linecache.getlines(file)))
        return self._modules[file]

    def methods(self) -> Iterator[Function]:
        """Yield the methods of the student's node classes, including those that a subclass overrides."""
        return (function for function in self.functions if function.owner is not None)

    def triggers_of(self, function: Function) -> tuple[str, ...]:
        """Return the names of the events whose handlers can reach a function, or "start". Calls are matched by name."""
        reaching = [_name_in_calls(function)]
        for callee in reaching:  # The list grows during the loop.
            reaching += {caller for caller, callees in self.calls if callee in callees}.difference(reaching)
        events = (*self.events, *self.given.values())  # A handler also receives the subclasses of its types.
        triggers = {event.__name__ for event in events if handler_for(self.part, event) in reaching}
        return tuple(sorted(triggers | {"start"}.intersection(reaching)))

    @cached_property
    def calls(self) -> list[tuple[str, set[str]]]:
        """The name of each function, with those that it may call. A given base class may call the student's methods."""
        calls = []
        for function in self.functions:
            callees = (node.func for node in ast.walk(function.tree) if isinstance(node, ast.Call))
            names = {ast.unparse(callee).rpartition(".")[2] for callee in callees}
            calls.append((_name_in_calls(function), names | (self.properties & names_used_by(function.value.__code__))))
        for base in self.part.__mro__:
            if base is not Node and not is_students(base):
                methods = ((name, each) for name, each in vars(base).items() if isinstance(each, FunctionType))
                calls += [(name, names_used_by(method.__code__)) for name, method in methods]
        return calls

    def _function(self, value: FunctionType) -> Function | None:
        code = value.__code__
        for node in ast.walk(self.module(code.co_filename)):
            if not isinstance(node, ast.FunctionDef) or node.name != code.co_name:
                continue
            if code.co_firstlineno == min([node.lineno, *(decorator.lineno for decorator in node.decorator_list)]):
                owner = next((cls for cls in self.classes if vars(cls).get(code.co_name) is value), None)
                return Function(value, node, owner)
        return None


def _name_in_calls(function: Function) -> str:
    """Return the name by which a function is called. A node's constructor counts as part of its `start`."""
    if function.name not in ("__init__", "__post_init__"):
        return function.name
    return "start" if function.owner else function.value.__qualname__.split(".")[-2]


def is_event(value: Any) -> bool:
    """Return whether a value is a message or timer type."""
    return isinstance(value, type) and issubclass(value, Message | Timer) and value not in (Message, Timer)


def is_students(cls: type) -> bool:
    """Return whether the student wrote a class. An instructor's own lab is user code too, but it is in `ds101.labs`."""
    return definition_of(cls) is not None and not cls.__module__.startswith("ds101.")


def _is_students_function(function: FunctionType) -> bool:
    return is_user_code(function.__code__.co_filename) and not str(function.__module__).startswith("ds101.")
