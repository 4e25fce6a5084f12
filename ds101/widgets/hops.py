"""The messages that one request caused, read from a trace so that a `cut` widget can animate them."""

from collections.abc import Iterable
from typing import NamedTuple

from ds101.trace import Event

# A request may start an endless exchange, but its animation has to end within seconds.
MAX_ROUNDS, MAX_HOPS = 8, 40
MAX_FIELD_LENGTH = 8  # A longer value would make a message's label cover the nodes.


class Hop(NamedTuple):
    """One message on its way from a node or client to another.

    Attributes:
        label: The message's type, followed by its first field if that is short.
        sender: The name of the node or client that sent it.
        receiver: The name of the node or client that it was sent to.
        round: The number of messages in the chain that caused it, so 0 for a client's request.
        is_lost: Whether it was dropped instead of delivered.
    """

    label: str
    sender: str
    receiver: str
    round: int
    is_lost: bool


def hops(events: Iterable[Event], nodes: Iterable[str]) -> list[Hop]:
    """Return the messages that clients sent in these events and those that they caused, except any still in flight."""
    nodes = set(nodes)
    rounds: dict[str | None, int] = {}  # For each event that a client caused, the round of any message that it sends.
    sends: dict[str | None, Event] = {}
    found = []
    for event in events:
        if event.kind == "send" and event.node not in nodes:
            rounds[event.id] = rounds.get(event.cause, 0)
        elif event.cause in rounds:
            rounds[event.id] = rounds[event.cause]
        else:
            continue
        if event.kind == "send":
            sends[event.id] = event
        elif event.kind in ("deliver", "drop") and event.cause in sends and event.src != event.dst:
            send = sends[event.cause]
            receiver = send.dst if send.dst in nodes else send.dst.rsplit(".", 1)[0]  # Ada's first call is "ada.1".
            found.append(Hop(_label(send), send.node, receiver, rounds[send.id], is_lost=event.kind == "drop"))
            rounds[event.id] += 1
    return [hop for hop in found if hop.round < MAX_ROUNDS][:MAX_HOPS]


def _label(send: Event) -> str:
    field = next(iter(send.body.values()), None)
    is_short = isinstance(field, str | int) and len(str(field)) <= MAX_FIELD_LENGTH
    return f"{send.type} {field}" if is_short else send.type
