"""Choose the event that a card shows of a recorded run.

The choice depends only on data: an error, or the events that the failure names. It never reads the failure's message.
"""

from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from ds101.checks.related_events import last_event
from ds101.checks.result import CheckResult
from ds101.checks.wrong_reply import events_about
from ds101.debugger import Lead, Recording, Step
from ds101.debugger.analysis import EARLIER, LAST, LATEST
from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import function_at, names_in, statement_at, text_at
from ds101.debugger.writes import inputs_of, modifies_in_place, read_at
from ds101.errors import Crash, CrashKind
from ds101.event import Event
from ds101.introspection.state import UNCOPYABLE
from ds101.model.constants import changed_constant
from ds101.reports.card.causes import causes_of
from ds101.reports.card.places import (
    Place,
    changed_by,
    interrupted_write,
    key_line,
    last_line,
    last_write,
    origins_of,
)
from ds101.text import duration

KEPT_VALUE = "tried to keep the value"
MAX_NAMED = 4  # The number of named events that are traced back.


class Focus(NamedTuple):
    """The event that a card shows.

    Attributes:
        place: The event's handler, with the line that raised the error or sent the rejected message, if there is one.
        origins: The places in other events that explain this one.
        wrong: The ID of the send that was rejected.
        guess: Why the leads chose this event, if the failure names none.
        causes: This event and the others that the failure names, followed by the events on which they depend.
    """

    place: Place
    origins: tuple[Place, ...] = ()
    wrong: str = ""
    guess: str = ""
    causes: tuple[Step, ...] = ()

    @property
    def step(self) -> Step:
        """The execution of the event's handler."""
        return self.place.step

    @property
    def places(self) -> tuple[Place, ...]:
        """The origins, followed by the event's own place."""
        return (*self.origins, self.place)


def focus_of(
    recording: Recording, result: CheckResult, leads: Sequence[Lead] = (), unlisted: Collection[str] = ()
) -> Focus | None:
    """Choose the event for a failure, if a handler of the student's ran. A step's run omits the `unlisted` types."""
    focus = named_focus(recording, result) or _guessed_focus(_own_steps(recording), leads)
    if focus is None or faulty_line(result):
        return focus
    events = events_about(recording.trace, result.about, result.evidence)[:MAX_NAMED]
    named = [_related(recording, event, at.place, unlisted) for event in events if (at := _at_event(recording, event))]
    causes = causes_of(recording, [focus.step, *(place.step for place in named)])
    related = [place for place in named if place.step.lines != focus.step.lines]
    return focus._replace(origins=(*related, *focus.origins), causes=tuple(causes))


def named_focus(recording: Recording, result: CheckResult) -> Focus | None:
    """Return the event of an error, or else the one that the failure names. There may be neither."""
    steps = _own_steps(recording)
    if line := faulty_line(result):
        return _at_error(recording, line, fault_of(result))
    if name := changed_constant(result.evidence):
        return _at_change_of_constant(steps, name)
    events = _fatal_send(recording) or events_about(recording.trace, result.about, result.evidence)
    focus = _at_event(recording, events[0]) if events else None
    if focus is None:
        return None
    origins = [*focus.origins, *origins_of(steps, focus.place, focus.step.lines)]
    crash = interrupted_write([step for step in steps if step.number <= focus.step.number])
    if any(place.fact for place in crash):  # The crash explains the lost state, so other writes would only distract.
        origins = [Place(origin.step, origin.line) for origin in origins]
    return focus._replace(origins=(*origins, *crash))


def faulty_line(result: CheckResult) -> Line | None:
    """Return the line of a diagnosed mistake or of an exception."""
    crash = result.evidence if isinstance(result.evidence, Crash) else None
    location = result.location or (crash.location if crash else None)
    if crash and crash.kind is CrashKind.NO_HANDLER and location and location[2] == "<module>":
        return None  # The line that sent the message says more than the first line of the class.
    if changed_constant(crash) and not result.location:
        return None  # The line that noticed the change belongs to the lab.
    return Line(*location[:2]) if location else None


def fault_of(result: CheckResult) -> str:
    """Say what a failure's `faulty_line` did."""
    crash = result.evidence
    if not isinstance(crash, Crash) or not crash.location or Line(*crash.location[:2]) != faulty_line(result):
        return "has this mistake"
    if crash.subject == UNCOPYABLE:
        return KEPT_VALUE
    return "was running when the time ran out" if crash.kind is CrashKind.STUCK else "raised the error"


def _own_steps(recording: Recording) -> list[Step]:
    return [step for step in recording.steps if step.lines]


# Errors


def _failed_trigger(recording: Recording) -> str | None:
    return next((event.cause for event in recording.trace if event.kind == "error"), None)


def _at_error(recording: Recording, line: Line, fact: str) -> Focus | None:
    """Show the line of an exception with the last write of the state that it used, or that of a diagnosed mistake."""
    ran = [step for step in recording.steps if line in step.lines]
    failed = _failed_trigger(recording)
    step = next((step for step in ran if step.event.id == failed), None)
    if step is None:
        return Focus(Place(ran[-1], line, fact)) if ran else None
    if fact == KEPT_VALUE:  # The functions that this line called have built the value.
        builders = step.lines[step.lines.index(line) + 1 :]
        return Focus(Place(step, line, fact), tuple(Place(step, other) for other in builders))
    same_node = [other for other in _own_steps(recording) if other.event.node == step.event.node]
    earlier = [other for other in same_node if other.number < step.number]
    read = {name for other in statement_at(line) for name in read_at(other)} - changed_by(step)
    used = [name for name in names_in(statement_at(line)) if name in read]
    origins = last_write(earlier, used)
    if not origins:  # The value may have come through a local variable.
        nearby = names_in([other for other in function_at(line) if other in step.lines])
        origins = tuple(origin._replace(fact="") for origin in last_write(earlier, nearby))
    if any(event.kind == "error" and event.detail.startswith("IndexError") for event in recording.trace):
        # The index is as suspect as the list, and a caller may have computed it from other attributes.
        others = [name for name in inputs_of(step.lines) if name not in used]
        writes = (origin._replace(fact="") for origin in last_write(earlier, others))
        origins += tuple(write for write in writes if all(write.line != origin.line for origin in origins))
    return Focus(Place(step, line, fact), origins)


