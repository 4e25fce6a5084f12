"""Recognize a client's reply that was sent to a node. A handler for it would only hide that mistake."""

import sys
from collections import defaultdict
from collections.abc import Iterator, Sequence

from ds101.event import Event
from ds101.world.effects import is_client


def misdirected_reply(lab: str, events: Sequence[Event]) -> str:
    """Describe the first reply that a node rejected or ignored, and that no node had asked for."""
    replies = getattr(sys.modules.get(f"ds101.labs.{lab}.given"), "REPLIES", {})
    requesters: dict[tuple[str, str], set[str]] = defaultdict(set)  # By the receiver and the type of the request.
    for event in events:
        if event.kind == "deliver":
            requesters[event.dst, event.type].add(event.src)
    for sender, kind, receiver in dict.fromkeys(_unhandled_messages(events)):  # A storm repeats a few of them.
        asking = {request.__name__ for request in replies if kind in (reply.__name__ for reply in replies[request])}
        addresses = (address for request in asking for address in requesters[sender, request])
        # A node that forwards a request does need a handler for the reply.
        if asking and all(is_client(address) and not address.startswith(f"{receiver}.") for address in addresses):
            return (
                f"{sender} sent {kind} to the node {receiver} instead of the client.\n"
                "Send it to the address that came with the client's request. If a later handler replies, keep that "
                "address until then. If you meant to answer the node, use a message that it handles, or send nothing."
            )
    return ""


def _unhandled_messages(events: Sequence[Event]) -> Iterator[tuple[str, str, str]]:
    """Yield the sender, the type and the receiver of each message that was rejected or ignored."""
    for event in events:
        if ignored := event.ignored_message:
            yield event.node, *ignored
        elif event.kind == "drop" and event.detail == "no handler":
            yield event.src, event.type, event.dst
