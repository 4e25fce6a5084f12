"""Check-in desks that replicate a passenger list without coordination, by merging the lists that they receive.

>>> from ds101 import Simulation
>>> with Simulation(CheckIn, n=3, seed=1) as airport:
...     airport.wait(0.2)
...     [len(airport.state(desk)["names"]) for desk in airport.nodes]
[15, 15, 15]

The lists converge even if messages are reordered or duplicated. Such a grow-only set is a conflict-free replicated
data type, or CRDT (Shapiro, Preguiça, Baquero and Zawirski 2011).
"""

from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

PASSENGERS_PER_DESK = 5


class Arrive(Timer):
    """The timer for the next passenger's arrival."""


class Names(Message):
    """All passengers that the sender knows to have checked in."""

    names: tuple[str, ...]


class CheckIn(Node):
    """A desk that checks in its own passengers and periodically broadcasts its whole list."""

    def start(self) -> None:
        self.names: set[str] = set()
        self.waiting = PASSENGERS_PER_DESK
        self.check_in(Arrive())

    @on(Arrive)
    def check_in(self, timer: Arrive) -> None:
        if self.waiting:
            self.names.add(f"{self.id}-{self.waiting}")
            self.waiting -= 1
        self.broadcast(Names(tuple(sorted(self.names))))
        self.set_timer(timer, after=(0.005, 0.020))

    @on(Names)
    def hear(self, names: Names, _: str) -> None:
        self.names |= set(names.names)
