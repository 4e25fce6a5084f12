"""The events of a trace that belong together: a fault and its end, and a send and its delivery or drop.

Both functions return the events themselves rather than their times, because a check measures in seconds, a diagram in
pixels and the player in rows. They expect the events in the order of a trace, and they accept any part of a trace.

>>> trace = [
...     Event("n1.1", "send", 0.1, "n1", 1, src="n1", dst="n2", type="Ping"),
...     Event("w1", "crash", 0.2, "n2", 0),
...     Event("n2.1", "drop", 0.3, "n2", 2, cause="n1.1", src="n1", dst="n2", type="Ping"),
...     Event("n2.2", "restart", 0.4, "n2", 3),
... ]
>>> fault_intervals(trace)
[FaultInterval(begin=<0.2000s crash n2>, end=<0.4000s restart n2>)]
>>> list(messages(trace))
[(<0.1000s send Ping n1 → n2>, <0.3000s drop Ping n1 → n2>)]
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from math import inf

from ds101.event import Event
from ds101.units import Seconds

NODE_EVENTS = ("crash", "pause", "restart", "resume")
LINK_EVENTS = ("partition", "link", "heal")
FAULT_EVENTS = frozenset({*NODE_EVENTS, *LINK_EVENTS})
BEGINNINGS = ("crash", "pause", "partition", "link")


@dataclass(slots=True)
class FaultInterval:
    """A fault, from the event that began it to the event that ended it.

    Attributes:
        begin: A "crash", "pause", "partition" or "link" event.
        end: The event that ended the fault, or None if it is still active after the last event.
    """

    begin: Event
    end: Event | None = None

    @property
    def ended_at(self) -> Seconds:
        """The time at which the fault ended, which is infinite if it is still active."""
        if self.end is None:
            return inf
        return self.end.at


def fault_intervals(events: Iterable[Event], kind: str | None = None) -> list[FaultInterval]:
    """Pair each fault with its end.

    A crash or a pause lasts until its node next crashes, pauses, restarts or resumes. A partition or a link fault lasts
    until the next "heal" event that names it, or that names no fault at all.

    Args:
        events: The events of a trace. An end whose beginning is not among them is ignored.
        kind: Return only the faults that begin with this kind of event. By default, all faults are returned.

    Returns:
        The faults, in the order in which they began.
    """
    faults: list[FaultInterval] = []
    active: list[FaultInterval] = []
    for event in events:
        if event.kind not in FAULT_EVENTS:
            continue
        for fault in active:
            if _ends(event, fault.begin):
                fault.end = event
        active = [fault for fault in active if fault.end is None]
        # One event can do both: the crash of a paused node ends the pause and begins a new fault.
        if event.kind in BEGINNINGS and kind in (None, event.kind):
            fault = FaultInterval(event)
            faults.append(fault)
            active.append(fault)
    return faults


def _ends(event: Event, begin: Event) -> bool:
    """Return whether an event ends the active fault that began with `begin`."""
    if begin.kind in NODE_EVENTS:
        return event.kind in NODE_EVENTS and event.node == begin.node
    # The runtimes always name the fault that heals, but a trace that was written by hand need not.
    return event.kind == "heal" and event.body.get("fault") in (None, begin.body.get("fault"))


def messages(events: Iterable[Event]) -> Iterator[tuple[Event, Event]]:
    """Pair each delivery and each drop with its send.

    Args:
        events: The events of a trace. A delivery or drop whose send is not among them is ignored.

    Yields:
        A "send" event and a "deliver" or "drop" event, in the order of the latter. A message that the network
        duplicated has one pair for each copy, and a message that is still in flight has none.
    """
    # The pairs are plain tuples, because lab checks read every message of a run and a named type is slower to create.
    sends: dict[str | None, Event] = {}
    for event in events:
        if event.kind == "send":
            sends[event.id] = event
        elif event.kind in ("deliver", "drop") and event.cause in sends:
            yield sends[event.cause], event
