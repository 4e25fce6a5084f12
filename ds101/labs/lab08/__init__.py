"""lab08, a sharded store: the specification, and the code that students are given.

System model: one controller and a changing set of servers. A node may pause or crash at any moment, even in the middle
of a handler, and it restarts with its storage. Messages may be lost, duplicated, reordered and delayed without bound,
even past a restart, and the network may be partitioned. In task 3, a server without shards may be retired permanently
once migration has had time to complete. A client may give up in the middle of a request. There are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab08.given import CONTROLLER as CONTROLLER
from ds101.labs.lab08.given import FIRST as FIRST
from ds101.labs.lab08.given import Balances as Balances
from ds101.labs.lab08.given import Configuration as Configuration
from ds101.labs.lab08.given import Decided as Decided
from ds101.labs.lab08.given import GetConfiguration as GetConfiguration
from ds101.labs.lab08.given import InstallShard as InstallShard
from ds101.labs.lab08.given import Join as Join
from ds101.labs.lab08.given import Leave as Leave
from ds101.labs.lab08.given import Lock as Lock
from ds101.labs.lab08.given import Member as Member
from ds101.labs.lab08.given import NotMine as NotMine
from ds101.labs.lab08.given import Refused as Refused
from ds101.labs.lab08.given import RetryDue as RetryDue
from ds101.labs.lab08.given import ShardInstalled as ShardInstalled
from ds101.labs.lab08.given import Update as Update
from ds101.labs.lab08.given import ask as ask
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab08.lab import LAB as LAB
    from ds101.labs.lab08.pictures import paid_twice as paid_twice

__getattr__, __dir__ = lazy_imports(__name__)
