"""The events of a cluster, stored in the batches that the nodes sent and decoded only on demand.

The store is bounded: the oldest batches are discarded first, and their events are counted. Reading the trace fills two
kinds of gap. A send whose record was lost in a crash is reconstructed from its delivery, and a message that was in
flight when its receiver crashed, or had not left its sender's buffer when the sender crashed, is reported as a drop.
"""

from collections import deque
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

import msgspec

from ds101.cluster.frames import Envelope, decode_envelope
from ds101.cluster.recorder import WAIT
from ds101.event import RECONSTRUCTED
from ds101.processes.interrupts import InterruptSafeLock
from ds101.trace import Event, Trace, base_name

Origin = tuple[int, int]  # a message's send time, in nanoseconds since the cluster started, and its Lamport timestamp


class Batch(msgspec.Struct):
    """A batch of one node's events, held as packed records until it is first read."""

    node: str
    count: int
    packed: bytes = b""
    records: Sequence[Sequence[Any]] = ()
    events: list[Event] | None = None
    # The origins of the messages that were delivered or dropped in this batch, by the IDs of their send events.
    origins: dict[str, Origin] = msgspec.field(default_factory=dict)
    waiting: Sequence[str] = ()  # the IDs of the delayed or held messages that reached the node in this batch


class TraceCollector:
    """A store for the most recent `limit` events of a cluster."""

    def __init__(self, limit: int) -> None:
        self.limit = limit
        self.cut = 0
        self._count = 0
        self._appended = 0  # the total number of batches added
        self._batches: deque[Batch] = deque()
        self._lock = InterruptSafeLock()  # If an interrupt left it held, the loop thread would block forever.
        self._reading = InterruptSafeLock()

    def add(self, event: Event) -> None:
        """Add an event that the cluster itself caused or observed."""
        self._append(Batch(event.node, 1, events=[event]))

    def add_record(self, node: str, record: Sequence[Any]) -> None:
        """Add a client's record, which has the same format as a node's."""
        self._append(Batch(node, int(record[0] != WAIT), records=(record,)))

    def add_batch(self, node: str, count: int, discarded: int, packed: bytes) -> None:
        """Add a node's batch. `discarded` counts the records that the node discarded because its backlog was full."""
        with self._lock:
            self.cut += discarded
        self._append(Batch(node, count, packed))

    def _append(self, batch: Batch) -> None:
        with self._lock:
            self._batches.append(batch)
            self._appended += 1
            self._count += batch.count
            while self._count > self.limit and len(self._batches) > 1:
                oldest = self._batches.popleft()
                self._count -= oldest.count
                self.cut += oldest.count

    def since(self, batches: int) -> tuple[list[Event], int]:
        """Return the events after the first `batches` batches in arrival order, and the current number of batches."""
        with self._lock:
            appended = self._appended
            new = list(self._batches)[max(0, len(self._batches) - (appended - batches)) :]
        with self._reading:
            return [event for batch in new for event in decode_batch(batch)], appended

    def read(self, nodes: Sequence[str]) -> Trace:
        """Return the trace so far, with the lanes of `nodes` listed first."""
        with self._lock:
            batches = list(self._batches)
            cut = self.cut
        events: list[Event] = []
        origins: dict[str, Origin] = {}
        waiting: set[str] = set()
        with self._reading:  # Decoding mutates a batch, and several threads may read at once.
            for batch in batches:
                events += decode_batch(batch)
                origins |= batch.origins
                waiting.update(batch.waiting)
        events += reconstructed_sends(events, origins)
        events += drops_from_crashes(events, waiting)
        events = with_clocks(events)
        kept = events[-self.limit :]
        older = events[: -self.limit]
        cut += sum(not event.is_reconstructed for event in older)
        clients = sorted({event.node for event in kept} - set(nodes) - {""})
        return Trace(kept, [*nodes, *clients], cut)


def decode_batch(batch: Batch) -> list[Event]:
    """Return the events in a batch of records from `ds101.cluster.recorder`."""
    if batch.events is None:
        records = msgspec.msgpack.decode(batch.packed) if batch.packed else batch.records
        batch.events = [_event(batch, *record) for record in records if record[0] != WAIT]
        batch.waiting = tuple(record[1] for record in records if record[0] == WAIT)
        batch.packed = b""
        batch.records = ()
    return batch.events


