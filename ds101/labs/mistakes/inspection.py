"""Inspect a lab's node for beginners' mistakes. The judge runs this module in the solution's sandbox."""

import ast
import importlib
import linecache
import sys
from collections.abc import Collection, Iterator, Mapping
from dataclasses import fields
from typing import Any

from ds101.introspection.source_location import SourceLocation, definition_of
from ds101.model.messages import IF_DIFFERENT
from ds101.model.node import Node
from ds101.world.mistakes import inspection
from ds101.world.mistakes.finding import Finding, Symptom
from ds101.world.mistakes.source import Source, is_event, is_students


def findings_in(part: type[Node], lab: str, required: Collection[str] | None) -> list[Finding]:
    """Return the mistakes in a node class. A cause comes before the mistakes that can follow from it.

    Args:
        part: The student's class.
        lab: The lab's name.
        required: The names of the types that the class must handle, if the lab lists them.
    """
    source = Source(part, getattr(sys.modules.get(f"ds101.labs.{lab}"), "__dict__", {}))
    return [*_redefined_types(source, lab), *inspection.findings_in(source, required)]


def findings_in_sandbox(
    part: type[Node], lab: str, required: Collection[str] | None, cells: Mapping[str, str]
) -> list[tuple[Any, ...]]:
    """Return the findings as built-in values. A sandbox has no notebook, so `cells` has the text of each file."""
    importlib.import_module(f"ds101.labs.{lab}")
    for file, text in cells.items():
        linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
    return [(finding.symptom.value, *finding[1:]) for finding in findings_in(part, lab, required)]


def _redefined_types(source: Source, lab: str) -> Iterator[Finding]:
    for event in filter(is_students, source.events):
        if given := source.given.get(event.__name__):
            # A faithful copy works as long as only the student's own nodes use the type.
            if [field.name for field in fields(event)] != [field.name for field in fields(given)]:
                symptom = Symptom.ANY
            else:
                symptom = Symptom.CLASH if event in source.part.__ds101_handlers__ else Symptom.UNRECOGNIZED
            yield _redefinition(lab, event.__name__, symptom, definition_of(event))
    for function in source.functions:  # A dataclass or a named tuple may have taken the name of a message.
        for node in ast.walk(function.tree):
            match node:
                case ast.Call(ast.Name(name) as callee) if name in source.given and _is_plain(function.resolve(callee)):
                    yield _redefinition(lab, name, Symptom.REJECTED, function.at(node))


def _is_plain(value: object) -> bool:
    return isinstance(value, type) and not is_event(value)


def _redefinition(lab: str, name: str, symptom: Symptom, location: SourceLocation | None) -> Finding:
    return Finding(
        symptom,
        f"Your code defines {name} again, but the lab already has a class of that name.",
        location,
        f"Delete your class, and import the lab's with `from ds101.labs.{lab} import {name}`. {IF_DIFFERENT}",
        name,
    )
