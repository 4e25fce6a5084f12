"""lab10, the CAP theorem: the specification, and the code that students are given.

System model: three to five nodes. A node may crash at any moment, even in the middle of a handler, and it restarts with
its storage. Messages between nodes may be lost, duplicated, reordered and delayed without bound, even past a restart,
and the network may be partitioned in one or both directions. Clients can reach every node. A request arrives at most
once, and each client has one request in flight at a time. Clocks may differ, but they run at the same rate. There are
no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab10.given import (
    AS_READ,
    DEADLINE,
    PERIOD,
    Done,
    Get,
    Put,
    Read,
    Refused,
    Siblings,
    Stored,
    Value,
    Write,
)
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab10.lab import LAB
    from ds101.labs.lab10.pictures import cut_cable

__all__ = [
    "AS_READ",
    "DEADLINE",
    "LAB",
    "PERIOD",
    "Done",
    "Get",
    "Put",
    "Read",
    "Refused",
    "Siblings",
    "Stored",
    "Value",
    "Write",
    "cut_cable",
]
__getattr__, __dir__ = lazy_imports(__name__, {"LAB": "lab", "cut_cable": "pictures"})
