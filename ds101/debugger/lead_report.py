"""The section of a report that lists the steps to look at first, as text and as static HTML."""

import ast
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from html import escape
from itertools import groupby
from operator import attrgetter
from textwrap import dedent
from typing import NamedTuple

from ds101.checks.render import with_code
from ds101.debugger.lead import Lead
from ds101.debugger.recording import Change, Function, Recording, Step
from ds101.draw.changes import changed
from ds101.introspection.source_location import link_to
from ds101.model import untyped_values
from ds101.model.codec_base import DecodeError
from ds101.model.stable_text import stable_repr
from ds101.text import duration, plain, truncate

TITLE = "Events to look at first"
CAVEAT = "These are leads, not proof. For each event, ask whether the node did the right thing in that state."
MAX_TEXT = 240  # The number of characters of one message, value or line of code that are shown.
MAX_VALUE = 110  # The same for each side of a change.
MAX_DETAILS = 8  # The number of changes, of messages and of lines of output that are shown for one step.
MAX_NOTES = 100  # The same for the user's notes.
MAX_SKIPPED = 7  # The number of lines that are shown of a stretch that did not run.
MAX_SOURCE_LINES = 90
MISSING = "–"
ATTRIBUTE = re.compile(r"\bself\.(\w+)")
RAN_STYLE = "background-color:rgba(250,204,21,.25)"
SKIPPED_STYLE = "opacity:.6"
CARD_STYLE = "border-left:3px solid #d97706;padding:2px 0 2px 12px;margin:10px 0;overflow-wrap:anywhere"


class SourceLine(NamedTuple):
    """A line of the user's code, or a heading or an ellipsis, which have no number."""

    text: str
    number: int | None = None
    ran: bool = False

    def __str__(self) -> str:
        return f"{'>' if self.ran else ' '} {self.number or '':>4}  {self.text}".rstrip()


def leads_as_text(recording: Recording, leads: Sequence[Lead]) -> str:
    """Render the leads as plain text. The lines that ran are marked with `>`."""
    lines = [TITLE, "", f"  {CAVEAT} The lines that ran are marked with >."]
    for lead in leads:
        lines += ["", f"  {_heading(recording, lead)}"]
        lines += [f"     {label + ':':9}{text}" for label, text in _details(recording, lead)]
        lines += ["", *(f"     {line}".rstrip() for line in _source(recording, lead.step))]
    return "\n".join(lines)


def leads_as_html(recording: Recording, leads: Sequence[Lead]) -> str:
    """Render the leads as HTML that needs no scripts. All of the user's text is escaped."""
    cards = "".join(_card(recording, lead) for lead in leads)
    introduction = f"<p><b>{TITLE}</b></p><p>{CAVEAT} The lines that ran are highlighted.</p>"
    return f'<div class="ds101-leads">{introduction}{cards}</div>'


def _card(recording: Recording, lead: Lead) -> str:
    details = "".join(
        f"<div><i>{label}:</i> {with_code(text) if label == 'Why' else f'<code>{escape(text)}</code>'}</div>"
        for label, text in _details(recording, lead)
    )
    source = "".join(
        f'<div style="{RAN_STYLE if line.ran else SKIPPED_STYLE}">{escape(str(line)) or " "}</div>'
        for line in _source(recording, lead.step)
    )
    return (
        f'<div style="{CARD_STYLE}"><div><b>{escape(_heading(recording, lead))}</b></div>{details}'
        f'<pre style="max-height:22em;overflow-x:auto;overflow-y:auto;margin:6px 0;font-size:90%">{source}</pre></div>'
    )


def _heading(recording: Recording, lead: Lead) -> str:
    step, event = lead.step, lead.step.event
    time = f", at {duration(event.at)}" if recording.trace.timed else ""
    action = {
        "deliver": f"receives {_short(step.trigger)} from {recording.naming(event.src)}",
        "fire": f"handles the timer {_short(step.trigger)}",
        "start": "starts",
        "restart": "restarts after a crash",
    }[event.kind]
    return plain(f"{lead.label}. Event {step.number}{time}: {event.node} {action}")


def _details(recording: Recording, lead: Lead) -> Iterator[tuple[str, str]]:
    step = lead.step
    effects = [event for event in recording.trace if event.cause == step.event.id and event.node == step.event.node]
    details = {
        "Why": [lead.reason],
        "Before": _values_read(recording, step),
        "Changed": _changes(step.attributes) or ["no attribute"],
        "Stored": _changes(step.storage),
        "Sent": _sent(recording, step),
        "Timers": [f"{event.kind} {event.type}" for event in effects if event.kind in ("set", "cancel")],
        "Logged": [_short(event.detail) for event in effects if event.kind == "log"],
        "Printed": [_short(line) for line in step.printed.splitlines()],
        "Raised": [_short(event.detail) for event in effects if event.kind == "error"],
        "Crashed": [_short(event.detail) for event in effects if event.is_injected_crash],
    }
    for label, entries in details.items():
        limit = MAX_NOTES if label == "Logged" else MAX_DETAILS
        yield from ((label, plain(text)) for text in entries[:limit])
        if len(entries) > limit:
            yield label, f"… and {len(entries) - limit} more"


