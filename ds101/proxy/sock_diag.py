"""A check of whether the receiver has read everything that was sent, which lets slices arrive as separate reads.

TCP merges unread data, so a slice must not be sent before the previous one has been read. A sender normally cannot know
that. If the receiver is on the same machine, however, Linux can report on its socket.
"""

import socket

from ds101.processes.socket_table import ask_sock_diag

CONNECTED = {1, 4, 5, 8}  # the states that still allow reading: ESTABLISHED, FIN_WAIT1, FIN_WAIT2, CLOSE_WAIT
# seconds between slices when there is no way to tell whether the receiver has read the previous one
SLICE_INTERVAL = 0.001
READ_TIMEOUT = 1.0  # seconds to wait for the receiver to read a slice before sending the next one anyway


class Receiver:
    """The socket at the other end of `sink`, if it is on this machine."""

    def __init__(self, sink: socket.socket) -> None:
        self.sink = sink

    def is_unread(self, sent: int, elapsed: float) -> bool:
        """Return whether a slice that was sent `elapsed` seconds ago is unread, so that the next one should wait."""
        if elapsed > READ_TIMEOUT:
            return False
        read = self.has_read(sent)
        return elapsed < SLICE_INTERVAL if read is None else not read

    def has_read(self, sent: int) -> bool | None:
        """Return whether the receiver has read all `sent` bytes of the stream, or None if that cannot be determined."""
        try:
            entry = ask_sock_diag(self.sink.getpeername(), self.sink.getsockname())
        except OSError:  # The system is not Linux, the request is not permitted, or the connection has ended.
            return None
        if entry is None or entry.state not in CONNECTED or entry.received is None:
            return None
        return entry.unread == 0 and entry.received >= sent
