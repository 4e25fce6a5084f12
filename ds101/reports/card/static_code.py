"""The code that a card shows if no event was recorded: an error, a stub, or the functions that the failure is about."""

import linecache
import re
from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import replace

from ds101.checks.result import CheckResult
from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import class_at, function_at, text_at, window
from ds101.debugger.writes import assigned_at
from ds101.introspection.source_location import cell_of
from ds101.labs.specification import Parts
from ds101.labs.stages.crash_results import BOUNDED_DATA, MESSAGE_LIMIT, NO_FLOOD
from ds101.reports.card.focus import KEPT_VALUE, fault_of, faulty_line
from ds101.reports.card.marks import handler_mark, marks_at
from ds101.reports.card.model import Excerpt, MarkKind
from ds101.reports.card.relevance import MAX_HANDLER_LINES, most_related
from ds101.reports.excerpts import definitions, is_leftover, listing
from ds101.trace import Trace

YOUR_CODE = "Your code"
MAX_PLAIN_LINES = 30  # Further functions are added only up to this length.


def static_code(result: CheckResult, parts: Parts) -> Excerpt | None:
    """Return the excerpt for a failure, or None if the source code is unknown."""
    if result.to_do:
        return _stub(result, parts)
    if line := faulty_line(result):
        lines = _around_error(line, parts)
        if fault_of(result) == KEPT_VALUE:
            lines = list(dict.fromkeys(lines + _builders(result.evidence.message, line.file)))
        return _excerpt(lines, line, fault_of(result), "error")
    if result.trace is None:
        return _called_functions(result, parts) if parts else None
    functions = definitions(parts).values()
    if result.rule in (NO_FLOOD, BOUNDED_DATA) and (code := _excerpt(_busiest(result.trace, functions))):
        return replace(code, reason="This handler ran most often.")
    if result.rule == MESSAGE_LIMIT and (code := _excerpt(_busiest(result.trace, functions, ("fire",)))):
        return replace(code, reason="This timer fired most often.")
    code = _excerpt(most_related(functions, " ".join((problem_of(result), *result.steps[-1:]))))
    return code and replace(code, guess="This function is only a guess, because the run was not recorded.")


def problem_of(result: CheckResult) -> str:
    """Return what happened, the rule that it broke, and the hint."""
    return f"{result.headline} {result.first_line} {result.hint}"


def task_of(parts: Parts) -> str:
    """Return the name of the task's own part, which comes last."""
    return next(reversed(list(parts)), "")


def _excerpt(
    lines: Sequence[Line], marked: Line | None = None, fact: str = "", kind: MarkKind = "marked"
) -> Excerpt | None:
    if not any(map(text_at, lines)):
        return None
    facts = {marked: fact} if marked else {}
    marks = marks_at(facts, kind, fact) + handler_mark(marked or lines[0])
    return Excerpt(YOUR_CODE, cell_of(lines[0].file), tuple(listing(lines, facts, marked)), marks=marks)


def _stub(result: CheckResult, parts: Parts) -> Excerpt | None:
    functions = definitions(parts)
    names = [name for name in re.findall(r"\w+(?:\.\w+)*", result.headline) if name in functions]
    lines = function_at(functions[names[0]], with_docstring=True) if names else []
    stubs = [line for line in lines if text_at(line).lstrip().startswith("raise NotYet")]
    code = _excerpt(lines, stubs[-1] if stubs else None, "raises `NotYet`")
    return code and replace(code, is_leftover=any(map(is_leftover, stubs)))


def _around_error(line: Line, parts: Parts) -> list[Line]:
    lines = window(line, MAX_HANDLER_LINES)
    task = definitions(parts).get(task_of(parts))
    if task and task not in lines and text_at(line).lstrip().startswith("raise "):
        return [*window(line, 3), *function_at(task)]  # The task's function may have had to catch the exception.
    return lines


def _builders(message: str, file: str) -> list[Line]:
    """Return the code that assigns the inner attributes on the path to an uncopyable value."""
    inner = re.findall(r"\.(\w+)", message.partition(" holds ")[0])[1:]
    lines = (Line(file, number) for number, _ in enumerate(linecache.getlines(file), 1))
    return [near for line in lines if assigned_at(line).intersection(inner) for near in window(line, 3)]


def _called_functions(result: CheckResult, parts: Parts) -> Excerpt | None:
    """Return the function that was called last, and as many of the task's other functions as fit."""
    part = task_of(parts)
    calls = re.findall(r"(\w+)\(", " ".join(result.steps) or result.headline)
    own = definitions({part: parts[part]})
    known = [*own.items(), *definitions(parts).items()]
    called = [line for call in reversed(calls) for name, line in known if name.rpartition(".")[2] == call]
    added = [line for line in own.values() if class_at(line) == part]  # Inherited methods have their own task.
    lines: list[Line] = []
    for function in map(function_at, dict.fromkeys((*called[:1], *(added or own.values())))):
        if not lines or len(lines) + len(function) <= MAX_PLAIN_LINES:
            lines += function
    code = _excerpt(sorted(lines))
    return code and replace(code, marks=handler_mark(lines[0]))


def _busiest(trace: Trace, functions: Collection[Line], kinds: Collection[str] = ("deliver", "fire")) -> list[Line]:
    """Return the student's handler that ran most often for these kinds of event."""
    triggers = Counter(event.type for event in trace if event.kind in kinds)
    decorators = {line: re.findall(r"\w+", text_at(Line(line.file, line.number - 1))) for line in functions}
    handlers = (line for name, _ in triggers.most_common() for line in functions if name in decorators[line])
    return next(map(function_at, handlers), [])
