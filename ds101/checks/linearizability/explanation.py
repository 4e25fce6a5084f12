"""The explanation of a history that has no valid order: a headline, a list of steps, and a timeline."""

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import accumulate, chain, islice, pairwise

from ds101.checks.fields import format_key, key_prefix
from ds101.checks.linearizability.first_violation import FirstViolation, find_first_violation, violation_at
from ds101.checks.linearizability.impossible_reads import ImpossibleRead
from ds101.checks.linearizability.operations import Item
from ds101.checks.linearizability.search import Search
from ds101.checks.model import Model
from ds101.checks.result import CheckResult, broken
from ds101.checks.ties import break_ties
from ds101.draw.picture import Picture
from ds101.draw.row import PREFORMATTED, Row
from ds101.draw.timeline import Bar, clocks, timeline
from ds101.history import Operation
from ds101.text import truncate
from ds101.verdict import Verdict

MAX_PRECEDING = 5  # The number of placed operations to show before the violation.
MAX_CONCURRENT = 4  # The number of unplaced operations to show that were concurrent with it.
QUICK_STEPS = 2_000  # A history that the search refutes within these limits is worth a bisection.
QUICK_BYTES = 64_000_000
LEGEND = {
    "ok": "completed",
    "bad": "violation",
    "refused": "refused",
    "open": "outcome unknown",
    "faint": "concurrent with the violation",
}


def explain_no_order(search: Search, model: Model, key: Hashable, *, real_time: bool = True) -> CheckResult:
    """Return the result for a search that found no valid order. Its evidence is a `FirstViolation`."""
    violation = find_first_violation(search.items, model, key, real_time=real_time)
    return _explain(violation, search.items, model, real_time=real_time)


def explain_impossible_read(read: ImpossibleRead, search: Search, model: Model, *, real_time: bool) -> CheckResult:
    """Return the result for a read of a value that cannot have existed. Its evidence is a `FirstViolation`."""
    if real_time and search.run(QUICK_STEPS, QUICK_BYTES) is Verdict.BROKEN:
        violation = find_first_violation(search.items, model, read.key, real_time=True)  # It may be an earlier one.
    else:
        violation = violation_at(read.item, search.items, model, read.key, real_time=real_time)
    result = _explain(violation, search.items, model, real_time=real_time, cause=read.explanation)
    # A refusal that returns after the read becomes the first violation, although the read is what exposes it.
    is_earlier = _item_of(violation, search.items).ended < read.item.ended
    return result if is_earlier else replace(result, hint=read.hint)


def _item_of(violation: FirstViolation, items: Sequence[Item]) -> Item:
    return next(item for item in items if item.operation is violation.operation)


def _explain(
    violation: FirstViolation, items: Sequence[Item], model: Model, *, real_time: bool, cause: str = ""
) -> CheckResult:
    shown = _positions_to_show(violation)
    concurrent = _concurrent_operations(items, violation, shown) if real_time else []
    return broken(
        _headline(violation, model, cause, real_time=real_time),
        _steps(violation, model, shown),
        violation,
        lambda in_page: _picture(violation, model, shown, concurrent, real_time=real_time, in_page=in_page),
        about=[violation.operation, _blocker(violation)],
    )


def _blocker(violation: FirstViolation) -> Operation | None:
    """Return the operation that the violating one would have to precede, if there is one."""
    if violation.fits_before is None or violation.fits_before == len(violation.order):
        return None
    return violation.order[violation.fits_before]


def _positions_to_show(violation: FirstViolation) -> list[int]:
    """Return the last few positions in the order, and the two between which the violating operation would fit.

    The write that each of them has seen is included too, because a correct read would look wrong without it.
    """
    count = len(violation.order)
    positions = set(range(max(0, count - MAX_PRECEDING), count))
    if violation.fits_before is not None:
        neighbors = (violation.fits_before - 1, violation.fits_before)
        positions |= {position for position in neighbors if 0 <= position < count}
    changes = [position for position, (old, new) in enumerate(pairwise(violation.states)) if old != new]
    causes = {max((change for change in changes if change <= position), default=position) for position in positions}
    return sorted(positions | causes)