def _values_read(recording: Recording, step: Step) -> list[str]:
    """Return the earlier values of the attributes that the step's lines mention, but that it did not change."""
    values: dict[str, str | None] = {}
    for earlier in recording.steps[: step.number - 1]:
        if earlier.event.node == step.event.node:
            values |= {name: change.new for name, change in earlier.attributes.items()}
    code = "\n".join(_line_of(recording, line.file, line.number) for line in step.lines)
    read = dict.fromkeys(ATTRIBUTE.findall(code))
    shown = [name for name in read if values.get(name) is not None and name not in step.attributes]
    entries = [f"{name} = {truncate(plain(str(values[name])), MAX_VALUE)}" for name in shown]
    return [", ".join(entries)] if entries else []


def _changes(changes: Mapping[str, Change]) -> list[str]:
    return [changed(name, old or MISSING, new or MISSING, MAX_VALUE) for name, (old, new) in changes.items()]


def _sent(recording: Recording, step: Step) -> list[str]:
    """Describe the messages that a step sent. A broadcast takes one entry."""
    events = (send.event for send in step.sends)
    decoded = recording.trace.whole.program.decoded_fields
    return [
        f"{_message(name, decoded(name, body))} to {_short(', '.join(recording.naming(event.dst) for event in copies))}"
        for (name, body), copies in groupby(events, attrgetter("type", "body"))
    ]


def _message(name: str, body: Mapping[str, object]) -> str:
    fields = (f"{field}={_field_text(value)}" for field, value in body.items())
    return _short(f"{name}({', '.join(fields)})")


def _field_text(value: object) -> str:
    """Return the text of a field as a Python value. A trace holds it in its JSON form."""
    with suppress(DecodeError):  # An ordinary dict may happen to have a tag as its only key.
        value = untyped_values.decode(value)
    return stable_repr(value)


def _short(text: str) -> str:
    return truncate(plain(text[: 2 * MAX_TEXT]), MAX_TEXT)


def _source(recording: Recording, step: Step) -> list[SourceLine]:
    lines: list[SourceLine] = []
    file = None
    for function in step.functions:
        link = link_to(function.file, function.first)
        label = link or recording.sources[function.file].label
        lines.append(SourceLine("" if function.file == file and not link else f"# {plain(label)}"))
        lines += _function_lines(recording, step, function)
        file = function.file
    return lines if len(lines) <= MAX_SOURCE_LINES else [*lines[:MAX_SOURCE_LINES], SourceLine("…")]


def _function_lines(recording: Recording, step: Step, function: Function) -> Iterator[SourceLine]:
    """Yield a function's lines, without its docstring and long stretches that did not run."""
    source = recording.sources[function.file]
    ran = {line.number for line in step.lines if line.file == function.file}
    numbers = range(function.first, min(function.last, len(source.lines)) + 1)
    code = dedent("\n".join(source.lines[number - 1] for number in numbers))
    docstring = _docstring_lines(code)
    lines = [
        SourceLine(_code(text), number, number in ran)
        for offset, (number, text) in enumerate(zip(numbers, code.split("\n"), strict=False), start=1)
        if offset not in docstring and text.strip()
    ]
    for has_run, group in groupby(lines, attrgetter("ran")):
        stretch = list(group)
        if has_run or len(stretch) <= MAX_SKIPPED + 1:  # An ellipsis takes a line too.
            yield from stretch
        else:
            yield from stretch[:MAX_SKIPPED]
            yield SourceLine("…")


def _docstring_lines(code: str) -> range:
    try:
        function = ast.parse(code).body[0]
    except SyntaxError, ValueError, IndexError:
        return range(0)
    if not isinstance(function, ast.FunctionDef) or ast.get_docstring(function) is None:
        return range(0)
    docstring = function.body[0]
    return range(max(docstring.lineno, function.lineno + 1), (docstring.end_lineno or 0) + 1)


def _code(line: str) -> str:
    line = line.expandtabs(4)
    indentation = len(line) - len(line.lstrip())
    return " " * indentation + _short(line.strip())


def _line_of(recording: Recording, file: str, number: int) -> str:
    lines = recording.sources[file].lines
    return lines[number - 1] if number <= len(lines) else ""
