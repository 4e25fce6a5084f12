"""The combined effect of all active faults on one chunk of data. This module uses no clock and no sockets.

Delays add up. The smallest bandwidth, the smallest slice size and the longest retransmission timeout apply.
Probabilities are combined as independent events.

>>> import random
>>> conditions = Conditions.of([ByteLink(delay=0.2, slice=10), ByteLink(delay=0.1, direction="up")], "up")
>>> draws = RandomDraws.draw(random.Random(1))
>>> round(conditions.due(arrived=5.0, draws=draws), 3), conditions.size(draws)
(5.3, 10)
"""

import math
import random
from collections.abc import Iterable
from dataclasses import dataclass

from ds101.proxy.faults import ByteLink, Cut, Fault, HalfOpen

MAX_RETRANSMISSIONS = 8  # per segment; without a cap, a segment could be lost any number of times
THROTTLED_STEP = 0.01  # Under a bandwidth limit, each chunk takes about this many seconds to send.


@dataclass(frozen=True, slots=True)
class RandomDraws:
    """The random numbers in [0, 1) for one chunk. They are drawn once and reused if the faults change."""

    jitter: float
    loss: float
    reset: float
    size: float

    @classmethod
    def draw(cls, source: random.Random) -> RandomDraws:
        return cls(source.random(), source.random(), source.random(), source.random())


@dataclass(frozen=True, slots=True)
class Conditions:
    """The combination of all faults that affect one direction."""

    cut: bool = False
    gone: str = ""
    """The side that has vanished: `"client"`, `"server"`, or an empty string for neither."""
    links: tuple[ByteLink, ...] = ()

    @classmethod
    def of(cls, faults: Iterable[Fault], direction: str) -> Conditions:
        relevant = [fault for fault in faults if fault.acts_on(direction)]
        links = tuple(fault for fault in relevant if isinstance(fault, ByteLink))
        gone = [fault.gone for fault in relevant if isinstance(fault, HalfOpen)]
        return cls(any(isinstance(fault, Cut) for fault in relevant), gone[0] if gone else "", links)

    @property
    def is_blocked(self) -> bool:
        """True if no data gets through."""
        return self.cut or bool(self.gone)

    def due(self, arrived: float, draws: RandomDraws) -> float:
        """Return the earliest time at which a chunk may be forwarded, or infinity while no data gets through."""
        if self.is_blocked:
            return math.inf
        delay = sum(link.delay + link.join + draws.jitter * link.jitter for link in self.links)
        return arrived + delay + self._stall(draws)

    def losses(self, draws: RandomDraws) -> int:
        """Return how many times in a row the chunk is lost. The probability of k or more is loss ** k."""
        loss = 1 - math.prod(1 - link.loss for link in self.links)
        count = 0
        while count < MAX_RETRANSMISSIONS and draws.loss < loss ** (count + 1):
            count += 1
        return count

    def resets(self, draws: RandomDraws) -> bool:
        """Return whether the connection is reset at this chunk."""
        survives = math.prod(1 - link.reset for link in self.links)
        return draws.reset >= survives

    def size(self, draws: RandomDraws) -> int | None:
        """Return the maximum size of the chunk in bytes, or None if there is no limit."""
        sizes = [_slice_size(link.slice, draws) for link in self.links if link.slice is not None]
        if self.bandwidth is not None:
            sizes.append(max(1, int(self.bandwidth * THROTTLED_STEP)))
        return min(sizes, default=None)

    @property
    def is_slicing(self) -> bool:
        """True if each chunk must arrive in a separate read."""
        return any(link.slice is not None for link in self.links)

    @property
    def is_joining(self) -> bool:
        """True if all buffered data is forwarded as a single chunk."""
        return any(link.join for link in self.links)

    @property
    def bandwidth(self) -> float | None:
        """The limit in bytes per second, or None if there is no limit."""
        return min((link.bandwidth for link in self.links if link.bandwidth is not None), default=None)

    def _stall(self, draws: RandomDraws) -> float:
        """Return the retransmission delay. Successive losses add 1, 2, 4, ... times the retransmission timeout."""
        longest = max((link.retransmission for link in self.links), default=0.0)
        return longest * (2.0 ** self.losses(draws) - 1)


def _slice_size(size: int | tuple[int, int], draws: RandomDraws) -> int:
    low, high = size if isinstance(size, tuple) else (size, size)
    return low + int(draws.size * (high - low + 1))