def _headline(violation: FirstViolation, model: Model, cause: str, *, real_time: bool) -> str:
    prefix = key_prefix(violation.key) + (f"{cause} " if cause else "")
    caveat = "" if violation.exact else "The first violation is at or before this point: "
    operation = format_operation(violation.operation, model, _blocker(violation))
    reason = _reason(violation, model, real_time=real_time)
    return f"{prefix}{caveat}{operation} cannot be placed in any valid order. {reason}"


def _reason(violation: FirstViolation, model: Model, *, real_time: bool) -> str:
    if not violation.order:
        return f"Initially, {model.describe(violation.states[0])}."
    state = model.describe(violation.states[-1])
    if violation.fits_before is None:
        return f"After the preceding operations, {state}, and no earlier state allows this reply either."
    blocker = _blocker(violation)
    if blocker is None:
        return f"After the preceding operations, {state}. Placing it there leaves another operation with no position."
    earlier, later = break_ties([blocker, violation.operation])
    had_ended = earlier.outcome == "ok" and earlier.ended is not None and earlier.ended < later.began
    detail = ", which ended before it began" if had_ended and real_time else ""
    return (
        f"It would have to come before {format_operation(blocker, model, violation.operation)}{detail}. "
        f"After the preceding operations, {state}."
    )


def format_operation(operation: Operation, model: Model, compared_with: Operation | None = None) -> str:
    """Format an operation with its client, and with its time interval if it has one."""
    label = f"{operation.client}'s {model.label(operation)}"
    return f"{label} ({format_interval(operation, compared_with)})" if operation.timed else label


def format_interval(operation: Operation, compared_with: Operation | None = None) -> str:
    """Format an operation's time interval in seconds, or return an empty string if its history has no times."""
    if not operation.timed:
        return ""
    own = _times_of(operation)
    began, *others = clocks(*own, *(_times_of(compared_with) if compared_with else ()))
    return f"from {began} s" if len(own) == 1 else f"{began}–{others[0]} s"


def _times_of(operation: Operation) -> list[float]:
    """Return the time at which an operation began, and the time at which it completed if it did."""
    if operation.outcome != "ok" or operation.ended is None:
        return [operation.began]
    return [operation.began, operation.ended]


def _steps(violation: FirstViolation, model: Model, shown: Sequence[int]) -> list[str]:
    rows: list[tuple[str, str, str, str, str]] = []
    culprit, blocker = violation.operation, _blocker(violation)
    previous = -1
    for position in shown:
        if position > previous + 1:
            rows.append(("…", "", f"{position - previous - 1:,} more", "", ""))
        operation = violation.order[position]
        state = model.describe(violation.states[position + 1])
        interval = format_interval(operation, culprit if operation is blocker else None)
        rows.append((f"{position + 1:,}", operation.client, model.label(operation), interval, state))
        previous = position
    rows.append(("✗", culprit.client, model.label(culprit), format_interval(culprit, blocker), "cannot be placed"))
    return columns(rows)


def columns(rows: Sequence[tuple[str, str, str, str, str]]) -> list[str]:
    """Format rows as lines with aligned columns, the first of which is a number or a symbol."""
    widths = [max((len(row[column]) for row in rows), default=0) for column in range(4)]
    lines = (
        f"{row[0]:>{widths[0]}}  {row[1]:{widths[1]}}  {row[2]:{widths[2]}}  {row[3]:{widths[3]}}  {row[4]}".rstrip()
        for row in rows
    )
    return [Row(line, kind=PREFORMATTED) for line in lines]


