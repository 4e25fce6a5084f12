"""The course's own code that surrounds a solution of lab01."""

import os
import select
import socket
import struct
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from math import ceil, inf
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, inconclusive
from ds101.labs.functions.isolated_call import (
    STARTUP_TIMEOUT,
    IsolatedWorker,
    Outcome,
    Returned,
    capture_error,
    forget_output,
    machine_meets_deadline,
)
from ds101.labs.lab01.given import (
    LIMIT,
    Address,
    FrameTooLarge,
    PartialSocket,
    Replacements,
    Truncated,
    replaced,
    set_buffers,
)
from ds101.processes.socket_options import set_option
from ds101.proxy.sock_diag import SLICE_INTERVAL, Receiver
from ds101.verdict import Verdict

# Distinguish a slow solution from a busy machine.

STALL_TIMEOUT = 3.0  # A connection on which no byte moves for this many seconds has stalled.
BUSY = "This machine is too busy to measure a deadline: the check's own process was late too. Try again later."
SCALES = (1, 2, 4)


def broken_unless_busy(headline: str, steps: list[str], rule: Requirement) -> CheckResult:
    """Report a failure that may be due to timing, or an inconclusive result if the machine is too busy to judge it."""
    return broken(headline, steps, rule=rule) if machine_meets_deadline(STALL_TIMEOUT) else inconclusive(BUSY, steps)


def retry_with_longer_timeouts(attempt: Callable[[int], CheckResult], rule: Requirement) -> CheckResult:
    """Call `attempt` with growing multipliers for its timeouts, for as long as it is inconclusive due to a delay.

    A busy machine causes occasional delays that do not depend on the timeout. A bug causes a delay in every attempt,
    which breaks `rule`.
    """
    for scale in SCALES:
        forget_output()
        result = attempt(scale)
        if result.verdict is not Verdict.INCONCLUSIVE:
            return result
    if result.headline == BUSY:
        return result
    return broken_unless_busy(result.headline, list(result.steps), rule)


# Workers that begin in the same state in a notebook and in grading.


def fresh_worker(function: Callable[..., Any], *first: Any) -> IsolatedWorker:
    """Return a worker whose process has not run the student's code yet.

    A sandbox keeps its process between workers, along with any bytes that a decoder has left in a global or a class.
    """
    worker = IsolatedWorker(function, *first)
    if worker.runner is not None:
        worker.runner.ask(_exit, (), (), STARTUP_TIMEOUT)
        worker.runner.ask(_start, (), (), STARTUP_TIMEOUT)
    return worker


def _exit(_: Any) -> None:
    os._exit(0)


def _start(_: Any) -> None:
    """Do nothing. The call makes a new process load this module before any call is timed."""


# The other ends of connections: a scripted server for a student's client, and a raw client for a student's server.

READ_SIZE = 1 << 16
SMALL_BUFFER = 1 << 14  # A socket buffer of this many bytes fills up quickly.
TINY_BUFFER = 1 << 12  # Even one call of `send` can overflow a buffer of this many bytes.
LARGE_MESSAGE = LIMIT // 4  # A message of this many bytes does not fit into small buffers.
AMPLE_TIMEOUT = 60.0  # In seconds, for test cases that are not about timing.
MAX_RECEIVED = 64 << 20  # A peer stops reading after this many bytes, which is far more than any test case needs.
CLOSED, RESET = "the server closed the connection", "the server reset the connection"


