"""A minimal TCP server that answers each line with a line, and a client for it.

>>> with LineServer(str.upper) as server, LineClient(server.address) as client:
...     client.ask("hello")
'HELLO'

Use them for experiments with plain sockets, either directly or through a `Proxy`. With `tls=True` on both sides, the
traffic is encrypted and the client verifies the server's identity.
"""

import re
import socket
import ssl
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

from ds101.errors import LaunchError
from ds101.processes import child, spawn
from ds101.processes.acceptor import hand_over, next_client
from ds101.processes.link import accept_from_child
from ds101.processes.other_users import turn_away
from ds101.processes.web_requests import TLS_HANDSHAKE, begins_web_request

Address = tuple[str, int]
TIMEOUT = 30.0  # seconds
KEY = Path(__file__).with_name("experiments.pem")
# A browser sends its `Sec-Fetch-*` headers only to hosts that it knows to be local, so no other spelling may pass.
LOOPBACK_HOST = re.compile(rb"host:\s*(localhost|127(\.\d+){3}|\[::1\])(:\d+)?\s*", re.IGNORECASE)
# An older browser may send neither of the first two, but every browser's user agent mentions Gecko.
BROWSER_HEADER = re.compile(rb"origin:|sec-fetch-|user-agent:.*gecko", re.IGNORECASE)


class LineServer:
    """A server process that replies to each line with `answer(line)`, serving one client at a time.

    If a connection begins with an HTTP request, `answer` receives its lines only after the headers have ended. The
    request must name a loopback address or `localhost` as its `Host`, as those of curl and urllib do. The server
    closes a browser's connection without a reply, so that a web page cannot call `answer`. On Linux, it
    also refuses the computer's other users.

    Args:
        answer: Computes the reply to a line. Neither string includes the newline.
        name: The name of the process.
        port: The port to listen on. By default, a free port is chosen.
        tls: If True, accept only TLS connections.

    Raises:
        LaunchError: The server's process did not start.
    """

    def __init__(self, answer: Callable[[str], str], *, name: str = "server", port: int = 0, tls: bool = False) -> None:
        self.tls = tls
        with socket.create_server(("127.0.0.1", 0)) as rendezvous:
            self.process = spawn(_serve, answer, port, rendezvous.getsockname(), tls, name=name)
            link = accept_from_child(rendezvous, lambda: self.process.alive, TIMEOUT)
        if link is None:
            self.process.kill()
            raise LaunchError("The server's process did not start. Try again.")
        with link, link.makefile("r") as stream_from_child:
            self.address: Address = ("127.0.0.1", int(stream_from_child.readline()))

    def ask(self, line: str) -> str:
        """Send one line on a new connection, and return the reply.

        Args:
            line: The text to send, without a newline.
        """
        with LineClient(self.address, tls=self.tls) as client:
            return client.ask(line)

    def close(self) -> None:
        """Kill the server's process."""
        self.process.kill()

    def __enter__(self) -> LineServer:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class LineClient:
    """A connection to a `LineServer`, or to any other line-based server.

    Args:
        address: The server's (host, port) pair.
        timeout: The timeout for each socket operation, in seconds.
        tls: If True, encrypt the connection and verify the server's certificate.

    Raises:
        ssl.SSLError: `tls` is set, and the peer does not have the certificate of a `LineServer`.
    """

    def __init__(self, address: Address, timeout: float = TIMEOUT, *, tls: bool = False) -> None:
        self.socket = socket.create_connection(address, timeout)
        if tls:
            self.socket = ssl.create_default_context(cafile=KEY).wrap_socket(self.socket, server_hostname=address[0])
        self._stream = self.socket.makefile("rw", encoding="utf-8", newline="\n")

    def send(self, line: str) -> None:
        """Send a line without waiting for a reply.

        Args:
            line: The text to send, without a newline.
        """
        self._stream.write(line + "\n")
        self._stream.flush()

    def ask(self, line: str) -> str:
        """Send a line, and wait for the reply.

        Args:
            line: The text to send, without a newline.

        Returns:
            The reply without its newline, or an empty string if the server closed the connection.
        """
        self.send(line)
        return self._stream.readline().rstrip("\n")

    def close(self) -> None:
        """Close the connection."""
        with suppress(OSError):  # Closing flushes the stream, which fails if the peer is gone.
            self._stream.close()
        self.socket.close()

    def __enter__(self) -> LineClient:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _serve(answer: Callable[[str], str], port: int, rendezvous: Address, tls: bool) -> None:
    listener = socket.create_server(("127.0.0.1", port))
    acceptor = child.this_process and child.this_process.acceptor
    if acceptor:
        hand_over(acceptor, listener.fileno())
    with socket.create_connection(rendezvous) as parent:
        parent.sendall(f"{listener.getsockname()[1]}\n".encode())
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER) if tls else None
    if context:
        context.load_cert_chain(KEY)
    while True:
        with suppress(OSError):  # If a client disconnects, serve the next one.
            link, user = next_client(acceptor) if acceptor else (listener.accept()[0], None)
            if not turn_away(link, user):
                with context.wrap_socket(link, server_side=True) if context else link as client:
                    _serve_client(answer, client)


def _serve_client(answer: Callable[[str], str], client: socket.socket) -> None:
    with client.makefile("rb") as stream:
        for line in _trusted_lines(stream):
            reply = answer(line.decode().rstrip("\n"))
            client.sendall((reply + "\n").encode())


def _trusted_lines(stream: Iterator[bytes]) -> Iterator[bytes]:
    """Yield all lines of a connection, or none if a web page may have chosen them."""
    first = next(stream, b"")
    if not first or first.startswith(TLS_HANDSHAKE):
        return
    held = [first]
    # A browser ends its request line with CRLF. A `LineClient` does not, so it may still imitate HTTP.
    if first.endswith(b"\r\n") and begins_web_request(first):
        while held[-1] not in (b"\r\n", b"\n", b""):
            held.append(next(stream, b""))
        is_complete = held[-1] != b""  # A request that was cut short may have lost the headers that reveal a browser.
        hosts = [line for line in held if line.lower().startswith(b"host:")]
        is_local = len(hosts) == 1 and LOOPBACK_HOST.fullmatch(hosts[0])
        if not is_complete or not is_local or any(BROWSER_HEADER.match(line) for line in held):
            return
    yield from held
    yield from stream
