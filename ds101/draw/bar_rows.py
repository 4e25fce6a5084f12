"""The rows of a timeline. Only bars that overlap in time get separate rows, because rows suggest concurrency."""

from collections.abc import Iterable, Sequence
from math import inf

from ds101.draw.timescale import Interval

ROUNDING = 1e-9  # An overlap of this many seconds is a rounding error.
LABEL_GAP = 4  # The minimum distance between two labels, in pixels.


def rows_of[AnyInterval: Interval](bars: Iterable[AnyInterval]) -> list[list[AnyInterval]]:
    """Pack bars into as few rows as possible, each in order of time."""
    rows: list[list[AnyInterval]] = []
    for bar in sorted(bars, key=lambda bar: (bar.began, _end(bar))):
        for row in rows:
            if _end(row[-1]) <= bar.began + ROUNDING:
                row.append(bar)
                break
        else:
            rows.append([bar])
    return rows


def label_levels(extents: Sequence[tuple[float, float]]) -> list[int]:
    """Return how many lines to raise each label of a row so that none touch, given their left and right edges.

    The labels are placed from right to left. A label that is too long thus rises above its successor, and the line
    that joins it to its bar passes in front of the successor's first letter instead of through its text.
    """
    levels = [0] * len(extents)
    free_until: list[float] = []  # For each level, the left edge of its leftmost label.
    for index, (left, right) in reversed(list(enumerate(extents))):
        if left == right:
            continue
        free = (level for level, edge in enumerate(free_until) if right + LABEL_GAP <= edge)
        level = levels[index] = next(free, len(free_until))
        free_until[level : level + 1] = [left]
    return levels


def _end(bar: Interval) -> float:
    return inf if bar.ended is None else bar.ended
