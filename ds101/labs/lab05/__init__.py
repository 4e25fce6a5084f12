"""lab05, logical clocks: the specification, and the code that students are given.

System model: one to three nodes that do not crash. Every message eventually arrives, but messages may be delayed
without bound, duplicated and reordered. Wall clocks may differ by minutes, show equal times, and move backward. There
are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab05.given import Look as Look
from ds101.labs.lab05.given import Post as Post
from ds101.labs.lab05.given import Room as Room
from ds101.labs.lab05.given import Said as Said
from ds101.labs.lab05.given import Say as Say
from ds101.labs.lab05.given import Shown as Shown
from ds101.labs.lab05.given import Stamped as Stamped
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab05.harness import backwards as backwards
    from ds101.labs.lab05.harness import loggers as loggers
    from ds101.labs.lab05.harness import post_letters as post_letters
    from ds101.labs.lab05.lab import LAB as LAB
    from ds101.labs.lab05.pictures import two_rooms as two_rooms

__getattr__, __dir__ = lazy_imports(__name__)
