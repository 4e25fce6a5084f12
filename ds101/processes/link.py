"""Connections between a program and the processes that it starts. The child connects, and the parent accepts."""

import math
import socket
import sys
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from multiprocessing.connection import Connection, wait
from typing import Any

from ds101.processes.socket_options import set_option

ALIVE_POLL_INTERVAL = 0.1  # seconds between checks that a child that has not connected yet is still running
MAX_BATCH_SIZE = 60 if sys.platform == "win32" else math.inf  # WaitForMultipleObjects allows 64, and Python uses a few.
READY_POLL_INTERVAL = 0.005  # seconds between polls when the sources do not fit into one batch


def connection_over(link: socket.socket) -> Connection:
    """Wrap a socket in a `Connection`. Nagle's algorithm is disabled, because it delays small messages by 40 ms."""
    set_option(link, socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return Connection(link.detach())


def accept_from_child(listener: socket.socket, is_alive: Callable[[], bool], timeout: float) -> socket.socket | None:
    """Accept the connection from a new child process.

    On a busy machine, the child may connect, report why it cannot start, and exit before the parent checks. To avoid
    losing that report, this function tries to accept once more after the child has exited.

    Returns:
        The connection, or None if the child exited without connecting or took longer than `timeout` seconds.
    """
    deadline = time.monotonic() + timeout
    listener.settimeout(ALIVE_POLL_INTERVAL)
    while True:
        is_last_attempt = time.monotonic() > deadline or not is_alive()
        with suppress(TimeoutError):
            link = listener.accept()[0]
            link.settimeout(None)
            return link
        if is_last_attempt:
            return None


def ready(sources: Sequence[Any], batch_size: float = MAX_BATCH_SIZE, timeout: float | None = None) -> set[Any]:
    """Wait until at least one of these connections or process sentinels is ready, and return the ready ones.

    The timeout applies only if the sources fit into one batch, as they always do outside Windows.
    """
    if len(sources) <= batch_size:
        return set(wait(sources, timeout))
    batches = [sources[start : start + int(batch_size)] for start in range(0, len(sources), int(batch_size))]
    while not (readable := {source for batch in batches for source in wait(batch, timeout=0)}):
        time.sleep(READY_POLL_INTERVAL)
    return readable
