"""A relay that splits a stream into small pieces, so that each of them arrives as a separate read.

It slices as `Proxy.link(slice=...)` does, but in threads. The checks need a dozen relays, and starting a process for
each one took a tenth of the CPU time of grading a submission.
"""

from __future__ import annotations

import socket
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial

from ds101.labs.lab01.given import Address
from ds101.labs.lab01.harness.peers import AMPLE_TIMEOUT, READ_SIZE, Peer, RawClient
from ds101.labs.lab01.harness.timing_noise import STALL_TIMEOUT
from ds101.proxy.sock_diag import SLICE_INTERVAL, Receiver


@contextmanager
def sliced(address: Address, size: int, connected: threading.Event | None = None) -> Iterator[Address]:
    """Yield the address of a relay that forwards at most `size` bytes at a time, or `address` itself if that is 0.

    The relay sets `connected` once it has tried to connect to `address` on behalf of a client.
    """
    if not size:
        yield address
        return
    with Peer(partial(_relay, address, size, connected or threading.Event())) as relay:
        yield relay.address


@contextmanager
def sliced_client(address: Address, size: int, buffer: int) -> Iterator[RawClient]:
    """Yield a client whose connection has reached the server, through a relay unless `size` is 0.

    A server may serve one client at a time, so the connections must reach it in the order in which they were made.
    """
    connected = threading.Event()
    with sliced(address, size, connected) as relay_address, RawClient(relay_address, buffer) as client:
        if size:
            connected.wait(AMPLE_TIMEOUT)
        yield client


def _relay(address: Address, size: int, connected: threading.Event, relay: Peer, client: socket.socket) -> None:
    try:
        server = socket.create_connection(address, STALL_TIMEOUT)
    finally:
        connected.set()
    with server:
        for endpoint in (client, server):
            endpoint.settimeout(None)  # The two ends decide how long they wait for each other.
        relay.connections.append(server)  # The relay shuts it down when it stops.
        replies = threading.Thread(target=_forward, args=(server, client, size, relay), name="relay", daemon=True)
        replies.start()
        _forward(client, server, size, relay)
        replies.join()


def _forward(source: socket.socket, sink: socket.socket, size: int, relay: Peer) -> None:
    """Copy one direction of a connection in slices, and then pass on the end of the stream."""
    receiver, sent, sent_at = Receiver(sink), 0, 0.0
    with suppress(OSError):
        sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(READ_SIZE):
            for piece in (data[start : start + size] for start in range(0, len(data), size)):
                while sent and receiver.is_unread(sent, time.perf_counter() - sent_at) and not relay.stopped.is_set():
                    time.sleep(SLICE_INTERVAL)
                sink.sendall(piece)
                sent, sent_at = sent + len(piece), time.perf_counter()
    with suppress(OSError):
        sink.shutdown(socket.SHUT_WR)
