"""Inspect a node class for beginners' mistakes."""

import ast
import sys
from collections.abc import Collection, Iterator
from math import isfinite

from ds101.introspection.source_location import SourceLocation, definition_of, redefinition_advice
from ds101.world.blocking import blocking_name
from ds101.world.mistakes.finding import Finding, Symptom
from ds101.world.mistakes.handlers import (
    hidden_methods,
    misplaced_methods,
    missing_handlers,
    missing_overrides,
    misspelled_overrides,
    replaced_handlers,
)
from ds101.world.mistakes.returns import returned_messages
from ds101.world.mistakes.source import Function, Source
from ds101.world.mistakes.statements import ineffective_statements


def findings_in(source: Source, required: Collection[str] | None = None) -> list[Finding]:
    """Return the mistakes in a node's code. A cause comes before the mistakes that can follow from it.

    Args:
        source: The node's code.
        required: The names of the types that the class must handle, if a lab lists them.
    """
    findings = [
        *_stale_classes(source),
        *misplaced_methods(source),
        *misspelled_overrides(source),
        *missing_overrides(source),
        *replaced_handlers(source),
        *hidden_methods(source),
        *missing_handlers(source, required),
        *returned_messages(source),
        *ineffective_statements(source),
        *_blocking_calls(source),
    ]
    return sorted(findings, key=lambda finding: finding.symptom is Symptom.NONE)


def blocking_call(function: str, location: SourceLocation | None, symptom: Symptom = Symptom.BLOCKED) -> Finding:
    """Return the finding for a call of `input` or of a function that sleeps."""
    if function == "input":
        problem = "input() waits for the keyboard, but a handler must return promptly."
        remedy = "Remove it. A node gets its input from messages, and it waits by setting a timer with self.set_timer."
    else:
        problem = f"{function}() does not belong in a handler, because the node can do nothing else until it returns."
        remedy = "Instead, set a timer with `self.set_timer(timer, after=seconds)`, and do the rest in its handler."
    return Finding(symptom, problem, location, remedy)


def _blocking_calls(source: Source) -> Iterator[Finding]:
    for function in source.functions:
        for node in ast.walk(function.tree):
            if isinstance(node, ast.Call) and (name := _called_name(node.func, function)):
                finding = blocking_call(name, function.at(node))
                yield finding._replace(triggers=source.triggers_of(function), seconds=_duration(node, function))


def _duration(sleep: ast.Call, function: Function) -> float:
    """Return the seconds that a call sleeps, or 0 if they are not a constant or a loop may repeat the call."""
    loops = (node for node in ast.walk(function.tree) if isinstance(node, ast.While | ast.For))
    if not sleep.args or any(sleep in ast.walk(loop) for loop in loops):
        return 0.0
    seconds = sleep.args[0].value if isinstance(sleep.args[0], ast.Constant) else function.resolve(sleep.args[0])
    return float(seconds) if isinstance(seconds, int | float) and isfinite(seconds) else 0.0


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
                redefinition_advice(base, part),
            )
    for event in filter(is_stale, part.__ds101_handlers__):
        yield Finding(
            Symptom.CLASH,
            f"{part.__name__} still handles an earlier version of {event.__name__}.",
            definition_of(part),
            redefinition_advice(event, part),
            event.__name__,
        )
