"""The things that a sketch can show of a run: messages, timers, faults, exceptions and clients' calls."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from ds101.draw.build_diagram import GLOBAL_KINDS, INVISIBLE_FAULTS, healed_links
from ds101.draw.diagram import Step
from ds101.draw.notes import describe_event, format_world_event
from ds101.event import OUTCOMES, Event, Events, base_name
from ds101.text import call_text, duration, plain, truncate

FAULTS = ("crash", "restart", "pause", "resume", "skew", *GLOBAL_KINDS)
FATES = {"drop": " lost", "send": " in flight"}
MAX_VALUE_LENGTH = 400  # characters
MAX_TOOLTIP_LENGTH = 2_000


@dataclass(eq=False)
class Moment:
    """One thing that happened. A message is one moment: its delivery, its loss, or its send if it has neither.

    Attributes:
        event: The event.
        position: The event's index in the trace.
        departure: The index of a message's send, or of the first attempt of a call.
        note: The description, unless the event's type and fields provide it.
        callee: The node that a call went to.
        cause: The moment that sent this message, set this timer or raised this exception.
        origin: The call, timer, start or scripted message that began this moment's exchange.
        outcome: The end of a call, which is the delivery of its reply if it has one.
        reply: The latest reply to a call, which may be lost or in flight.
    """

    event: Event
    position: int
    departure: int
    note: str = ""
    callee: str = ""
    cause: Moment | None = None
    origin: Moment | None = None
    outcome: Moment | None = None
    reply: Moment | None = None

    @property
    def kind(self) -> str:
        return self.event.kind

    @property
    def root(self) -> Moment:
        return self.origin or self

    @property
    def is_message(self) -> bool:
        return self.kind in ("send", "deliver", "drop")

    @cached_property
    def lanes(self) -> tuple[str, ...]:
        """The sender and the receiver of a message, or else the node, if there is one."""
        if self.is_message:
            return base_name(self.event.src), base_name(self.event.dst)
        return () if self.kind in GLOBAL_KINDS or not self.event.node else (self.event.node,)

    @cached_property
    def text(self) -> str:
        """The full description, which for a call includes its outcome."""
        if self.kind == "invoke":
            progress = self.reply.text + FATES.get(self.reply.kind, "") if self.reply else "pending"
            return plain(f"{self.event.detail} → {self.outcome.note if self.outcome else progress}")
        return plain(self.note) or call_text(self.event.type, self.event.body, MAX_VALUE_LENGTH)

    @property
    def tooltip(self) -> str:
        """The description, with the items that `text` omits from long collections."""
        fields = ", ".join(f"{name}={value!r}" for name, value in self.event.body.items())
        return truncate(f"{self.event.type}({fields})" if "…" in self.text else self.text, MAX_TOOLTIP_LENGTH)


def moments_of(trace: Events) -> dict[str, Moment]:
    """Return the moments of a run in order, by the ID of each one's event."""
    events = trace.events
    positions = {event.id: position for position, event in enumerate(events)}
    ended = {event.cause for event in events if event.kind in ("deliver", "drop")}
    failed = {event.node for event in events if event.kind == "error"}
    healed = healed_links(events)
    moments: dict[str, Moment] = {}
    received: dict[str, Moment] = {}  # The latest delivery to each node or client.
    calls: dict[str, Moment] = {}  # By the address that the reply goes to.
    for position, event in enumerate(events):
        if event.kind in ("set", "cancel", "change", "print") or event.id in ended:
            continue
        if event.kind == "heal" and event.detail in INVISIBLE_FAULTS:
            continue
        if event.kind == "crash" and event.node in failed and not event.is_injected_crash:
            continue  # The exception is drawn instead.
        departure = (
            positions.get(event.cause or "", position) if event.kind in ("deliver", "drop", "fire") else position
        )
        cause = moments.get(events[departure].cause or "")
        if cause and event.kind == "ok" and event.node in received:
            cause.outcome = received.pop(event.node)
            cause.outcome.note = event.detail  # Unlike the JSON form, this has tuples and nested classes.
            continue
        moment = moments[event.id] = Moment(event, position, departure, cause=cause)
        if event.kind == "deliver":
            received[event.node] = moment
        if cause and event.kind != "fire":
            moment.origin = cause.root
        if cause and event.kind in OUTCOMES:
            cause.outcome = moment
        if cause and cause.kind == "invoke" and moment.is_message:
            cause.callee = moment.lanes[1]
            moment.note = cause.event.detail
            calls[event.src] = cause
        if event.dst in calls:
            calls[event.dst].reply = moment
        if not moment.is_message and event.kind not in ("fire", "invoke"):
            moment.note = _note(event, healed.get(event.id))
        if cause and event.kind == "info" and trace.timed:
            moment.note = f"no reply in {duration(event.at - cause.event.at)}"
    return moments


def _note(event: Event, healed_link: Event | None) -> str:
    step = Step(event.node, event, 0, earlier=healed_link)
    if event.kind in GLOBAL_KINDS:
        return format_world_event(step)
    if event.kind == "crash":
        return f"crashes {event.crash_point}".strip()
    if event.kind in ("ok", "error"):
        return event.detail.strip().rpartition("\n")[2]
    return describe_event(event, step)


def sides_of(event: Event) -> dict[str, int]:
    """Return the number of each node's side, if the event is a partition."""
    sides = event.body.get("sides", ()) if event.kind == "partition" else ()
    return {lane: index for index, side in enumerate(sides) for lane in side}
