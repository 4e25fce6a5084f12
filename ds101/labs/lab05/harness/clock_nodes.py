"""Test nodes that get their timestamps from a student's clock.

A node with a head start uses the course's own clock instead. Its peers then receive large timestamps in a short trial.
"""

from __future__ import annotations

from itertools import product
from typing import Any, ClassVar

from ds101.errors import Mistake
from ds101.labs.isolated_call import Returned
from ds101.labs.lab05.harness.base_node import EventNode, Letter, Vector, format_stamp
from ds101.model.node import on
from ds101.model.node_validation import check_no_global_assignment

ALIASING_RULE = "The caller keeps these vectors, so return a copy and do not change the argument of receive."
PROBE_TIMEOUT = 10.0  # seconds


class ClockNode(EventNode):
    """A node with its own instance of a student's clock."""

    CLOCK: ClassVar[type]

    def start(self) -> None:
        for member in vars(self.CLOCK).values():
            check_no_global_assignment(self.CLOCK, member)
        super().start()

    @on(Letter)
    def receive(self, message: Letter, _: str) -> None:
        self.record_receipt(message.event, message.stamp)


class LamportNode(ClockNode):
    """A node with a Lamport clock."""

    def start(self) -> None:
        super().start()
        self._clock = self.CLOCK()

    def timestamp(self, method: str, /, *received: Any) -> Any:
        if self.head_start:
            return 1 + max([self._events[-1][2] if self._events else self.head_start, *received])
        time = getattr(self._clock, method)(*received)
        if type(time) is not int:
            raise Mistake(f"{self.CLOCK.__name__}.{method} must return a timestamp (an int), but it returned {time!r}.")
        return time


class VectorNode(ClockNode):
    """A node with a vector clock."""

    def start(self) -> None:
        super().start()
        self._clock = self.CLOCK(self.id, self.names)

    def timestamp(self, method: str, /, *received: Any) -> Any:
        if self.head_start:
            return next_vector(self, *received)
        kept = [*received, *(stamp for _, _, stamp in self._events[-2:])]
        copies = [dict(vector) for vector in kept]
        vector, name = getattr(self._clock, method)(*received), f"{self.CLOCK.__name__}.{method}"
        if not isinstance(vector, dict) or {*vector} != {*self.names} or {*map(type, vector.values())} != {int}:
            nodes = ", ".join(self.names)
            raise Mistake(f"{name} must return a dict with an int for each of {nodes}, but it returned {vector!r}.")
        for before, after in zip(copies, kept, strict=True):
            if before != after:
                change = f"from {format_stamp(before)} to {format_stamp(after)}"
                raise Mistake(f"{name} changed the vector of an earlier event {change}. {ALIASING_RULE}")
        return vector


def next_vector(node: EventNode, *received: Vector) -> Vector:
    """Return the correct vector timestamp for a node's next event."""
    initial = {name: node.head_start if name == node.id else 0 for name in node.names}
    known = [node._events[-1][2] if node._events else initial, *received]
    return {name: max(vector[name] for vector in known) + (name == node.id) for name in initial}


def reject_aliasing_in_sandbox(clock: type) -> type:
    """Return a vector clock class, or raise `Mistake` if it is sandboxed and changes the vectors of earlier events.

    Every value that leaves a sandbox is a copy, so a `VectorNode` cannot see this bug during grading.
    """
    runner = getattr(clock, "__ds101_runner__", None)
    if runner and runner.ask(changes_earlier_vectors, (clock,), (), PROBE_TIMEOUT) == Returned(True):
        raise Mistake(f"{clock.__name__} changed the vector of an earlier event. {ALIASING_RULE}")
    return clock


def changes_earlier_vectors(clock: type) -> bool:
    """Return whether any sequence of three events changes a vector that a clock has returned."""
    for methods in product(("tick", "send", "receive"), repeat=3):
        local, remote = (clock(name, ("n1", "n2")) for name in ("n1", "n2"))
        kept: list[tuple[Vector, Vector]] = []
        for method in methods:
            received = [remote.send()] if method == "receive" else []
            kept += [(vector, dict(vector)) for vector in received]
            vector = getattr(local, method)(*received)
            kept.append((vector, dict(vector)))
        if any(vector != copy for vector, copy in kept):
            return True
    return False
