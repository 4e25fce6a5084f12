"""The election on the front page. The build records it with this module, and the browser then runs the same code.

The simulation is deterministic, so the page keeps only a list of the visitor's faults, and asks for the whole run again
whenever the list grows. All times are in milliseconds.
"""

from ast import literal_eval
from collections.abc import Sequence
from typing import Any

from ds101 import Simulation
from ds101.event import Event
from ds101.examples.bully import ELECTION_TIMEOUT, Bully


def record(faults: Sequence[Sequence[Any]], until: float) -> dict[str, Any]:
    """Run the election, and describe it for `static/front_drawing.js`.

    Args:
        faults: Each fault is a time, the name of a `Simulation` method, and that method's arguments.
        until: The time at which the run ends.
    """
    with Simulation(Bully, n=5, seed=7, watch=("leader", "stands")) as world:
        now = 0.0
        for at, method, *arguments in faults:
            world.wait((at - now) / 1000)
            getattr(world, method)(*arguments)
            now = at
        world.wait((until - now) / 1000)
        events = world.trace.events
        return {
            "until": until,
            "timeout": 1000 * max(ELECTION_TIMEOUT),
            "messages": _messages(events),
            "nodes": {name: _states([event for event in events if event.node == name]) for name in world.nodes},
        }


def _messages(events: Sequence[Event]) -> list[list[Any]]:
    """Return the type, sender, receiver, departure and end of each message, and whether it was lost."""
    ends = {event.cause: event for event in events if event.kind in ("deliver", "drop")}
    return [
        [sent.type, sent.src, sent.dst, _time(sent), _time(end), end.kind == "drop"]
        for sent in events
        if sent.kind == "send" and (end := ends.get(sent.id))
    ]


def _states(events: Sequence[Event]) -> list[dict[str, Any]]:
    """Return the successive states of one node. `timer` is the time at which its election timeout was last set."""
    states: list[dict[str, Any]] = [{}]
    for event in events:
        changes: dict[str, Any]
        if event.kind == "change":
            changes = {name: literal_eval(new) for name, (_, new) in event.body.items()}
        elif event.kind in ("start", "crash", "restart"):
            changes = {"crashed": event.kind == "crash", "timer": None}
        elif event.type == "ElectionTimeout":
            changes = {"timer": _time(event) if event.kind == "set" else None}
        else:
            continue
        states.append({**states[-1], **changes, "at": _time(event)})
    return states[1:]


def _time(event: Event) -> float:
    return round(1000 * event.at, 3)
