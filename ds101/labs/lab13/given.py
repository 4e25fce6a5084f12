"""The messages, log and base class that students use in lab13."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

import msgspec

from ds101.errors import Mistake
from ds101.labs.numbered_requests import with_number
from ds101.model.messages import Message
from ds101.model.node import Node

OLDER = -2  # In a workload, this number stands for a delayed duplicate of the request before the client's latest.


class Request(Message):
    """A client's request to write `value` under `key`, or to read the key if `value` is None.

    The reply is `Reply` or `NotLeader`. A client numbers its requests from 1, and retries each one until it receives a
    `Reply`.
    """

    client: str
    number: int
    key: str
    value: str | None = None

    def informed(self, told: Sequence[tuple[Any, Any]]) -> Request:
        """Replace a workload's placeholder number, NEXT, AGAIN or OLDER, based on the earlier calls and replies."""
        if self.number > 0:
            return self
        own = [(request, reply) for request, reply in told if getattr(request, "client", None) == self.client]
        latest = max((request.number for request, _ in own), default=0)
        older = [request for request, _ in own if request.number < latest] if self.number == OLDER else []
        current = [(request, reply) for request, reply in own if request.number == latest]
        request: Request = older[-1] if older else with_number(self, current, is_reply)
        return request


class Reply(Message):
    """The reply that a request has been applied, with the value that its key had right afterward."""

    value: str | None


def is_reply(answer: Any) -> bool:
    """Return whether a response completes its request."""
    return isinstance(answer, Reply)


class NotLeader(Message):
    """The reply that the client should try another node. The request may still be applied."""


@dataclass(frozen=True)
class Entry:
    """A log entry: a request, and the term in which a leader appended it.

    A new leader may append a no-op entry, whose request is None, to commit the entries of earlier terms.
    """

    term: int
    request: Request | None


class AppendEntries(Message):
    """A leader's request to append `entries` after the entry at `prev_log_index`, which must have `prev_log_term`.

    `leader_commit` is the leader's commit index. Without entries, the message serves as a heartbeat.
    """

    term: int
    leader_commit: int
    prev_log_index: int
    prev_log_term: int
    entries: list[Entry]


class AppendReply(Message):
    """The reply to `AppendEntries` or `InstallSnapshot`, with the follower's current term.

    On success, the logs match up to `index`. In a rejection, `index` is only a hint for the leader, which is
    usually the follower's last index.
    """

    term: int
    success: bool
    index: int


class InstallSnapshot(Message):
    """A leader's snapshot: the state of its store after applying the entry with this index and term."""

    term: int
    last_included_index: int
    last_included_term: int
    state: Any


@dataclass(frozen=True)
class Log:
    """An immutable Raft log whose entries are numbered from 1. Methods that modify it return a new log.

    >>> log = Log().replace_after(0, [Entry(1, Request("ada", 1, "x", "a")), Entry(2, Request("ada", 2, "x"))])
    >>> log.last_index, log.last_term, log.term_at(1), log.term_at(3)
    (2, 2, 1, None)
    >>> short = log.compact(1, 1, {"x": "a"})
    >>> short.start, short.state, short.last_index, len(short.after(1))
    (1, {'x': 'a'}, 2, 1)
    """

    entries: tuple[Entry, ...] = ()
    start: int = 0  # The index of the last entry that the snapshot covers.
    start_term: int = 0
    snapshot: bytes = b"null"  # The snapshot's state, as JSON.

    @property
    def last_index(self) -> int:
        """The index of the last entry, or 0 if there has never been one."""
        return self.start + len(self.entries)

    @property
    def last_term(self) -> int:
        """The term of the last entry."""
        return self.entries[-1].term if self.entries else self.start_term

    def term_at(self, index: int) -> int | None:
        """Return the term of an entry, `start_term` at index `start`, or None if the log does not have the entry."""
        if index == self.start:
            return self.start_term
        return self.entries[index - self.start - 1].term if self.start < index <= self.last_index else None

    def after(self, index: int) -> list[Entry]:
        """Return the entries after `index`, or raise `Mistake` if a snapshot has replaced some of them."""
        if index < 0:
            raise Mistake(f"Cannot list the entries after {index}: an index cannot be negative. The first entry is 1.")
        if index < self.start:
            raise Mistake(f"Cannot list the entries after {index}: a snapshot has replaced those up to {self.start}.")
        return list(self.entries[index - self.start :])

    def replace_after(self, index: int, entries: Sequence[Entry]) -> Log:
        """Return a log with the existing entries up to `index`, followed by `entries`."""
        return replace(self, entries=(*self.entries[: index - self.start], *entries))

    def compact(self, index: int, term: int, state: Any) -> Log:
        """Return a log in which a snapshot of `state` replaces the entries up to `index`.

        Later entries are kept only if this log has an entry with that index and term. The state must be serializable as
        JSON.
        """
        rest = self.after(index) if self.term_at(index) == term else []
        return Log(tuple(rest), index, term, msgspec.json.encode(state))

    @property
    def state(self) -> Any:
        """A copy of the snapshot's state, or None if there is no snapshot. Tuples come back as lists."""
        return msgspec.json.decode(self.snapshot)


class Replica(Node):
    """The base class of the lab's nodes. The checks override its settings."""

    ELECTION_TIMEOUT = (0.150, 0.300)  # The minimum and the maximum, in seconds.
    HEARTBEAT_INTERVAL = 0.050  # In seconds.
    MOST_ENTRIES = 20  # The number of applied entries above which the log is compacted, in task 4.
