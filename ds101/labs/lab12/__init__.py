"""lab12, Raft leader election: the specification, and the code that students are given.

System model: a fixed set of three to five nodes, each with a log that never changes. A node may pause or crash at any
moment, even in the middle of a handler, and it restarts with its storage. Messages may be lost, duplicated, reordered
and delayed without bound, even past a restart, and the network may be partitioned in one or both directions. Clocks run
at the same rate, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab12.given import LOGS as LOGS
from ds101.labs.lab12.given import ElectionTimeout as ElectionTimeout
from ds101.labs.lab12.given import Entry as Entry
from ds101.labs.lab12.given import Heartbeat as Heartbeat
from ds101.labs.lab12.given import HeartbeatDue as HeartbeatDue
from ds101.labs.lab12.given import HeartbeatReply as HeartbeatReply
from ds101.labs.lab12.given import Member as Member
from ds101.labs.lab12.given import RequestVote as RequestVote
from ds101.labs.lab12.given import Vote as Vote
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab12.analysis import reigns as reigns
    from ds101.labs.lab12.lab import LAB as LAB
    from ds101.labs.lab12.pictures import forgotten_vote as forgotten_vote

__getattr__, __dir__ = lazy_imports(__name__)
