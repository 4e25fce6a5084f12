"""Traces that are written by hand, event by event, for diagrams and for testing checks.

>>> from ds101.model.messages import Message
>>> class Ping(Message): pass
>>> run = TraceBuilder(("n1", "n2"))
>>> received = run.message("n1", "n2", Ping())
>>> _ = run.event("crash", "n2", at=0.5)
>>> run.trace()
Trace(3 events, n1 n2)
"""

from collections.abc import Sequence
from typing import Any

import msgspec

from ds101.model.messages import Message
from ds101.trace import Event, Trace
from ds101.trials.arguments import invalid
from ds101.units import Seconds

STEP = 0.01  # Seconds between events that have no explicit time.


class TraceBuilder:
    """A builder that adds events to a trace one at a time.

    Args:
        nodes: The names of the nodes.
        delay: The number of seconds between the send and the delivery of each message.
    """

    def __init__(self, nodes: Sequence[str] = ("n1", "n2", "n3"), delay: Seconds = STEP) -> None:
        if isinstance(nodes, str | int):
            raise invalid("nodes", nodes, 'Use a list of node names, such as ["n1", "n2"].')
        self.nodes = tuple(nodes)
        self.delay = delay
        self.events: list[Event] = []

    def event(self, kind: str, node: str, at: Seconds | None = None, **more: Any) -> str:
        """Add an event at a node.

        Args:
            kind: The kind of event, such as "crash".
            node: The node at which it happens.
            at: The time of the event. By default, it comes shortly after the latest event so far.
            **more: Other fields of the `Event`.

        Returns:
            The id of the event.
        """
        number = len(self.events) + 1
        when = STEP + max((event.at for event in self.events), default=0.0) if at is None else at
        self.events.append(Event(f"e{number}", kind, when, node, number, **more))
        return f"e{number}"

    def message(
        self, src: str, dst: str, message: Message, at: Seconds | None = None, *, arrives: bool = True, **known: Any
    ) -> str:
        """Add the send and the delivery of a message.

        Args:
            src: The sender.
            dst: The receiver.
            message: The message to send.
            at: The time of the send. By default, it comes shortly after the latest event so far.
            arrives: False to leave out the delivery.
            **known: Other fields of the send event, such as `cause`.

        Returns:
            The id of the delivery, or of the send if the message does not arrive.
        """
        if isinstance(message, type | str):
            raise invalid("message", message, "Pass an instance of a message class, such as Ping().")
        fields = {"src": src, "dst": dst, "type": type(message).__name__, "body": msgspec.to_builtins(message)}
        sent = self.event("send", src, at, **known, **fields)
        return self.event("deliver", dst, self.events[-1].at + self.delay, cause=sent, **fields) if arrives else sent

    def trace(self) -> Trace:
        """Return the trace so far, in time order."""
        return Trace(sorted(self.events, key=lambda event: event.at), self.nodes)
