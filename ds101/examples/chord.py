"""The messages, the finger tables and the measurements for Chord's lookup, which older copies of chapter 13 import.

>>> distance(10, 15), distance(HASH_RANGE - 1, 2)
(5, 3)
"""

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from statistics import fmean

from ds101.examples.sharding import HASH_RANGE, PHOTOS, ring_points, stable_hash
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.simulation.simulation import Simulation

LOOKUPS = 100


class Find(Message):
    """A request for the owner of a position on the ring. `route` lists the servers that have forwarded it."""

    position: int
    client: str = ""  # The first server fills in the address for the reply.
    route: tuple[str, ...] = ()


class Found(Message):
    """The owner of the position, and the servers that handled the request."""

    owner: str
    route: tuple[str, ...]


def position_of(server: str) -> int:
    """Return a server's position on a ring without virtual nodes."""
    return ring_points((server,))[0][0]


def distance(start: int, end: int) -> int:
    """Return the clockwise distance between two positions. From a position to itself, it is a full circle."""
    return (end - start) % HASH_RANGE or HASH_RANGE


class RingMember(Node):
    """A server that knows only the owners of the positions that lie `STEPS` ahead of its own.

    Attributes:
        fingers: The clockwise distance to each of those servers, by name.
        successor: The nearest of them.
    """

    STEPS: Sequence[int] = (1,)

    def start(self) -> None:
        # The list of members stands in for Chord's protocol for joining. Lookups do not use it.
        ring = ring_points(tuple(sorted((self.id, *self.peers))))
        self.position = position_of(self.id)
        self.fingers: dict[str, int] = {}
        for step in sorted(self.STEPS):
            target = (self.position + step) % HASH_RANGE
            position, server = ring[bisect_left(ring, (target, "")) % len(ring)]
            self.fingers[server] = distance(self.position, position)
        self.successor = next(iter(self.fingers))


def look_up(server: type[RingMember], n: int, photos: Iterable[int]) -> list[Found]:
    """Simulate a lookup of each photo on a ring of `n` servers. The first begins at n1, the second at n2, and so on."""
    with Simulation(server, n=n, seed=1) as world:
        customer = world.client("customer")
        return [
            customer.call(world.nodes[index % n], Find(stable_hash(photo)), timeout=n)
            for index, photo in enumerate(photos)
        ]


def average_hops(server: type[RingMember], n: int) -> float:
    """Return how many times a lookup is forwarded on a ring of `n` servers, on average."""
    return fmean(len(found.route) - 1 for found in look_up(server, n, PHOTOS[:LOOKUPS]))
