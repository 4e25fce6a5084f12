"""Filters that reduce a failing run to the events that explain the failure."""

from __future__ import annotations

from dataclasses import replace

from ds101.labs.lab05.given import Said
from ds101.labs.lab05.harness.base_node import Letter
from ds101.labs.lab05.harness.event_log_node import News
from ds101.trace import Event, Trace

NODES = ("n1", "n2", "n3")


def without_clients(trace: Trace) -> Trace:
    """Keep the test nodes' events and the messages between them."""
    kept = (event for event in trace if {event.node, event.src, event.dst} <= {"", *NODES} and event.kind != "change")
    return _with_events(trace, [_as_plain_message(event) for event in kept])


def without_replies(trace: Trace) -> Trace:
    """Keep the clients' posts and everything that the chat nodes do with them."""
    hidden = ("skew", "ok", "info")
    return _with_events(trace, [event for event in trace if event.type != Said.__name__ and event.kind not in hidden])


def _as_plain_message(event: Event) -> Event:
    """Hide the class name of a message between test nodes, which means nothing to students, and the sender's log."""
    if event.type not in (Letter.__name__, News.__name__):
        return event
    return replace(event, type="Message", body={name: value for name, value in event.body.items() if name != "entries"})


def _with_events(trace: Trace, events: list[Event]) -> Trace:
    lanes = {*NODES, *(event.node for event in events)}
    return trace.with_events(events, [lane for lane in trace.nodes if lane in lanes])
