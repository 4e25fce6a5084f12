"""`Event`, the unit of a trace, and the causal ordering of events.

>>> sent = Event("n1.1", "send", 0.002, "n1", 1, src="n1", dst="n2", type="Ping")
>>> got = Event("n2.1", "deliver", 0.001, "n2", 2, cause="n1.1", src="n1", dst="n2", type="Ping")
>>> [event.kind for event in in_causal_order([got, sent])]
['send', 'deliver']
"""

import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from operator import attrgetter
from typing import Any, Protocol

KINDS = (
    "start", "send", "deliver", "drop", "set", "cancel", "fire", "crash", "restart", "pause", "resume",
    "partition", "heal", "link", "skew", "log", "change", "print", "error", "invoke", "ok", "fail", "info",
)  # fmt: skip
OUTCOMES = ("ok", "fail", "info")  # The kinds of event that end an operation.
TRIGGERS = ("start", "restart", "deliver", "fire")  # The kinds of event that make a node run a handler.
RECONSTRUCTED = "reconstructed"  # The detail of a send that was inferred from its delivery, because the sender crashed.
LATE = "late"  # The detail of a "fire" event whose timer a simulation has postponed.
KILLED = "SIGKILL"  # The beginning of the detail of an injected crash.
IGNORED = "ignored: "  # The beginning of the log line for a message that a lab's harness ignored.
NOT_KEPT = "(not kept)"  # In a cluster, this key replaces the fields in the body of a long message.
MAX_LISTED = 60  # The most names that an error message lists in full.


@dataclass(frozen=True, slots=True)
class Event:
    """One thing that happened during a run.

    Attributes:
        id: An identifier that is unique within the trace.
        kind: One of `KINDS`, such as "send", "deliver" or "crash".
        at: The time in seconds since the run began.
        node: The node or client where the event happened, or "" for a global event such as a partition.
        clock: The Lamport timestamp (Lamport 1978).
        cause: The ID of the event that caused this one. For example, a delivery is caused by a send, a send by the
            delivery whose handler sent it, and the firing of a timer by the event that set it.
        src: The address of the sender, for a message.
        dst: The address of the receiver, for a message.
        type: The name of the message, timer or request type.
        body: The fields of the message or timer, in their JSON form.
        detail: Additional text, such as a log line or the reason for a drop or a crash.
    """

    id: str
    kind: str
    at: float
    node: str
    clock: int
    cause: str | None = None
    src: str = ""
    dst: str = ""
    type: str = ""
    body: Mapping[str, Any] = field(default_factory=dict)
    detail: str = ""

    # Stored traces fix the wording of `detail`, so every fact that it encodes is read here.

    @property
    def is_injected_crash(self) -> bool:
        """Whether this is a crash that a fault caused, as opposed to an exception."""
        return self.kind == "crash" and self.detail.startswith(KILLED)

    @property
    def crash_point(self) -> str:
        """The place of an injected crash, such as "during Put". It is empty for a crash between two handlers."""
        return self.detail.removeprefix(KILLED).strip() if self.is_injected_crash else ""

    @property
    def is_crash_in_handler(self) -> bool:
        """Whether this is an injected crash that came after a handler had begun."""
        return self.crash_point.startswith(("during", "after"))

    @property
    def is_reconstructed(self) -> bool:
        """Whether this is a send that was inferred from its delivery, because the sender crashed."""
        return self.kind == "send" and self.detail == RECONSTRUCTED

    @property
    def is_late(self) -> bool:
        """Whether this is the firing of a timer that a simulation has postponed."""
        return self.kind == "fire" and self.detail == LATE

    @property
    def is_partition_drop(self) -> bool:
        """Whether this is the loss of a message at a partition."""
        return self.kind == "drop" and self.detail == "partition"

    @property
    def is_targeted_drop(self) -> bool:
        """Whether this is the loss of a message that a call of `drop` selected."""
        return self.kind == "drop" and self.detail == "chosen"

    @property
    def is_refusal(self) -> bool:
        """Whether this is the drop of a message that arrived, but that its receiver could not handle or decode."""
        return self.kind == "drop" and self.detail in ("no handler", "malformed")

    @property
    def ignored_message(self) -> tuple[str, str] | None:
        """The type and the receiver of the message, if this is a log line that says that a harness ignored one."""
        if self.kind != "log" or not self.detail.startswith(IGNORED):
            return None
        type_name, _, receiver = self.detail.removeprefix(IGNORED).partition(" to ")
        return type_name, receiver

    def __repr__(self) -> str:
        where = f"{self.src} → {self.dst}" if self.src or self.dst else self.node
        description = " ".join(part for part in (self.kind, self.type, where, self.detail) if part)
        return f"<{self.at:.4f}s {description}>"


