"""lab14, a store of your own design: the specification, and the interface that students are given.

System model: a fixed set of nodes that know each other. A node may pause or crash at any moment, even in the middle of
a handler, and it restarts with its storage. All nodes may crash at once. Messages may be lost, duplicated, reordered
and delayed without bound, even past a restart, and the network may be partitioned in one or both directions. Timers may
fire late. Clocks run at the same rate but are not synchronized, and there are no Byzantine faults. A client, including
the administrator, may give up on a request, and then makes no further ones.

The checks know no protocol. They judge only the clients' history, exceptions and measured costs.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab14.given import SHARDS as SHARDS
from ds101.labs.lab14.given import CompareAndSet as CompareAndSet
from ds101.labs.lab14.given import Get as Get
from ds101.labs.lab14.given import Move as Move
from ds101.labs.lab14.given import Put as Put
from ds101.labs.lab14.given import Redirect as Redirect
from ds101.labs.lab14.given import Replica as Replica
from ds101.labs.lab14.given import Reply as Reply
from ds101.labs.lab14.given import Request as Request
from ds101.labs.lab14.given import shard_of as shard_of
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab14.harness import ask as ask
    from ds101.labs.lab14.lab import LAB as LAB
    from ds101.labs.lab14.pictures import moving_shard as moving_shard

__getattr__, __dir__ = lazy_imports(__name__)