def _event(batch: Batch, kind: str, *record: Any) -> Event:
    if kind == "send":
        cause, line = record
        return event_of_send(decode_envelope(line), cause)
    if kind in ("deliver", "drop"):
        event_id, at, clock, line, *reason = record
        envelope = decode_envelope(line)
        batch.origins[envelope.id] = (envelope.sent, envelope.clock)
        return Event(
            event_id, kind, at / 1e9, batch.node, clock, envelope.id, envelope.src, envelope.dst, envelope.type,
            envelope.body, "".join(reason),
        )  # fmt: skip
    event_id, at, clock, cause, type_name, body, detail = record
    return Event(
        event_id,
        kind,
        at / 1e9,
        batch.node,
        clock,
        cause,
        type=type_name,
        body=msgspec.json.decode(body),
        detail=detail,
    )


def event_of_send(envelope: Envelope, cause: str | None) -> Event:
    """Build a send event from the message's envelope."""
    return Event(
        envelope.id, "send", envelope.sent / 1e9, base_name(envelope.src), envelope.clock, cause,
        envelope.src, envelope.dst, envelope.type, envelope.body,
    )  # fmt: skip


def reconstructed_sends(events: Iterable[Event], origins: Mapping[str, Origin]) -> list[Event]:
    """Return a send event for each delivery or drop whose send record was lost."""
    known = {event.id for event in events}
    sends: dict[str, Event] = {}
    for event in events:
        if event.kind in ("deliver", "drop") and event.cause is not None and event.cause not in known:
            sent, clock = origins.get(event.cause, (int(event.at * 1e9), event.clock - 1))
            sends.setdefault(event.cause, Event(
                event.cause, "send", sent / 1e9, base_name(event.src), clock, None,
                event.src, event.dst, event.type, event.body, RECONSTRUCTED,
            ))  # fmt: skip
    return list(sends.values())


def drops_from_crashes(events: Sequence[Event], waiting: Container[str]) -> list[Event]:
    """Return a drop event for each message that was sent to a crashed node, or lost in a crash at either end.

    Args:
        events: The recorded events.
        waiting: The IDs of the messages that are known to have left their senders.
    """
    arrived = {event.cause for event in events if event.kind in ("deliver", "drop")}
    changes: dict[str, list[Event]] = {}
    for event in sorted(events, key=lambda event: event.at):
        if event.kind in ("crash", "restart", "pause", "resume"):
            changes.setdefault(event.node, []).append(event)
    sends = (event for event in events if event.kind == "send" and event.id not in arrived)
    drops = []
    for send in sends:
        sender_changes = () if send.id in waiting else changes.get(send.src, ())
        if loss := _find_loss(send, sender_changes, changes.get(send.dst, ())):
            drops.append(_drop(send, *loss))
    return drops


def _find_loss(
    send: Event, sender_changes: Sequence[Event], receiver_changes: Sequence[Event]
) -> tuple[Event, str] | None:
    """Return the event at which an undelivered message was lost and the reason, or None if it is still in flight."""
    before = [change for change in receiver_changes if change.at <= send.at]
    if before and before[-1].kind == "crash":
        return send, f"{send.dst} is down"
    for change in receiver_changes:
        if change.at > send.at and change.kind == "crash":
            return change, f"{send.dst} crashed"
    if receiver_changes and receiver_changes[-1].kind == "pause":
        return None  # The message may be waiting in the receiver's socket buffer.
    for change in sender_changes:
        if change.at >= send.at and change.kind == "crash":
            return change, f"{send.src} crashed"
    return None


def _drop(send: Event, end: Event, reason: str) -> Event:
    return Event(
        f"{send.id}:lost", "drop", end.at, end.node, end.clock, send.id,
        send.src, send.dst, send.type, send.body, reason,
    )  # fmt: skip


def with_clocks(events: Iterable[Event]) -> list[Event]:
    """Give each event without a Lamport timestamp, such as a pause, the latest timestamp of its node."""
    latest: dict[str, int] = {}
    clocked = []
    for event in sorted(events, key=lambda event: event.at):
        if event.clock == 0:
            event = replace(event, clock=latest.get(event.node, 0))
        latest[event.node] = max(event.clock, latest.get(event.node, 0))
        clocked.append(event)
    return clocked
