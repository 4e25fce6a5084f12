"""The size limit, exceptions and helper functions that students use in lab01."""

import errno
import select
import socket
import struct
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Self

from ds101.errors import LaunchError, NodeError
from ds101.labs.functions.isolated_call import accept_connection, runner_of, start_process
from ds101.processes import Process
from ds101.processes.socket_options import set_option
from ds101.world.watchdog import limit_all_threads

# The socket that students' code is given: its `send` is partial on every platform.
#
# Linux accepts only as many bytes as fit into the socket's buffer, but Windows accepts a whole message of any size.
# With plain sockets, a solution that ignores the result of `send`, or that does not limit the time spent in `sendall`,
# would pass on a Windows laptop and fail in grading.

MAX_SEND = 1 << 14  # bytes that one call of `send` accepts
# What `accept` raises on some systems if a client has already reset its connection. Linux returns that connection.
CLIENT_IS_GONE = {errno.ECONNABORTED, errno.ECONNRESET, errno.ENOTCONN}


class PartialSocket(socket.socket):
    """A socket that hands the operating system at most `MAX_SEND` bytes at a time."""

    @classmethod
    def wrap(cls, plain: socket.socket) -> Self:
        """Take over the descriptor and the timeout of `plain`, which can no longer be used afterward."""
        timeout = plain.gettimeout()
        wrapped = cls(plain.family, plain.type, plain.proto, plain.detach())
        wrapped.settimeout(timeout)
        return wrapped

    def accept(self) -> tuple[Self, Any]:
        """Accept a connection, which also sends partially. A client that has already left causes no error."""
        while True:
            try:
                connection, address = super().accept()
            except OSError as error:
                is_gone = error.errno in CLIENT_IS_GONE or isinstance(error, ConnectionError)
                if not is_gone or self.fileno() < 0:  # Closing the listener in another thread may cause the same error.
                    raise
            else:
                return self.wrap(connection), address

    def send(self, data: Any, flags: int = 0, /) -> int:
        """Send a prefix of `data`, and return its length in bytes."""
        # The views are released even on an exception. Otherwise the caller could not resize its bytearray.
        with memoryview(data) as view, view.cast("B") as octets, octets[:MAX_SEND] as prefix:
            return super().send(prefix, flags)

    def sendall(self, data: Any, flags: int = 0, /) -> None:
        """Send all of `data`. As with a plain socket, the timeout applies to the whole call."""
        timeout, began = self.gettimeout(), time.perf_counter()
        with memoryview(data) as view, view.cast("B") as octets:
            sent = self.send(octets, flags)
            while sent < len(octets):
                if timeout:
                    self._wait_until_writable(began + timeout)
                with octets[sent:] as rest:
                    sent += self.send(rest, flags)

    def _wait_until_writable(self, deadline: float) -> None:
        try:
            writable = select.select([], [self], [], max(0.0, deadline - time.perf_counter()))[1]
        except ValueError:  # another thread closed the socket, and `send` will raise the usual error
            return
        if not writable:
            raise TimeoutError("timed out")


# Python's error messages quote these names, and a student knows only `socket.socket`.
PartialSocket.__module__ = PartialSocket.__name__ = PartialSocket.__qualname__ = "socket"
for _method in (PartialSocket.accept, PartialSocket.send, PartialSocket.sendall):
    _method.__qualname__ = f"socket.{_method.__name__}"


Address = tuple[str, int]

STARTUP = 10.0  # Seconds to wait for a server to report its port.
_PORT = struct.Struct(">H")
Replacements = tuple[tuple[str, Any], ...]  # Global names and the objects that replace them.

LIMIT = 2**20
"""The maximum size of a payload in bytes (1 MiB)."""


class FramingError(ValueError):
    """The data violates the framing protocol."""


class FrameTooLarge(FramingError):
    """A message, or the length in a header, exceeds `LIMIT`."""


class Truncated(FramingError):
    """The stream ended in the middle of a frame, or before the reply arrived."""


def time_left(deadline: float) -> float:
    """Return the number of seconds until a deadline.

    Args:
        deadline: A point in time, as a value of `time.monotonic()`.

    Raises:
        TimeoutError: If the deadline has passed.
    """
    left = deadline - time.monotonic()
    if left <= 0:
        raise TimeoutError("the deadline has passed")
    return left


@contextmanager
def running(
    serve: Callable[[socket.socket, float], Any], timeout: float = 1.0, *, verbose: bool = False
) -> Iterator[Address]:
    """Run a server in a separate process for the duration of a `with` block.

    If the server raises an exception, it is reported at the end of the block with the line that raised it.

    Args:
        serve: The server, which is called as `serve(listener, timeout)`.
        timeout: The number of seconds that the server should wait for an idle client.
        verbose: Whether to print the server's process ID and address.

    Yields:
        The address on which the server listens.
    """
    server, address = hosted(serve, timeout)
    with server:
        if verbose:
            print(f"server  PID {server.pid}  {address[0]}:{address[1]}")
        yield address


def hosted(
    serve: Callable[[socket.socket, float], Any], timeout: float, buffer: int = 0, instead: Replacements = ()
) -> tuple[Process, Address]:
    """Start a process that runs `serve(listener, timeout)`.

    Args:
        serve: The server function.
        timeout: The timeout to pass to it.
        buffer: The size of each connection's socket buffers in bytes, or 0 for the system default.
        instead: Globals of `serve` to replace, as in `replaced`.

    Returns:
        The process and the address on which it listens.
    """
    with socket.create_server(("127.0.0.1", 0)) as control:
        server = start_process(_listen_and_serve, serve, timeout, buffer, control.getsockname(), instead, name="server")
        try:
            with accept_connection(server, control) as report:
                report.settimeout(STARTUP)
                with report.makefile("rb") as stream:
                    return server, ("127.0.0.1", _PORT.unpack(stream.read(_PORT.size))[0])
        except (OSError, struct.error, LaunchError) as error:
            server.kill()
            if isinstance(error, LaunchError) and runner_of(serve) is None:
                raise
            raise NodeError("The server did not report its port.") from None  # Student code shares its process.


def _listen_and_serve(
    serve: Callable[[socket.socket, float], Any], timeout: float, buffer: int, control: Address, instead: Replacements
) -> None:
    with PartialSocket.wrap(socket.create_server(("127.0.0.1", 0))) as listener, replaced(serve, instead):
        set_buffers(listener, buffer)
        with socket.create_connection(control) as report:
            report.sendall(_PORT.pack(listener.getsockname()[1]))
        limit_all_threads()
        serve(listener, timeout)


def set_buffers(endpoint: socket.socket, size: int) -> None:
    """Set a socket's send and receive buffers to `size` bytes, or keep the defaults if `size` is 0."""
    if size:
        for option in (socket.SO_SNDBUF, socket.SO_RCVBUF):
            set_option(endpoint, socket.SOL_SOCKET, option, size)


@contextmanager
def replaced(part: Any, instead: Replacements) -> Iterator[None]:
    """Replace the given globals in the module of `part` for the duration of a `with` block."""
    namespace = getattr(part, "__globals__", {})
    originals = {name: namespace[name] for name, _ in instead if name in namespace}
    namespace.update(instead)
    try:
        yield
    finally:
        namespace.update(originals)
