"""The candidate positions for a label, each with a cost."""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

from ds101.draw.arrows import Arrow
from ds101.draw.collision import SlantedBox
from ds101.draw.notes import SIZE

MAX_SLOPE = 0.42  # A label is rotated along its arrow up to this slope. On a steeper arrow it is horizontal.
HALF_HEIGHT = SIZE * 0.56  # Half the height of a label.
PADDING = 3.0  # Pixels of free space on each side of a label.
ABOVE, BELOW = -9.0, 10.0  # Pixels from the arrow to the center of the text.
LANE_PADDING, HEAD_PADDING = 8.0, 14.0  # Pixels between a label and a lane, without and with an arrowhead between them.
MIN_SHIFT = 8.0  # A label with less room than this to move sideways stays centered.
LOOP_OFFSET = 32.0  # Pixels from a lane to the label of a loop, which must clear the curve.

# Each of these is below the costs of covering a shape, in `label_placement`.
BELOW_COST = 6.0
TOWARD_END_COST, AWAY_FROM_END_COST = 2.0, 5.0  # For moving off center, relative to the arrow's preferred end.
DISTANCE_COST = 7.0  # For each lane between the label and the nearer end of its arrow.
OTHER_END_COST = 4.0  # For being nearer to the end that is not preferred.


@dataclass(slots=True)
class Candidate:
    """A position for the center of a label, and its cost before overlaps are considered."""

    cost: float
    x: float
    y: float
    slope: float

    def box(self, width: float) -> SlantedBox:
        """Return the box that a label of this width would cover."""
        half = width / 2 + PADDING
        return SlantedBox(self.x - half, self.x + half, self.y - self.slope * half, self.slope, HALF_HEIGHT)


def along(arrow: Arrow, width: float, lanes: Sequence[float]) -> list[Candidate]:
    """Return candidates for a message label: above or below its arrow, on top of a steep one, or beside a loop."""
    if arrow.loop:
        return [Candidate(0.0, arrow.x0 + LOOP_OFFSET + width / 2, (arrow.y0 + arrow.y1) / 2, 0.0)]
    slope = arrow.slope
    middles = _middles(arrow, width, lanes)
    if abs(slope) > MAX_SLOPE:
        return [Candidate(cost, x, arrow.y0 + slope * (x - arrow.x0), 0.0) for cost, x in middles]
    candidates = []
    for cost, x in middles:
        y = arrow.y0 + slope * (x - arrow.x0)
        candidates += [
            Candidate(cost, x, y + ABOVE, slope),
            Candidate(cost + BELOW_COST, x, y + BELOW, slope),
        ]
    candidates.sort(key=lambda candidate: candidate.cost)
    return candidates


def _middles(arrow: Arrow, width: float, lanes: Sequence[float]) -> list[tuple[float, float]]:
    """Return (cost, x) pairs that lie between lanes, favoring the end that fewer other arrows share.

    That end is the head if several arrows leave the same step, and the tail otherwise.
    """
    direction = 1 if arrow.x1 > arrow.x0 else -1
    low, high = (arrow.x0, arrow.x1) if direction == 1 else (arrow.x1, arrow.x0)
    spans = list(pairwise([low, *(x for x in lanes if low < x < high), high]))[::direction]  # From tail to head.
    has_free_end = arrow.starts == "open" or arrow.ends != "head"
    if len(spans) == 1 and has_free_end and high - low < width + 2 * LANE_PADDING:
        # The label does not fit, so it starts at the lane and extends past the free end.
        if arrow.starts == "open":
            lane, outward, padding = arrow.x1, -direction, HEAD_PADDING
        else:
            lane, outward, padding = arrow.x0, direction, LANE_PADDING
        at_lane = lane + outward * (width / 2 + padding)
        return [(0.0, at_lane), (DISTANCE_COST, at_lane + outward * (high - low) / 3)]
    tail = arrow.message_path.tail
    near_head = tail is not None and len(tail.departures) > 1
    preferred = direction if near_head else -direction
    positions = []
    for number, (left, right) in enumerate(spans):
        to_preferred_end = len(spans) - 1 - number if near_head else number
        to_nearer_end = min(to_preferred_end, len(spans) - 1 - to_preferred_end)
        cost = DISTANCE_COST * to_nearer_end + (OTHER_END_COST if to_nearer_end < to_preferred_end else 0.0)
        middle, slack = (left + right) / 2, (right - left - width) / 2 - LANE_PADDING
        positions.append((cost, middle))
        if slack > MIN_SHIFT:
            positions += [
                (cost + TOWARD_END_COST, middle + preferred * slack),
                (cost + AWAY_FROM_END_COST, middle - preferred * slack),
            ]
    return positions


def at_free_end(arrow: Arrow, width: float) -> list[Candidate]:
    """Return candidates for a note at the free end of an arrow: beyond it, below it or above it."""
    at_tail = arrow.starts == "open"
    x, y = (arrow.x0, arrow.y0) if at_tail else (arrow.x1, arrow.y1)
    direction = (1 if arrow.x1 >= arrow.x0 else -1) * (-1 if at_tail else 1)
    return [
        Candidate(0.0, x + direction * (9 + width / 2), y, 0.0),
        Candidate(8.0, x, y + 14, 0.0),
        Candidate(9.0, x - direction * width / 3, y + 14, 0.0),
        Candidate(10.0, x + direction * width / 3, y + 14, 0.0),
        Candidate(12.0, x, y - 13, 0.0),
        Candidate(20.0, x, y + 24, 0.0),
    ]
