"""Find the events that a failure can name without knowing which messages a solution defines."""

from collections.abc import Container, Iterable, Sequence
from math import inf

from ds101.event import Event
from ds101.units import Seconds


def last_inputs(events: Iterable[Event], node: str, peers: Container[str], until: Seconds = inf) -> list[Event]:
    """Return a node's last restart and its last message of each type from a peer before a time, latest first.

    A handler that answers a read only reports the state, which the handlers of these events have built.
    """
    latest: dict[str, Event] = {}
    for event in events:
        if event.node != node or event.at >= until:
            continue
        if event.kind == "restart" or (event.kind == "deliver" and event.src in peers):
            latest[event.type] = event
    return sorted(latest.values(), key=lambda event: event.at, reverse=True)


def unanswered_deliveries(events: Sequence[Event], nodes: Container[str]) -> list[Event]:
    """Return the deliveries between these nodes whose handlers sent nothing, in order."""
    answered = {event.cause for event in events if event.kind == "send"}
    deliveries = [event for event in events if event.kind == "deliver" and event.src in nodes and event.dst in nodes]
    return [delivery for delivery in deliveries if delivery.id not in answered]


def last_event(events: Sequence[Event], **fields: object) -> Event | None:
    """Return the last event that has these values, such as `kind="fire", node="n1"`."""
    for event in reversed(events):
        if all(getattr(event, name) == value for name, value in fields.items()):
            return event
    return None
