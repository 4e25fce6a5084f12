"""An index of old messages in a simulation, and their redelivery by the `StaleLink` fault.

An old message does the most damage when it resembles a current one. Redelivery is therefore triggered by new traffic:
a node that sends a request may receive an old reply, and a node that is sent something may first receive something
older. Rare message types trigger more often than common ones, so that heartbeats do not crowd out everything else.
"""

from collections import Counter
from math import sqrt
from random import Random
from typing import NamedTuple

from ds101.simulation.event_buffer import EventBuffer
from ds101.world.faults import StaleLink


class OldMessage(NamedTuple):
    """A message that was sent earlier, with the number of its send event."""

    src: str
    dst: str
    type: str
    body: bytes
    clock: int
    number: int


class StaleMessages:
    """An index of the distinct messages that nodes have sent to each other, from which old ones are chosen."""

    def __init__(self, record: EventBuffer, random: Random) -> None:
        self.faults: list[StaleLink] = []
        self._record = record
        self._random = random
        self._indexed = 0  # The number of events that have been examined.
        self._seen: set[tuple[str, str, str, bytes]] = set()
        self._messages: dict[str, dict[str, dict[str, list[OldMessage]]]] = {}  # By receiver, sender and type.
        self._triggers = Counter[tuple[str, str, str]]()

    def triggered_by(self, src: str, dst: str, type_name: str) -> tuple[OldMessage | None, bool]:
        """Return an old message to deliver because of a new one, if any, and whether the new one is lost."""
        random = self._random
        trigger = (src if "." not in src else "", dst if "." not in dst else "", type_name)
        self._triggers[trigger] += 1
        if random.random() * sqrt(self._triggers[trigger]) >= max(fault.stale for fault in self.faults):
            return None, False
        self._index_events(self._record.count - 1)  # The last event is the trigger itself.
        if random.random() < 0.5 and (old := self._choose(src, [dst])):
            return old, any(
                fault.loss and fault.applies_to(src, dst) for fault in self.faults
            ) and random.random() < 0.5
        return self._choose(dst, list(self._messages.get(dst, ()))), False

    def sent_to(self, receiver: str) -> dict[str, dict[str, list[OldMessage]]]:
        """Return the distinct messages that nodes have sent to this node, by sender and type, oldest first."""
        self._index_events(self._record.count)
        return self._messages.get(receiver, {})

    def _choose(self, receiver: str, senders: list[str]) -> OldMessage | None:
        by_sender = self._messages.get(receiver, {})
        groups = [
            messages
            for sender in senders
            if any(fault.applies_to(sender, receiver) for fault in self.faults)
            for messages in by_sender.get(sender, {}).values()
        ]
        if not groups:
            return None
        messages = self._random.choice(groups)
        if self._random.random() < 0.5:
            return self._random.choice(messages)
        return self._random.choice(messages[-3:])

    def _index_events(self, last: int) -> None:
        record = self._record
        first = max(self._indexed, record.cut)
        for number, entry in enumerate(record.entries[first - record.cut : last - record.cut], first + 1):
            kind, _, _, clock, _, src, dst, type_name, body, _ = entry
            if kind == "send" and "." not in src + dst and (src, dst, type_name, body) not in self._seen:
                self._seen.add((src, dst, type_name, body))
                by_type = self._messages.setdefault(dst, {}).setdefault(src, {})
                by_type.setdefault(type_name, []).append(OldMessage(src, dst, type_name, body, clock, number))
        self._indexed = last
