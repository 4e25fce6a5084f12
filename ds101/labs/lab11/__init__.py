"""lab11, gossip and CRDTs: the specification, and the code that students are given.

System model: a fixed set of at least two nodes that know each other. A node may pause or crash at any moment, even in
the middle of a handler, and it restarts with its storage. Messages between nodes may be lost, duplicated, reordered and
delayed without bound, even past a restart, and the network may be partitioned in one or both directions. A client's
request arrives at most once. Clocks run at the same rate, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab11.given import Add, Count, Done, Gossip, Look, Peer, Remove, Round, Seen, Tell, Total
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab11.lab import LAB
    from ds101.labs.lab11.pictures import counted_twice, spread

__all__ = [
    "LAB",
    "Add",
    "Count",
    "Done",
    "Gossip",
    "Look",
    "Peer",
    "Remove",
    "Round",
    "Seen",
    "Tell",
    "Total",
    "counted_twice",
    "spread",
]
__getattr__, __dir__ = lazy_imports(__name__, {"LAB": "lab", "counted_twice": "pictures", "spread": "pictures"})
