"""Authenticated connections between a program and a process that it starts.

Both sides unpickle what they receive, and any local user can connect to a loopback port. So each side proves that it
knows a secret key before the other one reads a message. The child must answer the parent's challenge before the
parent answers the child's. Otherwise, an impostor could send the parent's challenge back to it and reuse the answer.
"""

import secrets
import socket
import struct
import time
from collections.abc import Callable
from multiprocessing import AuthenticationError
from multiprocessing.connection import Connection, answer_challenge, deliver_challenge
from typing import Any

from ds101.processes.link import accept_from_child, connection_over

KEY_BYTES = 32
PARENT_TIMEOUT = 60.0  # seconds that a child waits for its parent to complete the handshake
LENGTH = struct.Struct("!I")


def new_key() -> bytes:
    """Return a secret key for one connection."""
    return secrets.token_bytes(KEY_BYTES)


def accept_authenticated(
    listener: socket.socket, key: bytes, is_alive: Callable[[], bool], timeout: float
) -> Connection | None:
    """Accept the connection of the child that knows `key`, and close those of any other peer.

    Args:
        listener: The socket that the child connects to.
        key: The key that the child was given.
        is_alive: Returns whether the child is still running.
        timeout: Seconds to wait for the child. One handshake may take half as long.

    Returns:
        The connection, or None if the child exited or did not authenticate in time.
    """
    deadline = time.monotonic() + timeout
    while link := accept_from_child(listener, is_alive, deadline - time.monotonic()):
        try:
            return _handshake(link, key, (deliver_challenge, answer_challenge), timeout / 2)
        except AuthenticationError:
            if time.monotonic() > deadline:
                break
    return None


def connect_authenticated(address: tuple[str, int], key: bytes) -> Connection:
    """Connect to the parent process.

    Raises:
        AuthenticationError: The peer did not prove that it knows `key`.
        OSError: The connection could not be made.
    """
    link = socket.socket()  # `create_connection` would import the codec for international host names.
    try:
        link.connect(address)
    except OSError:
        link.close()
        raise
    return _handshake(link, key, (answer_challenge, deliver_challenge), PARENT_TIMEOUT)


def _handshake(
    link: socket.socket, key: bytes, steps: tuple[Callable[[Any, bytes], None], ...], timeout: float
) -> Connection:
    with link:  # on success, the connection has taken over the descriptor
        try:
            link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            channel = _HandshakeChannel(link, time.monotonic() + timeout)
            for step in steps:
                step(channel, key)
        except (OSError, ValueError) as error:
            raise AuthenticationError(f"the handshake failed: {error}") from error
        link.settimeout(None)
        return connection_over(link)


class _HandshakeChannel:
    """The two methods of `Connection` that a challenge uses, with a deadline. `Connection` would block forever."""

    def __init__(self, link: socket.socket, deadline: float) -> None:
        self._link, self._deadline = link, deadline

    def send_bytes(self, data: bytes) -> None:
        self._link.sendall(LENGTH.pack(len(data)) + data)

    def recv_bytes(self, maxlength: int) -> bytes:
        (length,) = LENGTH.unpack(self._read(LENGTH.size))
        if length > maxlength:
            raise ConnectionError("the peer's message is too long")
        return self._read(length)

    def _read(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            self._link.settimeout(max(0.0, self._deadline - time.monotonic()))
            if not (chunk := self._link.recv(size - len(data))):
                raise ConnectionError("the peer closed the connection")
            data += chunk
        return data
