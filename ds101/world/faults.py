"""Network and node faults, represented as values that all runtimes share.

>>> cut = Partition((("n1", "n2"), ("n3", "c1")))
>>> cut.blocks("n1", "c1.7"), cut.blocks("n1", "n2"), cut.blocks("n1", "n4")
(True, False, False)
>>> Link("n1", "n2", loss=2)
Traceback (most recent call last):
    ...
ds101.errors.Mistake: loss=2 is not a probability. Use a number from 0 to 1.

Faults refer to nodes and clients by name. A client's name matches all its calls, `ANY` matches every name, and
`ANY_NODE` matches every node but no client.
"""

from enum import StrEnum
from itertools import combinations
from math import isfinite
from random import Random
from typing import Any, Literal

import msgspec

from ds101.errors import Mistake
from ds101.event import base_name
from ds101.units import Seconds

ANY = "*"
ANY_NODE = "any node"
OR = " or "  # This joins a class and its subclasses in the `type` of a fault. Replay lines store it.


class Link(msgspec.Struct, frozen=True, tag=True, tag_field="fault"):
    """A faulty link between two nodes or clients.

    Attributes:
        a: The name at one end of the link.
        b: The name at the other end.
        delay: The added delay in seconds, either fixed or drawn from a range `(low, high)`. It preserves message order.
        jitter: The maximum random delay in seconds that is added on top. It also preserves message order.
        loss: The probability that a message is lost.
        duplicate: The probability that a message is delivered twice.
        reorder: The probability that a message is delayed so that later ones can overtake it.
        bandwidth: The capacity in bytes per second, or None for no limit.
        one_way: If true, only messages from `a` to `b` are affected.
    """

    a: str
    b: str
    delay: Seconds | tuple[Seconds, Seconds] = 0.0
    jitter: Seconds = 0.0
    loss: float = 0.0
    duplicate: float = 0.0
    reorder: float = 0.0
    bandwidth: float | None = None
    one_way: bool = False

    def __post_init__(self) -> None:
        for name in ("loss", "duplicate", "reorder"):
            value = getattr(self, name)
            if not is_number(value) or not 0 <= value <= 1:
                raise Mistake(f"{name}={value!r} is not a probability. Use a number from 0 to 1.")
        if not is_interval(self.delay):
            raise Mistake(
                f"delay={self.delay!r} is not valid. Use a non-negative number of seconds or a range (low, high)."
            )
        if not is_number(self.jitter) or self.jitter < 0:
            raise Mistake(f"jitter={self.jitter!r} is not valid. Use a non-negative number of seconds.")
        if self.bandwidth is not None and not (is_number(self.bandwidth) and self.bandwidth > 0):
            raise Mistake(
                f"bandwidth={self.bandwidth!r} is not valid. Use a positive number of bytes per second, "
                "or partition() to block the link."
            )

    def applies_to(self, src: str, dst: str) -> bool:
        """Return whether a message from `src` to `dst` uses this link."""
        forward = _matches(self.a, src) and _matches(self.b, dst)
        return forward or (not self.one_way and _matches(self.b, src) and _matches(self.a, dst))


class RandomLatency(Link, frozen=True):
    """A link on which each message has an independent delay, so that messages overtake each other.

    The delay is a function of the message's ID. A reader of the trace can therefore tell when a message was due, and
    separate the intended delay from that of a slow machine. Only a cluster supports it, and no other effect applies.

    Attributes:
        distribution: "uniform", from zero to twice the `delay`, or "exponential", whose mean is the `delay`.
        seed: The seed for the delays.
    """

    distribution: str = "uniform"
    seed: str = ""

    def delay_of(self, message_id: str) -> Seconds:
        """Return the delay of the message whose send event has this ID."""
        random = Random(f"{self.seed}/{message_id}")
        factor = random.uniform(0, 2) if self.distribution == "uniform" else random.expovariate(1)
        return factor * bounds(self.delay)[0]


class StaleLink(Link, frozen=True):
    """A link that also redelivers old messages between nodes, even after a restart. Only a simulation supports it.

    Attributes:
        stale: The probability that the first message of a type triggers a redelivery. It falls for later ones.
    """

    stale: float = 1.0

    def __post_init__(self) -> None:
        super().__post_init__()
        if not is_number(self.stale) or self.stale < 0:
            raise Mistake(f"stale={self.stale!r} is not a probability. Use a number from 0 to 1.")


class Timing(StrEnum):
    """The moments at which a `TimedLink` delivers a message. Replay lines store the values, so they must not change.

    Attributes:
        LATE: A crashed node's messages in flight are delayed until its next incarnation sends to the same peer. They
            still arrive once and in order.
        REPEAT: A request arrives again right after it was answered.
        RESTART: When a restarted node first sends a type of message to a peer, it receives the last message of each
            type that the peer sent before the restart, including those that it missed.
        BURST: After a node has sent something that is not a reply, an old message from that peer keeps arriving.
    """

    LATE = "late messages after a crash"
    REPEAT = "repeated requests"
    RESTART = "old messages after a restart"
    BURST = "bursts of old messages"


class TimedLink(Link, frozen=True):
    """A link between nodes whose late or repeated messages are timed by what they do. Only a simulation supports it.

    Attributes:
        timing: The value of a `Timing`.
    """

    timing: str = Timing.REPEAT.value

    def __post_init__(self) -> None:
        super().__post_init__()
        timings = [timing.value for timing in Timing]
        if self.timing not in timings:
            raise Mistake(f"timing={self.timing!r} is not valid. Use one of {', '.join(map(repr, timings))}.")


