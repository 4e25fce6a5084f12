"""Keep one broken TLS connection from breaking the others in a Dask process. Dask loads this with `--preload`.

Recent versions of OpenSSL record a failed write in an error queue that all connections of a thread share, and Python
does not clear it (CPython issue 148594). The next read that finds no data, on any connection, then raises
`BrokenPipeError`. A scheduler would therefore drop healthy workers and clients whenever a peer disconnects.
"""

import socket
import ssl
from contextlib import suppress


def dask_setup(_server: object = None) -> None:
    """Clear OpenSSL's error queue whenever this process closes a TLS socket, as Dask does right after any failure."""
    ssl.SSLSocket.close = _close  # type: ignore[method-assign, assignment]


def _close(self: socket.socket) -> None:
    socket.socket.close(self)
    # Python has no function that clears the queue, but it does so when it rejects a list of ciphers.
    with suppress(ssl.SSLError):
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).set_ciphers("no-such-cipher")
