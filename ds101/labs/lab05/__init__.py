"""lab05, logical clocks: the specification, and the code that students are given.

System model: one to three nodes that do not crash. Every message eventually arrives, but messages may be delayed
without bound, duplicated and reordered. Wall clocks may differ by minutes, show equal times, and move backward. There
are no Byzantine faults.

- given.py     the log entries and the chat room that students import
- lab.py       the lab's parts and properties
- stages.py    the nodes and trials of each stage
- pictures.py  the opening figure of the notebook
- properties/  the graded checks
- scenarios/   the systems from which trials are generated, and the situations that they aim at
- harness/     the test nodes of Tasks 1 to 3, and the nodes of the experiment
- analysis/    the happens-before relation of a run, the screens of a chat, and trace filters
"""

from typing import TYPE_CHECKING

from ds101.labs.lab05.given import Look, Post, Room, Said, Say, Shown, Stamped
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab05.harness.log_merge_demo import backwards, loggers, post_letters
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
    {"LAB": "lab", "two_rooms": "pictures"}
    | dict.fromkeys(("backwards", "loggers", "post_letters"), "harness.log_merge_demo"),
)
