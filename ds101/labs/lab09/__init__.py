"""lab09, primary-backup replication: the specification, and the code that students are given.

System model: one to four servers keep their data in memory. A server may pause, or crash at any moment and restart
empty or stay down. The view service and the clients' gateway never crash, but the view service may replace a healthy
server at any time. Messages may be lost, duplicated, reordered and delayed without bound, and the network may be
partitioned in one or both directions. There are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab09.given import Ack as Ack
from ds101.labs.lab09.given import Forward as Forward
from ds101.labs.lab09.given import Installed as Installed
from ds101.labs.lab09.given import Ping as Ping
from ds101.labs.lab09.given import Reply as Reply
from ds101.labs.lab09.given import Request as Request
from ds101.labs.lab09.given import Server as Server
from ds101.labs.lab09.given import Tick as Tick
from ds101.labs.lab09.given import Transfer as Transfer
from ds101.labs.lab09.given import View as View
from ds101.labs.lab09.given import ViewUpdate as ViewUpdate
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab09.lab import LAB as LAB
    from ds101.labs.lab09.pictures import kill_primaries as kill_primaries
    from ds101.labs.lab09.pictures import plot_failover as plot_failover
    from ds101.labs.lab09.pictures import sold_twice as sold_twice

__getattr__, __dir__ = lazy_imports(__name__)
