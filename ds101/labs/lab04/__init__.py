"""lab04, load balancing: the specification, and the code that students are given.

System model: one balancer and one to eight backends. A backend may be slow, pause, or crash and restart. Messages
between the balancer and the backends may be lost, duplicated, reordered and delayed without bound. A client's request
arrives at most once and has a unique ID. The balancer never pauses, and it crashes only in Task 4.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab04.given import Expire as Expire
from ds101.labs.lab04.given import Failed as Failed
from ds101.labs.lab04.given import Forward as Forward
from ds101.labs.lab04.given import Frontend as Frontend
from ds101.labs.lab04.given import Ping as Ping
from ds101.labs.lab04.given import Pong as Pong
from ds101.labs.lab04.given import Probe as Probe
from ds101.labs.lab04.given import Request as Request
from ds101.labs.lab04.given import Response as Response
from ds101.labs.lab04.given import Result as Result
from ds101.labs.lab04.given import Retry as Retry
from ds101.labs.lab04.given import stable_hash as stable_hash
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab04.lab import LAB as LAB
    from ds101.labs.lab04.pictures import dead_backend as dead_backend
    from ds101.labs.lab04.pictures import latencies as latencies
    from ds101.labs.lab04.pictures import throughput as throughput

__getattr__, __dir__ = lazy_imports(__name__)
