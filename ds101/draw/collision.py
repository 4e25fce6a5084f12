"""Collision detection for labels, using a grid of the shapes that have already been drawn."""

from dataclasses import dataclass

BUCKET = 32.0  # Height of a bucket in pixels. Only boxes that share a bucket are compared.


@dataclass(slots=True)
class SlantedBox:
    """A thick line segment that runs from (x0, y0) to x1 and extends `half` pixels above and below.

    It represents both arrows and the labels that are rotated along them.
    """

    x0: float
    x1: float
    y0: float
    slope: float
    half: float

    def meets(self, other: SlantedBox) -> bool:
        """Return whether the two boxes overlap."""
        # The vertical distance between two lines is linear in x, so it is enough to test both ends of the shared range.
        low, high = max(self.x0, other.x0), min(self.x1, other.x1)
        if low >= high:
            return False
        left_gap = self.y0 + self.slope * (low - self.x0) - other.y0 - other.slope * (low - other.x0)
        right_gap = left_gap + (self.slope - other.slope) * (high - low)
        return (
            not min(left_gap, right_gap) >= self.half + other.half
            and not max(left_gap, right_gap) <= -self.half - other.half
        )


class CollisionGrid:
    """Boxes, each with the cost of covering it."""

    def __init__(self) -> None:
        # Each entry is (x0, x1, y0, slope, half, cost, first bucket).
        self._buckets: dict[int, list[tuple[float, float, float, float, float, float, int]]] = {}

    def add(self, box: SlantedBox, cost: float) -> None:
        """Record a box that has been drawn, with the cost of covering it."""
        first, last = _buckets(box)
        entry = (box.x0, box.x1, box.y0, box.slope, box.half, cost, first)
        for bucket in range(first, last + 1):
            self._buckets.setdefault(bucket, []).append(entry)

    def overlap_cost(self, box: SlantedBox, limit: float) -> float:
        """Return the total cost of the boxes that `box` would cover, stopping early once it reaches `limit`.

        This runs thousands of times per diagram, so `SlantedBox.meets` is inlined here.
        """
        x0, x1, y0, slope, half = box.x0, box.x1, box.y0, box.slope, box.half
        first, last = _buckets(box)
        total = 0.0
        for bucket in range(first, last + 1):
            for ox0, ox1, oy0, oslope, ohalf, cost, ofirst in self._buckets.get(bucket, ()):
                low = x0 if x0 > ox0 else ox0
                high = x1 if x1 < ox1 else ox1
                if low >= high or bucket != (first if first > ofirst else ofirst):  # Count each pair only once.
                    continue
                min_gap = half + ohalf
                left_gap = y0 + slope * (low - x0) - oy0 - oslope * (low - ox0)
                right_gap = left_gap + (slope - oslope) * (high - low)
                if (left_gap >= min_gap and right_gap >= min_gap) or (left_gap <= -min_gap and right_gap <= -min_gap):
                    continue
                total += cost
                if total >= limit:
                    return total
        return total


def _buckets(box: SlantedBox) -> tuple[int, int]:
    left_y, right_y = box.y0, box.y0 + box.slope * (box.x1 - box.x0)
    low, high = (left_y, right_y) if left_y < right_y else (right_y, left_y)
    return int((low - box.half) // BUCKET), int((high + box.half) // BUCKET)
