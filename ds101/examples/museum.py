"""The symptom that lab00 opens with: a visitor counter that reports a wrong total without any error.

>>> [event.type for event in noors_run() if event.kind == "deliver"]
['Add', 'Total', 'Add', 'Total']
"""

from ds101.model.messages import Message
from ds101.model.node import Node, on
from ds101.simulation.simulation import Simulation
from ds101.trace import Trace


class Add(Message):
    """A report that visitors have entered."""

    amount: int


class Total(Message):
    """The number of visitors so far."""

    value: int


class NoorsCounter(Node):
    """A counter with the bug that the lab asks students to identify."""

    def start(self) -> None:
        self.total = 0

    @on(Add)
    def add(self, request: Add, sender: str) -> None:
        self.total += request.amount
        self.send(sender, Total(self.total))


def noors_run() -> Trace:
    """Simulate adding 2, a crash and restart, and adding 3."""
    with Simulation(NoorsCounter, n=1, seed=1) as world:
        ada = world.client("ada")
        ada.call("n1", Add(2))
        world.crash("n1")
        world.wait(0.005)
        world.restart("n1")
        ada.call("n1", Add(3))
    return world.trace
