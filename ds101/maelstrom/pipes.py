"""A running program and its three standard streams, none of which ever blocks the event loop.

On Windows, the event loop can wait only for sockets. There, a thread copies each pipe to or from a socket.
"""

import asyncio
import socket
import subprocess
import sys
import threading
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import IO, Any

import psutil

CHUNK_BYTES = 64 * 1024
NEEDS_THREADS = sys.platform == "win32"


class _Stream(asyncio.Protocol):
    def __init__(self, on_data: Callable[[bytes], None], on_close: Callable[[], None]) -> None:
        self._on_data, self._on_close = on_data, on_close

    def data_received(self, data: bytes) -> None:
        self._on_data(data)

    def connection_lost(self, _: Exception | None) -> None:
        self._on_close()


class PipedProgram:
    """A child process. The constructor starts it, and raises `OSError` if that is impossible."""

    _input: asyncio.WriteTransport

    def __init__(self, command: Sequence[str], directory: str, environment: Mapping[str, str]) -> None:
        pipe = subprocess.PIPE
        self.process = subprocess.Popen(
            command, 0, stdin=pipe, stdout=pipe, stderr=pipe, cwd=directory, env=environment
        )
        self.written = 0  # the number of bytes that were given to `write`
        self._cpu_seconds = 0.0

    async def connect(
        self, on_output: Callable[[bytes], None], on_log: Callable[[bytes], None], on_close: Callable[[str], None]
    ) -> None:
        """Start to read. `on_close` is called with "input" or "output" when the program closes that stream."""
        process = self.process
        self._input = await _connect(process.stdin, _Stream(on_log, lambda: on_close("input")))
        await _connect(process.stderr, _Stream(on_log, lambda: None))
        await _connect(process.stdout, _Stream(on_output, lambda: on_close("output")))

    def write(self, data: bytes) -> None:
        """Queue data for the program's standard input."""
        if not self._input.is_closing():
            self.written += len(data)
            self._input.write(data)

    @property
    def backlog(self) -> int:
        """The number of bytes that do not fit into the pipe yet."""
        return self._input.get_write_buffer_size()

    def unread(self) -> int:
        """Return the number of bytes that the program has not read. Only Linux counts those inside the pipe."""
        if sys.platform != "linux" or NEEDS_THREADS or self._input.is_closing():
            return self.backlog
        import fcntl
        import termios

        in_pipe = fcntl.ioctl(self._input.get_extra_info("pipe"), termios.FIONREAD, bytes(4))
        return self.backlog + int.from_bytes(in_pipe, sys.byteorder)

    def is_busy(self, threshold: float) -> bool:
        """Return whether the program is ready to run, or has used `threshold` seconds of CPU since the last call."""
        before, self._cpu_seconds, is_ready = self._cpu_seconds, 0.0, False
        for process in psutil.Process().children(recursive=True):
            with suppress(psutil.Error):
                self._cpu_seconds += sum(process.cpu_times()[:4])
                # Other systems report a sleeping process as running.
                is_ready |= sys.platform == "linux" and process.status() in ("running", "disk-sleep")
        return is_ready or self._cpu_seconds - before > threshold


async def _connect(pipe: IO[bytes] | None, stream: _Stream) -> Any:
    """Connect a pipe to the event loop, and return its transport."""
    assert pipe is not None
    loop = asyncio.get_running_loop()
    if not NEEDS_THREADS:
        connect = loop.connect_write_pipe if pipe.writable() else loop.connect_read_pipe
        return (await connect(lambda: stream, pipe))[0]
    near, far = socket.socketpair()
    threading.Thread(target=_copy, args=(pipe, far), daemon=True).start()
    return (await loop.create_connection(lambda: stream, sock=near))[0]


def _copy(pipe: IO[bytes], connection: socket.socket) -> None:
    with connection, suppress(OSError):
        if pipe.writable():
            while data := connection.recv(CHUNK_BYTES):
                while data:
                    data = data[pipe.write(data) :]
        else:
            while data := pipe.read(CHUNK_BYTES):
                connection.sendall(data)
