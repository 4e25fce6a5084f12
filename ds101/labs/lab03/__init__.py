"""lab03, failure detection: the specification, and the code that students are given.

System model: a fixed set of at least two nodes that know each other. A node may pause or crash, and it may or may not
restart. A healthy link delivers each message within a tenth of a round. A faulty link may lose, delay, reorder and
duplicate messages. Clocks run at the same rate, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab03.given import Ack as Ack
from ds101.labs.lab03.given import AckTimeout as AckTimeout
from ds101.labs.lab03.given import Detector as Detector
from ds101.labs.lab03.given import Heartbeat as Heartbeat
from ds101.labs.lab03.given import Ping as Ping
from ds101.labs.lab03.given import PingRequest as PingRequest
from ds101.labs.lab03.given import Round as Round
from ds101.labs.lab03.given import Silence as Silence
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab03.lab import LAB as LAB
    from ds101.labs.lab03.pictures import crash_and_restart as crash_and_restart
    from ds101.labs.lab03.pictures import detection_times as detection_times
    from ds101.labs.lab03.pictures import false_alarm as false_alarm

__getattr__, __dir__ = lazy_imports(__name__)
