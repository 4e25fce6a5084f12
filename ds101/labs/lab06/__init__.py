"""lab06, leases and fencing: the specification, and the code that students are given.

System model: one lock service, one store, and a fixed set of nodes that want the lock. A node may pause, or crash even
in the middle of a handler and restart with its storage. Messages between nodes may be lost, duplicated, reordered and
delayed, even past a restart, and the network may be partitioned. A client's request arrives at most once. Clocks may
differ, but they never jump, and none runs more than DRIFT times as fast as another. There are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab06.given import (
    LOCK,
    STORE,
    Acquire,
    Granted,
    LeaseOver,
    Read,
    Refused,
    Release,
    RenewalDue,
    Save,
    Server,
    Text,
    Write,
    Written,
)
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab06.lab import LAB
    from ds101.labs.lab06.pictures import late_text

__all__ = [
    "LAB",
    "LOCK",
    "STORE",
    "Acquire",
    "Granted",
    "LeaseOver",
    "Read",
    "Refused",
    "Release",
    "RenewalDue",
    "Save",
    "Server",
    "Text",
    "Write",
    "Written",
    "late_text",
]
__getattr__, __dir__ = lazy_imports(__name__, {"LAB": "lab", "late_text": "pictures"})
