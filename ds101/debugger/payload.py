"""The data that the debugger's scripts read, at a level of detail that limits its size.

A stop is always referred to by its index in the whole run, even if some stops are left out.
"""

import json
from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from itertools import pairwise
from typing import Any, NamedTuple

from ds101.debugger.histories import Variable, call_text, encode_history, histories_of, visible_part
from ds101.debugger.lead import Lead
from ds101.debugger.line_tracer import Line
from ds101.debugger.recording import Function, Recording, Step
from ds101.debugger.stops import Stop, stops_of
from ds101.draw.notes import format_cause, format_refusal
from ds101.event import Event, base_name
from ds101.event_pairs import messages
from ds101.live.player import row_numbers
from ds101.text import duration
from ds101.trace import Trace

CONDITIONS = ("start", "restart", "crash", "pause", "resume")
DICT_ALLOWANCE = 10  # The whole history of a dict may take this many times the space of one value.


class Detail(NamedTuple):
    """A level of detail.

    Attributes:
        radius: The number of stops to keep on each side of a lead and before the end, or None to keep all stops.
        max_text: The number of characters to keep of each value, message and line.
    """

    radius: int | None
    max_text: int


class Payload:
    """A recording, indexed so that it can be encoded at any level of detail."""

    def __init__(self, recording: Recording, leads: Sequence[Lead]) -> None:
        self.recording, self.leads = recording, leads
        self.own_nodes = recording.own_nodes
        self.stops = stops_of(recording)
        self.histories = histories_of(self.stops, self.own_nodes)
        # To find the last change of one entry, the scripts need every value of a dict in full.
        self.dict_histories = {
            variable: encode_history(history)
            for variable, history in self.histories.items()
            if any(value and "{" in value and ": " in value for _, value in history)
        }
        self.events = {event.id: event for event in recording.trace}
        self.stop_of = {event.id: index for index, stop in enumerate(self.stops) for event in stop.events}
        self.lines = {send.event.id: send.line for step in recording.steps for send in step.sends}
        self.fates: dict[str, list[Event]] = defaultdict(list)  # The deliveries and losses of each send.
        for send, fate in messages(recording.trace):
            self.fates[send.id].append(fate)

    def kept_stops(self, radius: int | None) -> list[int]:
        """Return the indexes of the stops to keep. The last index is one past the last stop, and stands for the end."""
        end = len(self.stops)
        if radius is None:
            return list(range(end + 1))
        own_steps = [index for index, stop in enumerate(self.stops) if stop.step and stop.step.lines]
        centers = [self.stop_of[lead.step.event.id] for lead in self.leads]
        kept = {index for center in (*centers, end) for index in range(center - radius, center + radius + 1)}
        kept.update(own_steps[-1:])
        kept.update(self.stop_of.get(lead.step.event.cause or "", end) for lead in self.leads)
        return sorted(index for index in kept if 0 <= index <= end)

    def excerpt(self, kept: Sequence[int]) -> Trace:
        """Return the events of the kept stops, and the earlier ones that the player needs to draw them."""
        needed: set[str | None] = set()
        for previous, index in pairwise([-1, *kept]):
            skipped = (event for stop in self.stops[previous + 1 : index] for event in stop.events)
            needed.update({key: event.id for event in skipped for key in _state_set_by(event)}.values())
            if index < len(self.stops):
                for event in self.stops[index].events:
                    needed.update((event.id, event.cause if event.kind in ("deliver", "drop") else None))
        events = (event for stop in self.stops for event in stop.events if event.id in needed)
        return self.recording.trace.with_events(events)

    def encode(self, kept: Sequence[int], excerpt: Trace, max_text: int) -> dict[str, Any]:
        """Return the JSON data for the stops in `kept`, whose events the player finds in `excerpt`."""
        return _Encoder(self, row_numbers(excerpt), max_text).encode(kept)


