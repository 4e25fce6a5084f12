"""The things that a sketch can show of a run: messages, timers, faults, exceptions and clients' calls."""

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ds101.draw.build_diagram import GLOBAL_KINDS, INVISIBLE_FAULTS, healed_links
from ds101.draw.diagram import Step
from ds101.draw.notes import describe_event, format_refusal, format_world_event
from ds101.draw.text_format import shown_fields
from ds101.event import OUTCOMES, Event, Events, base_name
from ds101.text import call_text, duration, plain, truncate

FAULTS = ("crash", "restart", "pause", "resume", "skew", *GLOBAL_KINDS)
FATES = {"drop": " lost", "send": " in flight"}
MAX_VALUE_LENGTH = 400  # characters
MAX_TOOLTIP_LENGTH = 2_000
MAX_CLOCKS = 5
VALUE = re.compile(r"\b\w+=[\w.-]+|(?<!\w)'[^']*'")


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
        staleness: Why a delivered message is old, such as "sent before n2's restart".
        is_duplicate: Whether a delivered message is a further copy of one that has been delivered or dropped.
        earlier_call: The call that an old message answers.
        fields: The event's body, in the form that is shown.
        early_send: The send of a message that is listed where it was sent, and not where it arrived.
        ends_after_sketch: Whether this is a call whose reply was sent after the time that the sketch covers.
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
    staleness: str = ""
    is_duplicate: bool = False
    earlier_call: Moment | None = None
    fields: Mapping[str, Any] = field(default_factory=dict)
    early_send: Event | None = None
    ends_after_sketch: bool = False

    @property
    def kind(self) -> str:
        return self.event.kind

    @property
    def root(self) -> Moment:
        return self.origin or self

    @property
    def is_message(self) -> bool:
        return self.kind in ("send", "deliver", "drop")

    @property
    def has_arrived(self) -> bool:
        """Whether this is a message that reached its receiver, even if no handler could take it."""
        return self.kind == "deliver" or self.event.is_refusal

    @property
    def fate(self) -> str:
        """The words that follow a message that was not handled."""
        return f" {format_refusal(self.event)}" if self.event.is_refusal else FATES.get(self.kind, "")

    @property
    def is_with_client(self) -> bool:
        return "." in self.event.src + self.event.dst

    @property
    def beginning(self) -> int:
        """The index of a message's send, or else of the event itself."""
        return self.departure if self.is_message else self.position

    @property
    def rank(self) -> int:
        """The index at which an exchange lists this moment."""
        return self.departure if self.early_send else self.position

    @property
    def time(self) -> float:
        """The time at which an exchange lists this moment."""
        return (self.early_send or self.event).at

    @cached_property
    def values(self) -> set[str]:
        """The strings and the simple fields, such as `term=3`."""
        return set(VALUE.findall(self.text))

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
            progress = self.reply.text + self.reply.fate if self.reply else "pending"
            when = f" only at {self.reply.event.at:.3f} s" if self.reply and self.ends_after_sketch else ""
            return plain(f"{self.event.detail} → {self.outcome.note if self.outcome else progress}{when}")
        return plain(self.note) or call_text(self.event.type, self.fields, MAX_VALUE_LENGTH)

    @property
    def tooltip(self) -> str:
        """The description, with the items that `text` omits from long collections."""
        fields = ", ".join(f"{name}={value!r}" for name, value in self.event.body.items())
        return truncate(f"{self.event.type}({fields})" if "…" in self.text else self.text, MAX_TOOLTIP_LENGTH)


@dataclass(frozen=True)
class Subject:
    """The moments that a sketch must show.

    Attributes:
        about: The moments that the failure names, beginning with the one that broke the rule.
        focus: The moment to circle, whose handler the reader is looking at.
        wrong: The message that a check rejected, which gets the cross.
    """

    about: list[Moment]
    focus: Moment | None
    wrong: Moment | None

    @property
    def moments(self) -> list[Moment]:
        """All of them, beginning with the one whose causes explain the failure best."""
        return list(dict.fromkeys(filter(None, (self.wrong, self.focus, *self.about))))


def moments_of(trace: Events, named: Collection[str]) -> dict[str, Moment]:
    """Return the moments of a run in order, by the ID of each one's event. A minor event counts only if it is named."""
    events = trace.events
    positions = {event.id: position for position, event in enumerate(events)}
    ended = {event.cause for event in events if event.kind in ("deliver", "drop")}
    failed = {event.node for event in events if event.kind == "error"}
    healed = healed_links(events)
    moments: dict[str, Moment] = {}
    received: dict[str, Moment] = {}  # The latest delivery to each node or client.
    calls: dict[str, Moment] = {}  # By the address that the reply goes to.
    has_raised = False
    for position, event in enumerate(events):
        if event.id in ended or (_is_minor(event, failed) and event.id not in named):
            continue
        departure = (
            positions.get(event.cause or "", position) if event.kind in ("deliver", "drop", "fire") else position
        )
        cause = moments.get(events[departure].cause or "")
        if cause and event.kind == "ok" and event.node in received:
            cause.outcome = received.pop(event.node)
            cause.outcome.note = event.detail  # Unlike the JSON form, this has tuples and nested classes.
            continue
        moment = moments[event.id] = Moment(event, position, departure, cause=cause)
        moment.fields = shown_fields(trace, event.type, event.body)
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
            # An exception ends a call at once, so the time would look like a very short timeout.
            moment.note = "no reply" if has_raised else f"no reply in {duration(event.at - cause.event.at)}"
        has_raised = has_raised or event.kind == "error"
    _note_stale_messages(moments.values())
    return moments


