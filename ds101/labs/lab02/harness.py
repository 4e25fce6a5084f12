"""A client without retries, and subclasses that adapt a student's nodes to a stage."""

from dataclasses import replace
from typing import Any
from zlib import crc32

import cloudpickle

from ds101.labs.lab02.given import SERVER, Cancel, Cancelled, Charge, Refused, Reply, Request
from ds101.model.messages import Message
from ds101.model.node import Node, handler_for, on

UNADDRESSED = -1  # A relay sends a message with this incarnation number as if it did not know the server's.
NEVER_USED = 10**15 + 7  # An incarnation number that no server takes.


class Relay(Node):
    """A node that forwards one client's messages to the server, filling in any incarnation number that is 0."""

    def start(self) -> None:
        self.incarnation = 0
        self.addressed: dict[int, int] = {}  # The incarnation that each operation is bound to.

    @on(Request, Cancel)
    def forward(self, message: Request | Cancel, caller: str) -> None:
        self.message, self.caller = message, caller
        bound = self.addressed[message.number] = self.addressed.get(message.number) or self.incarnation
        self.send(SERVER, replace(message, incarnation=max(0, message.incarnation or bound)))

    @on(Reply, Cancelled, Refused)
    def answer(self, answer: Reply | Cancelled | Refused, _: str) -> None:
        if isinstance(answer, Refused):
            self.incarnation = max(self.incarnation, answer.incarnation)
        if not self.addressed:  # A server may announce its incarnation before the first request.
            return
        if self.incarnation and not self.addressed[self.message.number]:
            self.forward(self.message, self.caller)
        else:
            self.send(self.caller, answer)


class Inspect(Message):
    """A request for a summary of a node's storage."""

    __ds101_shown_as__ = ("storage query",)


class Stored(Message):
    """The checksum of each value in a node's storage, by key."""

    checksums: dict[str, int]

    __ds101_shown_as__ = ("storage summary",)


def inspectable(server: type[Node]) -> type[Node]:
    """Return a subclass that also replies to `Inspect`."""

    @on(Inspect)
    def inspect(self: Any, _: Inspect, sender: str) -> None:
        self.send(sender, Stored({key: crc32(cloudpickle.dumps(self.storage[key])) for key in self.storage}))

    return type(server.__name__, (server,), {"_inspect": inspect, "__module__": server.__module__})


def with_reliable_passengers(client: type[Node]) -> type[Node]:
    """Return a subclass that ignores the duplicates of `Charge` that the model checker's network delivers."""
    name = handler_for(client, Charge)
    if name is None:
        return client  # The model checker reports the missing handler.

    def start(self: Any) -> None:
        client.start(self)
        self._heard = 0

    def handle(self: Any, event: Any, *sender: str) -> None:
        if isinstance(event, Charge):  # The same handler may also receive other messages and timers.
            number = int(sender[0].rpartition(".")[2])  # Each call has its own address, such as c1.3.
            if number <= self._heard:
                return
            self._heard = number
        getattr(client, name)(self, event, *sender)

    return type(client.__name__, (client,), {"start": start, name: handle, "__module__": client.__module__})
