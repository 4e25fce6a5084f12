"""lab08, a sharded store: the specification, and the code that students are given.

System model: one controller and a changing set of servers. A node may pause or crash at any moment, even in the middle
of a handler, and it restarts with its storage. Messages may be lost, duplicated, reordered and delayed without bound,
even past a restart, and the network may be partitioned. In task 3, a server without shards may be retired permanently
once migration has had time to complete. A client may give up in the middle of a request. There are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab08.given import (
    CONTROLLER,
    FIRST,
    Balances,
    Configuration,
    Decided,
    GetConfiguration,
    InstallShard,
    Join,
    Leave,
    Lock,
    Member,
    NotMine,
    Refused,
    RetryDue,
    ShardInstalled,
    Update,
    ask,
)
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab08.lab import LAB
    from ds101.labs.lab08.pictures import paid_twice

__all__ = [
    "CONTROLLER",
    "FIRST",
    "LAB",
    "Balances",
    "Configuration",
    "Decided",
    "GetConfiguration",
    "InstallShard",
    "Join",
    "Leave",
    "Lock",
    "Member",
    "NotMine",
    "Refused",
    "RetryDue",
    "ShardInstalled",
    "Update",
    "ask",
    "paid_twice",
]
__getattr__, __dir__ = lazy_imports(__name__, {"LAB": "lab", "paid_twice": "pictures"})
