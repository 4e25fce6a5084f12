"""The clients' messages and the base class that students use in lab14."""

from collections.abc import Iterable, Mapping
from functools import lru_cache
from string import digits
from zlib import crc32

from ds101.model.messages import Message
from ds101.model.node import Node

SHARDS = 6


class Request(Message):
    """The base class of all requests. Every attempt at a request has the same `client` and `number`."""

    client: str
    number: int


class Get(Request):
    """A request to read a key."""

    key: str


class Put(Request):
    """A request to set a key to `value`."""

    key: str
    value: str


class CompareAndSet(Request):
    """A request to set a key to `value`, but only if its value is `expected`. None stands for no value."""

    key: str
    expected: str | None
    value: str


class Move(Request):
    """An administrator's request to make the group `target` the owner of a shard, whichever group owns it now."""

    shard: int
    target: str


class Reply(Message):
    """The reply that a request has been executed, with the value that its key had just before, or None."""

    value: str | None = None


class Redirect(Message):
    """The response that the client should try another node. The request may still be executed."""


REPLIES = dict.fromkeys((Get, Put, CompareAndSet, Move), (Reply, Redirect))


def is_reply(response: object) -> bool:
    """Return whether a response completes its request."""
    return isinstance(response, Reply)


def shard_of(subject: str | Get | Put | CompareAndSet | Move) -> int:
    """Return the shard of a key, or the shard that a request is about.

    >>> shard_of("seat"), shard_of(Get("ada", 1, "seat")), shard_of(Move("admin2", 1, 2, "b"))
    (0, 0, 2)
    """
    if isinstance(subject, Move):
        return subject.shard
    key = subject if isinstance(subject, str) else subject.key
    return crc32(key.encode()) % SHARDS  # Unlike `hash`, this is the same in every process.


def group_of(node: str) -> str:
    """Return the name of a node's replica group, which is the node's name without its number."""
    return node.rstrip(digits)


@lru_cache(maxsize=256)
def _groups(nodes: frozenset[str]) -> Mapping[str, tuple[str, ...]]:
    groups: dict[str, tuple[str, ...]] = {}
    for node in sorted(nodes):
        groups[group_of(node)] = (*groups.get(group_of(node), ()), node)
    return groups


def groups_among(nodes: Iterable[str]) -> dict[str, tuple[str, ...]]:
    """Return the members of each replica group, in alphabetical order.

    >>> groups_among(["b1", "a2", "a1"])
    {'a': ('a1', 'a2'), 'b': ('b1',)}
    """
    return dict(_groups(frozenset(nodes)))


def initial_owner(shard: int, nodes: Iterable[str]) -> str:
    """Return the group that owns a shard until its first move. The groups take turns."""
    groups = list(groups_among(nodes))
    return groups[shard % len(groups)]


class Replica(Node):
    """The base class of the lab's nodes. The checks override `MOST_ENTRIES`, and leave the other settings alone."""

    ELECTION_TIMEOUT = (0.3, 0.6)  # The minimum and the maximum, in seconds.
    HEARTBEAT_INTERVAL = 0.1  # In seconds.
    MOST_ENTRIES = 20  # The number of executed commands above which a log, if there is one, should be compacted.

    @property
    def group(self) -> str:
        """The name of this node's replica group."""
        return group_of(self.id)

    @property
    def groups(self) -> dict[str, tuple[str, ...]]:
        """The members of each replica group, by the group's name."""
        return groups_among((self.id, *self.peers))

    @property
    def members(self) -> tuple[str, ...]:
        """The nodes of this node's replica group, including this one."""
        return self.groups[self.group]

    def initial_owner(self, shard: int) -> str:
        """Return the name of the group that owns a shard until its first move."""
        return initial_owner(shard, (self.id, *self.peers))
