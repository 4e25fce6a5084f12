"""lab03, failure detection: the specification, and the code that students are given.

System model: a fixed set of at least two nodes that know each other. A node may pause or crash, and it may or may not
restart. A healthy link delivers each message within a tenth of a round. A faulty link may lose, delay, reorder and
duplicate messages. Clocks run at the same rate, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab03.given import Ack, AckTimeout, Detector, Heartbeat, Ping, PingRequest, Round, Silence
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab03.lab import LAB
    from ds101.labs.lab03.pictures import crash_and_restart, detection_times, false_alarm

__all__ = [
    "LAB",
    "Ack",
    "AckTimeout",
    "Detector",
    "Heartbeat",
    "Ping",
    "PingRequest",
    "Round",
    "Silence",
    "crash_and_restart",
    "detection_times",
    "false_alarm",
]
__getattr__, __dir__ = lazy_imports(
    __name__, {"LAB": "lab", "crash_and_restart": "pictures", "detection_times": "pictures", "false_alarm": "pictures"}
)
