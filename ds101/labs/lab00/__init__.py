"""lab00, break it: an ungraded check on which students learn to read a report and to use the debugger.

System model: one node, which never crashes. No message is lost or duplicated. Several guards may open the same room,
and visitors enter one at a time through a single turnstile.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab00.given import ROOM_SIZE as ROOM_SIZE
from ds101.labs.lab00.given import Decision as Decision
from ds101.labs.lab00.given import Enter as Enter
from ds101.labs.lab00.given import Open as Open
from ds101.labs.lab00.given import Opened as Opened
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab00.lab import LAB as LAB

__getattr__, __dir__ = lazy_imports(__name__)
