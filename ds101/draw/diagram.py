"""The model of a space-time diagram: steps on lanes, and the messages between them.

A handler runs to completion, so a delivery and everything that its handler sent and logged form one `Step`, which is
drawn as one dot on one lane. A `MessagePath` follows one copy of a message from the step that sent it (its tail) to the
step that received it (its head).
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ds101.draw.text_format import shorter_forms, shown_fields
from ds101.event import Event, Events
from ds101.text import STORED

OTHERS = "others"  # The name of the lane that represents all the nodes that a filter removed.
LATE_FACTOR = 5.0  # A message counts as late if it takes this many times the median latency.


@dataclass(slots=True, eq=False)
class Step:
    """The events that happen atomically on one lane. `lane` is empty for a global event, such as a partition."""

    lane: str
    head: Event
    index: int  # The position among the steps of the trace, or NOT_SHOWN.
    events: list[Event] = field(default_factory=list)  # The head comes first.
    earlier: Event | None = None  # The link fault that this step heals, or the call that it retries.
    arrivals: list[MessagePath] = field(default_factory=list)
    departures: list[MessagePath] = field(default_factory=list)

    @property
    def at(self) -> float:
        return self.head.at

    @property
    def writes_storage(self) -> bool:
        return any(name.startswith(STORED) for event in self.events if event.kind == "change" for name in event.body)


@dataclass(slots=True, eq=False)
class MessagePath:
    """One copy of a message. `tail` or `head` is None if the trace does not contain that end."""

    src: str  # `src` and `dst` are lanes.
    dst: str
    sender: str  # `sender` and `receiver` differ from the lanes if several nodes share a lane, or name a call.
    receiver: str
    type: str
    body: Mapping[str, Any]
    trace: Events
    copy: int = 0  # 0 for the original, 1 for the first duplicate, and so on.
    tail: Step | None = None
    head: Step | None = None
    sent_at: float | None = None
    ended_at: float | None = None
    reconstructed: bool = False
    lost: str | None = None  # The reason why the message was dropped.
    missing_end: str = ""  # The note about a send or a delivery that the trace does not contain.
    tooltip: str = ""  # Cached, because both the arrow and its label show it.
    _forms: Sequence[str] = ()

    @property
    def fields(self) -> Mapping[str, Any]:
        """The body for display. Only the messages that are shown pay for decoding."""
        return shown_fields(self.trace, self.type, self.body)

    @property
    def forms(self) -> Sequence[str]:
        """The possible labels for the message, longest first."""
        self._forms = self._forms or shorter_forms(self.type, self.fields)
        return self._forms

    @property
    def moment(self) -> float:
        """The time of the send, or of the delivery or drop if the send is not in the trace."""
        return self.sent_at if self.sent_at is not None else self.ended_at or 0.0


@dataclass
class DiagramModel:
    """A trace that has been prepared for rendering as a diagram or as text."""

    steps: list[Step]
    message_paths: list[MessagePath]  # In the order in which they were sent.
    lanes: Sequence[str]  # A diagram reorders them once it knows which steps it shows.
    clients: frozenset[str]
    others: frozenset[str]  # Extra lanes for senders and receivers that a filter removed.
    discarded_events: int  # The number of old events that the trace discarded to bound its memory use.
    timed: bool = True
    in_report: bool = False  # A report has a line for the start of a node, which is a numbered step.

    @cached_property
    def late(self) -> float:
        """The latency, in seconds, above which a message is reported as late."""
        latencies = sorted(
            f.ended_at - f.sent_at for f in self.message_paths if f.ended_at is not None and f.sent_at is not None
        )
        return max(LATE_FACTOR * latencies[len(latencies) // 2], 0.001) if latencies else 0.0

    @cached_property
    def restarts_after_interruption(self) -> frozenset[str]:
        """The IDs of the restarts that follow a crash in a handler, whose attribute changes are not in the trace."""
        interrupted: dict[str, bool] = {}
        restarts = set()
        for step in self.steps:
            for event in step.events:
                if event.kind == "crash":
                    interrupted[event.node] = event.cause is not None
                elif event.kind == "restart" and interrupted.get(event.node):
                    restarts.add(event.id)
        return frozenset(restarts)