class Partition(msgspec.Struct, frozen=True, tag=True, tag_field="fault"):
    """A network partition, which blocks messages between different sides.

    Attributes:
        sides: The node and client names on each side. Nodes and clients that are not listed are unaffected.
        one_way: If true, the first side cannot reach the second, but still receives its messages.
    """

    sides: tuple[tuple[str, ...], ...]
    one_way: bool = False

    def __post_init__(self) -> None:
        if len(self.sides) < 2 or not all(self.sides):
            raise Mistake('A partition needs at least two non-empty sides, as in partition(["n1", "n2"], ["n3"]).')
        if self.one_way and len(self.sides) != 2:
            raise Mistake("A one-way partition needs exactly two sides, of which the first can't reach the second.")
        for first, second in combinations(self.sides, 2):
            for name in sorted(set(first) & set(second)):
                raise Mistake(f"{name} is on two sides of the partition. Put it on at most one.")

    def blocks(self, src: str, dst: str) -> bool:
        """Return whether the partition blocks messages from `src` to `dst`."""
        src_side = self._side(src)
        dst_side = self._side(dst)
        if src_side is None or dst_side is None or src_side == dst_side:
            return False
        return not self.one_way or src_side == 0

    def _side(self, address: str) -> int | None:
        name = base_name(address)
        return next((index for index, side in enumerate(self.sides) if name in side), None)


class Drop(msgspec.Struct, frozen=True, tag=True, tag_field="fault"):
    """The loss of the next `times` messages of a given type, or of "A or B", from `src` to `dst`."""

    type: str
    src: str
    dst: str
    times: int = 1

    def __post_init__(self) -> None:
        if type(self.times) is not int or self.times < 1:
            raise Mistake(f"times={self.times!r} is not valid. Give the number of messages to drop, at least 1.")

    def is_for(self, type_name: str) -> bool:
        """Return whether this fault drops messages of this type."""
        return type_name in self.type.split(OR)

    def applies_to(self, src: str, dst: str) -> bool:
        """Return whether this fault applies to messages from `src` to `dst`."""
        return _matches(self.src, src) and _matches(self.dst, dst)


class Held(msgspec.Struct, frozen=True, tag=True, tag_field="fault"):
    """A hold on a link. Its messages, including those in flight, wait until the fault ends and then arrive in order."""

    a: str
    b: str
    one_way: bool = False

    def applies_to(self, src: str, dst: str) -> bool:
        """Return whether a message from `src` to `dst` has to wait."""
        forward = _matches(self.a, src) and _matches(self.b, dst)
        return forward or (not self.one_way and _matches(self.b, src) and _matches(self.a, dst))


class CrashPoint(msgspec.Struct, frozen=True, tag=True, tag_field="fault"):
    """A crash that is triggered by the node's next event of a given type.

    The event is either handling a message or timer of that type or sending such a message, whichever happens first.

    Attributes:
        node: The name of the node.
        type: The name of the message or timer type, or several names, as in "A or B".
        when: Whether the crash happens just before the event, just after it, or during its handler. In a crash after a
            handler, the handler's storage assignments are durable, but none of its messages have been sent.
        effects: For a crash during a handler, the number of storage assignments and sends that complete first.
    """

    node: str
    type: str
    when: Literal["before", "after", "during"]
    effects: int = 1

    def __post_init__(self) -> None:
        if self.when not in ("before", "after", "during"):
            raise Mistake(f"when={self.when!r} is not valid. Use 'before', 'after' or 'during'.")
        if type(self.effects) is not int or self.effects < 1:
            raise Mistake(
                f"effects={self.effects!r} is not valid. Give the number of storage assignments and sends, at least 1."
            )

    def is_for(self, type_name: str) -> bool:
        """Return whether an event of this type triggers the crash."""
        return self.type == ANY or type_name in self.type.split(OR)


Fault = Link | RandomLatency | Partition | Drop | CrashPoint | Held


def participants(fault: Fault) -> tuple[str, ...]:
    """Return the node and client names in a fault, which may include `ANY`."""
    if isinstance(fault, Partition):
        return tuple(name for side in fault.sides for name in side)
    if isinstance(fault, Drop):
        return fault.src, fault.dst
    return (fault.node,) if isinstance(fault, CrashPoint) else (fault.a, fault.b)


def event_kind(fault: Fault) -> str:
    """Return the `kind` of the trace event that records this fault."""
    return "link" if isinstance(fault, Held | Link) else type(fault).__name__.lower()


def event_body(fault: Fault, name: str) -> dict[str, Any]:
    """Return the `body` of the trace event that records this fault."""
    held = {"held": True} if isinstance(fault, Held) else {}
    return {**msgspec.to_builtins(fault), **held, "fault": name}


def is_number(value: object) -> bool:
    """Return whether the value is a finite int or float."""
    return type(value) in (int, float) and isfinite(value)  # type: ignore[arg-type]


def is_interval(value: object) -> bool:
    """Return whether the value is a non-negative number of seconds or an ordered pair of such numbers."""
    pair = value if isinstance(value, tuple) else (value, value)
    return len(pair) == 2 and all(map(is_number, pair)) and 0 <= pair[0] <= pair[1]


def bounds(interval: Seconds | tuple[Seconds, Seconds]) -> tuple[Seconds, Seconds]:
    """Return the lower and upper bound of a single duration or a range."""
    return interval if isinstance(interval, tuple) else (interval, interval)


def _matches(name: str, address: str) -> bool:
    return name in (ANY, base_name(address)) or (name == ANY_NODE and "." not in address)
