"""lab04, load balancing: the specification, and the code that students are given.

System model: one balancer and one to eight backends. A backend may be slow, pause, or crash and restart. Messages
between the balancer and the backends may be lost, duplicated, reordered and delayed without bound. A client's request
arrives at most once and has a unique ID. The balancer never pauses, and it crashes only in Task 4.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab04.given import (
    Expire,
    Failed,
    Forward,
    Frontend,
    Ping,
    Pong,
    Probe,
    Request,
    Response,
    Result,
    Retry,
    stable_hash,
)
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab04.lab import LAB
    from ds101.labs.lab04.pictures import dead_backend, latencies, throughput

__all__ = [
    "LAB", "Expire", "Failed", "Forward", "Frontend", "Ping", "Pong", "Probe", "Request", "Response", "Result", "Retry",
    "dead_backend", "latencies", "stable_hash", "throughput",
]  # fmt: skip
__getattr__, __dir__ = lazy_imports(
    __name__, {"LAB": "lab", "dead_backend": "pictures", "latencies": "pictures", "throughput": "pictures"}
)
