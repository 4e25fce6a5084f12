"""The clients of a cluster, which run in the caller's process and talk to the nodes over TCP.

Each call has its own address, such as `ada.7`, much as a socket has an ephemeral port. Any node can answer the call by
sending to that address. The calling threads only encode requests and record operations, and everything else runs on the
loop thread. As a result, a message is sent completely or not at all, even if the caller is interrupted.
"""

import asyncio
import itertools
from collections.abc import Callable
from random import Random

from ds101.cluster.arrivals import Arrivals
from ds101.cluster.control import refuse_other_user
from ds101.cluster.frames import Envelope, Lines
from ds101.cluster.loop import LoopThread
from ds101.cluster.outbound import Address, OutboundConnections
from ds101.cluster.recorder import Record, Recorder
from ds101.cluster.trace_collector import TraceCollector
from ds101.errors import Mistake
from ds101.history import Operation
from ds101.model.field_codecs import DecodeError
from ds101.model.messages import Message, TypeRegistry
from ds101.processes.event_loop import close_server
from ds101.processes.interrupts import InterruptSafeLock
from ds101.trace import base_name
from ds101.world.effects import OutgoingMessage, outgoing
from ds101.world.engine import ReplyListener
from ds101.world.name_validation import refused
from ds101.world.network import Network

EVENT_ID_PREFIX = "clients."