def _picture(
    violation: FirstViolation,
    model: Model,
    shown: Sequence[int],
    concurrent: Sequence[Operation],
    *,
    real_time: bool,
    in_page: bool,
) -> Picture:
    culprit, *others = break_ties([violation.operation, *violation.order, *concurrent], between_clients=True)
    order = others[: len(violation.order)]
    concurrent = others[len(order) :]
    points = linearization_points(order) if real_time else [None] * len(order)
    bars = [bar_of(order[index], model, number=index + 1, moment=points[index]) for index in shown]
    bars.append(bar_of(culprit, model, look="bad"))
    bars += [bar_of(other, model, look="faint" if other.outcome == "ok" else "") for other in concurrent]
    bars.sort(key=lambda bar: (bar.began, bar.number or 0))
    on_key = f" on key {format_key(violation.key)}" if violation.key is not None else ""
    omitted = len(violation.order) - len(shown)
    note = f" ({omitted:,} not shown)" if omitted else ""
    return timeline(bars, title=f"No valid order of the operations{on_key}{note}", in_page=in_page)


def bar_of(
    operation: Operation, model: Model, look: str = "", number: int | None = None, moment: float | None = None
) -> Bar:
    """Convert an operation to a bar of a timeline."""
    has_ended = operation.outcome in ("ok", "fail")
    look = look or {"ok": "ok", "fail": "refused"}.get(operation.outcome, "open")
    return Bar(
        operation.client,
        operation.began,
        operation.ended if has_ended else None,
        model.label(operation),
        look,
        number,
        moment,
        truncate(repr(operation), 300),
        LEGEND[look],
    )


def bars_before_violation(operations: Sequence[Operation], model: Model) -> list[Bar]:
    """Return a numbered bar for each operation but the last, whose bar is marked as invalid."""
    *earlier, culprit = break_ties(operations, between_clients=True)
    bars = [bar_of(operation, model, number=number) for number, operation in enumerate(earlier, start=1)]
    return [*bars, bar_of(culprit, model, look="bad")]


def witness_picture(orders: Iterable[Sequence[Operation]], model: Model, *, in_page: bool) -> Picture:
    """Draw the valid orders of all keys on one timeline, numbering the operations by linearization point."""
    orders = list(orders)
    operations = iter(break_ties(chain.from_iterable(orders), between_clients=True))
    orders = [list(islice(operations, len(order))) for order in orders]
    placed = [pair for order in orders for pair in zip(linearization_points(order), order, strict=True)]
    placed.sort(key=lambda pair: pair[0])
    bars = [
        bar_of(operation, model, number=number, moment=moment)
        for number, (moment, operation) in enumerate(placed, start=1)
    ]
    return timeline(sorted(bars, key=lambda bar: bar.began), title="A valid order", in_page=in_page)


def order_lines(orders: Mapping[Hashable, Sequence[Operation]], model: Model) -> Iterator[str]:
    """Yield a heading for each key's valid order, followed by a numbered line for each operation."""
    for key, order in orders.items():
        yield f"A valid order{'' if key is None else f' for {format_key(key)}'}:"
        yield from columns(
            [
                (f"{number:,}", operation.client, model.label(operation), format_interval(operation), "")
                for number, operation in enumerate(order, start=1)
            ]
        )


def linearization_points(order: Sequence[Operation]) -> list[float]:
    """Choose a time for each operation to take effect, midway between the earliest and latest that the order allows."""
    earliest = list(accumulate((operation.began for operation in order), max))
    ends = [
        operation.ended if operation.outcome == "ok" and operation.ended is not None else None for operation in order
    ]
    last = max([*earliest, *(end for end in ends if end is not None)], default=0.0)
    latest = list(accumulate((last if end is None else end for end in reversed(ends)), min))[::-1]
    return [(early + late) / 2 for early, late in zip(earliest, latest, strict=True)]


def _concurrent_operations(items: Sequence[Item], violation: FirstViolation, shown: Sequence[int]) -> list[Operation]:
    """Return a few operations that overlap the violating one and are not in the order."""
    culprit, placed = violation.operation, {id(operation) for operation in violation.order}
    since = min([violation.order[position].began for position in shown], default=culprit.began)
    interval = _item_of(violation, items)
    concurrent = []
    for item in items:
        operation = item.operation
        overlaps = item.began <= interval.ended and item.ended >= interval.began
        if operation is not culprit and id(operation) not in placed and overlaps and operation.began >= since:
            concurrent.append(operation)
    return concurrent[:MAX_CONCURRENT]
