"""lab05, logical clocks: the specification, and the code that students are given.

System model: one to three nodes that do not crash. Every message eventually arrives, but messages may be delayed
without bound, duplicated and reordered. Wall clocks may differ by minutes, show equal times, and move backward. There
are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab05.given import Look, Post, Room, Said, Say, Shown, Stamped
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab05.harness import backwards, loggers, post_letters
    from ds101.labs.lab05.lab import LAB
    from ds101.labs.lab05.pictures import two_rooms

__all__ = [
    "LAB",
    "Look",
    "Post",
    "Room",
    "Said",
    "Say",
    "Shown",
    "Stamped",
    "backwards",
    "loggers",
    "post_letters",
    "two_rooms",
]
__getattr__, __dir__ = lazy_imports(
    __name__,
    {"LAB": "lab", "two_rooms": "pictures"} | dict.fromkeys(("backwards", "loggers", "post_letters"), "harness"),
)
