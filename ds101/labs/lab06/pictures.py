"""Figures for lab06: a delayed write with and without fencing, and the timeline of the worked example."""

from dataclasses import replace

from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.draw.timeline import Bar, timeline
from ds101.labs.lab06.given import Granted, Refused, Write, Written
from ds101.trace import Trace
from ds101.trials import TraceBuilder

BAD, GOOD = "Bad run: the store accepts every write", "Good run: the store rejects a stale fencing token"
LOCK, STORE = "lock", "store"  # These are easier to read than the addresses n8 and n9.
LATE = 0.14  # The delay of the first write, in seconds.
SHOWN_FIELDS = ("text", "token")  # With all fields, the labels would be too long to show the platform and the token.


def late_text() -> Picture:
    """Draw two runs in which a write arrives after its lease has expired: one without fencing and one with it."""
    return stack_diagrams({BAD: _run(refuses=False), GOOD: _run(refuses=True)})


def lease_timeline() -> Picture:
    """Draw the leases of the worked example as the lock service and the two holders see them."""
    bars = [
        Bar("n1", 0, 2, "waits", look="open"),
        Bar("n1", 2, 8, "may write with token 7"),
        Bar("lock service", 1, 11, "reserves the lock for n1"),
        Bar("lock service", 11, 21, "reserves the lock for n2"),
        Bar("n2", 6, 12, "waits", look="open"),
        Bar("n2", 12, 14, "may write with token 8"),
    ]
    title = "A holder stops writing before the lock service lets its lease expire"
    return timeline(bars, title=title, in_page=True, to_scale=True, spans={"no node may write": (8, 12)})


def _run(*, refuses: bool) -> Trace:
    run = TraceBuilder((LOCK, "n1", STORE, "n2"))
    run.message(LOCK, "n1", Granted(1, 0.0), 0.01)
    run.delay = LATE
    run.message("n1", STORE, Write("Platform 4", 1, "ada"), 0.03)
    run.delay = 0.01
    run.event("log", LOCK, 0.07, detail="n1's lease expires")
    run.message(LOCK, "n2", Granted(2, 0.06), 0.08)
    run.message("n2", STORE, Write("Platform 9", 2, "bob"), 0.10)
    run.message(STORE, "n2", Written("bob"), 0.12)
    run.message(STORE, "n1", Refused("ada") if refuses else Written("ada"), 0.18)
    run.event("log", STORE, 0.20, detail=f"shows Platform {9 if refuses else 4}")
    run.events = [
        replace(event, body={name: value for name, value in event.body.items() if name in SHOWN_FIELDS})
        for event in run.events
    ]
    return run.trace()
