"""Event recording in a node's process and in the process that hosts the clients.

Records contain each message exactly as it was encoded for the wire. This makes recording almost free, and it means that
a delivery record also describes the matching send. `ds101.cluster.trace_collector` decodes the records.

Timestamps come from `perf_counter_ns`, which all processes on a machine share.

The simulation has a separate recorder (`ds101.simulation.event_buffer`). Its events come from one process and in order,
so it has nothing to send, sort or reconstruct, and it never needs to encode a message as a line.
"""

import asyncio
import itertools
import time
from typing import Any

import msgspec

from ds101.cluster.control import Channel
from ds101.cluster.frames import Envelope, encode_line, line_for_trace
from ds101.world.effects import OutgoingMessage
from ds101.world.message_tracing import max_traced_bytes

LINGER = 0.003  # seconds to wait for more records before sending a batch
MAX_BACKLOG = 32 * 1024 * 1024  # bytes; if the controller falls further behind, records are counted and discarded
WAIT = "wait"  # the kind of a record that is no event, but says that a message is waiting in its receiver

Record = tuple[Any, ...]
encode_batch = msgspec.msgpack.Encoder().encode


class Recorder:
    """The base class that assigns IDs, times and Lamport timestamps to the events of one process."""

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix
        self._count = itertools.count(1)
        self.began = time.perf_counter_ns()  # reset to the cluster's start time once all nodes are connected
        self.clock = 0  # the Lamport clock
        self.max_bytes = max_traced_bytes.get()  # the fields of a longer message are omitted

    def now(self) -> int:
        """Return the number of nanoseconds since the cluster started."""
        return time.perf_counter_ns() - self.began

    def next_id(self) -> str:
        """Return a new event ID."""
        return f"{self._prefix}{next(self._count)}"

    # `sent` and `delivered` run for every message, so they avoid calls to `next_id`, `now` and `line_for_trace`.

    def sent(self, message: OutgoingMessage, src: str, cause: str | None) -> tuple[Envelope, bytes]:
        """Record an outgoing message, and return its envelope and its encoded line."""
        self.clock += 1
        event_id = f"{self._prefix}{next(self._count)}"
        now = time.perf_counter_ns() - self.began
        envelope = Envelope(message.type, msgspec.Raw(message.body), src, message.to, event_id, self.clock, now)
        line = encode_line(envelope)
        traced = line if len(line) <= self.max_bytes else line_for_trace(envelope, line, self.max_bytes)
        self._add(src, ("send", cause, traced))
        return envelope, line

    def delivered(self, envelope: Envelope, line: bytes) -> str:
        """Advance the Lamport clock past the message's, record the delivery, and return the event's ID."""
        self.clock = (envelope.clock if envelope.clock > self.clock else self.clock) + 1
        event_id = f"{self._prefix}{next(self._count)}"
        now = time.perf_counter_ns() - self.began
        traced = line if len(line) <= self.max_bytes else line_for_trace(envelope, line, self.max_bytes)
        self._add(envelope.dst, ("deliver", event_id, now, self.clock, traced))
        return event_id

    def dropped(self, envelope: Envelope, reason: str, address: str = "") -> None:
        """Record a dropped message."""
        line = line_for_trace(envelope, encode_line(envelope), self.max_bytes)
        self._add(address, ("drop", self.next_id(), self.now(), self.clock, line, reason))

    def waiting(self, envelope: Envelope) -> None:
        """Note that a delayed or held message has reached this process, so its sender's crash cannot lose it."""
        self._add(envelope.dst, (WAIT, envelope.id))

    def record(
        self,
        kind: str,
        cause: str | None = None,
        type_name: str = "",
        body: Any = None,
        detail: str = "",
        address: str = "",
    ) -> str:
        """Record any other kind of event, and return its ID."""
        self.clock += 1
        event_id = self.next_id()
        as_json = encode_line(body or {})  # MessagePack cannot hold integers of more than 64 bits.
        self._add(address, (kind, event_id, self.now(), self.clock, cause, type_name, as_json, detail))
        return event_id

    def _add(self, address: str, record: Record) -> None:
        """Store the record of an event that occurred at `address`."""
        raise NotImplementedError


class NodeRecorder(Recorder):
    """The recorder for one incarnation of a node, which sends its records to the controller in batches."""

    def __init__(self, node: str, incarnation: int, channel: Channel) -> None:
        super().__init__(f"{node}.{incarnation}.")
        self._channel = channel
        self._batch: list[Record] = []
        self._waits = 0  # the number of records in the batch that are not events
        self._discarded = 0

    def waiting(self, envelope: Envelope) -> None:
        super().waiting(envelope)
        self._waits += 1

    def _add(self, _: str, record: Record) -> None:
        if not self._batch:
            asyncio.get_running_loop().call_later(LINGER, self.flush)
        self._batch.append(record)

    def flush(self) -> None:
        """Send the buffered records to the controller."""
        if not self._batch:
            return
        events = len(self._batch) - self._waits
        if self._channel.backlog > MAX_BACKLOG:
            self._discarded += events
        else:
            self._channel.send("trace", events, self._discarded, encode_batch(self._batch))
            self._discarded = 0
        self._batch.clear()
        self._waits = 0
