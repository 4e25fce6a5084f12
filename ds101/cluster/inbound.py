"""A node's incoming connections, from other nodes, from the cluster's clients and from plain sockets.

A connection from within the cluster starts with the cluster's token, and its messages are trusted. A plain socket may
send anything. It receives an error reply for invalid input, and it is assigned an address to which any node can reply.
The exceptions are a web request and, on Linux, a socket of another user, either of which closes the connection.
The trace records each refused message of such a socket as a drop.

A plain socket may *half-close* its connection: it stops sending, but still reads. The node closes the connection at
once if no reply can follow: each request's handler has replied, and has neither set a timer, sent a message to a node,
nor kept the socket's address. Otherwise, it cannot know how many replies will follow, and TCP does not distinguish such
a client from one that has left. So the connection *lingers* until the node has written nothing to it for a while.
"""

import asyncio
from contextlib import suppress
from typing import Any, Protocol

import msgspec

from ds101.cluster.arrivals import Arrivals
from ds101.cluster.control import Channel
from ds101.cluster.frames import Envelope, Lines, TooLongError, encode_line
from ds101.cluster.outbound import MAX_QUEUED, OutboundConnections
from ds101.cluster.recorder import NodeRecorder
from ds101.model.messages import TypeRegistry
from ds101.processes.other_users import UNKNOWN, peer_user, refusal
from ds101.processes.web_requests import begins_web_request

EXAMPLE = 'A message is a line such as {"type": "Greet", "body": {"name": "Ada"}}.'
LINGER_UNANSWERED = 5.0  # seconds; applies while a connection has had fewer replies than requests
LINGER_ANSWERED = 1.0  # seconds; this is shorter, because a client may be waiting for the end of the stream
MAX_LINGERING = 128  # Clients that have left must not use up the file descriptors, of which macOS allows 256.


class RawMessage(msgspec.Struct):
    """A message from a plain socket, which may not set the other fields of the envelope."""

    type: str
    body: Any = {}


decode_raw = msgspec.json.Decoder(RawMessage).decode


class Receiver(Protocol):
    """The parts of a node process that an incoming connection uses."""

    id: str
    accepts_plain_sockets: bool
    arrivals: Arrivals[InboundConnection]
    channel: Channel
    outbound: OutboundConnections
    recorder: NodeRecorder
    types: TypeRegistry
    raw: dict[str, InboundConnection]
    raw_count: int
    follow_ups: int
    lingering: dict[InboundConnection, asyncio.TimerHandle]

    def receive(self, envelope: Envelope, line: bytes, connection: InboundConnection) -> None: ...
    def remembers(self, address: str) -> bool: ...


