"""Queues for the networks that deliver each message once, in any order or in order on each connection.

The messages in flight to one receiver form a tuple, its inbox. The "set" network needs no inboxes, because its messages
are bits of the state (see `duplicating_network_space`).
"""

from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import Any, Protocol

from ds101.errors import Mistake
from ds101.explorer.message_table import Envelope

Inbox = tuple[Any, ...]


class Queues(Protocol):
    """The operations on one receiver's inbox of message ids."""

    # If true, a message that would have no effect can stay in the inbox without blocking others.
    keeps_no_op_messages: bool

    def put(self, inbox: Inbox, sent: Sequence[int], envelopes: Sequence[Envelope]) -> Inbox:
        """Return the inbox with these messages added, in order."""

    def arrivals(self, inbox: Inbox) -> Iterator[tuple[int, Inbox]]:
        """Yield each message that can arrive next, with the remaining inbox."""


class UnorderedNetwork:
    """A network whose inbox is a multiset, stored as a sorted tuple."""

    keeps_no_op_messages = True

    def put(self, inbox: Inbox, sent: Sequence[int], envelopes: Sequence[Envelope]) -> Inbox:
        return tuple(sorted([*inbox, *sent]))

    def arrivals(self, inbox: Inbox) -> Iterator[tuple[int, Inbox]]:
        for index, envelope in enumerate(inbox):
            if index == 0 or inbox[index - 1] != envelope:
                yield envelope, inbox[:index] + inbox[index + 1 :]


class OrderedNetwork:
    """A network with a FIFO queue per connection. An inbox is a sorted tuple of the non-empty queues."""

    keeps_no_op_messages = False

    def put(self, inbox: Inbox, sent: Sequence[int], envelopes: Sequence[Envelope]) -> Inbox:
        queues = {_connection(envelopes[queue[0]]): queue for queue in inbox}
        for connection, added in groupby(sent, lambda envelope: _connection(envelopes[envelope])):
            queues[connection] = queues.get(connection, ()) + tuple(added)
        return tuple(queues[connection] for connection in sorted(queues))

    def arrivals(self, inbox: Inbox) -> Iterator[tuple[int, Inbox]]:
        for index, queue in enumerate(inbox):
            rest = (queue[1:],) if len(queue) > 1 else ()
            yield queue[0], (*inbox[:index], *rest, *inbox[index + 1 :])


def _connection(envelope: Envelope) -> tuple[str, str]:
    return envelope.src, envelope.dst


NETWORKS = ("set", "multiset", "fifo")


def check_network(name: object) -> None:
    """Raise `Mistake` unless this is the name of a supported network."""
    if name not in NETWORKS:
        raise Mistake(f"network={name!r} is not supported. Choose one of {', '.join(map(repr, NETWORKS))}.")
