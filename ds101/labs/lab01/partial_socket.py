"""The socket that students' code is given: its `send` is partial on every platform.

Linux accepts only as many bytes as fit into the socket's buffer, but Windows accepts a whole message of any size. With
plain sockets, a solution that ignores the result of `send`, or that does not limit the time spent in `sendall`, would
pass on a Windows laptop and fail in grading.
"""

from __future__ import annotations

import errno
import select
import socket
import time
from typing import Any, Self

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