class Clients:
    """All clients of a cluster, which share one network endpoint."""

    def __init__(
        self,
        types: TypeRegistry,
        collector: TraceCollector,
        seed: str,
        resolve: Callable[[str], Address | None],
        token: str,
        thread: LoopThread,
        on_targeted_drop: Callable[[str, str, str], None],
    ) -> None:
        self.types = types
        self.recorder = ClientRecorder(collector)
        self.network = Network(Random(f"{seed}/clients"))
        self.outbound = OutboundConnections(self.network, self._dropped, token)
        self.arrivals = Arrivals(self.network, self.receive, self._dropped, self.recorder.waiting)
        self._resolve = resolve
        self._thread = thread
        self._on_targeted_drop = on_targeted_drop  # called when a `Drop` fault discards a message
        self._lock = InterruptSafeLock()  # guards the Lamport clock, which the calling threads also advance
        self._numbers: dict[str, itertools.count[int]] = {}
        self._calls: dict[str, ReplyListener] = {}
        self._server: asyncio.Server | None = None
        self._incoming: set[asyncio.Transport] = set()

    def now(self) -> float:
        """Return the number of seconds since the cluster started."""
        return self.recorder.now() / 1e9

    async def listen(self) -> Address:
        """Open the port on which the clients receive messages, and return its address."""
        loop = asyncio.get_running_loop()
        self._server = await loop.create_server(lambda: _Incoming(self), "127.0.0.1", 0)
        host, port = self._server.sockets[0].getsockname()
        return host, port

    # The encoding of messages, which differs for external programs

    def _type_name(self, message: Message) -> str:
        return type(message).__name__

    def _encode(self, node: str, message: Message) -> OutgoingMessage:
        return outgoing((node,), message, (node,))[0]

    def _decode(self, envelope: Envelope) -> Message:
        message: Message = self.types.decode({"type": envelope.type, "body": envelope.body})
        return message

    # Methods that run on the calling threads

    def next_call(self, client: str) -> str:
        """Return a new address for the client's next call."""
        return f"{client}.{next(self._numbers.setdefault(client, itertools.count(1)))}"

    def request(
        self, address: str, node: str, message: Message, caller: ReplyListener | None, cause: str | None
    ) -> None:
        """Send a message from `address`. The caller receives the reply or an `Unreachable` error.

        Raises:
            Mistake: The message cannot be encoded.
        """
        request = self._encode(node, message)
        if caller is not None:
            self._calls[address] = caller
        self._thread.post(self._request, address, request, caller, cause)

    def note_operation(self, kind: str, operation: Operation, number: int, cause: str | None, detail: str) -> str:
        """Record an invoke, ok, fail or info event for a client's operation, and return the event's ID."""
        request = self._type_name(operation.request)
        with self._lock:
            return self.recorder.record(kind, cause, request, {"op": number}, detail, operation.client)

    # Methods that run on the loop thread

    def _request(self, address: str, request: OutgoingMessage, caller: ReplyListener | None, cause: str | None) -> None:
        if self.outbound.is_up(request.to):
            self._send(address, request, cause)
        else:
            self._thread.begin(self._dial(address, request, caller, cause))

    async def _dial(
        self, address: str, request: OutgoingMessage, caller: ReplyListener | None, cause: str | None
    ) -> None:
        # A crashed node's port may stay open for a moment, so check the node's state before connecting.
        target = self._resolve(request.to)
        if (target is not None and await self.outbound.connect(request.to, target)) or caller is None:
            self._send(address, request, cause)
        else:
            self.hang_up(address)
            caller.answered(None, refused(request.to))

    def _send(self, address: str, request: OutgoingMessage, cause: str | None) -> None:
        with self._lock:
            envelope, line = self.recorder.sent(request, address, cause)
        self.outbound.send(request.to, envelope, line + b"\n")
        self.outbound.flush()

    def receive(self, envelope: Envelope, line: bytes, _: _Incoming) -> None:
        """Deliver a node's message to the call that is waiting for it."""
        if self.network.faults and self.network.cut(envelope.src, envelope.dst):
            self._dropped(envelope, "partition")
            return
        caller = self._calls.pop(envelope.dst, None)
        if caller is None:
            self._dropped(envelope, "the call has ended")
            return
        with self._lock:
            self.recorder.delivered(envelope, line)
        try:
            message = self._decode(envelope)
        except DecodeError as error:
            caller.answered(None, Mistake(f"The reply from {envelope.src} cannot be decoded: {error}."))
        else:
            caller.answered(message, None)

    def _dropped(self, envelope: Envelope, reason: str) -> None:
        client = envelope.src if envelope.id.startswith(EVENT_ID_PREFIX) else envelope.dst
        self.recorder.dropped(envelope, reason, client)
        if reason == "chosen":
            self._on_targeted_drop(envelope.type, envelope.src, envelope.dst)

    def is_waiting(self, address: str) -> bool:
        """Return whether a call is waiting for a reply at this address."""
        return address in self._calls

    def fail(self, address: str, error: Exception) -> bool:
        """Fail the call that is waiting at this address. Return False if there is none."""
        caller = self._calls.pop(address, None)
        if caller is not None:
            caller.answered(None, error)
        return caller is not None

    def hang_up(self, address: str) -> None:
        """Stop waiting for a reply at this address."""
        self._calls.pop(address, None)

    def close(self) -> None:
        """Close the port and all connections."""
        if self._server is not None:
            close_server(self._server)
        for transport in list(self._incoming):
            transport.abort()
        self.outbound.close()
        self.arrivals.close()


class ClientRecorder(Recorder):
    """A recorder that passes the clients' events directly to the trace collector."""

    def __init__(self, collector: TraceCollector) -> None:
        super().__init__(EVENT_ID_PREFIX)
        self._collector = collector

    def _add(self, address: str, record: Record) -> None:
        self._collector.add_record(base_name(address), record)


class _Incoming(asyncio.Protocol):
    """A node's connection to the clients. It is aborted unless its first line is the cluster's token."""

    def __init__(self, clients: Clients) -> None:
        self._clients = clients
        self._lines = Lines()
        self._authenticated = False
        self._transport: asyncio.Transport | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        assert isinstance(transport, asyncio.Transport)
        self._transport = transport
        self._clients._incoming.add(transport)
        refuse_other_user(transport)

    def connection_lost(self, _: Exception | None) -> None:
        if self._transport is not None:
            self._clients._incoming.discard(self._transport)

    def data_received(self, data: bytes) -> None:
        for line in self._lines.feed(data):
            if self._authenticated:
                self._clients.arrivals.add(line, self)
            elif line == self._clients.outbound.token.encode():
                self._authenticated = True
            elif self._transport is not None:
                self._transport.abort()
