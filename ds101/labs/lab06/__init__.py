"""lab06, leases and fencing: the specification, and the code that students are given.

System model: one lock service, one store, and a fixed set of nodes that want the lock. A node may pause, or crash even
in the middle of a handler and restart with its storage. Messages between nodes may be lost, duplicated, reordered and
delayed, even past a restart, and the network may be partitioned. A client's request arrives at most once. Clocks may
differ, but they never jump, and none runs more than DRIFT times as fast as another. There are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab06.given import LOCK as LOCK
from ds101.labs.lab06.given import STORE as STORE
from ds101.labs.lab06.given import Acquire as Acquire
from ds101.labs.lab06.given import Granted as Granted
from ds101.labs.lab06.given import LeaseOver as LeaseOver
from ds101.labs.lab06.given import Read as Read
from ds101.labs.lab06.given import Refused as Refused
from ds101.labs.lab06.given import Release as Release
from ds101.labs.lab06.given import RenewalDue as RenewalDue
from ds101.labs.lab06.given import Save as Save
from ds101.labs.lab06.given import Server as Server
from ds101.labs.lab06.given import Text as Text
from ds101.labs.lab06.given import Write as Write
from ds101.labs.lab06.given import Written as Written
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab06.lab import LAB as LAB
    from ds101.labs.lab06.pictures import late_text as late_text

__getattr__, __dir__ = lazy_imports(__name__)
