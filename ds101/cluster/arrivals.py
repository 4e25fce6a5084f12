"""The messages that have reached a process over TCP, but that a network fault still delays or holds.

They wait in the receiver, because a message that has left its sender must survive that sender's crash or pause. They
are lost with the receiver's process, so none reaches its next incarnation.

A receiver that was paused or busy finds both overdue messages and changes to the faults, on different connections. So a
waiting message is delivered only after the control connection has been read, and a partition that was active at the
message's due time drops it even if that partition has healed since.
"""

import asyncio
import heapq
import itertools
from collections import deque
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from math import inf
from time import perf_counter
from typing import NamedTuple

from ds101.cluster.frames import DUE_MARK, Envelope, decode_envelope, split_due
from ds101.world.faults import Fault, Partition
from ds101.world.network import Network

MAX_PAST_PARTITIONS = 1_000
RELEASED = -inf  # the due time of a message whose hold has ended, which goes before all others


class Arrival[Connection](NamedTuple):
    """A message that is waiting. `order` counts the messages as they come in."""

    due: float
    order: int
    envelope: Envelope
    line: bytes
    connection: Connection


class PastPartition(NamedTuple):
    """A partition, and a period in which it was active."""

    partition: Partition
    began: float
    ended: float


@dataclass
class BusyLink:
    """A link on which messages are waiting.

    Attributes:
        connection: The connection of the latest message.
        count: The number of messages.
        latest_due: The latest of their due times.
        earliest_due: The latest due time on earlier connections, which a restarted sender does not remember.
    """

    connection: object
    count: int = 0
    latest_due: float = -inf
    earliest_due: float = -inf


class Arrivals[Connection]:
    """The last stretch of every link to one process. Times are those of `perf_counter`, which all processes share.

    Args:
        network: The faults that this process knows of.
        deliver: Called with each message that has arrived.
        dropped: Called with each waiting message that is lost, and the reason.
        on_wait: Called with each message that begins to wait.
    """

    def __init__(
        self,
        network: Network,
        deliver: Callable[[Envelope, bytes, Connection], None],
        dropped: Callable[[Envelope, str], None],
        on_wait: Callable[[Envelope], None],
    ) -> None:
        self._network = network
        self._deliver = deliver
        self._dropped = dropped
        self._on_wait = on_wait
        self._delayed: list[Arrival[Connection]] = []  # a heap
        self._held: list[Arrival[Connection]] = []
        self._links: dict[tuple[str, str], BusyLink] = {}
        self._order = itertools.count()
        self._timer: asyncio.TimerHandle | None = None
        self._faults_since = -inf
        self._past_partitions: deque[PastPartition] = deque(maxlen=MAX_PAST_PARTITIONS)

    def add(self, line: bytes, connection: Connection) -> None:
        """Deliver a line from a node or a client, either now or when the faults allow it."""
        if line.startswith(DUE_MARK):
            due, line = split_due(line)
            self._wait(due, decode_envelope(line), line, connection)
            return
        envelope = decode_envelope(line)
        if self._links or self._network.faults:
            route = self._network.route(envelope.src, envelope.dst)
            if route.held or route.link in self._links:
                self._wait(perf_counter(), envelope, line, connection)
                return
        self._deliver(envelope, line, connection)

    def waiting(self) -> list[Arrival[Connection]]:
        """Return the messages that are delayed or held."""
        return [*self._delayed, *self._held]

    def set_faults(self, faults: Mapping[str, Fault], since: float) -> None:
        """Replace the network's faults with those that have been active since a time, and end any holds."""
        for fault in self._network.faults.values():
            if isinstance(fault, Partition):
                self._past_partitions.append(PastPartition(fault, self._faults_since, since))
        self._faults_since = since
        self._network.set_faults(faults)

        held, self._held = self._held, []
        for message in held:
            if self._network.is_held(message.envelope.src, message.envelope.dst):
                self._held.append(message)
            else:
                heapq.heappush(self._delayed, message._replace(due=RELEASED))
        if self._delayed:
            asyncio.get_running_loop().call_soon(self._deliver_until, since)

    def close(self) -> None:
        """Discard the waiting messages."""
        self._delayed.clear()
        self._held.clear()
        self._links.clear()
        self._set_timer()

    def _wait(self, due: float, envelope: Envelope, line: bytes, connection: Connection) -> None:
        link = self._links.setdefault(self._network.route(envelope.src, envelope.dst).link, BusyLink(connection))
        if link.connection is not connection:
            link.connection = connection
            link.earliest_due = link.latest_due
        message = Arrival(max(due, link.earliest_due), next(self._order), envelope, line, connection)
        link.latest_due = max(link.latest_due, message.due)
        link.count += 1
        self._on_wait(envelope)
        heapq.heappush(self._delayed, message)
        if self._delayed[0] is message:
            self._set_timer()

    def _set_timer(self) -> None:
        """Wake up when the earliest message is due."""
        if self._timer is not None:
            self._timer.cancel()
        if self._delayed:
            delay = max(0.0, self._delayed[0].due - perf_counter())
            self._timer = asyncio.get_running_loop().call_later(delay, self._wake)

    def _wake(self) -> None:
        # Unlike `call_soon`, this lets the event loop read its connections first.
        asyncio.get_running_loop().call_later(0, self._deliver_until, perf_counter())

    def _deliver_until(self, time: float) -> None:
        while self._delayed and self._delayed[0].due <= time:
            message = heapq.heappop(self._delayed)
            envelope = message.envelope
            route = self._network.route(envelope.src, envelope.dst)
            is_lost = route.cut or self._was_cut(message)
            if route.held and not is_lost:
                self._held.append(message)
                continue

            link = self._links[route.link]
            link.count -= 1
            if not link.count:
                del self._links[route.link]
            if is_lost:
                self._dropped(envelope, "partition")
            else:
                self._deliver(envelope, message.line, message.connection)
        self._set_timer()

    def _was_cut(self, message: Arrival[Connection]) -> bool:
        """Return whether an earlier partition blocked the message's link at its due time."""
        for past in reversed(self._past_partitions):
            if past.ended <= message.due:
                break
            if past.began <= message.due and past.partition.blocks(message.envelope.src, message.envelope.dst):
                return True
        return False
