"""Repeat a stalled run, and observe the conditions that its nodes test, the lines that write, and the final state."""

import ast
from collections import defaultdict
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache
from types import FrameType
from typing import Any, NamedTuple

from ds101.checks.stall_report import MAX_STEPS
from ds101.debugger.line_tracer import Line, is_own_frame, run_traced
from ds101.debugger.source_lines import enclosing_statements
from ds101.debugger.writes import modified_at
from ds101.errors import Ds101Error
from ds101.event import TRIGGERS, Event, base_name
from ds101.model.messages import Message, Timer
from ds101.model.stable_text import stable_repr
from ds101.model.student_state import shown_attributes, shown_storage
from ds101.output.capture import capturing
from ds101.trials.stalls.branches import SENDS, SET_TIMER, Branching, condition_at, subject_of
from ds101.trials.stalls.operands import label_of, operands, short_text
from ds101.trials.stalls.period import Period
from ds101.world.step_observer import HandlerCall, observing_steps

ACTIONS = (*SENDS, SET_TIMER, "cancel_timer")
TRACED_STEPS = 3 * MAX_STEPS
SAMPLES = 4  # The values are read in this many of a node's last events of each type, and in the period's first ones.


class Write(NamedTuple):
    """An event that wrote an attribute, with the line that did so, followed by the lines that called its function."""

    event: Event
    lines: tuple[Line, ...]


@dataclass
class Test:
    """The evaluations of a condition with one outcome at one node: those in the period, or else the last one before it.

    Attributes:
        event: The event that the values are from.
        count: The number of evaluations in the period.
        values: The text of each operand, by its source code.
        helpers: The lines at which the user's functions that the condition called have returned.
        writes: The last write of each of the node's attributes before that event.
    """

    event: Event
    count: int = 0
    values: dict[str, str] = field(default_factory=dict)
    helpers: list[Line] = field(default_factory=list)
    writes: dict[str, Write] = field(default_factory=dict)


@dataclass
class Observation:
    """What the user's code did in a stalled run.

    Attributes:
        tests: The evaluations of each condition, by its line and node, and then by whether its body ran.
        actions: The line that sent a message or set or canceled a timer, by the ID of the step's event and the type.
        lines: The lines that each step ran, by the ID of its event.
        classes: The class of each node.
        states: The text of each node's final attributes and storage entries, by name.
    """

    tests: dict[tuple[Line, str], dict[bool, Test]] = field(default_factory=lambda: defaultdict(dict))
    actions: dict[tuple[str, str], Line] = field(default_factory=dict)
    lines: dict[str, dict[Line, None]] = field(default_factory=lambda: defaultdict(dict))
    classes: dict[str, type] = field(default_factory=dict)
    states: dict[str, dict[str, str]] = field(default_factory=dict)


class _PeriodEndedError(Exception):
    """The rest of the run is not needed."""


def observe(period: Period, repeat: Callable[[], object]) -> Observation | None:
    """Repeat a run until the end of the period. Return None if it did not reach that with the same steps."""
    observer = _Observer(period)
    # The verdict is already known, so an error costs only the explanation.
    with suppress(Ds101Error, _PeriodEndedError), observing_steps(observer.observe), capturing():
        repeat()
    return observer.observation if observer.is_complete else None


@dataclass
class _Evaluation:
    """A condition whose outcome is not known yet. Its values are None unless they are being read."""

    line: Line
    statement: Branching
    values: dict[str, str] | None
    helpers: list[Line] = field(default_factory=list)


