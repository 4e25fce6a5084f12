"""Record each step of a run: the lines that ran, the state changes, the messages sent and the output."""

import io
import linecache
import sys
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import redirect_stdout
from dataclasses import dataclass, field, replace
from functools import cached_property
from math import inf
from time import process_time
from types import CodeType
from typing import Any, NamedTuple, TextIO

from ds101.debugger.line_tracer import Line, LineTracer
from ds101.draw.addresses import Naming, naming_for
from ds101.errors import Ds101Error, Mistake
from ds101.event import number_steps
from ds101.introspection.source_location import cell_of
from ds101.model.stable_text import stable_repr
from ds101.model.student_state import shown_attributes, shown_storage
from ds101.output.capture import capturing, current_sink, diverted_to, forget_warnings
from ds101.trace import Event, Trace
from ds101.world.step_observer import HandlerCall, observing_steps

MAX_PRINTED = 2_000  # The number of characters of one step's output that are kept.
TOO_LONG = "This run is too long to be recorded in time."


class Change(NamedTuple):
    """The text of a value before and after a step. None means that the value did not exist."""

    old: str | None
    new: str | None


class Function(NamedTuple):
    """The first and the last line of a function, including its decorators."""

    file: str
    first: int
    last: int


class Send(NamedTuple):
    """A message that a step sent, with the line that sent it. The line is None if library code sent it."""

    event: Event
    line: Line | None


class Source(NamedTuple):
    """A file or notebook cell, with the name that the user knows it by and its lines without line endings."""

    label: str
    lines: Sequence[str]


@dataclass(frozen=True)
class Step:
    """One execution of a handler.

    Attributes:
        number: The position among all steps of the run, starting at 1. Reports list the step under this number.
        event: The start, restart, delivery or timer that triggered the handler.
        trigger: The full text of the message or timer, or an empty string for a start or a restart.
        lines: The lines of the user's code that ran, in the order of their first execution.
        functions: The user's functions that ran, in the same order.
        attributes: The attributes that changed. For a restart, the old values are those before the crash. The
            attributes and storage keys that belong to a lab are not recorded.
        storage: The storage keys that changed.
        sends: The messages that were sent.
        printed: What the handler wrote to standard output and standard error, including logging and warnings.
        has_notes: Whether the user's code called `self.log`. The notes are in the trace.
        output: The printed text and those notes, in the order in which they were written.
        latest_lines: The lines that ran, in the order of their last execution.
        killed_at: The line whose write to storage was followed by an injected crash, if there is one.
    """

    number: int
    event: Event
    trigger: str
    lines: tuple[Line, ...]
    functions: tuple[Function, ...]
    attributes: Mapping[str, Change]
    storage: Mapping[str, Change]
    sends: tuple[Send, ...]
    printed: str
    has_notes: bool = False
    output: str = ""
    latest_lines: tuple[Line, ...] = ()
    killed_at: Line | None = None


def _cannot_repeat() -> Trace:
    raise Mistake("This run cannot be repeated event by event.")


@dataclass(frozen=True)
class Recording:
    """A run with the details of each step.

    Attributes:
        trace: All events of the run.
        steps: The steps of all nodes, in order.
        sources: The files that contain the lines of the steps, by file name.
        repeat: Performs the run again.
    """

    trace: Trace
    steps: tuple[Step, ...]
    sources: Mapping[str, Source]
    repeat: Callable[[], Trace] = field(default=_cannot_repeat, repr=False, compare=False)

    @property
    def own_nodes(self) -> frozenset[str]:
        """The nodes that ran the user's code. In a lab, the other nodes belong to the harness."""
        return frozenset(step.event.node for step in self.steps if step.lines)

    @cached_property
    def naming(self) -> Naming:
        """The function that returns the text for an address. Unlike the trace, the steps have private attributes."""
        changes = [
            replace(step.event, kind="change", cause=step.event.id, body={**step.storage, **step.attributes})
            for step in self.steps
        ]
        return naming_for(self.trace, [*self.trace, *changes])


def record(run: Callable[[], Trace], deadline: float = inf) -> Recording:
    """Perform a run and record its steps. Nothing that the nodes print is shown.

    Args:
        run: Runs one simulation or replays one schedule, and returns its trace or the beginning of its trace.
        deadline: The value of `time.process_time` after which the run is cut short by an error in its next step.

    Returns:
        The recording of the steps that are in that trace.

    Raises:
        TimeoutError: If the run was cut short.
    """
    recorder = _Recorder(deadline)
    try:
        with observing_steps(recorder.observe), capturing():
            trace = run()
    except Ds101Error:
        if not recorder.is_cut_short:
            raise
    if recorder.is_cut_short:
        raise TimeoutError(TOO_LONG)
    return replace(recorder.recording(trace), repeat=run)