class _EventBuilder:
    """An object that fills its slots and then turns into an `Event`, which works because the slots are the same."""

    __slots__ = Event.__slots__

    def __init__(
        self, name: str, kind: str, at: float, node: str, clock: int, cause: str | None, src: str, dst: str,
        type_name: str, body: Mapping[str, Any], detail: str,
    ) -> None:  # fmt: skip
        self.id = name
        self.kind = kind
        self.at = at
        self.node = node
        self.clock = clock
        self.cause = cause
        self.src = src
        self.dst = dst
        self.type = type_name
        self.body = body
        self.detail = detail
        self.__class__ = Event  # type: ignore[assignment]


# This takes all fields by position. Traces have many events, and a frozen dataclass takes six times as long to fill.
new_event: Callable[..., Event] = _EventBuilder  # type: ignore[assignment]


class Events(Protocol):
    """The part of `ds101.trace.Trace` that drawing needs. See that class for the meaning of each property."""

    @property
    def events(self) -> tuple[Event, ...]: ...
    @property
    def nodes(self) -> tuple[str, ...]: ...
    @property
    def cut(self) -> int: ...
    @property
    def timed(self) -> bool: ...
    @property
    def has_lane_order(self) -> bool: ...
    @property
    def whole(self) -> Events: ...
    @property
    def step_numbers(self) -> Mapping[str, int]: ...


def number_steps(events: Iterable[Event]) -> dict[str, int]:
    """Number the executions of handlers from 1, and return the numbers by the ID of the event that triggers each."""
    # A client receives a reply at the address of its call, such as `c1.7`, and runs no handler.
    triggers = (event.id for event in events if event.kind in TRIGGERS and "." not in event.dst)
    return {trigger: number for number, trigger in enumerate(triggers, start=1)}


def base_name(address: str) -> str:
    """Return the node or client that an address belongs to, such as `c1` for the call `c1.7`."""
    return address.partition(".")[0] if "." in address else address


def listed(names: Iterable[str], separator: str = ", ") -> str:
    """Join names for use in a message. A very long list is shortened to its first two names and its last.

    >>> listed(["n1", "n2", "n3"]), listed([f"n{number}" for number in range(1, 1_001)])
    ('n1, n2, n3', 'n1, n2, ..., n1000')
    """
    names = list(names)
    return separator.join(names if len(names) <= MAX_LISTED else [*names[:2], "...", names[-1]])


def by_number(name: str) -> tuple[bool, str, int]:
    """Return a sort key that puts n2 before n10, and nodes before clients."""
    match = re.fullmatch(r"(.*?)(\d*)", name)
    assert match
    stem, digits = match.groups()
    return (stem != "n", stem, int(digits or 0))


def own_lane(event: Event) -> str:
    """Return the lane that orders an event: its node, or a single client call, since a client's calls may overlap."""
    address = event.src if event.kind == "send" else event.dst
    return address if base_name(address) == event.node else event.node


def in_causal_order(events: Iterable[Event]) -> list[Event]:
    """Sort events by time, but never put an effect before its cause, even if two processes' clocks differ slightly."""
    ordered = sorted(events, key=attrgetter("at"))
    positions = {event.id: index for index, event in enumerate(ordered)}
    if all(positions.get(event.cause or "", -1) < index for index, event in enumerate(ordered)):
        return ordered
    done: set[str] = set()
    waiting: dict[str, list[Event]] = {}
    result: list[Event] = []
    for event in ordered:
        if event.cause in positions and event.cause not in done:
            waiting.setdefault(str(event.cause), []).append(event)
            continue
        ready = [event]
        while ready:
            released = ready.pop()
            result.append(released)
            done.add(released.id)
            ready.extend(reversed(waiting.pop(released.id, [])))
    return result
