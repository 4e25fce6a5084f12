"""Measure how long it takes to draw a diagram of 200 messages: `python -m benchmarks.draw`.

Folding and truncation are turned off, so every message is laid out and painted. The time is compared with that of the
search in `benchmarks.baseline`.
"""

import random
from functools import partial

from benchmarks.baseline import against_baseline
from benchmarks.comparison import Comparison, show
from ds101.draw import spacetime
from ds101.trace import Event, Trace

MESSAGES = 200
NODES = ("n1", "n2", "n3", "n4", "n5")


def heartbeats() -> Trace:
    """Return a trace in which a leader sends heartbeats to four followers, which reply."""
    events: list[Event] = []
    for number in range(MESSAGES // 8):
        at = 0.05 * (number + 1)
        due = Event(f"due{number}", "fire", at, "n1", 0, type="HeartbeatDue")
        events.append(due)
        for follower in NODES[1:]:
            request = _message(events, "n1", follower, "AppendEntries", at, due.id, {"term": 1, "entries": []})
            _message(events, follower, "n1", "Appended", request.at, request.id, {"term": 1, "success": True})
    return Trace(events, NODES)


def chatter() -> Trace:
    """Return a trace of messages between randomly chosen nodes."""
    rng = random.Random(1)
    events: list[Event] = []
    for number in range(MESSAGES):
        src, dst = rng.sample(NODES, 2)
        kind = rng.choice(("Gossip", "Update", "Digest"))
        _message(events, src, dst, kind, 0.001 * number, None, {"version": number, "origin": src})
    return Trace(events, NODES)


def _message(
    events: list[Event], src: str, dst: str, name: str, at: float, cause: str | None, body: dict[str, object]
) -> Event:
    sent = Event(f"s{len(events)}", "send", at, src, 0, cause, src, dst, name, body)
    delay = 0.0001 * (1 + len(events) % 5)
    delivered = Event(f"d{len(events)}", "deliver", at + delay, dst, 0, sent.id, src, dst, name, body)
    events += [sent, delivered]
    return delivered


def compare() -> list[Comparison]:
    """Measure a regular and an irregular trace."""
    return [
        against_baseline(f"draw {MESSAGES} {name}", partial(spacetime, trace, fold=False, at_most=None), at_most=limit)
        for name, trace, limit in (("heartbeat messages", heartbeats(), 0.16), ("random messages", chatter(), 0.25))
    ]


if __name__ == "__main__":
    raise SystemExit(0 if show(compare()) else 1)
