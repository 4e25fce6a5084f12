"""The grouping of a sketch's moments into rows, and the space that those take."""

from collections.abc import Collection, Sequence

from ds101.draw.sketch_moments import Moment
from ds101.event_pairs import fault_intervals

NOTE_SIZE = 0.65  # The height of a row without an arrow.
LINE_SIZE = 0.35  # The height of a label's second line.
LONG_LABEL = 70  # A label of more characters probably takes two lines.

Row = list[Moment]


def rows_of(chosen: Collection[Moment], wrong: Moment | None) -> list[Row]:
    """Put moments in order. A call takes one line, unless its request is drawn."""
    drawn = {moment.cause for moment in chosen if moment.is_message}
    rows: list[Row] = []
    for moment in sorted(set(chosen), key=lambda moment: moment.rank):
        if moment.kind == "invoke" and moment in drawn:
            continue
        if row := _row_for(moment, rows, wrong):
            row.append(moment)
        else:
            rows.append([moment])
    return rows


def _row_for(moment: Moment, rows: Sequence[Row], wrong: Moment | None) -> Row | None:
    """Find a row that a moment can share without reordering its node's events."""
    for row in reversed(rows):
        can_share = _is_same_broadcast(moment, row) or (row is rows[-1] and _continues(moment, row))
        if can_share and wrong not in (moment, *row):  # A shared label would put the cross on other messages too.
            return row
        if not row[0].is_message or lanes_of([row]).intersection(moment.lanes[-1:]):
            break
    return None


def _is_alike(moment: Moment, other: Moment) -> bool:
    first, second = ((each.kind, each.text, each.event.detail, each.staleness) for each in (moment, other))
    return first == second


def _repeats_on_other_lanes(moment: Moment, row: Row) -> bool:
    return all(_is_alike(moment, other) and moment.lanes and other.lanes not in ((), moment.lanes) for other in row)


def _is_same_broadcast(moment: Moment, row: Row) -> bool:
    has_same_source = row[0].cause is moment.cause and row[0].lanes[:1] == moment.lanes[:1]
    return moment.is_message and has_same_source and _repeats_on_other_lanes(moment, row)


def _continues(moment: Moment, row: Row) -> bool:
    """Return whether a moment ends the row's fault, repeats its call, or is the same thing at another node."""
    first = row[0]
    if len(row) == 1 and any(fault.end for fault in fault_intervals([first.event, moment.event])):
        return True
    if moment.kind == "invoke":
        return _is_alike(moment, first) and bool(moment.callee) and moment.callee == first.callee
    return _repeats_on_other_lanes(moment, row) and all(other.lanes[1:] == moment.lanes[1:] for other in row)


def size_of(rows: Sequence[Row]) -> float:
    """Estimate the height of some rows, in arrows."""
    long_labels = sum(len(row[0].text) > LONG_LABEL for row in rows)
    extra_lines = long_labels + sum(bool(row[0].staleness) for row in rows)
    return sum(1 if row[0].is_message else NOTE_SIZE for row in rows) + LINE_SIZE * extra_lines


def lanes_of(rows: Sequence[Row]) -> set[str]:
    """Return the nodes and clients that need a lane."""
    return {lane for row in rows for moment in row if moment.kind != "invoke" for lane in moment.lanes}