def _note_stale_messages(moments: Iterable[Moment]) -> None:
    """Describe each delivery that dates from before its receiver's restart, answers an earlier call, or is a copy."""
    restarts: dict[str, int] = {}  # The position of each node's latest restart.
    requests: dict[str, int] = {}  # The position at which each node last received a call.
    ended: set[str] = set()  # The sends that have been delivered or dropped.
    for moment in moments:
        node = moment.event.node
        if moment.kind in ("deliver", "drop") and moment.event.cause:
            moment.is_duplicate = moment.kind == "deliver" and moment.event.cause in ended
            ended.add(moment.event.cause)
        if moment.kind == "restart":
            restarts[node] = moment.position
        if moment.kind != "deliver":
            continue
        restart = restarts.get(node, -1)
        if moment.departure < restart:
            moment.staleness = f"sent before {node}'s restart"
        cause = moment.cause
        if cause and cause.kind == "invoke" and not is_from_harness(moment):
            requests[node] = moment.position
        if not cause or cause.lanes != moment.lanes[::-1]:
            continue
        call = moment.root if moment.root.callee == node else None
        end = (call.reply or call.outcome) if call else None
        if end and end.beginning < cause.departure:  # The node may have moved on to a call that was waiting.
            call = end = None
        if cause.departure < restart:
            moment.staleness = f"answers a {'call' if call else 'message'} from before {node}'s restart"
            moment.earlier_call = call
        elif end and end.beginning < requests.get(node, -1):
            moment.staleness = "answers an earlier call"
            moment.earlier_call = call


def is_from_harness(message: Moment) -> bool:
    """Return whether a message has a label such as "screen query", which replaces the name of an internal class."""
    return message.event.type.islower()


def _is_minor(event: Event, failed_nodes: Collection[str]) -> bool:
    if event.kind == "heal":
        return event.detail in INVISIBLE_FAULTS
    if event.kind == "crash":  # The exception is drawn instead.
        return event.node in failed_nodes and not event.is_injected_crash
    return event.kind in ("set", "cancel", "change", "print")


def moment_for(event_id: str, trace: Events, moments: dict[str, Moment]) -> Moment | None:
    """Return the moment that stands for an event, such as the delivery or the loss that followed a send."""
    if event_id in moments or not event_id:
        return moments.get(event_id)
    for event in sorted(trace.events, key=lambda event: event.kind == "drop"):  # A copy may arrive after a loss.
        if event.cause == event_id and event.kind in ("deliver", "drop"):
            return moments.get(event.id)
        if event.id == event_id and event.kind == "ok":
            call = moments.get(event.cause or "")
            return call.outcome if call else None
    return None


def _note(event: Event, healed_link: Event | None) -> str:
    step = Step(event.node, event, 0, earlier=healed_link)
    if event.kind in GLOBAL_KINDS:
        return format_world_event(step)
    if event.kind == "crash":
        return f"crashes {event.crash_point}".strip()
    if event.kind in ("ok", "error"):
        return event.detail.strip().rpartition("\n")[2]
    if event.kind in ("set", "cancel"):
        return f"{event.kind}s {call_text(event.type, event.body)}"
    if event.kind == "skew":
        return f"clock is {_skew(event)}"
    return describe_event(event, step)


def _skew(event: Event) -> str:
    offset = event.body.get("offset", 0)
    rate = event.body.get("rate", 1)
    parts = []
    if offset:
        parts.append(f"{duration(abs(offset))} {'ahead' if offset > 0 else 'behind'}")
    if rate != 1:
        parts.append(f"{100 * abs(rate - 1):.3g}% {'fast' if rate > 1 else 'slow'}")
    return " and ".join(parts) or "correct"


def clock_notes(moments: Iterable[Moment], shown: Collection[Moment]) -> list[str]:
    """Describe the latest changes of clocks that precede the end of a sketch, except those that have a row."""
    end = max((moment.outcome or moment).position for moment in shown)
    notes = []
    for moment in moments:
        if moment.kind == "skew" and moment.position < end and moment not in shown:
            since = f" from {moment.event.at:.3f} s" if moment.event.at else ""
            notes.append(f"{moment.event.node}'s {moment.note}{since}.")
    return notes[-MAX_CLOCKS:]


def sides_of(event: Event) -> dict[str, int]:
    """Return the number of each node's side, if the event is a partition."""
    sides = event.body.get("sides", ()) if event.kind == "partition" else ()
    return {lane: index for index, side in enumerate(sides) for lane in side}
