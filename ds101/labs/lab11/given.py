"""The messages, the timer and the base class that students use in lab11."""

from typing import Any

from ds101.model.messages import Message, Timer
from ds101.model.node import Node


class Tell(Message):
    """A client's request to record a news item. The reply is `Done`."""

    news: str


class Count(Message):
    """A client's request to add an amount, which may be negative, to the counter. The reply is `Done`."""

    amount: int


class Add(Message):
    """A client's request to add an item to the basket. The reply is `Done`."""

    item: str


class Remove(Message):
    """A client's request to cancel all additions of an item that the node has seen. The reply is `Done`."""

    item: str


class Done(Message):
    """The update has been applied and stored on this node, and gossip will spread it to the others."""


class Look(Message):
    """A client's request for the node's current value. The reply is `Seen`, or `Total` for a counter."""


class Seen(Message):
    """The news items that the node knows or the items in its basket, each listed once and in any order."""

    items: list[str]


class Total(Message):
    """The sum of all amounts that the node knows about."""

    amount: int


class Gossip(Message):
    """A node's state, built from numbers, strings, lists, tuples, sets and dicts."""

    state: Any


class Round(Timer):
    """The timer for the next round of gossip."""


class Peer(Node):
    """The base class of a node that gossips once every `PERIOD` seconds."""

    PERIOD = 0.100  # Seconds between rounds of gossip.


REPLIES = {Tell: (Done,), Count: (Done,), Add: (Done,), Remove: (Done,), Look: (Seen, Total)}
"""The types that may answer each of the clients' requests."""
