"""The other ends of connections: a scripted server for a student's client, and a raw client for a student's server."""

from __future__ import annotations

import socket
import struct
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from ds101.labs.lab01.given import LIMIT, Address, set_buffers
from ds101.labs.lab01.harness.timing_noise import STALL_TIMEOUT

READ_SIZE = 1 << 16
SMALL_BUFFER = 1 << 14  # A socket buffer of this many bytes fills up quickly.
LARGE_MESSAGE = LIMIT // 4  # A message of this many bytes does not fit into small buffers.
AMPLE_TIMEOUT = 60.0  # In seconds, for test cases that are not about timing.
MAX_RECEIVED = 64 << 20  # A peer stops reading after this many bytes, which is far more than any test case needs.
CLOSED, RESET = "the server closed the connection", "the server reset the connection"


def ample_timeout(size: int) -> float:
    """Return a timeout that lets even a solution that moves one byte at a time transfer `size` bytes."""
    return AMPLE_TIMEOUT * max(1, size // LARGE_MESSAGE)


def reset_on_close(connection: socket.socket) -> None:
    """Make `close` reset the connection instead of ending its stream."""
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


class Peer:
    """A server that runs `script(peer, connection)` in a thread for each connection, until its `with` block ends.

    It closes a connection that stalls while the script is reading from it.
    """

    def __init__(self, script: Callable[[Peer, socket.socket], None], buffer: int = 0) -> None:
        self.script = script
        self.received = bytearray()
        self.accepted_at = 0.0  # The value of `time.perf_counter()` when the latest client connected.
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
                connection, self.accepted_at = self.listener.accept()[0], time.perf_counter()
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
        data, deadline = bytearray(), time.perf_counter() + timeout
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
