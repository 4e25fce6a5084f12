"""The recorded events of a simulation, kept as plain tuples and converted to `Event` objects on demand.

An event's id is its number in the run. The buffer is bounded, and discards the oldest events when it is full.
"""

from collections.abc import Sequence
from operator import itemgetter

import msgspec

from ds101.event import Event, new_event
from ds101.gc_pause import gc_paused
from ds101.trace import Trace, trace_so_far

# An entry is (kind, time, node, clock, cause, source, destination, type, JSON body, detail).
Entry = tuple[str, float, str, int, int, str, str, str, bytes, str]
NODE_OF_ENTRY = itemgetter(2)
BODY_OF_ENTRY = itemgetter(8)
EMPTY_BODY = b"{}"  # The JSON body of an event without fields.
from_json = msgspec.json.decode


class EventBuffer:
    """The most recent entries of a run, up to `limit`.

    Attributes:
        count: The total number of entries added, including discarded ones.
        cut: The number of entries that were discarded.
    """

    def __init__(self, limit: int) -> None:
        self.limit = limit
        self.count = self.cut = 0
        self.entries: list[Entry] = []
        self._events: list[Event] = []  # The entries that have been converted. Traces share this list.
        self._lanes: set[str] = set()  # The nodes and clients of those events.

    def add(self, entry: Entry) -> int:
        """Append an entry, and return its number."""
        self.entries.append(entry)
        number = self.count = self.count + 1
        if number - self.cut > self.limit:
            self.discard(len(self.entries) - self.limit // 2)
        return number

    def discard(self, count: int) -> None:
        """Discard the oldest entries. Existing traces keep their events."""
        self.cut += count
        del self.entries[:count]
        self._events = self._events[count:]
        self._lanes = {event.node for event in self._events}

    def trace(self, nodes: Sequence[str]) -> Trace:
        """Return the trace so far. The time that this takes depends only on the number of new events."""
        converted = len(self._events)
        self._events += self.since(self.cut + converted)
        self._lanes.update(map(NODE_OF_ENTRY, self.entries[converted:]))
        clients = sorted(self._lanes - {"", *nodes})
        return trace_so_far(self._events, [*nodes, *clients], self.cut)

    @gc_paused()
    def since(self, count: int) -> list[Event]:
        """Return the events after the first `count` of the run, except those that were discarded."""
        first = max(0, count - self.cut)
        entries = self.entries[first:]
        bodies = {body: from_json(body) for body in set(map(BODY_OF_ENTRY, entries))}  # Most bodies occur many times.
        return [
            new_event(
                f"e{number}", kind, at, node, clock, f"e{cause}" if cause else None, src, dst, type_name,
                bodies[body], detail,
            )
            for number, (kind, at, node, clock, cause, src, dst, type_name, body, detail)
            in enumerate(entries, self.cut + first + 1)
        ]  # fmt: skip
