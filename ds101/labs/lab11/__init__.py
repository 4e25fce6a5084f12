"""lab11, gossip and CRDTs: the specification, and the code that students are given.

System model: a fixed set of at least two nodes that know each other. A node may pause or crash at any moment, even in
the middle of a handler, and it restarts with its storage. Messages between nodes may be lost, duplicated, reordered and
delayed without bound, even past a restart, and the network may be partitioned in one or both directions. A client's
request arrives at most once. Clocks run at the same rate, and there are no Byzantine faults.
"""

from typing import TYPE_CHECKING

from ds101.labs.lab11.given import Add as Add
from ds101.labs.lab11.given import Count as Count
from ds101.labs.lab11.given import Done as Done
from ds101.labs.lab11.given import Gossip as Gossip
from ds101.labs.lab11.given import Look as Look
from ds101.labs.lab11.given import Peer as Peer
from ds101.labs.lab11.given import Remove as Remove
from ds101.labs.lab11.given import Round as Round
from ds101.labs.lab11.given import Seen as Seen
from ds101.labs.lab11.given import Tell as Tell
from ds101.labs.lab11.given import Total as Total
from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.labs.lab11.lab import LAB as LAB
    from ds101.labs.lab11.pictures import counted_twice as counted_twice
    from ds101.labs.lab11.pictures import spread as spread

__getattr__, __dir__ = lazy_imports(__name__)
