"""lab13, Raft log replication: the specification, and the code that students are given.

System model: a fixed set of at least three nodes that know each other. A node may pause or crash at any moment, even in
the middle of a handler, and it restarts with its storage. All nodes may crash at once. Messages may be lost,
duplicated, reordered and delayed without bound, even past a restart, and the network may be partitioned in one or both
directions. Timers may fire late, clocks run at the same rate, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab12.given import ElectionTimeout as ElectionTimeout
from ds101.labs.lab12.given import HeartbeatDue as HeartbeatDue
from ds101.labs.lab12.given import RequestVote as RequestVote
from ds101.labs.lab12.given import Vote as Vote
from ds101.labs.lab13.given import AppendEntries as AppendEntries
from ds101.labs.lab13.given import AppendReply as AppendReply
from ds101.labs.lab13.given import Entry as Entry
from ds101.labs.lab13.given import InstallSnapshot as InstallSnapshot
from ds101.labs.lab13.given import Log as Log
from ds101.labs.lab13.given import NotLeader as NotLeader
from ds101.labs.lab13.given import Replica as Replica
from ds101.labs.lab13.given import Reply as Reply
from ds101.labs.lab13.given import Request as Request
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab13.harness import ask as ask
    from ds101.labs.lab13.lab import LAB as LAB
    from ds101.labs.lab13.pictures import lost_sale as lost_sale

__getattr__, __dir__ = lazy_imports(__name__)
