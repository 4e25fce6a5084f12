"""The messages that a node sent again.

Where the network may duplicate messages, no receiver can tell such a copy from one that the network made. A safety
rule therefore judges only the original.
"""

from collections import defaultdict
from collections.abc import Iterable

from ds101.event import Event


def resent_messages(events: Iterable[Event], *, across_restarts: bool = True) -> set[str]:
    """Return the IDs of the sends that repeat an earlier message between the same two addresses.

    Args:
        events: The events of a run.
        across_restarts: Pass false if a node that has lost its state may create an equal message with a new meaning.
    """
    sent = defaultdict[str, set[tuple[str, str, str]]](set)  # By the sender.
    copies = set()
    for event in events:
        if event.kind == "restart" and not across_restarts:
            sent[event.node].clear()
        elif event.kind == "send" and not event.is_reconstructed:
            message = event.dst, event.type, repr(event.body)
            if message in sent[event.src]:
                copies.add(event.id)
            sent[event.src].add(message)
    return copies
