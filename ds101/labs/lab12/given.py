"""The messages, timers and base class that students use in lab12."""

from collections.abc import Mapping
from dataclasses import dataclass
from types import MappingProxyType

from ds101.model.messages import Message, Timer
from ds101.model.node import Node


@dataclass(frozen=True, order=True, slots=True)
class Entry:
    """The term and the index of a log's last entry.

    Entries are ordered by term and then by index, so the greater entry belongs to the more up-to-date log (Ongaro and
    Ousterhout 2014, section 5.4.1).
    """

    term: int
    index: int


LOGS: Mapping[str, Entry] = MappingProxyType(
    {"n1": Entry(2, 5), "n2": Entry(2, 4), "n3": Entry(1, 6), "n4": Entry(2, 5), "n5": Entry(2, 3)}
)
"""Each node's last log entry. With three nodes, n3 cannot win an election. With five, neither can n5."""


class ElectionTimeout(Timer):
    """The timer that makes a follower or a candidate start an election."""


class HeartbeatDue(Timer):
    """The leader's timer for sending its next heartbeat."""


class RequestVote(Message):
    """A candidate's request for a vote, with the last entry of its log. Sending it counts as a vote for itself."""

    term: int
    last_log_index: int
    last_log_term: int

    _subclasses_are_new_types = True  # A pre-vote often extends this class, but it is not a vote request.


class Vote(Message):
    """The reply to `RequestVote`, with the voter's current term."""

    term: int
    granted: bool

    _subclasses_are_new_types = True


class Heartbeat(Message):
    """An announcement that the sender is the leader for this term."""

    term: int


class HeartbeatReply(Message):
    """The reply to `Heartbeat`, with the replying node's current term."""

    term: int


class Member(Node):
    """The base class of the lab's nodes, with their settings and the last entry of a log that never changes."""

    ELECTION_TIMEOUT = (0.150, 0.300)  # The minimum and the maximum, in seconds.
    HEARTBEAT_INTERVAL = 0.050  # In seconds.
    FIRST_TERM = 2  # The term of a node that has never stored one. No log has an entry from a later term.

    @property
    def last_log_index(self) -> int:
        """The index of the last entry in this node's log."""
        return LOGS[self.id].index

    @property
    def last_log_term(self) -> int:
        """The term of the last entry in this node's log."""
        return LOGS[self.id].term
