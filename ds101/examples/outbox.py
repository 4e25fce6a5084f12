"""The messages, the consumer and the faults of the experiment on dual writes in chapter 09.

>>> class DualWrite(Node):
...     @on(Buy)
...     def buy(self, order, customer):
...         self.storage[order.id] = "saved"
...         self.send("warehouse", Ordered(order.id))
>>> parcels_shipped(DualWrite, Warehouse)
0
"""

from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation.simulation import Simulation
from ds101.trace import Trace


class Buy(Message):
    """A customer's order."""

    id: str


class Ordered(Message):
    """The event that announces an order to the warehouse."""

    id: str


class Ack(Message):
    """The warehouse's acknowledgment of an event."""

    id: str


class Relay(Timer):
    """The timer that fires when the shop should send the events in its outbox."""


class Warehouse(Node):
    """A consumer that ships a parcel for every event. It stores the number of parcels under the order's ID."""

    @on(Ordered)
    def receive(self, event: Ordered, shop: str) -> None:
        self.ship(event.id)
        self.send(shop, Ack(event.id))

    def ship(self, order_id: str) -> None:
        self.storage[order_id] = self.storage.get(order_id, 0) + 1
        self.log("ships a parcel")


def parcels_shipped(shop: type[Node], warehouse: type[Warehouse]) -> int:
    """Simulate one order, and return the number of parcels that are shipped for it."""
    return len(order_run(shop, warehouse).filter(nodes=["warehouse"], kinds=["log"]))


def order_run(shop: type[Node], warehouse: type[Warehouse]) -> Trace:
    """Simulate one order, and return the trace.

    The shop crashes just after its first write to storage, and restarts. The warehouse's first acknowledgment is lost.
    """
    with Simulation({"shop": shop, "warehouse": warehouse}, seed=1) as world:
        world.crash("shop", during=Buy, effects=1)
        world.send("shop", Buy("order 7"))
        world.wait(0.05)
        world.restart("shop")
        with world.link("warehouse", "shop", loss=1, one_way=True):
            world.wait(0.15)  # This is enough for one round of the relay.
        world.wait(1)
        return world.trace
