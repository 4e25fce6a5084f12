"""lab13, Raft log replication: the specification, and the code that students are given.

System model: a fixed set of at least three nodes that know each other. A node may pause or crash at any moment, even in
the middle of a handler, and it restarts with its storage. All nodes may crash at once. Messages may be lost,
duplicated, reordered and delayed without bound, even past a restart, and the network may be partitioned in one or both
directions. Timers may fire late, clocks run at the same rate, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab12.given import ElectionTimeout, HeartbeatDue, RequestVote, Vote
from ds101.labs.lab13.given import (
    AppendEntries,
    AppendReply,
    Entry,
    InstallSnapshot,
    Log,
    NotLeader,
    Replica,
    Reply,
    Request,
)
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab13.harness import ask
    from ds101.labs.lab13.lab import LAB
    from ds101.labs.lab13.pictures import lost_sale

__all__ = [
    "LAB",
    "AppendEntries",
    "AppendReply",
    "ElectionTimeout",
    "Entry",
    "HeartbeatDue",
    "InstallSnapshot",
    "Log",
    "NotLeader",
    "Replica",
    "Reply",
    "Request",
    "RequestVote",
    "Vote",
    "ask",
    "lost_sale",
]
__getattr__, __dir__ = lazy_imports(__name__, {"LAB": "lab", "ask": "harness", "lost_sale": "pictures"})
