"""The process of a node that stays running as a service behind a panel."""

import time
from collections import deque
from collections.abc import Callable
from typing import Any, NamedTuple

import msgspec

from ds101.cluster.commands import Commands
from ds101.cluster.node_process import NodeProcess, mentions
from ds101.world.effects import OutgoingMessage

IN_FLIGHT = 1.0  # seconds for which a message counts as on its way to its receiver
# A handler that does more is reported. The labs' reference services reach these limits well before they time out.
COSTLY_BYTES, COSTLY_MESSAGES = 50_000, 100


class Outlook(NamedTuple):
    """What a node may still do for a call.

    Attributes:
        knows_address: Whether the call's address is in the node's state, its timers or its messages in flight.
        is_active: Whether the node has any timers or messages in flight.
    """

    knows_address: bool
    is_active: bool


class PrivateCommands(Commands):
    """The commands of a node behind a panel."""

    _process: PrivateNodeProcess

    def _do_outlook(self, number: int, address: str) -> None:
        self._answer(number, msgspec.msgpack.encode(self._process.outlook(address)))


class PrivateNodeProcess(NodeProcess):
    """A node process that serves only its own cluster, and reports its storage's size and its costly handlers."""

    commands_class = PrivateCommands
    accepts_plain_sockets = False

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._in_flight: deque[tuple[float, OutgoingMessage]] = deque()  # with the times at which they were sent
        self._written, self._sent = dict[str, int](), list[int]()  # the sizes of the running handler's effects

    def run_handler(self, event: str, handler: Callable[..., None], *arguments: Any) -> bool:
        self._written, self._sent = {}, []
        has_survived = super().run_handler(event, handler, *arguments)
        if sum(self._written.values()) > COSTLY_BYTES:
            self.channel.send("costly", event, f"writes over {COSTLY_BYTES // 1000} kB to self.storage")
        elif sum(self._sent) > COSTLY_BYTES:
            self.channel.send("costly", event, f"sends over {COSTLY_BYTES // 1000} kB")
        elif len(self._sent) > COSTLY_MESSAGES:
            self.channel.send("costly", event, f"sends over {COSTLY_MESSAGES} messages")
        return has_survived

    def write(self, key: str, data: bytes | None) -> None:
        super().write(key, data)
        self._written[key] = len(data or b"")  # A value that is written twice has not grown.
        self.channel.send("stored", self.journal.size)

    def transmit(self, message: OutgoingMessage) -> None:
        super().transmit(message)
        self._sent.append(len(message.body))
        self._forget_arrived()
        self._in_flight.append((time.monotonic(), message))

    def outlook(self, address: str) -> Outlook:
        """Return what this node may still do for the call with this address."""
        self._forget_arrived()
        sent = [message for _, message in self._in_flight if message.to in self.nodes or message.to == address]
        pending = [
            *(key.body for key in self.timers.keys),
            *(arrival.line for arrival in self.arrivals.waiting()),
            *(message.to.encode() + message.body for message in sent),
        ]
        return Outlook(mentions(pending, address) or self.remembers(address), is_active=bool(pending))

    def _forget_arrived(self) -> None:
        while self._in_flight and self._in_flight[0][0] < time.monotonic() - IN_FLIGHT:
            self._in_flight.popleft()
