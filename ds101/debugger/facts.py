"""Describe each step of a run in terms that can recur in other runs, whatever their node names and values."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from time import process_time
from typing import Any, NamedTuple

from ds101.debugger.conditions import Pairs, conditions_of
from ds101.debugger.line_tracer import PathTracer
from ds101.debugger.state_summary import Summary, describe_changes, summarize
from ds101.model.stable_text import members_of
from ds101.model.student_state import shown_attributes
from ds101.trace import Event, Trace, base_name
from ds101.world.step_observer import HandlerCall, observing_steps
from ds101.world.type_labels import Labels

Path = frozenset[tuple[str, int]]  # The files and numbers of the lines that a step ran.
Outcome = Path | str  # A path, or the description of an effect.
EFFECTS = {"send": "sent the message", "set": "set the timer", "cancel": "canceled the timer"}
DUPLICATE = "the same message had arrived before"
OVERTAKEN = "a later message from the same sender had already arrived"
BEFORE_RESTART = "the message was sent before its sender or receiver last crashed"
RESTARTED = "the node had restarted"


class Fact(NamedTuple):
    """A statement about a step: for this type of event, the node did this, possibly under this condition."""

    event_type: str
    outcome: Outcome
    condition: str


class StepProfile(NamedTuple):
    """Everything that is known about a step. Each combination of an outcome and a condition is a fact."""

    event_type: str
    outcomes: frozenset[Outcome]
    conditions: frozenset[str]

    def facts(self) -> Iterator[Fact]:
        """Yield the facts that are true of the step."""
        for outcome in self.outcomes:
            for condition in ("", *self.conditions):
                yield Fact(self.event_type, outcome, condition)


class _Observation(NamedTuple):
    outcomes: list[Outcome]
    conditions: list[str]


class Profiler:
    """An observer of runs, which profiles the steps that run the user's code.

    Args:
        compared: The names that the user's code compares.
        deadline: The value of `time.process_time` after which a run is cut short by an error in its next step.
        labels: The words for a lab's internal types.
    """

    def __init__(self, compared: Pairs, deadline: float, labels: Labels) -> None:
        self._labels = labels
        self._compared = compared
        self._deadline = deadline
        self._tracer = PathTracer()
        self._observations: dict[str, _Observation] = {}
        self._states: dict[str, Summary] = {}  # The latest state of each node.

    @property
    def is_out_of_time(self) -> bool:
        """Whether the deadline has passed, in which case the latest run may be incomplete."""
        return process_time() > self._deadline

    @contextmanager
    def observing(self) -> Iterator[None]:
        """Forget the previous run, and return a context in which to perform the next one."""
        self._observations, self._states = {}, {}
        with self._tracer.monitoring(), observing_steps(self._observe):
            yield

    def steps_of(self, trace: Trace) -> dict[str, StepProfile]:
        """Return the profile of each step of the run that was observed, by the ID of its event."""
        profiles = {}
        for event, flags, effects in _context_of_steps(trace, self._labels):
            if observation := self._observations.get(event.id):
                outcomes = frozenset((*observation.outcomes, *effects))
                conditions = frozenset((*observation.conditions, *flags))
                profiles[event.id] = StepProfile(event.type or event.kind, outcomes, conditions)
        return profiles

    def _observe(self, call: HandlerCall) -> None:
        if self.is_out_of_time:
            raise TimeoutError("The time for comparing runs has expired.")
        try:
            self._tracer.run(call)
        finally:
            if self._tracer.lines or call.node.id in self._states:  # The state of a harness node does not matter.
                self._describe(call)

    def _describe(self, call: HandlerCall) -> None:
        before = self._states.get(call.node.id, {})
        try:
            after = summarize(shown_attributes(call.node))
        except Exception:  # The user's classes may define `__getattr__` or `__iter__`.
            after = {}
        self._states[call.node.id] = after
        if not self._tracer.lines:
            return
        observation = self._observations[call.event] = _Observation([frozenset(self._tracer.lines)], [])
        with suppress(Exception):  # The user's comparison methods may raise anything, which must not crash the node.
            observation.outcomes.extend(describe_changes(before, after))
            fields = summarize(self._fields_of(call.trigger))
            observation.conditions.extend(conditions_of(fields, base_name(call.sender), before, self._compared))

    def _fields_of(self, trigger: object) -> dict[str, Any]:
        fields = {} if trigger is None else members_of(trigger)
        label = self._labels.get(type(trigger).__name__)
        return label.visible(fields) if label else fields


def overtaken_deliveries(trace: Trace) -> set[str]:
    """Return the IDs of the deliveries that followed a later message from the same sender."""
    return {event.id for event, flags, _ in _context_of_steps(trace, {}) if OVERTAKEN in flags}


def _context_of_steps(trace: Trace, labels: Labels) -> Iterator[tuple[Event, list[str], set[str]]]:
    """Yield each event that triggers a handler, with the flags that describe it and the effects that it had."""
    effects: dict[str | None, set[str]] = {}
    positions: dict[str | None, int] = {}
    for position, event in enumerate(trace):
        if event.kind == "send":
            positions[event.id] = position
        if event.kind in EFFECTS:
            name = labels[event.type].text if event.type in labels else event.type
            effects.setdefault(event.cause, set()).add(f"the node {EFFECTS[event.kind]} `{name}`")
    crashed_at: dict[str, int] = {}
    newest: dict[tuple[str, str], int] = {}  # For each link, the position of the latest send that has arrived.
    arrived: set[tuple[str, str, str, str]] = set()
    for position, event in enumerate(trace):
        if event.kind == "crash":
            crashed_at[event.node] = position
        if event.kind not in ("start", "restart", "deliver", "fire"):
            continue
        flags = [RESTARTED] if event.node in crashed_at and event.kind != "restart" else []
        if event.kind == "deliver":
            link = (base_name(event.src), event.node)
            sent_at = positions.get(event.cause, position)
            message = (*link, event.type, repr(event.body))
            flags += [DUPLICATE] if message in arrived else []
            flags += [OVERTAKEN] if sent_at < newest.get(link, -1) else []
            flags += [BEFORE_RESTART] if any(sent_at < crashed_at.get(end, -1) for end in link) else []
            arrived.add(message)
            newest[link] = max(sent_at, newest.get(link, -1))
        yield event, flags, effects.get(event.id, set())
