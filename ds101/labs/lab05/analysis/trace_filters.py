"""Filters that reduce a failing run to the events that explain the failure."""

from __future__ import annotations

from ds101.labs.lab05.given import Said
from ds101.trace import Event, Trace

NODES = ("n1", "n2", "n3")


def without_clients(trace: Trace) -> Trace:
    """Keep the test nodes' events and the messages between them."""
    kept = (event for event in trace if {event.node, event.src, event.dst} <= {"", *NODES} and event.kind != "change")
    return _with_events(trace, list(kept))


def without_replies(trace: Trace) -> Trace:
    """Keep the clients' posts and everything that the chat nodes do with them."""
    hidden = ("skew", "ok", "info")
    return _with_events(trace, [event for event in trace if event.type != Said.__name__ and event.kind not in hidden])


def _with_events(trace: Trace, events: list[Event]) -> Trace:
    lanes = {*NODES, *(event.node for event in events)}
    return trace.with_events(events, [lane for lane in trace.nodes if lane in lanes])
