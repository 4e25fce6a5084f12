"""Divide a run into *stops*, the positions that the debugger steps through.

Every step is a stop. So is everything that happens between steps, such as a crash, a lost message or a client's call.
"""

from collections.abc import Mapping
from dataclasses import dataclass

from ds101.debugger.recording import Recording, Step
from ds101.draw import diagram
from ds101.draw.addresses import Naming
from ds101.draw.build_diagram import INVISIBLE_FAULTS, healed_links
from ds101.draw.notes import format_cause, format_refusal, format_skew, format_world_event
from ds101.event import Event
from ds101.text import truncate

EFFECTS = ("send", "set", "cancel", "log", "print", "error")
MAX_PICTURED = 100  # The number of characters of a value that the player gets, which shows only the beginning.


@dataclass
class Stop:
    """An event together with its immediate effects.

    Attributes:
        events: The event, followed by its effects.
        title: A description of what happened.
        step: The execution of a handler that the event triggered, if there was one.
    """

    events: list[Event]
    title: str
    step: Step | None

    @property
    def event(self) -> Event:
        return self.events[0]


def stops_of(recording: Recording) -> list[Stop]:
    """Return the stops of a run, in order."""
    steps = {step.event.id: step for step in recording.steps}
    links = healed_links(recording.trace)
    stops: list[Stop] = []
    for event in recording.trace:
        if event.kind == "change" or (event.kind == "heal" and event.detail in INVISIBLE_FAULTS):
            continue
        if stops and _belongs_to(stops[-1], event):
            stops[-1].events.append(event)
        else:
            stops.append(Stop([event], _title(event, links, recording.naming), steps.get(event.id)))
    own_nodes = recording.own_nodes
    for stop in stops:
        if stop.step and stop.event.node in own_nodes:
            stop.events += _changes(stop.step, stop.events[-1])
    return stops


def _changes(step: Step, last: Event) -> list[Event]:
    """Return a step's `change` event, if it has one. Those of the trace are optional, and would show the harness."""
    body = {name: [truncate(text or "–", MAX_PICTURED) for text in change] for name, change in step.attributes.items()}
    event = step.event
    return [Event(f"{event.id}+", "change", last.at, event.node, last.clock, event.id, body=body)] if body else []


def _belongs_to(stop: Stop, event: Event) -> bool:
    if event.kind == "drop":  # A message that is lost as it is sent needs no stop of its own.
        return event.cause == stop.events[-1].id and stop.events[-1].kind == "send"
    if event.kind == "ok":  # A call ends when its reply arrives.
        return stop.event.kind == "deliver" and stop.event.node == event.node
    return event.kind in EFFECTS and event.cause == stop.event.id


def _title(event: Event, links: Mapping[str, Event], naming: Naming) -> str:
    node, sender, receiver = event.node, naming(event.src), naming(event.dst)
    if not node:
        earlier = links.get(event.id)
        text = format_world_event(diagram.Step("", event, 0, earlier=earlier))
        return text[:1].upper() + text[1:]
    match event.kind:
        case "deliver":
            return f"{node} receives {event.type} from {sender}"
        case "send":
            return f"{node} sends {event.type} to {receiver}"
        case "drop" if event.is_refusal:
            return f"{event.type} from {sender} reaches {receiver}, but {format_refusal(event)}"
        case "drop":
            return f"{event.type} from {sender} to {receiver} is lost{_because(format_cause(event.detail))}"
        case "fire":
            return f"{node}'s timer {event.type} fires"
        case "crash":
            return f"{node} crashes{_because(event.crash_point if event.is_injected_crash else event.detail)}"
        case "skew":
            return f"{node}'s clock is changed{_because(format_skew(event.body))}"
        case "invoke":
            return f"Client {node} calls {event.type}"
        case "ok":
            return f"{node}'s call {event.type} returns"
        case "fail":
            return f"{node}'s call {event.type} fails and has no effect{_because(event.detail)}"
        case "info":
            return f"{node}'s call {event.type} ends with an unknown outcome{_because(event.detail)}"
    phrases = {"start": "starts", "restart": "restarts", "pause": "is paused", "resume": "resumes"}
    return f"{node} {phrases[event.kind]}" if event.kind in phrases else f"{node}: {event.detail or event.kind}"


def _because(reason: str) -> str:
    return f" ({reason})" if reason and reason != "lost" else ""
