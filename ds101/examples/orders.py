"""A message queue between customers and packers, so that neither side has to wait for the other.

>>> from ds101 import Simulation
>>> with Simulation({"queue": Queue, "packer": Packer}, seed=1) as world:
...     world.crash("packer")
...     [world.call("queue", Order()) for _ in range(3)], world.state("queue")["orders"]
([Thanks(), Thanks(), Thanks()], 2)

The packer had requested an order before it crashed, so one of the three is lost. The other two are only in the queue's
memory, and are lost if the queue crashes.
"""

from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

PACKING_SECONDS = 0.010


class Order(Message):
    """A customer's order."""


class Thanks(Message):
    """The queue's acknowledgment of an order."""


class Give(Message):
    """A packer's request for the next order."""


class Here(Message):
    """An order that the queue delivers to a packer."""


class Packed(Timer):
    """The timer that fires when an order is packed."""


class Queue(Node):
    """A queue that acknowledges each order immediately and keeps it until a packer requests it."""

    def start(self) -> None:
        self.orders, self.packers = 0, list[str]()

    @on(Order)
    def keep(self, _: Order, customer: str) -> None:
        self.orders += 1
        self.send(customer, Thanks())
        self.hand_out()

    @on(Give)
    def wait_for_order(self, _: Give, packer: str) -> None:
        self.packers.append(packer)
        self.hand_out()

    def hand_out(self) -> None:
        if self.orders and self.packers:
            self.orders -= 1
            self.send(self.packers.pop(0), Here())


class Packer(Node):
    """A consumer that packs one order at a time."""

    def start(self) -> None:
        self.send("queue", Give())

    @on(Here)
    def pack(self, _: Here, queue: str) -> None:
        self.set_timer(Packed(), after=PACKING_SECONDS)

    @on(Packed)
    def next_order(self, _: Packed) -> None:
        self.send("queue", Give())
