"""Framing between the judge and a sandbox. A frame is a 4-byte big-endian length followed by a body."""

import socket
from collections.abc import Callable

MAX_FRAME_BYTES = 8 << 20
READ_SIZE = 1 << 16  # bytes


class FrameError(ValueError):
    """The data received is not a valid frame."""


class Frames:
    """A reader for the frames on a connection. Data beyond the end of a frame is buffered for the next one."""

    def __init__(self, connection: socket.socket) -> None:
        self._connection, self._buffer = connection, b""

    @property
    def has_buffered_data(self) -> bool:
        """True if the buffer contains unread data."""
        return bool(self._buffer)

    def next(self, before_wait: Callable[[], None] = lambda: None) -> bytes:
        """Return the body of the next frame, calling `before_wait` before each read from the socket.

        Raises:
            EOFError: The connection was closed.
            FrameError: The frame is too long.
        """
        data = self._buffer or self._read(before_wait)
        while len(data) < 4:
            data += self._read(before_wait)
        size = 4 + int.from_bytes(data[:4], "big")
        if size > MAX_FRAME_BYTES:
            raise FrameError(f"a frame of {size:,} bytes exceeds the size limit")
        if len(data) < size:
            chunks, received = [data], len(data)
            while received < size:
                chunks.append(self._read(before_wait))
                received += len(chunks[-1])
            data = b"".join(chunks)
        self._buffer = data[size:]
        return data[4:size]

    def _read(self, before_wait: Callable[[], None]) -> bytes:
        before_wait()
        data = self._connection.recv(READ_SIZE)
        if not data:
            raise EOFError
        return data
