"""A test node that keeps a log with correct Lamport timestamps, and sorts it with a student's `total_order`."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from typing import Any, ClassVar

from ds101.errors import Mistake
from ds101.labs.lab05.given import Stamped
from ds101.labs.lab05.harness.base_node import EventNode
from ds101.model.messages import Message
from ds101.model.node import on


class News(Message):
    """A message between nodes, with the name of its send event and the fields of each entry in the sender's log."""

    event: str
    entries: tuple[tuple[str, str, int, float, str], ...]

    __ds101_shown_as__ = ("Message", "event")


class Sort(Message):
    """A client's request to sort the node's log."""

    __ds101_shown_as__ = ("sort the log",)


class Sorted(Message):
    """The names of the events, in the order that `total_order` returned."""

    events: tuple[str, ...]

    __ds101_shown_as__ = ("sorted log", "events")


class LogNode(EventNode):
    """A node whose log has its own events and those from messages, in the order in which it learned about them."""

    ORDER: ClassVar[Callable[[list[Stamped]], list[Stamped]]]
    # The offset of each node's wall clock and its change per event, in seconds. Unlike the runtime's clock, which is
    # the default, such a clock works in the model checker and can stall or move backward.
    WALL_CLOCKS: ClassVar[tuple[tuple[float, float], ...]] = ()

    def start(self) -> None:
        super().start()
        self._entries: dict[str, tuple[str, str, int, float, str]] = {}
        self._order: list[str] = []  # The model checker would treat two orders of a dict as the same state.

    @on(News)
    def receive(self, message: News, _: str) -> None:
        self.record_receipt(message.event, message.entries)

    @on(Sort)
    def sort(self, _: Sort, client: str) -> None:
        log = [Stamped(*self._entries[event]) for event in self._order]
        result = type(self).ORDER(list(log))
        is_log = isinstance(result, list) and all(isinstance(entry, Stamped) for entry in result)
        if not is_log or Counter(result) != Counter(log):
            returned = f"[{', '.join(entry.event for entry in result)}]" if is_log else repr(result)
            raise Mistake(
                "total_order must return a list of the same entries, unchanged and each once. "
                f"It was given [{', '.join(self._order)}] and returned {returned}."
            )
        events = tuple(entry.event for entry in result)
        self.log(f"sorts its log: {', '.join(events) or 'it is empty'}")
        self.send(client, Sorted(events))

    def timestamp(self, method: str, /, *received: Any) -> int:
        for entries in received:
            self._order.extend(entry[0] for entry in entries if entry[0] not in self._entries)
            self._entries.update((entry[0], entry) for entry in entries)
        time = 1 + max([self.head_start, *(entry[2] for entry in self._entries.values())])
        self._entries[self.next_event] = (self.next_event, self.id, time, self._wall_time(), method)
        self._order.append(self.next_event)
        return time

    def message(self, event: str, _: Any) -> News:
        return News(event, tuple(self._entries[name] for name in self._order))

    def describe(self, stamp: Any) -> str:
        return f"time {stamp}, wall clock {self._entries[self._order[-1]][3]:.6g} s"

    def _wall_time(self) -> float:
        if not self.WALL_CLOCKS:
            return self.now()
        offset, step = self.WALL_CLOCKS[self.names.index(self.id)]
        return float(offset + step * len(self._events))
