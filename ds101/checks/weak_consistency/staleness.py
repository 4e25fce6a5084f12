"""The staleness of reads, measured in seconds and in versions.

>>> from ds101.checks.fields import Named
>>> from ds101.checks.registers import Register
>>> history = [
...     Operation("ada", "n1", Named("write", "x", (1,)), 0.0, 0.1, "ok"),
...     Operation("ada", "n1", Named("write", "x", (2,)), 0.2, 0.3, "ok"),
...     Operation("bob", "n2", Named("read", "x"), 0.8, 0.9, "ok", 1),
... ]
>>> staleness(history, Register())
Staleness(1 of 1 read was stale, by up to 0.5 s and 1 version)
>>> fresh(history, Register(), seconds=1.0).verdict, fresh(history, Register(), versions=0).verdict
(Verdict.HOLDS, Verdict.BROKEN)
"""

from bisect import bisect_left, bisect_right
from collections.abc import Hashable, Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate

from ds101.checks.budget import check_bound
from ds101.checks.disputed_times import confirms_verdict
from ds101.checks.linearizability.explanation import bars_before_violation, format_operation
from ds101.checks.linearizability.impossible_reads import find_impossible_read
from ds101.checks.linearizability.operations import by_key, items_of, operations_of
from ds101.checks.model import Model
from ds101.checks.result import CheckResult, broken, check, holds, inconclusive, nothing_checked
from ds101.checks.weak_consistency.reads_from import (
    INITIAL,
    Accesses,
    Ambiguous,
    ThinAirRead,
    accesses_of,
    qualified_pass,
)
from ds101.draw.picture import Picture
from ds101.draw.timeline import clock, clocks, timeline
from ds101.errors import Inconclusive
from ds101.history import Operation
from ds101.text import counted
from ds101.units import Seconds


@dataclass(frozen=True, slots=True)
class Lag:
    """A lower bound on the staleness of one read, derived from the times of the operations.

    Attributes:
        read: The read.
        source: The write that it observed, or None for the initial value.
        seconds: The time from the end of `overwritten_by` to the start of the read.
        versions: The number of writes to the key that began after `source` ended, and ended before the read began.
        overwritten_by: The first of those writes to end, if there are any.
    """

    read: Operation
    source: Operation | None
    seconds: Seconds = 0.0
    versions: int = 0
    overwritten_by: Operation | None = None


@dataclass(frozen=True)
class Staleness:
    """The lags of all reads in a history, in order of invocation."""

    lags: tuple[Lag, ...]

    @property
    def stale(self) -> tuple[Lag, ...]:
        """The lags of the stale reads."""
        return tuple(lag for lag in self.lags if lag.versions)

    @property
    def share(self) -> float:
        """The fraction of the reads that were stale, from 0.0 to 1.0."""
        return len(self.stale) / len(self.lags) if self.lags else 0.0

    @property
    def seconds(self) -> Seconds:
        """The largest lag in seconds."""
        return max((lag.seconds for lag in self.lags), default=0.0)

    @property
    def versions(self) -> int:
        """The largest lag in versions."""
        return max((lag.versions for lag in self.lags), default=0)

    def __repr__(self) -> str:
        were = "was" if len(self.stale) == 1 else "were"
        worst = f", by up to {clock(self.seconds)} s and {counted(self.versions, 'version')}" if self.stale else ""
        return f"Staleness({len(self.stale):,} of {counted(len(self.lags), 'read')} {were} stale{worst})"


def staleness(history: Iterable[Operation], model: Model) -> Staleness:
    """Compute a lower bound on the staleness of each read.

    Staleness in time is defined as in Δ-atomicity (Golab, Li and Shah 2011, "Analyzing consistency properties for fun
    and profit"), but for each read separately.

    Args:
        history: The operations. Every write must have a unique value.
        model: A `Register` or a `Map`.

    Returns:
        The lag of every completed read.

    Raises:
        Inconclusive: If a read returned a value that was written twice or never.
        Mistake: If an operation is neither a read nor a write.
    """
    return Staleness(tuple(_lags(_matched(history, model))))


def _matched(history: Iterable[Operation], model: Model) -> Accesses:
    try:
        return accesses_of(history, model)
    except Ambiguous as error:
        raise Inconclusive(str(error)) from None
    except ThinAirRead as error:
        raise Inconclusive(f"{error.operation!r} observed a value that was never written.") from None


