"""The departure board of chapters 06 and 07: its messages, an available store and a consistent one.

Every `Terminal` answers from its own replica.
Every `OnePrimary` node forwards its requests to the leader, which is also known as the primary.

>>> from ds101 import Simulation
>>> with Simulation(OnePrimary, n=3, seed=1) as world:
...     world.call("n2", Write("B2")), world.call("n3", Read())
(Written(), Gate(gate='B2'))

The cost is availability: if a node cannot reach the leader, its clients receive no reply.
"""

from ds101.model.messages import Message
from ds101.model.node import Node, on

PRIMARY = "n1"


class Read(Message):
    """A request for the flight's current gate."""


class Gate(Message):
    """The reply to `Read`."""

    gate: str


class Write(Message):
    """A request to change the flight's gate."""

    gate: str


class Written(Message):
    """The acknowledgment of a `Write`."""


class NewGate(Message):
    """An update from the node that accepted a write to the other replicas."""

    gate: str


class PassedOn(Message):
    """A client's request, forwarded to the leader."""

    request: Read | Write
    client: str


class Terminal(Node):
    """A node that never waits for another. Chapter 07 runs it in its opening scene, and then lists the same code."""

    def start(self) -> None:
        self.gate = "A1"

    @on(Read)
    def read(self, _: Read, client: str) -> None:
        self.send(client, Gate(self.gate))

    @on(Write)
    def write(self, write: Write, client: str) -> None:
        self.gate = write.gate
        self.broadcast(NewGate(write.gate))
        self.send(client, Written())

    @on(NewGate)
    def apply(self, update: NewGate, _: str) -> None:
        self.gate = update.gate


class OnePrimary(Node):
    """A node that forwards every request to the leader, n1, whose replica is the only one that clients see."""

    def start(self) -> None:
        self.gate = "A1"

    @on(Read, Write)
    def pass_on(self, request: Read | Write, client: str) -> None:
        self.send(PRIMARY, PassedOn(request, client))

    @on(PassedOn)
    def answer(self, passed: PassedOn, _: str) -> None:
        if isinstance(passed.request, Write):
            self.gate = passed.request.gate
            self.broadcast(NewGate(self.gate))
            self.send(passed.client, Written())
        else:
            self.send(passed.client, Gate(self.gate))

    @on(NewGate)
    def back_up(self, update: NewGate, _: str) -> None:
        self.gate = update.gate