class _Observer:
    def __init__(self, period: Period) -> None:
        self.observation = Observation()
        self._begin = period.begin
        steps = [event for event in period.events if event.kind in TRIGGERS and event.node in period.nodes]
        self._remaining = {event.id: event for event in steps}
        self._final = set({event.node: event.id for event in steps}.values())
        by_type = defaultdict(list)
        for event in steps:
            by_type[event.node, event.type].append(event.id)
        self._sampled = {name for names in by_type.values() for name in names[-SAMPLES:]}
        self._traced = self._sampled.union(event.id for event in steps[-TRACED_STEPS:])
        self._condition_at, self._modified_at = cache(condition_at), cache(modified_at)
        self._evaluations: dict[FrameType, _Evaluation] = {}
        self._entered_loops: set[Line] = set()
        self._writes: dict[str, dict[str, Write]] = defaultdict(dict)  # By node and attribute.
        self._earlier_writes: dict[str, Write] = {}
        self._event: Event

    @property
    def is_complete(self) -> bool:
        return not self._remaining

    def observe(self, call: HandlerCall) -> None:
        if self.is_complete:
            raise _PeriodEndedError
        event = self._remaining.get(call.event)
        if event is None or (event.kind == "deliver" and base_name(call.sender) != base_name(event.src)):
            call.run()
            return
        del self._remaining[event.id]
        self._event = event
        self._entered_loops.clear()
        self._earlier_writes = dict(self._writes[event.node])
        self.observation.classes[event.node] = type(call.node)
        try:
            if event.id in self._traced:
                run_traced(call, self._on_call)
            else:
                call.run()
        finally:
            if event.id in self._final:
                stored = {f"storage[{key!r}]": value for key, value in shown_storage(call.node).items()}
                state = shown_attributes(call.node) | stored
                self.observation.states[event.node] = {name: stable_repr(value) for name, value in state.items()}

    def _on_call(self, frame: FrameType, _kind: str, _argument: Any) -> Any:
        if is_own_frame(frame):
            return self._on_line
        caller = frame.f_back
        if caller is not None and frame.f_code.co_name in ACTIONS and is_own_frame(caller):
            for value in frame.f_locals.values():
                if isinstance(value, Message | Timer):
                    self.observation.actions[self._event.id, type(value).__name__] = _line_of(caller)
        return self._on_library_line if caller in self._evaluations else None

    def _on_library_line(self, frame: FrameType, kind: str, result: Any) -> Any:
        if kind == "return":
            self._note_result(frame, result)
        return self._on_library_line

    def _on_line(self, frame: FrameType, kind: str, result: Any) -> Any:
        if kind == "exception":
            self._evaluations.pop(frame, None)
            return self._on_line
        line = _line_of(frame)
        if evaluation := self._evaluations.get(frame):
            header = range(evaluation.line.number, (subject_of(evaluation.statement).end_lineno or 0) + 1)
            if kind == "return" or line.number not in header:
                self._conclude(self._evaluations.pop(frame), line.number)
        if kind == "return":
            self._note_result(frame, result)
            return self._on_line
        self.observation.lines[self._event.id][line] = None
        for name in self._modified_at(line):
            self._writes[self._event.node][name] = Write(self._event, _stack_of(frame))
        statement = self._condition_at(line)
        if statement and frame not in self._evaluations and not frame.f_code.co_name.startswith("<"):
            count = sum(test.count for test in self.observation.tests[line, self._event.node].values())
            is_read = (self._event.at >= self._begin and count < SAMPLES) or self._event.id in self._sampled
            values = dict(operands(subject_of(statement), frame)) if is_read else None
            self._evaluations[frame] = _Evaluation(line, statement, values)
        return self._on_line

    def _note_result(self, frame: FrameType, result: object) -> None:
        """Record the result of a function or property that a condition has called."""
        evaluation = self._evaluations.get(frame.f_back) if frame.f_back else None
        if evaluation is None or evaluation.values is None:
            return
        code = frame.f_code
        subject = subject_of(evaluation.statement)
        parts = ast.walk(subject)
        uses = [part for part in parts if code.co_name in (getattr(part, "attr", ""), getattr(part, "id", ""))]
        if not uses:
            return
        arguments = [frame.f_locals.get(name) for name in code.co_varnames[: code.co_argcount] if name != "self"]
        label = label_of(uses[0]) if len(set(map(label_of, uses))) == 1 else code.co_name
        if label == "id":  # The node's name is shown anyway.
            return
        called = [part.func for part in ast.walk(subject) if isinstance(part, ast.Call)]
        if arguments or uses[0] in called:
            label += f"({', '.join(map(short_text, arguments))})"
        evaluation.values[label] = short_text(result)
        if is_own_frame(frame):
            evaluation.helpers.append(_line_of(frame))
            for statement in enclosing_statements(_line_of(frame))[-1:]:
                if not isinstance(statement, ast.Return):
                    continue
                # Only the attributes are added, because the names of local variables could be those of the caller.
                source = ast.unparse(statement)
                evaluation.values |= {
                    name: text for name, text in operands(statement, frame) if f"self.{name}" in source
                }

    def _conclude(self, evaluation: _Evaluation, next_number: int) -> None:
        body = evaluation.statement.body
        was_entered = body[0].lineno <= next_number <= (body[-1].end_lineno or 0)
        line, event = evaluation.line, self._event
        if body[0].lineno == line.number or line in self._entered_loops:
            return  # A body on the same line cannot be observed, and every loop ends with a false condition.
        if was_entered and not isinstance(evaluation.statement, ast.If):
            self._entered_loops.add(line)
        tests = self.observation.tests[line, event.node]
        for outcome, earlier in list(tests.items()):
            if not earlier.count and earlier.event is not event:
                del tests[outcome]
        test = tests.setdefault(was_entered, Test(event))
        test.count += event.at >= self._begin
        if evaluation.values is not None:
            test.event, test.values, test.helpers = event, evaluation.values, evaluation.helpers
            test.writes = self._earlier_writes


def _line_of(frame: FrameType) -> Line:
    return Line(frame.f_code.co_filename, frame.f_lineno)


def _stack_of(frame: FrameType) -> tuple[Line, ...]:
    caller = frame.f_back
    return (_line_of(frame), *(_stack_of(caller) if caller and is_own_frame(caller) else ()))