def _state_set_by(event: Event) -> Iterator[Hashable]:
    """Yield a key for each part of the player's picture that an event sets until a later event replaces it."""
    if event.kind in CONDITIONS:
        yield event.node
    elif event.kind == "change":
        yield from ((event.node, name) for name in event.body)
    elif event.kind in ("partition", "link", "heal"):
        yield (event.body.get("fault"),)


class _Encoder:
    def __init__(self, payload: Payload, rows: dict[str, int], max_text: int) -> None:
        self._run, self._rows, self._max_text = payload, rows, max_text
        self._row = 0
        self._is_shortened = False
        # The data lists each of these once, and refers to them by position.
        self._strings: dict[str, int] = {}
        self._files: dict[str, int] = {}
        self._functions: dict[Function, int] = {}
        self._sends: dict[str, int] = {}

    def encode(self, kept: Sequence[int]) -> dict[str, Any]:
        run = self._run
        stops = [self._stop(index) for index in kept[:-1]]
        stops.append({"index": kept[-1], "kind": "end", "title": "The run ends", "row": len(self._rows) - 1})
        messages = [self._message(run.events[name]) for name in self._sends]
        functions = [self._function(function) for function in self._functions]
        variables = [data for variable in run.histories if (data := self._variable(variable, kept))]
        leads = [
            {"label": lead.label, "index": run.stop_of[lead.step.event.id], "reason": self._clip(lead.reason)}
            for lead in run.leads
        ]
        return {
            "nodes": [node for node in run.recording.trace.nodes if node in run.own_nodes],
            "steps": len(run.recording.steps),
            "stops": stops,
            "messages": messages,
            "strings": list(self._strings),
            "functions": functions,
            "files": [self._clip(run.recording.sources[file].label) for file in self._files],
            "variables": variables,
            "conditions": self._conditions(kept),
            "leads": leads,
            "omitted": len(run.stops) + 1 - len(kept),
            "maxText": self._max_text if self._is_shortened else None,
        }

    def _variable(self, variable: Variable, kept: Sequence[int]) -> list[Any]:
        """Return the arguments of `Variable` in timeline.js, or an empty list if no kept stop shows a value."""
        history = visible_part(self._run.histories[variable], kept)
        if all(value is None for _, value in history):
            return []
        has_dicts = variable in self._run.dict_histories
        entries = self._run.dict_histories.get(variable)
        is_complete = has_dicts and len(json.dumps(entries)) <= DICT_ALLOWANCE * self._max_text
        if not is_complete:
            entries = encode_history([(index, value and self._clip(value)) for index, value in history])
        return [variable.node, variable.section, self._clip(str(variable.name)), entries, has_dicts, is_complete]

    def _conditions(self, kept: Sequence[int]) -> dict[str, Any]:
        """Return the stops at which each of the user's nodes starts, crashes, pauses and resumes."""
        conditions: dict[str, Any] = defaultdict(list)
        for index, stop in enumerate(self._run.stops):
            if stop.event.kind in CONDITIONS and stop.event.node in self._run.own_nodes:
                conditions[stop.event.node].append((index, stop.event.kind))
        return {node: visible_part(history, kept) for node, history in conditions.items()}

    def _stop(self, index: int) -> dict[str, Any]:
        run = self._run
        stop = run.stops[index]
        event, step = stop.event, stop.step
        self._row = max(self._row, *(self._rows.get(effect.id, 0) for effect in stop.events))
        data: dict[str, Any] = {
            "kind": event.kind,
            "node": base_name(event.dst) if event.kind == "drop" else event.node,
            "title": self._clip(stop.title),
            "time": duration(event.at) if run.recording.trace.timed else "",
            "harness": self._is_internal(stop),
            "isRefusal": event.is_refusal,
            "sends": [_position(self._sends, send.id) for send in stop.events if send.kind == "send"],
            "notes": [
                [note.kind, self._clip(note.detail)] for note in stop.events[1:] if note.kind in ("log", "error")
            ],
            **(self._step(step) if step else {}),
        }
        return {"index": index, "row": self._row, **self._cause(stop), **{key: data[key] for key in data if data[key]}}

    def _is_internal(self, stop: Stop) -> bool:
        """Return whether a stop concerns only the harness. A step that raises an exception concerns the user too."""
        event, own_nodes = stop.event, self._run.own_nodes
        if event.kind == "drop":
            return {event.src, event.dst}.isdisjoint(own_nodes) and "." not in event.src + event.dst
        has_failed = any(effect.kind == "error" for effect in stop.events)
        return stop.step is not None and event.node not in own_nodes and not has_failed

    def _cause(self, stop: Stop) -> dict[str, Any]:
        """Describe the message that arrives or is lost, the timer that fires, or the call that ends."""
        run, event = self._run, stop.event
        cause = run.events.get(event.cause or "")
        if event.kind in ("deliver", "drop") and cause:
            return {"message": _position(self._sends, cause.id)}
        if event.kind == "fire" and cause and stop.step:
            timer = self._clip(call_text(event.type, event.body))
            return {"trigger": self._text(stop.step.trigger), "origin": run.stop_of[cause.id], "timer": timer}
        if event.kind == "crash":
            return {"isMidStep": event.is_crash_in_handler}
        if event.kind in ("fail", "info") and cause:
            return {"trigger": self._text(cause.detail), "origin": run.stop_of[cause.id]}
        return {}

    def _step(self, step: Step) -> dict[str, Any]:
        return {
            "number": step.number,
            "functions": [_position(self._functions, function) for function in step.functions],
            "lines": [self._line(line) for line in step.lines],
            "printed": self._clip(step.printed),
        }

    def _message(self, send: Event) -> dict[str, Any]:
        run = self._run
        line = run.lines.get(send.id)
        return {
            "text": self._text(self._contents(send)),
            "type": send.type,
            "from": run.recording.naming(send.src),
            "to": run.recording.naming(send.dst),
            "origin": run.stop_of[send.id],
            "line": line and self._line(line),
            "fates": [self._fate(fate) for fate in run.fates.get(send.id, ())],
        }

    def _fate(self, end: Event) -> list[int | str]:
        """Return the stop at which a message ends, why it was lost, and why it was refused, if it was."""
        stop = self._run.stop_of[end.id]
        if end.is_refusal:
            return [stop, "", format_refusal(end)]
        return [stop, (format_cause(end.detail) or "lost") if end.kind == "drop" else ""]

    def _contents(self, send: Event) -> str:
        """Return a message as its receiver saw it, or as it was sent if no handler received it."""
        run = self._run
        for fate in run.fates.get(send.id, ()):
            if fate.kind == "deliver" and (step := run.stops[run.stop_of[fate.id]].step):
                return step.trigger
        return call_text(send.type, run.recording.trace.whole.program.decoded_fields(send.type, send.body))

    def _function(self, function: Function) -> dict[str, Any]:
        lines = self._run.recording.sources[function.file].lines[function.first - 1 : function.last]
        text = self._clip("\n".join(lines), at_end=True)
        return {"file": _position(self._files, function.file), "first": function.first, "text": text}

    def _line(self, line: Line) -> list[int]:
        return [_position(self._files, line.file), line.number]

    def _text(self, text: str) -> int:
        return _position(self._strings, self._clip(text))

    def _clip(self, text: str, at_end: bool = False) -> str:
        """Shorten a text that is too long. By default its end is kept, because that is where a log grows."""
        if len(text) <= self._max_text:
            return text
        self._is_shortened = True
        half = self._max_text // 2
        return f"{text[: self._max_text]} …" if at_end else f"{text[:half]} … {text[-half:]}"


def _position(table: dict[Any, int], item: Hashable) -> int:
    return table.setdefault(item, len(table))
