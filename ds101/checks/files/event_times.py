"""The times of a history file's events, and their agreement with the order of its lines.

A check depends only on which operations had returned when another one began. Two invocations, or two completions, may
therefore appear in either order. The times contradict the lines if they put an invocation and a successful completion
in the opposite order, or if they go backward within one process.
"""

import math
from collections.abc import Hashable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import Any, NamedTuple

from ds101.checks.files.input_limits import position
from ds101.errors import Mistake
from ds101.history import Operation

FIELDS = ("time", "index")
# Jepsen's threads read the clock before they append to the history, so neighboring events may be slightly out of order.
MAX_JITTER = 10_000_000  # nanoseconds
MAX_JITTER_SHARE = 0.01  # The share of the history's duration, which matters if the times are in another unit.


@dataclass(frozen=True, slots=True)
class Moment:
    """The place of one event in a file.

    Attributes:
        number: The number of events before it.
        offset: Its offset in the text.
        process: Its process.
        operation: The position of its operation in the history.
        begins: Whether it is the first event of the operation. A transaction may consist of a completion alone.
        ends: Whether it is the completion.
        returns: Whether it is a completion with a reply, which orders the operation before later invocations.
        is_exact: Whether equal times mean that events were simultaneous, as in the files that ds101 exports.
        time: The `:time` field as it was written, or None.
        index: The `:index` field as it was written, or None.
    """

    number: int
    offset: int
    process: Hashable
    operation: int
    begins: bool
    ends: bool
    returns: bool
    is_exact: bool
    time: Any
    index: Any


class Contradiction(NamedTuple):
    """Two events whose `field` puts them in the opposite order from their lines. `first` is on the earlier line."""

    field: str
    first: Moment
    second: Moment
    amount: float

    def describe(self, text: str) -> str:
        """Say what contradicts what, with both line numbers."""
        subject = "times" if self.field == "time" else "indexes"
        first, second = (getattr(moment, self.field) for moment in (self.first, self.second))
        return (
            f"{position(text, self.second.offset)}: The {subject} contradict the order of the lines: :{self.field} "
            f"decreases to {second} from {first} on {position(text, self.first.offset).lower()}."
        )

    def error(self, text: str) -> Mistake:
        """Return the error for a history that cannot be checked because of this contradiction."""
        return Mistake(
            f"{self.describe(text)} Sort the events by :{self.field}, "
            f"or remove :{self.field} if the lines are in the order in which the events happened."
        )


def is_count(value: Any) -> bool:
    """Return whether a field holds a whole number of nanoseconds or an index. Jepsen writes -1 for a missing time."""
    return type(value) is int and 0 <= value < 2**63


def comparable(value: Any) -> float | None:
    """Convert a number or an ISO 8601 date to a number that can be compared with others, or else return None."""
    if isinstance(value, str):
        with suppress(ValueError):
            return comparable(float(value))
        with suppress(ValueError):
            value = datetime.fromisoformat(value)
    if isinstance(value, datetime):
        return value.replace(tzinfo=value.tzinfo or UTC).timestamp() * 1e9
    is_number = type(value) in (int, float) and value != -1 and abs(value) < 2**63
    return value if is_number else None


def tolerated_contradictions(moments: Sequence[Moment], text: str) -> list[Contradiction]:
    """Return the largest contradiction of each field that has any.

    Raises:
        Mistake: If the times contradict the lines by more than the threads of a test can explain.
    """
    times = [time for moment in moments if (time := comparable(moment.time)) is not None]
    jitter = min(MAX_JITTER, MAX_JITTER_SHARE * (max(times, default=0) - min(times, default=0)))
    largest: dict[str, Contradiction] = {}
    for field in FIELDS:
        for contradiction in _contradictions(moments, field):
            is_one_process = contradiction.first.process == contradiction.second.process
            if field == "time" and (is_one_process or contradiction.amount > jitter):
                raise contradiction.error(text)
            if field not in largest or contradiction.amount > largest[field].amount:
                largest[field] = contradiction
    return list(largest.values())


def _contradictions(moments: Sequence[Moment], field: str) -> Iterator[Contradiction]:
    # The event with the greatest value so far among all invocations, all returns, and the events of each process.
    greatest: dict[Hashable, tuple[float, Moment]] = {}
    for moment in moments:
        value = comparable(getattr(moment, field))
        if value is None:
            continue
        rivals, groups = _groups(moment)
        for group in rivals:
            if group in greatest and greatest[group][0] > value:
                yield Contradiction(field, greatest[group][1], moment, greatest[group][0] - value)
        for group in groups:
            if group not in greatest or greatest[group][0] <= value:
                greatest[group] = value, moment


def _groups(moment: Moment) -> tuple[list[Hashable], list[Hashable]]:
    """Return the groups of events whose order relative to this event matters, and the groups that it belongs to."""
    rivals: list[Hashable] = [("process", moment.process)]
    groups = rivals.copy()
    if moment.begins:
        rivals.append("returns")
        groups.append("invocations")
    if moment.returns:
        rivals.append("invocations")
        groups.append("returns")
    return rivals, groups


def sorted_by(moments: Sequence[Moment], field: str) -> list[Moment]:
    """Sort events by a field. One that lacks it follows the previous line, and each process keeps its own order."""
    keys: dict[int, float] = {}
    latest: dict[Hashable, float] = {}
    previous = -math.inf
    for moment in moments:
        value = comparable(getattr(moment, field))
        previous = max(previous if value is None else value, latest.get(moment.process, -math.inf))
        keys[moment.number] = latest[moment.process] = previous
    return sorted(moments, key=lambda moment: keys[moment.number])


def timed(operations: Sequence[Operation], moments: Sequence[Moment]) -> list[Operation]:
    """Return copies of the operations with times in seconds that order them as `moments` does.

    An event keeps its recorded time unless that would reverse or lose its order, as equal times would.
    """
    result = [replace(operation) for operation in operations]
    counts = [moment.time for moment in moments if is_count(moment.time)]
    start = seconds = min(counts) / 1e9 if counts else min((float(moment.number) for moment in moments), default=0.0)
    latest: dict[Hashable, float] = {}
    # A transaction without an invocation begins at the previous completion, so the order of those matters too.
    orders_all = any(moment.begins and moment.ends for moment in moments)
    now = -math.inf
    for place, moment in enumerate(moments):
        if is_count(moment.time):
            seconds = moment.time / 1e9
        elif not counts:
            seconds = float(max(moment.number, place))
        rivals, groups = _groups(moment)
        before = now if orders_all else max(latest.get(group, -math.inf) for group in rivals)
        now = max(seconds, before if moment.is_exact else _just_after(before))
        operation = result[moment.operation]
        if moment.begins and moment.ends:
            # Elle accepts completions alone. All we know is that a process runs one transaction at a time.
            previous = latest.get(("process", moment.process))
            operation.began = start if previous is None else min(now, math.nextafter(previous, math.inf))
        elif moment.begins:
            operation.began = now
        if moment.ends:
            operation.ended = now
        for group in groups:
            latest[group] = max(now, latest.get(group, now))
    return result


def _just_after(seconds: float) -> float:
    return max(seconds + 1e-12, math.nextafter(seconds, math.inf))