class InboundConnection(asyncio.Protocol):
    """An incoming connection to this node."""

    def __init__(self, process: Receiver, user: int | None = None) -> None:
        self._process = process
        self._lines = Lines()
        self._transport: asyncio.Transport | None = None
        self._trusted = False
        self._user = user  # the `peer_user`, or None if it has not been looked up yet
        self._raw_name = ""
        self._unanswered = 0  # An estimate, because a reply does not name its request.
        self._replies = 0
        self._expects_late_replies = False

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        assert isinstance(transport, asyncio.Transport)
        self._transport = transport
        self._socket = transport.get_extra_info("socket")

    def data_received(self, data: bytes) -> None:
        process = self._process
        process.channel.catch_up()
        try:
            lines = self._lines.feed(data)
        except TooLongError:
            self.send_error("This line exceeds the size limit for a message. End each message with a newline.")
            self.close()
            return
        for number, line in enumerate(lines):
            if self._trusted:
                process.arrivals.add(line, self)
            elif line == process.outbound.token.encode():
                self._trusted = True
            elif not process.accepts_plain_sockets:
                self.send_error("This node serves only its own cluster. Use the curl command that its panel shows.")
                self.close()
                return
            elif self._is_refused(lines[number:]):
                self.close()
                return
            elif begins_web_request(line):
                self.send_error(f"This port does not accept HTTP requests. {EXAMPLE}")
                self.close()
                return
            else:
                self._receive_raw(line)

    def _is_refused(self, lines: list[bytes]) -> bool:
        """Return whether a plain socket may be another user's, and if so, say why, and record its lines as dropped."""
        if self._user is None:
            self._user = peer_user(self._socket)
        reason = refusal(self._user)
        if not reason:
            return False
        self.send_error(reason)
        if self._user == UNKNOWN:  # The socket has probably been closed, so nobody reads the error.
            print(f"Ignored a message from a plain socket. {reason}", flush=True)
        for line in lines + self._lines.feed(b"\n" * self._lines.unfinished):
            with suppress(msgspec.DecodeError, UnicodeDecodeError, OverflowError, RecursionError):
                name = decode_raw(line).type
                # Another user must not be able to put text into the trace.
                envelope = self._wrap(RawMessage(name if self._process.types.get(name) else "Message"))
                self._process.recorder.dropped(envelope, "unknown user" if self._user == UNKNOWN else "another user")
        return True

    def eof_received(self) -> bool:
        """Handle a last line without a newline, and return whether the connection stays open for replies."""
        self.data_received(b"\n" * self._lines.unfinished)
        if not self._raw_name or not (self._expects_late_replies or self._process.remembers(self._raw_name)):
            return False
        lingering = self._process.lingering
        if len(lingering) >= MAX_LINGERING:
            min(lingering, key=lambda connection: (connection._unanswered > 0, lingering[connection].when())).close()
        self._linger()
        return True

    def _linger(self) -> None:
        """Start or restart the timer that closes the connection."""
        self._stop_lingering()
        seconds = LINGER_UNANSWERED if self._unanswered else LINGER_ANSWERED
        self._process.lingering[self] = asyncio.get_running_loop().call_later(seconds, self.close)

    def _stop_lingering(self) -> None:
        if timer := self._process.lingering.pop(self, None):
            timer.cancel()

    def _receive_raw(self, line: bytes) -> None:
        """Handle a line from a plain socket."""
        process = self._process
        self._unanswered += 1
        replies_before = self._replies
        follow_ups_before = process.follow_ups
        try:
            plain = decode_raw(line)
            envelope = self._wrap(plain)
            process.receive(envelope, encode_line(envelope), self)
        except (msgspec.DecodeError, UnicodeDecodeError, OverflowError) as error:
            self.send_error(f"{error}. {EXAMPLE}")
        except RecursionError:
            self.send_error("The JSON on this line is nested too deeply to decode.")
        if self._replies == replies_before or process.follow_ups != follow_ups_before:
            self._expects_late_replies = True

    def _wrap(self, plain: RawMessage) -> Envelope:
        """Put a raw message in an envelope addressed from this connection to this node."""
        process = self._process
        if not self._raw_name:
            process.raw_count += 1
            self._raw_name = f"raw-{process.id}.{process.raw_count}"
            process.raw[self._raw_name] = self
        message_id = f"{self._raw_name}:{process.recorder.next_id()}"
        return Envelope(plain.type, plain.body, self._raw_name, process.id, message_id, 0, process.recorder.now())

    def write(self, data: bytes) -> None:
        """Write to a plain socket, and abort the connection if too much data remains unread."""
        transport = self._transport
        if transport is None or transport.is_closing():
            return
        transport.write(data)
        self._replies += 1
        self._unanswered = max(0, self._unanswered - 1)
        if self in self._process.lingering:
            self._linger()
        if transport.get_write_buffer_size() > MAX_QUEUED:
            transport.abort()

    def send_error(self, message: str) -> None:
        """Send an error reply on this connection."""
        self.write(msgspec.json.encode({"error": message}) + b"\n")

    def close(self) -> None:
        self._stop_lingering()
        if self._transport is not None:
            self._transport.close()

    def connection_lost(self, _: Exception | None) -> None:
        self._stop_lingering()
        self._transport = None
        self._process.raw.pop(self._raw_name, None)
