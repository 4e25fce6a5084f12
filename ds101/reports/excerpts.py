"""Cut a few lines out of the student's code."""

import ast
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import groupby
from textwrap import dedent
from types import FunctionType

from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import class_at, enclosing_statements, function_at, is_skipped, text_at
from ds101.introspection.source_location import cell_of, link_to
from ds101.labs.specification import Parts
from ds101.model.student_state import is_own_code
from ds101.reports.code_line import CodeLine


def is_leftover(line: Line) -> bool:
    """Return whether an unconditional `raise NotYet` is beside written code. A stub may already call a helper."""
    match enclosing_statements(line):
        case [*_, ast.FunctionDef(body=body), ast.Raise()]:
            acts = any(re.match(r"self\.(send|broadcast|\w+_timer|\w+[.[].*)\(", ast.unparse(each)) for each in body)
            return acts or not all(isinstance(each, ast.Expr | ast.Raise) for each in body)
    return False


def leftover_named_in(message: str, parts: Parts) -> Line | None:
    """Return the leftover `raise NotYet` of the function that a message names, if it has one."""
    names = re.findall(r"\w+(?:\.\w+)*", message)
    lines = (line for name, first in definitions(parts).items() if name in names for line in function_at(first))
    return next((line for line in lines if "raise NotYet" in text_at(line) and is_leftover(line)), None)


def listing(
    lines: Sequence[Line], facts: Mapping[Line, str], marked: Line | None, ran: Collection[Line] = ()
) -> Iterator[CodeLine]:
    """Yield numbered lines and ellipses. A line with a fact is `marked` or an origin. Without `ran`, none is gray."""
    dedented = _dedented(lines)
    for previous, line, text in zip([*lines[:1], *lines], lines, dedented, strict=False):
        if previous.file != line.file:
            yield CodeLine(None, f"… {link_to(*line) or cell_of(line.file)}")
        fact = facts.get(line, "")
        is_marked = bool(fact) and line == marked
        is_origin = bool(fact) and not is_marked
        was_skipped = bool(ran) and not fact and is_skipped(line, ran)
        yield CodeLine(line.number, text, is_marked, was_skipped, is_origin, fact, link_to(*line))
        following = [other for other in function_at(line) if other > line]
        if following and following[0] not in lines:
            yield CodeLine(None, "…")


def _dedented(lines: Sequence[Line]) -> Iterator[str]:
    """Dedent the lines of each class separately, so that a method never seems to be inside a function above it."""
    for _, group in groupby(lines, class_at):
        yield from dedent("\n".join(map(text_at, group))).split("\n")


def definitions(parts: Parts) -> dict[str, Line]:
    """Return the `def` line of the student's functions, their helpers and methods, by their qualified names."""
    members = [
        member for part in parts.values() for base in getattr(part, "__mro__", ()) for member in vars(base).values()
    ]
    functions = [part for part in parts.values() if isinstance(part, FunctionType)]
    helpers = [function.__globals__.get(name) for function in functions for name in function.__code__.co_names]
    lines = {}
    for function in (*functions, *helpers, *members):
        if isinstance(function, FunctionType) and is_own_code(function.__code__.co_filename, function.__module__ or ""):
            code = function.__code__
            for line in function_at(Line(code.co_filename, code.co_firstlineno))[:1]:
                lines[code.co_qualname.split("<locals>.")[-1]] = line
    return lines