class _Output(io.TextIOBase):
    """The standard output of one step. The model checker turns its lines into events, so it forwards them too."""

    def __init__(self, forward_to: TextIO) -> None:
        self.text = ""
        self.with_notes = ""
        self._forward_to = forward_to

    def keep(self, text: str) -> None:
        self.text += text[: MAX_PRINTED - len(self.text)]
        self.note(text, end="")

    def note(self, text: str, end: str = "\n") -> None:
        self.with_notes += (text + end)[: MAX_PRINTED - len(self.with_notes)]

    def writable(self) -> bool:
        return True

    def write(self, text: str) -> int:
        # A logging handler may keep this stream, and use it in a later step or after the run.
        if (sink := current_sink.get()) is None:
            return self._forward_to.write(text)
        sink(text)
        with diverted_to(lambda _: None):
            return self._forward_to.write(text)


class _Recorder:
    def __init__(self, deadline: float) -> None:
        self.is_cut_short = False
        self._deadline = deadline
        self._steps: dict[str, tuple[Step, list[Line | None]]] = {}  # By event ID, with the lines of the sends.
        self._attributes: dict[str, dict[str, str]] = defaultdict(dict)  # Each node's latest values, as text.
        self._storage: dict[str, dict[str, str]] = defaultdict(dict)

    def observe(self, call: HandlerCall) -> None:
        if process_time() > self._deadline:
            self.is_cut_short = True
            raise TimeoutError(TOO_LONG)
        trigger = "" if call.trigger is None else stable_repr(call.trigger)  # The handler may modify the message.
        output = _Output(sys.stdout)
        tracer = LineTracer(call, output.note)
        forget_warnings()
        try:
            with redirect_stdout(output), diverted_to(output.keep):
                tracer.run()
        finally:
            name = call.node.id
            step = Step(
                number=0,
                event=Event(call.event, "", 0.0, name, 0),
                trigger=trigger,
                lines=tuple(tracer.lines),
                functions=_outermost(tracer.functions),
                attributes=_update(self._attributes[name], shown_attributes(call.node)),
                storage=_update(self._storage[name], shown_storage(call.node)),
                sends=(),
                printed=output.text,
                has_notes=tracer.has_notes,
                output=output.with_notes,
                latest_lines=tuple(tracer.latest_lines),
                killed_at=tracer.killed_at,
            )
            self._steps[call.event] = step, [line for _, line in tracer.sends]

    def recording(self, trace: Trace) -> Recording:
        """Combine the observed steps with their events, which exist only after the run."""
        sent: dict[str | None, list[Event]] = defaultdict(list)
        for event in trace:
            if event.kind == "send":
                sent[event.cause].append(event)
        numbers = number_steps(trace)
        steps: list[Step] = []
        for event in trace:
            if event.id in self._steps:
                step, lines = self._steps[event.id]
                sends = tuple(map(Send, sent[event.id], lines))  # A crash can prevent the last messages.
                steps.append(replace(step, number=numbers[event.id], event=event, sends=sends))
        files = dict.fromkeys(function.file for step in steps for function in step.functions)
        return Recording(trace, tuple(steps), {file: _source_of(file) for file in files})


def _update(known: dict[str, str], values: Mapping[str, Any]) -> dict[str, Change]:
    """Bring the text of a node's values up to date, and return the changes."""
    current = {name: stable_repr(value) for name, value in values.items()}
    changes = {name: Change(known.get(name), current.get(name)) for name in {**current, **known}}
    known.clear()
    known.update(current)
    return {name: change for name, change in changes.items() if change.old != change.new}


def _outermost(codes: Iterable[CodeType]) -> tuple[Function, ...]:
    """Return the extents of functions, without the comprehensions and lambdas that lie inside another of them."""
    functions = dict.fromkeys(Function(code.co_filename, code.co_firstlineno, _last_line(code)) for code in codes)

    def contains(outer: Function, inner: Function) -> bool:
        return outer != inner and outer.file == inner.file and outer.first <= inner.first and inner.last <= outer.last

    return tuple(inner for inner in functions if not any(contains(outer, inner) for outer in functions))


def _last_line(code: CodeType) -> int:
    return max(end or code.co_firstlineno for _, end, _, _ in code.co_positions())


def _source_of(file: str) -> Source:
    return Source(cell_of(file), [line.rstrip("\r\n") for line in linecache.getlines(file)])
