"""lab10, the CAP theorem: the specification, and the code that students are given.

System model: three to five nodes. A node may crash at any moment, even in the middle of a handler, and it restarts with
its storage. Messages between nodes may be lost, duplicated, reordered and delayed without bound, even past a restart,
and the network may be partitioned in one or both directions. Clients can reach every node. A request arrives at most
once, and each client has one request in flight at a time. Clocks may differ, but they run at the same rate. There are
no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab10.given import AS_READ as AS_READ
from ds101.labs.lab10.given import DEADLINE as DEADLINE
from ds101.labs.lab10.given import PERIOD as PERIOD
from ds101.labs.lab10.given import Done as Done
from ds101.labs.lab10.given import Get as Get
from ds101.labs.lab10.given import Put as Put
from ds101.labs.lab10.given import Read as Read
from ds101.labs.lab10.given import Refused as Refused
from ds101.labs.lab10.given import Siblings as Siblings
from ds101.labs.lab10.given import Stored as Stored
from ds101.labs.lab10.given import Value as Value
from ds101.labs.lab10.given import Write as Write
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab10.lab import LAB as LAB
    from ds101.labs.lab10.pictures import cut_cable as cut_cable

__getattr__, __dir__ = lazy_imports(__name__)
