"""Accepting connections in the supervisor, on behalf of a process that may be busy or paused.

Linux soon forgets who owned a closed socket (`ds101.processes.other_users`), so the owner must be looked up at once. A
thread of the listening process cannot do that during a pause, and a thread of the caller waits for the user's code. So
the process hands its listener to the supervisor, which passes each connection back together with its user.
"""

import socket
from contextlib import suppress

from ds101.processes.other_users import peer_user

MAX_WAITING = 128  # This many connections fit into the link's buffer. Any others stay in the listener's backlog.


class Acceptor:
    """The supervisor's end of the link to one process, which sends a listener, and then a receipt per connection."""

    def __init__(self) -> None:
        self._link, self.child_end = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self._link.setblocking(False)
        self._listener: socket.socket | None = None
        self._waiting = 0

    @property
    def sources(self) -> list[socket.socket]:
        """The sockets to wait for."""
        if self._link.fileno() < 0:
            return []
        return [self._link, self._listener] if self._listener and self._waiting < MAX_WAITING else [self._link]

    def serve(self, source: socket.socket) -> None:
        """Handle one of the `sources` that is ready."""
        with suppress(OSError):  # The process has ended, or the client has reset its connection.
            if source is self._listener:
                with source.accept()[0] as client:
                    socket.send_fds(self._link, [b"%d" % peer_user(client)], [client.fileno()])
                self._waiting += 1
                return
            self.child_end.close()  # It was kept to reserve a descriptor for the listener.
            data, descriptors, *_ = socket.recv_fds(source, 1, 1)
            if descriptors:
                self._listener = socket.socket(fileno=descriptors[0])
                self._listener.setblocking(False)
            elif data:
                self._waiting -= 1
            else:
                self.close()

    def close(self) -> None:
        """Close the link and the port."""
        for owned in filter(None, (self._link, self.child_end, self._listener)):
            owned.close()


def hand_over(link: socket.socket, listener: int) -> None:
    """Make the supervisor accept this listener's connections from now on. A process can do this only once."""
    socket.send_fds(link, [b"."], [listener])


def next_client(link: socket.socket) -> tuple[socket.socket, int]:
    """Return the next connection and its `peer_user`, or raise `OSError` if there is no descriptor for it."""
    link.dup().close()  # If no descriptor is free, receiving would discard the connection instead of failing.
    user, descriptors, *_ = socket.recv_fds(link, 32, 1)
    link.send(b".")
    return socket.socket(fileno=descriptors[0]), int(user)
