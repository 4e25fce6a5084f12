"""Find the handler in which a node should have acted, for the failures that consist of doing nothing."""

from collections.abc import Callable
from math import inf

from ds101.event import Event
from ds101.labs.lab03.given import SUSPECTS, TRUSTS
from ds101.trace import Trace
from ds101.units import Seconds


def _latest(trace: Trace, node: str, until: Seconds, matches: Callable[[Event], bool]) -> Event | None:
    """Return a node's last matching event by this time, or its latest start if there has been none since."""
    events = (event for event in reversed(trace.events) if event.node == node and event.at <= until)
    return next((event for event in events if event.kind in ("start", "restart") or matches(event)), None)


def last_round(trace: Trace, node: str, until: Seconds = inf) -> Event | None:
    """Return the event that began a node's latest round. A solution may use a timer of its own for that."""
    senders = {event.cause for event in trace if event.kind == "send" and event.type in ("Heartbeat", "Ping")}
    return _latest(
        trace, node, until, lambda event: event.kind == "fire" and (event.type == "Round" or event.id in senders)
    )


def last_timer(trace: Trace, node: str, until: Seconds = inf) -> Event | None:
    """Return the last timer that a node handled."""
    return _latest(trace, node, until, lambda event: event.kind == "fire")


def last_concerning(trace: Trace, node: str, peer: str, until: Seconds = inf) -> Event | None:
    """Return a node's latest message from a peer, timer for that peer, or change of verdict about it."""

    def concerns_peer(event: Event) -> bool:
        if event.kind == "fire":
            return peer in event.body.values()
        if event.kind == "log":
            return event.detail in (SUSPECTS + peer, TRUSTS + peer)
        return event.kind == "deliver" and event.src == peer

    return _latest(trace, node, until, concerns_peer)


def last_ack(trace: Trace, node: str, since: Seconds, until: Seconds = inf) -> Event | None:
    """Return the last `Ack` that a node received in an interval, if any."""
    ack = _latest(trace, node, until, lambda event: (event.kind, event.type) == ("deliver", "Ack"))
    return ack if ack and ack.kind == "deliver" and ack.at >= since else None
