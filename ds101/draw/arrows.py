"""The geometry of message arrows: where each one starts and ends, and how its ends are drawn."""

from bisect import bisect_left
from collections.abc import Sequence
from dataclasses import dataclass, field

from ds101.draw.diagram import MessagePath, Step
from ds101.draw.layout import FAN, Layout, Place
from ds101.text import plain, truncate

STUB_HEIGHT = 20.0  # Vertical extent, in pixels, of an arrow that has only one end in the diagram.
CROSS_OFFSET = 0.34  # Distance from a lost message's cross to its destination, as a fraction of the gap between lanes.
CLEARANCE = 5.5  # Minimum distance, in pixels, between an arrow and the markers that it passes.
LANE_OFFSET = 9.0  # Distance, in pixels, between a lane and the open end of an arrow.


@dataclass(slots=True)
class Arrow:
    """A straight line from (x0, y0) to (x1, y1), or a loop if both ends are on the same lane."""

    message_path: MessagePath
    x0: float
    y0: float
    x1: float
    y1: float
    row: int  # The row in which the arrow ends.
    starts: str = "dot"  # "dot", "dashed" (reconstructed), "open" (its send isn't shown)
    ends: str = "head"  # "head", "cross" (dropped), "open" (its arrival isn't shown)
    more: list[MessagePath] = field(default_factory=list)  # Identical undelivered messages that share this arrow.

    @property
    def loop(self) -> bool:
        return self.message_path.src == self.message_path.dst

    @property
    def step(self) -> int | None:
        """The index of the step that an arrow with a free end is attached to."""
        step = self.message_path.head if self.starts == "open" else self.message_path.tail
        return step.index if step is not None else None

    @property
    def receivers(self) -> list[str]:
        """The receivers of all the messages that share this arrow."""
        return [plain(truncate(message_path.receiver, 20)) for message_path in (self.message_path, *self.more)]

    @property
    def slope(self) -> float:
        return (self.y1 - self.y0) / (self.x1 - self.x0) if self.x1 != self.x0 else 0.0

    def y_at(self, x: float) -> float:
        return self.y0 + self.slope * (x - self.x0)


@dataclass(slots=True)
class Wall:
    """The band that marks a partition between two neighboring lanes."""

    x: float
    top: float
    bottom: float
    sides: str
    one_way: bool = False


def build_arrows(message_paths: Sequence[MessagePath], layout: Layout, walls: Sequence[Wall]) -> list[Arrow]:
    """Return an arrow for each message with an end in the diagram, merging or fanning out those that coincide."""
    arrows: list[Arrow] = []
    ends: dict[tuple[float, ...], list[Arrow]] = {}
    for message_path in message_paths:
        arrow = _arrow(message_path, layout, walls)
        if arrow is None:
            continue
        if arrow.ends != "head" and not arrow.loop:
            coinciding = ends.setdefault((arrow.x0, arrow.y0, arrow.x1), [])
            identical = [other for other in coinciding if _is_same_message(other.message_path, message_path)]
            if identical:
                identical[0].more.append(message_path)
                continue
            arrow.y1 += FAN * len(coinciding)
            coinciding.append(arrow)
        arrows.append(arrow)
    return arrows


def _is_same_message(first: MessagePath, second: MessagePath) -> bool:
    return (first.type, first.body, first.lost) == (second.type, second.body, second.lost)


def _arrow(message_path: MessagePath, layout: Layout, walls: Sequence[Wall]) -> Arrow | None:
    tail, head = _place_of(message_path.tail, layout), _place_of(message_path.head, layout)
    starts = "dashed" if message_path.reconstructed else "dot"
    if tail is not None and head is not None:
        return Arrow(message_path, tail.x, tail.out, head.x, head.y, head.row, starts)
    if tail is not None:
        lost = message_path.lost is not None
        x = _cross_x(message_path, tail, layout, walls) if lost else _x_before_lane(message_path.dst, tail, layout)
        row = min(tail.row + 1, len(layout.rows) - 1)
        return Arrow(
            message_path, tail.x, tail.out, x, tail.out + STUB_HEIGHT, row, starts, "cross" if lost else "open"
        )
    if head is not None:
        return Arrow(
            message_path,
            _x_before_lane(message_path.src, head, layout),
            head.y - STUB_HEIGHT,
            head.x,
            head.y,
            head.row,
            "open",
        )
    return None


def _place_of(step: Step | None, layout: Layout) -> Place | None:
    return layout.places.get(step.index) if step is not None else None


def _x_before_lane(lane: str, place: Place, layout: Layout) -> float:
    """Return the x coordinate just short of a lane, as seen from `place`."""
    lane_x = layout.lanes.get(lane, place.x)
    if lane_x == place.x:
        return lane_x
    return lane_x - LANE_OFFSET if lane_x > place.x else lane_x + LANE_OFFSET


def _cross_x(message_path: MessagePath, place: Place, layout: Layout, walls: Sequence[Wall]) -> float:
    """Return the x coordinate of a lost message's cross.

    The cross is on the partition that stopped the message, just before a crashed receiver, or otherwise between the
    last two lanes.
    """
    end = layout.lanes.get(message_path.dst, place.x)
    if end == place.x:
        return end
    direction, cause = (1 if end > place.x else -1), message_path.lost or ""
    if "partition" in cause:
        low, high = sorted((place.x, end))
        between = [wall.x for wall in walls if low < wall.x < high and wall.top <= place.out <= wall.bottom]
        if between:
            return min(between, key=lambda x: abs(x - place.x))
    if "down" in cause or "crash" in cause:
        return end - direction * (LANE_OFFSET + 5)
    return end - direction * layout.gap * CROSS_OFFSET


def clearance_by_row(arrows: Sequence[Arrow], layout: Layout) -> dict[int, float]:
    """Find the arrows that cross the marker of an unrelated step, which would look like a send or a delivery.

    Returns:
        The number of pixels by which each affected row must move down so that its arrows pass below the markers.
    """
    markers: dict[float, list[float]] = {}
    for place in layout.places.values():
        markers.setdefault(place.x, []).append(place.y)
    heights = [(x, sorted(ys)) for x, ys in markers.items()]
    rows: dict[int, float] = {}
    for arrow in arrows:
        low, high = min(arrow.x0, arrow.x1) + LANE_OFFSET, max(arrow.x0, arrow.x1) - LANE_OFFSET
        for x, ys in heights:
            if low < x < high:
                y = arrow.y_at(x)
                nearest = bisect_left(ys, y - CLEARANCE)
                if nearest < len(ys) and ys[nearest] < y + CLEARANCE:
                    fraction = (x - arrow.x0) / (arrow.x1 - arrow.x0)
                    rows[arrow.row] = max(rows.get(arrow.row, 0.0), (ys[nearest] + CLEARANCE + 1 - y) / fraction)
    return rows
