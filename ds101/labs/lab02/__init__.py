"""lab02, exactly-once calls: the specification, and the code that students are given.

System model: one server and a fixed set of clients, which do not crash and have one operation in progress at a time.
Messages between the clients and the server may be lost, duplicated, reordered and delayed without bound, even past a
restart, and the network may be partitioned in one or both directions. The server may pause or crash at any moment, even
in the middle of a handler, and it restarts with its storage. Messages between a passenger and a client are reliable.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab02.given import RETRY as RETRY
from ds101.labs.lab02.given import SERVER as SERVER
from ds101.labs.lab02.given import Cancel as Cancel
from ds101.labs.lab02.given import Cancelled as Cancelled
from ds101.labs.lab02.given import Charge as Charge
from ds101.labs.lab02.given import Charges as Charges
from ds101.labs.lab02.given import Deadline as Deadline
from ds101.labs.lab02.given import Done as Done
from ds101.labs.lab02.given import Failed as Failed
from ds101.labs.lab02.given import GiveUpDue as GiveUpDue
from ds101.labs.lab02.given import Read as Read
from ds101.labs.lab02.given import Refused as Refused
from ds101.labs.lab02.given import Reply as Reply
from ds101.labs.lab02.given import Request as Request
from ds101.labs.lab02.given import RetryDue as RetryDue
from ds101.labs.lab02.given import Unknown as Unknown
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.checking.warm_up import check_warm_up as check_warm_up
    from ds101.labs.lab02.lab import LAB as LAB
    from ds101.labs.lab02.pictures import lost_reply as lost_reply

__getattr__, __dir__ = lazy_imports(__name__)