@check(
    hint="What would a replica need to know in order to reject reads while it is too far behind?",
    denial="Bounded staleness is violated: a read returned a value that had been overwritten too long ago.",
)
@confirms_verdict
def fresh(
    history: Iterable[Operation], model: Model, *, seconds: Seconds = float("inf"), versions: float = float("inf")
) -> CheckResult:
    """No read returns a value that is staler than the given bounds.

    Args:
        history: The operations. Every write must have a unique value.
        model: A `Register` or a `Map`.
        seconds: The maximum staleness in seconds.
        versions: The maximum staleness in versions.

    Returns:
        The result, with a `Staleness` as its evidence. It is broken only if a read certainly exceeded a bound, or
        returned a value that had not been written, in which case the evidence is that read. It is inconclusive if a
        read returned a value that was written twice, if no read completed, or if there is no bound.

    Raises:
        Mistake: If an operation is neither a read nor a write.
    """
    check_bound("seconds", seconds)
    check_bound("versions", versions)
    operations = operations_of(history)
    if read := find_impossible_read(operations, by_key(items_of(operations, model), model), model, real_time=True):
        return replace(broken(read.explanation, evidence=read.item.operation), hint=read.hint)
    try:
        accesses = _matched(operations, model)
    except Inconclusive as reason:
        return inconclusive(str(reason))
    measured = Staleness(tuple(_lags(accesses)))
    if not measured.lags:
        return replace(nothing_checked("no read returned a result"), evidence=measured)
    if seconds == versions == float("inf"):
        return replace(nothing_checked("there is no bound. Pass seconds, versions or both"), evidence=measured)
    if seconds == 0:
        versions = 0  # In a simulation, a read can follow a write without any time passing.
    too_stale = [lag for lag in measured.lags if lag.seconds > seconds or lag.versions > versions]
    if not too_stale:
        return qualified_pass(holds(repr(measured)[10:-1], measured), accesses, operations, model)
    worst = max(too_stale, key=lambda lag: (lag.seconds, lag.versions))
    source = "the initial value" if worst.source is None else format_operation(worst.source, model)
    age = clocks(worst.seconds, seconds)[0] if worst.seconds > seconds else clock(worst.seconds)
    return broken(
        f"{format_operation(worst.read, model)} observed {source}, which was {age} s and "
        f"{counted(worst.versions, 'version')} behind.",
        evidence=measured,
        draw=lambda in_page: _picture(worst, model, in_page),
        about=[worst.read, worst.overwritten_by],
    )


def _picture(lag: Lag, model: Model, in_page: bool) -> Picture:
    writes = [write for write in (lag.source, lag.overwritten_by) if write is not None]
    return timeline(bars_before_violation([*writes, lag.read], model), title="A stale read", in_page=in_page)


def _lags(accesses: Accesses) -> Iterable[Lag]:
    keys = {key: _Writes(accesses, key) for key in dict.fromkeys(accesses.key)}
    for index in sorted(accesses.reads):
        item, source = accesses.items[index], accesses.source[index]
        after = float("-inf") if source == INITIAL else accesses.items[source].ended
        newer, first = keys[accesses.key[index]].between(after, item.began)
        origin = None if source == INITIAL else accesses.items[source].operation
        if first is None:
            yield Lag(item.operation, origin)
        else:
            overwriter = accesses.items[first].operation
            seconds = item.operation.began - (overwriter.ended or 0.0)
            yield Lag(item.operation, origin, seconds, newer, overwriter)


class _Writes:
    """The completed writes to one key, in order of invocation."""

    def __init__(self, accesses: Accesses, key: Hashable) -> None:
        items = accesses.items
        self._items = items
        self._indices = [i for i in sorted(accesses.writes) if accesses.key[i] == key and items[i].completed]
        self._began = [items[i].began for i in self._indices]
        self._earliest_end: Sequence[float] = list(
            accumulate((items[i].ended for i in reversed(self._indices)), min, initial=float("inf"))
        )[::-1]

    def between(self, after: Seconds, before: Seconds) -> tuple[int, int | None]:
        """Count the writes that began after `after` and ended before `before`, and find the first of them to end."""
        start = bisect_right(self._began, after)
        if self._earliest_end[start] >= before:
            return 0, None
        inside = self._indices[start : bisect_left(self._began, before)]
        ended = [index for index in inside if self._items[index].ended < before]
        return len(ended), min(ended, key=lambda index: (self._items[index].ended, index))
