"""lab08, a store in shards: its specification, and what it gives its students.

System model: one controller, and servers that come and go. Each stands for a group of replicas, as in lab13: it may be
silent for a while, or be killed and restart, and what it has stored stays. Links lose, duplicate, reorder and delay
messages, and may be cut. A client may give up in the middle of a request. Nobody lies.

- lab.py           the lab: its parts, and which modules state its properties
- given.py         requests, messages, and the node to build on: all that a student needs
- members.py       which nodes run: the student's controller, or the student's servers with a controller of ours
- clients.py       who asks what
- runs.py          in which worlds, with which faults
- torn_writes.py   days with a crash between two storage assignments
- accounts.py      accounts as if they were all in one place
- stories.py       what is shown of a failing run
- owners.py        who had which shard when, as the controller said
- assigning.py     task 1: Controller
- serving.py       task 2: ShardServer
- transferring.py  task 3: Bank
- pictures.py      the bad run and the good run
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
