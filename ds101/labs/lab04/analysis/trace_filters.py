"""Filters that shorten the counterexamples of lab04."""

from __future__ import annotations

from ds101.event_pairs import NODE_EVENTS
from ds101.trace import Trace

MAX_STEPS = 11


def last_steps(trace: Trace) -> Trace:
    """Keep the last few messages and timers before the violation, and the earlier starts, crashes and pauses."""
    first = min([index for index, event in enumerate(trace) if event.kind in ("send", "fire")][-MAX_STEPS:], default=0)
    earlier = [event for event in trace.events[:first] if event.kind in ("start", *NODE_EVENTS)]
    omitted = {event.id for event in trace.events[:first] if event.kind == "send"}
    return trace.with_events([*earlier, *(event for event in trace.events[first:] if event.cause not in omitted)])


def without_health_checks(trace: Trace) -> Trace:
    """Keep the last steps other than health checks and the backends' timers, which are most of a run's events."""
    return last_steps(trace.with_events(e for e in trace if e.type not in ("Ping", "Pong", "Probe", "Served")))
