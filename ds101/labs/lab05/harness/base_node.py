"""The base class of the test nodes, which have local events and send messages when a client asks them to.

Each node records its events together with their timestamps. The name `n1.2` means the second event on n1.
"""

from __future__ import annotations

from typing import Any, ClassVar

from ds101.model.messages import Message
from ds101.model.node import Node, on

Vector = dict[str, int]


class Work(Message):
    """A client's request for `count` local events."""

    count: int = 1

    __ds101_shown_as__ = ("local events", "count")


class Write(Message):
    """A client's request to send a message to another node."""

    to: str

    __ds101_shown_as__ = ("send a message", "to")


class Done(Message):
    """The reply to `Work` and `Write`."""

    __ds101_shown_as__ = ("done",)


class Letter(Message):
    """A message between nodes, with the name and timestamp of its send event. Replay lines contain this class name."""

    event: str
    stamp: int | dict[str, int]

    __ds101_shown_as__ = ("Message", "event", "stamp")


class EventNode(Node):
    """A node that records its events. A subclass computes their timestamps and handles the messages that it sends."""

    HEAD_STARTS: ClassVar[tuple[int, ...]] = (0, 0, 0)  # The initial value of each node's counter.

    def start(self) -> None:
        self._events: list[tuple[str, str, Any]] = []  # The name, the send event of a receipt, and the timestamp.
        self._served: list[str] = []
        if self.head_start:
            self.log(f"uses a correct clock that has already counted to {self.head_start}")

    @on(Work, Write)
    def serve(self, request: Work | Write, client: str) -> None:
        if client in self._served:  # The model checker may duplicate a request. Each call has a unique address.
            return
        self._served.append(client)
        if isinstance(request, Write):
            stamp = self.timestamp("send")
            self.send(request.to, self.message(self.record(f"sends to {request.to}", stamp), stamp))
        else:
            for _ in range(request.count - 1):
                self._events.append((self.next_event, "", self.timestamp("tick")))
            action = "is a local event" if request.count == 1 else f"is the last of {request.count} local events"
            self.record(action, self.timestamp("tick"))
        self.send(client, Done())

    def timestamp(self, method: str, /, *received: Any) -> Any:
        """Return the timestamp of the next event. `method` is "tick", "send" or "receive"."""
        raise NotImplementedError

    def message(self, event: str, stamp: Any) -> Message:
        """Return the message for a send event."""
        return Letter(event, stamp)

    def record(self, action: str, stamp: Any, cause: str = "") -> str:
        """Record and log the next event, and return its name."""
        event = self.next_event
        self._events.append((event, cause, stamp))
        self.log(f"{event} {action}: {self.describe(stamp)}")
        return event

    def record_receipt(self, send_event: str, received: Any) -> None:
        """Record the arrival of a message."""
        self.record(f"receives {send_event}", self.timestamp("receive", received), send_event)

    def describe(self, stamp: Any) -> str:
        """Format the latest event's timestamp for the trace."""
        return format_stamp(stamp)

    @property
    def next_event(self) -> str:
        """The name of the next event."""
        return f"{self.id}.{len(self._events) + 1}"

    @property
    def names(self) -> tuple[str, ...]:
        """The names of all nodes, in the same order on every node."""
        return tuple(sorted((self.id, *self.peers)))

    @property
    def head_start(self) -> int:
        """The initial value of this node's counter."""
        return self.HEAD_STARTS[self.names.index(self.id)] if any(self.HEAD_STARTS) else 0


def format_stamp(stamp: int | Vector) -> str:
    """Format a timestamp for a report.

    >>> format_stamp(3), format_stamp({"n1": 2, "n2": 0})
    ('time 3', '[n1 2, n2 0]')
    """
    if isinstance(stamp, int):
        return f"time {stamp}"
    return f"[{', '.join(f'{node} {count}' for node, count in sorted(stamp.items()))}]"
