"""Exact message counts. The trace is bounded and loses events in a crash, so each node counts in a mapped file."""

import mmap
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

EMPTY_COUNTERS = bytes(24)
SERVERS, CLIENTS, DELIVERIES = 0, 1, 2  # the positions of the counters


class MessageCounts(NamedTuple):
    """The numbers of messages so far, without `init` and the setup requests.

    Attributes:
        servers: The messages that nodes and services have sent to each other, even if they were lost.
        clients: The requests that nodes have received from clients, and the messages that they have sent to clients.
    """

    servers: int
    clients: int


def map_counters(path: Path) -> memoryview:
    """Return a node's counters. An assignment to one survives SIGKILL."""
    with path.open("r+b") as file:
        return memoryview(mmap.mmap(file.fileno(), 0)).cast("Q")


def total_counts(paths: Iterable[Path]) -> MessageCounts:
    """Return the sums of the counters in these files."""
    counters = [memoryview(path.read_bytes()).cast("Q") for path in paths]
    return MessageCounts(sum(node[SERVERS] for node in counters), sum(node[CLIENTS] for node in counters))
