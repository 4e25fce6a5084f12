"""The order of calls that begin and end at the same instant.

In a simulation, no time passes between a reply and the program's next call. The history therefore records the order of
these events beside their times. The checkers compare only times, so they work on copies whose ties are broken.

>>> write = Operation("ada", "n1", "Write(1)", 0.0, 1.0, "ok", invocation=(0.0, 1), completion=(1.0, 2))
>>> read = Operation("bob", "n2", "Read()", 1.0, 2.0, "ok", invocation=(1.0, 3), completion=(2.0, 4))
>>> first, second = break_ties([write, read])
>>> first.ended < second.began
True
"""

from collections.abc import Iterable, Iterator, Sequence
from copy import copy
from itertools import groupby
from math import inf, nextafter
from operator import attrgetter
from typing import NamedTuple

from ds101.history import Operation
from ds101.units import Seconds

UNORDERED = -1


class _Boundary(NamedTuple):
    """The start or the end of an operation."""

    time: Seconds
    event: int  # The number of its event, or `UNORDERED`.
    operation: int  # The operation's position in the history.
    field: str  # Either "began" or "ended".


def break_ties(history: Iterable[Operation], *, gap: Seconds = 0.0, between_clients: bool = False) -> list[Operation]:
    """Return the operations in their given order, with times that express the recorded order of their events.

    Equal times stay equal if their order is unknown, as in an imported history.

    Args:
        history: The operations, which are not modified.
        gap: The time to insert between a start and an end. By default, it is as small as a float allows.
        between_clients: True to break only the ties that involve several clients.
    """
    operations = list(history)
    if not any(getattr(operation, "invocation", None) for operation in operations):
        return operations
    now = -inf
    for time, group in groupby(sorted(_boundaries(operations)), attrgetter("time")):
        boundaries = list(group)
        is_ordered = boundaries[0].event != UNORDERED
        if between_clients and len({operations[boundary.operation].client for boundary in boundaries}) == 1:
            is_ordered = False
        # The events of the previous instant may have been moved as far as this one.
        now = max(time, nextafter(now + gap, inf))
        previous = boundaries[0]
        for boundary in boundaries:
            if is_ordered and boundary.field != previous.field:
                now = nextafter(now + gap, inf)
            if now != time:
                moved = copy(operations[boundary.operation])
                setattr(moved, boundary.field, now)
                operations[boundary.operation] = moved
            previous = boundary
    return operations


def precedes(first: Operation, second: Operation) -> bool:
    """Return whether one operation is known to have ended before another one began."""
    if first.ended == second.began:
        first, second = break_ties([first, second])
    return first.ended is not None and first.ended < second.began


def _boundaries(operations: Sequence[Operation]) -> Iterator[_Boundary]:
    for position, operation in enumerate(operations):
        for field, stamp in (("began", "invocation"), ("ended", "completion")):
            # The checkers themselves report a malformed operation.
            time = getattr(operation, field, None)
            if isinstance(time, int | float):
                recorded_time, event = getattr(operation, stamp, None) or (None, UNORDERED)
                # A program may have replaced the time, for example to merge a call with its retries.
                yield _Boundary(time, event if recorded_time == time else UNORDERED, position, field)
