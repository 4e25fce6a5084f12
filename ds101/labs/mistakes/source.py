"""The syntax trees of the student's code that a node class uses."""

from __future__ import annotations

import ast
import inspect
import linecache
import sys
import warnings
from collections.abc import Iterator
from dataclasses import dataclass
from types import FunctionType
from typing import Any

from ds101.model.code_transfer import names_used_by, walk
from ds101.model.messages import Message, Timer
from ds101.model.node import Node
from ds101.model.source_location import SourceLocation, definition_of, is_user_code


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

    def resolve(self, expression: ast.expr) -> Any:
        """Return the value of a global name or of a module's attribute, or None for any other expression."""
        match expression:
            case ast.Name(name) if name not in self.value.__code__.co_varnames:
                return self.value.__globals__.get(name)
            case ast.Attribute(parent, name) if inspect.ismodule(module := self.resolve(parent)):
                return vars(module).get(name)
        return None


class Source:
    """The student's code behind one node class. Code without a source file has no trees, and yields no findings.

    Attributes:
        part: The node class.
        lab: The name of the lab.
        given: The message and timer types that the lab exports, by name.
        classes: The student's classes among the part and its bases, with the part first.
        events: The message and timer types that the student's code uses.
        functions: The student's functions and methods.
        used_names: Every name and string that those functions mention.
    """

    def __init__(self, part: type[Node], lab: str) -> None:
        self.part = part
        self.lab = lab
        exported = getattr(sys.modules.get(f"ds101.labs.{lab}"), "__dict__", {})
        self.given = {name: value for name, value in exported.items() if is_event(value) and value.__name__ == name}
        self.classes = [cls for cls in part.__mro__ if is_students(cls)]
        self._modules: dict[str, ast.Module] = {}
        reached = [reference.value for reference in walk(part)]
        self.events = list(dict.fromkeys(filter(is_event, (*reached, *part.__ds101_handlers__))))
        own = [value for value in reached if isinstance(value, FunctionType) and _is_students_function(value)]
        self.functions = [function for value in own if (function := self._function(value))]
        self.used_names = {name for value in own for name in names_used_by(value.__code__)}
        constants = (node for each in self.functions for node in ast.walk(each.tree) if isinstance(node, ast.Constant))
        self.used_names |= {node.value for node in constants if isinstance(node.value, str)}

    def module(self, file: str) -> ast.Module:
        """Return the tree of a file or a cell, which is empty if its text is missing or is not plain Python."""
        if file not in self._modules:
            try:
                with warnings.catch_warnings(action="ignore"):  # Python warned when it first compiled the code.
                    self._modules[file] = ast.parse("".join(linecache.getlines(file)))
            except (SyntaxError, ValueError):
                self._modules[file] = ast.Module([], [])
        return self._modules[file]

    def methods(self) -> Iterator[Function]:
        """Yield the methods of the student's node classes, including those that a subclass overrides."""
        return (function for function in self.functions if function.owner is not None)

    def _function(self, value: FunctionType) -> Function | None:
        code = value.__code__
        for node in ast.walk(self.module(code.co_filename)):
            is_namesake = isinstance(node, ast.FunctionDef) and node.name == code.co_name
            if is_namesake and code.co_firstlineno == (*node.decorator_list, node)[0].lineno:  # type: ignore[attr-defined]
                owner = next((cls for cls in self.classes if vars(cls).get(code.co_name) is value), None)
                return Function(value, node, owner)  # type: ignore[arg-type]
        return None


def is_event(value: Any) -> bool:
    """Return whether a value is a message or timer type."""
    return isinstance(value, type) and issubclass(value, Message | Timer) and value not in (Message, Timer)


def is_students(cls: type) -> bool:
    """Return whether the student wrote a class. An instructor's own lab is user code too, but it is in `ds101.labs`."""
    return definition_of(cls) is not None and not cls.__module__.startswith("ds101.")


def _is_students_function(function: FunctionType) -> bool:
    return is_user_code(function.__code__.co_filename) and not str(function.__module__).startswith("ds101.")
