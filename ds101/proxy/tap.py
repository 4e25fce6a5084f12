r"""A man-in-the-middle relay that records and can modify the traffic on a connection.

>>> from ds101.proxy import LineClient, LineServer
>>> with LineServer(str.upper) as server, Tap(server.address, change=lambda sent: sent.replace(b"10", b"99")) as tap:
...     with LineClient(tap.address) as client:
...         client.ask("pay 10")
'PAY 99'
>>> tap.seen
b'pay 10\nPAY 99\n'

A `Proxy` disrupts the network but never modifies data. Use a `Tap` to demonstrate eavesdropping and tampering.
"""

import socket
import threading
from collections.abc import Callable
from contextlib import suppress

from ds101.processes.other_users import turn_away

Address = tuple[str, int]
Change = Callable[[bytes], bytes]
READ_SIZE = 1 << 16  # bytes


class Tap:
    """A relay that listens at `address` and forwards traffic between its clients and a server.

    Args:
        server: The server's (host, port) pair.
        change: Takes the bytes that a client sent, and returns the bytes to forward to the server.
        change_back: Takes the bytes that the server sent, and returns the bytes to forward to the client.
    """

    def __init__(self, server: Address, change: Change = bytes, change_back: Change = bytes) -> None:
        self.server, self.change, self.change_back = server, change, change_back
        self.seen = b""  # the original bytes from both directions, in order of arrival
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address: Address = self._listener.getsockname()
        self._sockets: list[socket.socket] = []
        self._threads = [threading.Thread(target=self._accept, daemon=True)]
        self._threads[0].start()

    def _accept(self) -> None:
        with suppress(OSError):  # The listener has been closed.
            while True:
                client = self._listener.accept()[0]
                if turn_away(client):
                    continue
                server = socket.create_connection(self.server)
                self._sockets += [client, server]
                for ends in ((client, server, self.change), (server, client, self.change_back)):
                    self._threads.append(threading.Thread(target=self._forward, args=ends, daemon=True))
                    self._threads[-1].start()

    def _forward(self, source: socket.socket, sink: socket.socket, change: Change) -> None:
        with suppress(OSError):
            while data := source.recv(READ_SIZE):
                self.seen += data
                sink.sendall(change(data))
        with suppress(OSError):
            sink.shutdown(socket.SHUT_WR)

    def close(self) -> None:
        """Close the listener and all connections."""
        with suppress(OSError):
            self._listener.shutdown(socket.SHUT_RDWR)  # This wakes the thread that is blocked in `accept`.
        for sock in (self._listener, *self._sockets):
            with suppress(OSError):
                sock.close()

    def __enter__(self) -> Tap:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
