"""lab09, primary-backup replication: the specification, and the code that students are given.

System model: one to four servers keep their data in memory. A server may pause, or crash at any moment and restart
empty or stay down. The view service and the clients' gateway never crash, but the view service may replace a healthy
server at any time. Messages may be lost, duplicated, reordered and delayed without bound, and the network may be
partitioned in one or both directions. There are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab09.given import (
    Ack,
    Forward,
    Installed,
    Ping,
    Reply,
    Request,
    Server,
    Tick,
    Transfer,
    View,
    ViewUpdate,
)
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab09.lab import LAB
    from ds101.labs.lab09.pictures import kill_primaries, plot_failover, sold_twice

__all__ = [
    "LAB",
    "Ack",
    "Forward",
    "Installed",
    "Ping",
    "Reply",
    "Request",
    "Server",
    "Tick",
    "Transfer",
    "View",
    "ViewUpdate",
    "kill_primaries",
    "plot_failover",
    "sold_twice",
]
__getattr__, __dir__ = lazy_imports(
    __name__, {"LAB": "lab", "kill_primaries": "pictures", "plot_failover": "pictures", "sold_twice": "pictures"}
)
