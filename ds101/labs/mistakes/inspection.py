"""Inspect a node class for beginners' mistakes. The judge runs this module in the solution's sandbox."""

from __future__ import annotations

import ast
import importlib
import linecache
import sys
from collections.abc import Collection, Iterator, Mapping
from dataclasses import fields
from typing import Any

from ds101.labs.mistakes.finding import Finding, Symptom
from ds101.labs.mistakes.handlers import (
    misplaced_methods,
    missing_handlers,
    missing_overrides,
    misspelled_overrides,
    replaced_handlers,
)
from ds101.labs.mistakes.returns import returned_messages
from ds101.labs.mistakes.source import Function, Source, is_event, is_students
from ds101.model.node import Node
from ds101.model.source_location import SourceLocation, definition_of
from ds101.world.blocking import blocking_name


def findings_in(part: type[Node], lab: str, required: Collection[str] | None) -> list[Finding]:
    """Return the mistakes in a node class. A cause comes before the mistakes that can follow from it.

    Args:
        part: The student's class.
        lab: The lab's name.
        required: The names of the types that the class must handle, if the lab lists them.
    """
    source = Source(part, lab)
    return [
        *_redefined_types(source),
        *_stale_classes(source),
        *misplaced_methods(source),
        *misspelled_overrides(source),
        *missing_overrides(source),
        *replaced_handlers(source),
        *missing_handlers(source, required),
        *returned_messages(source),
        *_blocking_calls(source),
    ]


def findings_in_sandbox(
    part: type[Node], lab: str, required: Collection[str] | None, cells: Mapping[str, str]
) -> list[tuple[Any, ...]]:
    """Return the findings as built-in values. A sandbox has no notebook, so `cells` has the text of each file."""
    importlib.import_module(f"ds101.labs.{lab}")
    for file, text in cells.items():
        linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
    return [(finding.symptom.value, *finding[1:]) for finding in findings_in(part, lab, required)]


def blocking_call(function: str, location: SourceLocation | None, symptom: Symptom = Symptom.BLOCKED) -> Finding:
    """Return the finding for a call of `input` or of a function that sleeps."""
    if function == "input":
        problem = "input() waits for the keyboard, but a handler must return promptly."
        remedy = "Remove it. A node gets its input from messages, and it waits by setting a timer with self.set_timer."
    else:
        problem = f"{function}() does not belong in a handler, because the node can do nothing else until it returns."
        remedy = "To do something later, set a timer with `self.set_timer(timer, after=seconds)` and return."
    return Finding(symptom, problem, location, remedy)


def _blocking_calls(source: Source) -> Iterator[Finding]:
    for function in source.functions:
        for node in ast.walk(function.tree):
            if isinstance(node, ast.Call) and (name := _called_name(node.func, function)):
                yield blocking_call(name, function.at(node))


def _called_name(callee: ast.expr, function: Function) -> str:
    """Return the name of the blocking function that an expression refers to, or an empty string."""
    value = function.resolve(callee)
    if name := blocking_name(value):
        return name
    name = ast.unparse(callee)
    if name == "input" and value is None and name not in function.value.__code__.co_varnames:
        return name
    for node in ast.walk(function.tree):  # An import inside the function binds a local variable.
        if isinstance(node, ast.Import | ast.ImportFrom):
            prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            for alias in node.names:
                first, dot, rest = name.partition(".")
                full = f"{prefix}{alias.name}{dot}{rest}"
                if first == (alias.asname or alias.name) and full in ("time.sleep", "asyncio.sleep"):
                    return full
    return ""


def _redefined_types(source: Source) -> Iterator[Finding]:
    for event in filter(is_students, source.events):
        if given := source.given.get(event.__name__):
            # A faithful copy works as long as only the student's own nodes use the type.
            if [field.name for field in fields(event)] != [field.name for field in fields(given)]:
                symptom = Symptom.ANY
            else:
                symptom = Symptom.CLASH if event in source.part.__ds101_handlers__ else Symptom.UNRECOGNIZED
            yield _redefinition(source, event.__name__, symptom, definition_of(event))
    for function in source.functions:  # A dataclass or a named tuple may have taken the name of a message.
        for node in ast.walk(function.tree):
            match node:
                case ast.Call(ast.Name(name) as callee) if name in source.given and _is_plain(function.resolve(callee)):
                    yield _redefinition(source, name, Symptom.REJECTED, function.at(node))


def _is_plain(value: object) -> bool:
    return isinstance(value, type) and not is_event(value)


def _redefinition(source: Source, name: str, symptom: Symptom, location: SourceLocation | None) -> Finding:
    return Finding(
        symptom,
        f"Your code defines {name} again, but the lab already has a class of that name.",
        location,
        f"Delete your class, and import the lab's with `from ds101.labs.{source.lab} import {name}`.",
        name,
    )


def _stale_classes(source: Source) -> Iterator[Finding]:
    """Find base classes and handled types whose cells were run again after the cell of the class that uses them."""
    notebook = vars(sys.modules["__main__"])
    part = source.part

    def is_stale(cls: type) -> bool:
        latest = notebook.get(cls.__name__, cls)
        return cls.__module__ == "__main__" and isinstance(latest, type) and latest not in (cls, *part.__mro__)

    for base in filter(is_stale, source.classes[1:]):
        if base.__name__ != part.__name__:
            yield Finding(
                Symptom.STALE,
                f"{part.__name__} still inherits from an earlier version of {base.__name__}.",
                definition_of(part),
                f"Rerun the cells from {base.__name__} down to {part.__name__}, in order.",
            )
    for event in filter(is_stale, part.__ds101_handlers__):
        yield Finding(
            Symptom.CLASH,
            f"{part.__name__} still handles an earlier version of {event.__name__}.",
            definition_of(part),
            f"Rerun the cells from {event.__name__} down to {part.__name__}, in order.",
            event.__name__,
        )
