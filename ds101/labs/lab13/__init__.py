"""lab13, a replicated log: its specification, and what it gives its students.

System model: a fixed set of three nodes or more, each with storage. A node may stand still, or be killed at any moment,
also in the middle of a handler, and restart with its storage; all may be killed at once. Links may lose, duplicate,
reorder and delay messages, and may be cut, one way too. Clocks run at the same rate. Nobody lies.

- lab.py          the lab: its parts, and which modules state its properties
- given.py        requests, messages, the log, and the node to build on: all that a student needs
- members.py      which nodes run: a part alone, among nodes of ours, or the whole store
- eras.py         leaders of the past, and what they send to a follower
- runs.py         in which worlds, with which clients and faults
- torn_writes.py  days with a crash between two storage assignments
- logs.py         what messages show of the leaders' logs
- requests.py     what clients were told, request by request
- following.py    task 1: Follower
- leading.py      task 2: Leader
- storing.py      task 3: Store
- compacting.py   task 4: CompactStore
- pictures.py     the bad run and the good run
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
    from ds101.labs.lab13.lab import LAB
    from ds101.labs.lab13.pictures import lost_sale
    from ds101.labs.lab13.requests import ask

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
__getattr__, __dir__ = lazy_imports(__name__, {"LAB": "lab", "ask": "requests", "lost_sale": "pictures"})
