"""lab12, Raft leader election: the specification, and the code that students are given.

System model: a fixed set of three to five nodes, each with a log that never changes. A node may pause or crash at any
moment, even in the middle of a handler, and it restarts with its storage. Messages may be lost, duplicated, reordered
and delayed without bound, even past a restart, and the network may be partitioned in one or both directions. Clocks run
at the same rate, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab12.given import (
    LOGS,
    ElectionTimeout,
    Entry,
    Heartbeat,
    HeartbeatDue,
    HeartbeatReply,
    Member,
    RequestVote,
    Vote,
)
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab12.analysis import reigns
    from ds101.labs.lab12.lab import LAB
    from ds101.labs.lab12.pictures import forgotten_vote

__all__ = [
    "LAB",
    "LOGS",
    "ElectionTimeout",
    "Entry",
    "Heartbeat",
    "HeartbeatDue",
    "HeartbeatReply",
    "Member",
    "RequestVote",
    "Vote",
    "forgotten_vote",
    "reigns",
]
__getattr__, __dir__ = lazy_imports(__name__, {"LAB": "lab", "forgotten_vote": "pictures", "reigns": "analysis"})
