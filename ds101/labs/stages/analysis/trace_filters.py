"""Filters for a property's `trace_filter` option, which reduce a failing run to the events that explain the failure."""

from ds101.event_pairs import LINK_EVENTS, NODE_EVENTS
from ds101.trace import Trace

KEPT_KINDS = ("start", "skew", "error", "invoke", "ok", "fail", "info", *NODE_EVENTS, *LINK_EVENTS)


def requests_and_faults(trace: Trace) -> Trace:
    """Keep the clients' requests and replies and the faults, and leave out timers and messages between nodes."""
    return trace.with_events([event for event in trace if event.kind in KEPT_KINDS or "." in event.src + event.dst])