def _at_change_of_constant(steps: Sequence[Step], name: str) -> Focus | None:
    """Find the line that changed a constant. The error has no location, because it is raised after the handlers."""
    mentions = [Place(step, line) for step in steps for line in step.lines if name in text_at(line)]
    for place in mentions:
        if modifies_in_place(place.line, name):
            return Focus(place._replace(fact=f"wrote `{name}`"))
    return Focus(mentions[-1]) if mentions else None  # The change went through an alias or a helper.


def _fatal_send(recording: Recording) -> list[Event]:
    """Return the student's message that ended the run because its receiver could not accept it, if there is one."""
    failed = _failed_trigger(recording)
    if any(step.event.id == failed for step in _own_steps(recording)):
        return []  # The student's handler accepted the message.
    for event in recording.trace:
        if event.id == failed or (event.kind, event.detail) == ("drop", "no handler"):
            sends = (send.event for step in _own_steps(recording) for send in step.sends)
            return [send for send in sends if send.id == event.cause]
    return []


# Named events


def _at_event(recording: Recording, event: Event) -> Focus | None:
    """Find the student's handler that sent, received or caused an event."""
    is_request = event.kind in ("send", "invoke") and event.node not in recording.own_nodes
    if is_request and (focus := _at_end_of_request(recording, event)):
        return focus
    step = _causing_step(recording, event)
    if step is None:
        return None
    wrong = event.id if event.kind == "send" and not is_request else ""
    for send, line in step.sends:
        if send.id == event.id and line:
            return Focus(Place(step, line, f"sent the `{send.type}`"), wrong=wrong)
    return Focus(Place(step, key_line(step)), wrong=wrong)


def _related(recording: Recording, event: Event, place: Place, unlisted: Collection[str]) -> Place:
    """Drop the fact of a named event, which may be correct, unless it is a send or a wait that a step's run omits."""
    setters = [line for line in place.step.lines if f"set_timer({event.type}(" in text_at(line)]
    if unlisted and event.kind == "set" and len(setters) == 1:
        fire = last_event(recording.trace.events, kind="fire", cause=event.id)
        outcome = f"fired {duration(fire.at - event.at)} later" if fire else "did not fire"
        return Place(place.step, setters[0], f"set the timer `{event.type}`, which {outcome}")
    return place if event.kind == "send" and event.type in unlisted else place._replace(fact="")


def _at_end_of_request(recording: Recording, request: Event) -> Focus | None:
    """Follow a request's messages to the last handler that they reached. A timer could lead to any later event."""
    effects = {request.id}
    for event in recording.trace:
        if event.cause in effects and event.kind != "fire":
            effects.add(event.id)
    chain = _without_repetitions(step for step in _own_steps(recording) if step.event.id in effects)
    if not chain:
        return None
    first, last = (Place(step, last_line(step)) for step in (chain[0], chain[-1]))
    return Focus(last, () if first.step.lines == last.step.lines else (first,))


def _causing_step(recording: Recording, event: Event) -> Step | None:
    """Return the nearest of the student's handlers among an event's causes, or else the last change on its node."""
    steps = {step.event.id: step for step in _own_steps(recording)}
    events = recording.trace.events
    history = events[: events.index(event) + 1]
    cause: str | None = event.id
    for earlier in reversed(history):
        if earlier.id == cause:
            if earlier.id in steps:
                return steps[earlier.id]
            cause = None if earlier.kind == "fire" else earlier.cause
    # The lab's base class has reported state that the student's code wrote earlier.
    on_node = [steps[earlier.id] for earlier in history if earlier.id in steps and earlier.node == event.node]
    changes = [step for step in on_node if changed_by(step) and step.trigger]
    return next(reversed(changes or on_node), None)


def _without_repetitions(steps: Iterable[Step]) -> list[Step]:
    """Leave out the executions that only repeat an earlier one, as heartbeats and retries do."""
    first: dict[object, Step] = {}
    for step in steps:
        first.setdefault((step.event.node, step.event.kind, step.lines, frozenset(changed_by(step))), step)
    return list(first.values())


# Failures that name no event


def _guessed_focus(steps: Sequence[Step], leads: Sequence[Lead]) -> Focus | None:
    """Choose the first lead, or else the last event that did something new. Nothing is highlighted."""
    if not steps:
        return None
    if leads and leads[0].reason not in (LATEST, LAST, EARLIER):
        step = leads[0].step
        guess = f"This event is only a guess. {leads[0].reason}"
    else:
        until = max((lead.step.number for lead in leads), default=steps[-1].number)
        step = _without_repetitions(step for step in steps if step.number <= until)[-1]
        guess = "This event is only a guess. It is the last one in which your code did something new."
    place = Place(step, key_line(step))
    origins = (*origins_of(steps, place, step.lines), *interrupted_write(steps))
    return Focus(place, tuple(origin._replace(fact="", remark="") for origin in origins), guess=guess)