def ample_timeout(size: int) -> float:
    """Return a timeout that lets even a solution that moves one byte at a time transfer `size` bytes."""
    return AMPLE_TIMEOUT * max(1, size // LARGE_MESSAGE)


def reset_on_close(connection: socket.socket) -> None:
    """Make `close` reset the connection instead of ending its stream."""
    set_option(connection, socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


class Peer:
    """A server that runs `script(peer, connection)` in a thread for each connection, until its `with` block ends.

    It closes a connection that stalls while the script is reading from it.
    """

    def __init__(self, script: Callable[[Peer, socket.socket], None], buffer: int = 0) -> None:
        self.script = script
        self.received = bytearray()
        self.accepted_at = 0.0  # The value of `time.perf_counter()` when the latest client connected.
        self.resumed_at = inf  # When the script's first pause ended, if the script records that.
        self.progressed_at = inf  # When the script had read or sent the bytes that follow that pause.
        self.stopped = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", 0))
        set_buffers(self.listener, buffer)
        self.address: Address = self.listener.getsockname()
        self.connections: list[socket.socket] = []
        self.thread = threading.Thread(target=self._accept, name="peer", daemon=True)

    def read_frame(self, connection: socket.socket) -> bytes:
        """Return the payload of the next frame, or raise `ConnectionError` if there is no valid one."""
        length = int.from_bytes(self.read(connection, 4), "big")
        if length > LIMIT:
            raise ConnectionError
        return self.read(connection, length)

    def read(self, connection: socket.socket, size: int) -> bytes:
        """Return the next `size` bytes, or raise `ConnectionError` if the stream ends first."""
        data = bytearray()
        while len(data) < size:
            piece = connection.recv(min(READ_SIZE, size - len(data)))
            if not piece or len(self.received) > MAX_RECEIVED:
                raise ConnectionError
            data += piece
            self.received += piece
        return bytes(data)

    def __enter__(self) -> Peer:
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopped.set()
        for endpoint in (self.listener, *self.connections):
            with suppress(OSError):
                endpoint.shutdown(socket.SHUT_RDWR)  # Unlike `close`, this wakes up a thread that is blocked on it.
            endpoint.close()
        self.thread.join(STALL_TIMEOUT)

    def _accept(self) -> None:
        threads = []
        with suppress(OSError):
            while True:
                connection = self.listener.accept()[0]
                self.accepted_at = time.perf_counter()
                connection.settimeout(STALL_TIMEOUT)
                self.connections.append(connection)
                threads.append(threading.Thread(target=self._run_script, args=(connection,), name="peer", daemon=True))
                threads[-1].start()
        for thread in threads:
            thread.join(STALL_TIMEOUT)

    def _run_script(self, connection: socket.socket) -> None:
        with connection, suppress(OSError):
            self.script(self, connection)


class RawClient:
    """A client that sends and receives raw bytes. After a failure, `problem` describes it and transfers stop."""

    def __init__(self, address: Address, buffer: int = 0) -> None:
        self.problem = ""
        self.connection = socket.socket()
        set_buffers(self.connection, buffer)
        self.connection.settimeout(STALL_TIMEOUT)
        try:
            self.connection.connect(address)
        except OSError as error:
            self.problem = f"the connection attempt failed with {type(error).__name__}"

    def __enter__(self) -> RawClient:
        return self

    def __exit__(self, *_: object) -> None:
        self.connection.close()

    def send(self, data: bytes) -> None:
        """Send all of the data. Unlike `sendall`, this keeps going for as long as the server makes progress."""
        rest = memoryview(data)
        try:
            while rest and not self.problem:
                rest = rest[self.connection.send(rest) :]
        except OSError:
            self.problem = "the server did not accept the data"

    def receive(self, size: int, timeout: float = AMPLE_TIMEOUT) -> bytes:
        """Return the next `size` bytes, or fewer if there is a problem."""
        data = bytearray()
        deadline = time.perf_counter() + timeout
        try:
            while len(data) < size and not self.problem:
                piece = self.connection.recv(min(READ_SIZE, size - len(data)))
                data += piece
                if not piece:
                    self.problem = CLOSED
                elif time.perf_counter() > deadline:
                    self.problem = f"the rest had not arrived after {timeout:g} s"
        except TimeoutError:
            self.problem = f"the server was silent for {STALL_TIMEOUT:g} s"
        except OSError:
            self.problem = RESET
        return bytes(data)

    def wait_for_close(self) -> bool:
        """Discard incoming data, and return whether the server closes the connection before it stalls."""
        self.receive(MAX_RECEIVED)
        return self.problem in (CLOSED, RESET)


# Correct versions of `encode` and `Decoder`, which replace a student's buggy ones in Tasks 3 and 4.


def frame(message: str) -> bytes:
    """Return the frame for a message of any size."""
    payload = message.encode()
    return len(payload).to_bytes(4, "big") + payload


def reference_encode(message: str) -> bytes:
    """Return the frame for a message, or raise `FrameTooLarge`."""
    if len(message.encode()) > LIMIT:
        raise FrameTooLarge
    return frame(message)


class ReferenceDecoder:
    """A decoder that meets the requirements of Task 2."""

    def __init__(self) -> None:
        self.buffer = bytearray()

    def feed(self, data: bytes) -> list[str]:
        self.buffer += data
        return list(iter(self._next_message, None))

    def _next_message(self) -> str | None:
        end = 4 + int.from_bytes(self.buffer[:4], "big")
        if len(self.buffer) >= 4 and end > 4 + LIMIT:
            raise FrameTooLarge
        if len(self.buffer) < end:
            return None
        payload = bytes(self.buffer[4:end])
        del self.buffer[:end]
        return payload.decode()

    def finish(self) -> None:
        if self.buffer:
            raise Truncated


# A relay that splits a stream into small pieces, so that each of them arrives as a separate read.
#
# It slices as `Proxy.link(slice=...)` does, but in threads. The checks need a dozen relays, and starting a process for
# each one took a tenth of the CPU time of grading a submission.


@contextmanager
def sliced(address: Address, size: int, connected: threading.Event | None = None) -> Iterator[Address]:
    """Yield the address of a relay that forwards at most `size` bytes at a time, or `address` itself if that is 0.

    The relay sets `connected` once it has tried to connect to `address` on behalf of a client.
    """
    if not size:
        yield address
        return
    with Peer(partial(_relay, address, size, connected or threading.Event())) as relay:
        yield relay.address


@contextmanager
def sliced_client(address: Address, size: int, buffer: int) -> Iterator[RawClient]:
    """Yield a client whose connection has reached the server, through a relay unless `size` is 0.

    A server may serve one client at a time, so the connections must reach it in the order in which they were made.
    """
    connected = threading.Event()
    with sliced(address, size, connected) as relay_address, RawClient(relay_address, buffer) as client:
        if size:
            connected.wait(AMPLE_TIMEOUT)
        yield client


def _relay(address: Address, size: int, connected: threading.Event, relay: Peer, client: socket.socket) -> None:
    try:
        server = socket.create_connection(address, STALL_TIMEOUT)
    finally:
        connected.set()
    with server:
        for endpoint in (client, server):
            endpoint.settimeout(None)  # The two ends decide how long they wait for each other.
        relay.connections.append(server)  # The relay shuts it down when it stops.
        replies = threading.Thread(target=_forward, args=(server, client, size, relay), name="relay", daemon=True)
        replies.start()
        _forward(client, server, size, relay)
        replies.join()


def _forward(source: socket.socket, sink: socket.socket, size: int, relay: Peer) -> None:
    """Copy one direction of a connection in slices, and then pass on the end of the stream."""
    receiver = Receiver(sink)
    sent = 0
    sent_at = 0.0
    with suppress(OSError):
        sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(READ_SIZE):
            for piece in (data[start : start + size] for start in range(0, len(data), size)):
                while sent and receiver.is_unread(sent, time.perf_counter() - sent_at) and not relay.stopped.is_set():
                    time.sleep(SLICE_INTERVAL)
                sink.sendall(piece)
                sent = sent + len(piece)
                sent_at = time.perf_counter()
    with suppress(OSError):
        sink.shutdown(socket.SHUT_WR)


# The code that the ladder's steps run in a worker. Each worker would start much more slowly if it imported ladder.py.

TICK = 0.01  # seconds
END = b""  # A piece is never empty, so this one stands for a call to `finish`.
GAVE_UP = 75  # The exit code with which a peer ends the worker once the client has had enough time.
MAX_SILENCE = 1.0  # After this many seconds, a peer stops waiting for the rest of a message.
OVERSIZED_HEADER = (LIMIT + 1).to_bytes(4, "big")
INVALID_FRAME = b"\0\0\0\1\xff"
_decoders: dict[int, Any] = {}  # By stream.


def is_readable_within(connection: socket.socket, seconds: float) -> bool:
    """Wait for input. The time is counted in ticks, so a stall of this process uses up only one of them."""
    return any(select.select([connection], [], [], TICK)[0] for _ in range(ceil(seconds / TICK)))


def decode_piece(decoder_class: Any, stream: int, piece: bytes) -> Any:
    """Pass a piece to the decoder of a stream, and return the messages."""
    if stream not in _decoders:
        _decoders[stream] = decoder_class()
    if piece == END:
        _decoders[stream].finish()
        return None
    messages = _decoders[stream].feed(piece)
    return messages if messages is None or isinstance(messages, str | bytes) else list(messages)


def has_working_encode(part: Any) -> bool:
    """Return whether the `encode` that a part uses, if any, is good enough for the steps."""
    encode = getattr(part, "__globals__", {}).get("encode", frame)
    return all(encode(message) == frame(message) for message in ("hi", "hö", "", "x" * LARGE_MESSAGE))


def has_working_decoder(part: Any) -> bool:
    """Return whether the `Decoder` that a part uses, if any, is good enough for the steps."""
    decoder_class = getattr(part, "__globals__", {}).get("Decoder", ReferenceDecoder)
    hello = frame("hello")
    pieces = (hello[:2], hello[2:6], hello[6:] + frame("ö") + hello[:5], hello[5:], END)
    if [decode_piece(decoder_class, 0, piece) for piece in pieces] != [[], [], ["hello", "ö"], ["hello"], None]:
        return False
    for data, error in ((hello[:6], Truncated), (OVERSIZED_HEADER, FrameTooLarge), (INVALID_FRAME, UnicodeDecodeError)):
        with suppress(error):
            decoder = decoder_class()
            list(decoder.feed(data))
            if error is Truncated:
                decoder.finish()
            return False
    return True


def reply_in_pieces(
    size: int, pieces: Sequence[bytes], closes: bool, grace: float, peer: Peer, client: socket.socket
) -> None:
    """Read `size` bytes, send a piece every other tick, and then give the client `grace` seconds to finish."""
    client.settimeout(None)
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    with suppress(ValueError):  # `select` raises this if the exchange has ended and the socket is closed.
        while len(peer.received) < size and is_readable_within(client, MAX_SILENCE):
            if not (data := client.recv(READ_SIZE)):
                return
            peer.received += data
    for piece in pieces:
        client.sendall(piece)
        peer.stopped.wait(2 * TICK)
    if closes:
        client.shutdown(socket.SHUT_WR)
    if not any(peer.stopped.wait(TICK) for _ in range(round(grace / TICK))):
        os._exit(GAVE_UP)


def exchange_with_peer(
    exchange: Any, instead: Replacements, script: Any, message: str, timeout: float
) -> tuple[Outcome, bytes, float]:
    """Send a message to a peer, and return the outcome, the bytes that the peer received, and the duration.

    The peer runs in the same process, so that whatever stalls the client also stalls the peer's count of ticks.
    """
    with Peer(script, SMALL_BUFFER) as peer, PartialSocket.wrap(socket.create_connection(peer.address)) as connection:
        set_buffers(connection, SMALL_BUFFER)
        began = time.perf_counter()
        try:
            with replaced(exchange, instead):
                outcome = Returned(exchange(connection, message, timeout))
        except Exception as error:
            peer.stopped.set()  # Describing the error may take a while.
            duration = time.perf_counter() - began
            return capture_error(error), bytes(peer.received), duration
        return outcome, bytes(peer.received), time.perf_counter() - began
