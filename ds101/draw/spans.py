"""The intervals in a diagram: crashes, pauses, partitions, and calls that are waiting for a reply."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ds101.draw.arrows import Wall
from ds101.draw.build_diagram import OUTCOMES
from ds101.draw.diagram import Step
from ds101.draw.layout import Layout
from ds101.draw.notes import format_sides
from ds101.draw.selection import Gap
from ds101.event import Event
from ds101.event_pairs import fault_intervals

ORDINARY_KINDS = frozenset({"send", "deliver", "set", "fire", "change"})  # These neither begin nor end a span.
CHANGES = {"crash": "down", "restart": "up", "start": "up", "pause": "paused", "resume": "up"}
WALL = 26.0  # The width of a partition's band in pixels.


@dataclass(frozen=True, slots=True)
class Stretch:
    """A section of a lane during which its node is "up", "paused" or "down"."""

    lane: str
    top: float
    bottom: float
    state: str


@dataclass(frozen=True, slots=True)
class Call:
    """A client operation from invocation to completion. Overlapping operations get different columns."""

    lane: str
    top: float
    bottom: float
    column: int
    outcome: str  # "ok", "fail" or "info", or empty if the diagram ends first.
    detail: str


@dataclass(slots=True)
class Spans:
    """All the intervals of a diagram, in pixels."""

    stretches: list[Stretch] = field(default_factory=list)
    walls: list[Wall] = field(default_factory=list)
    calls: list[Call] = field(default_factory=list)


def spans_of(layout: Layout, before: Sequence[Step], walls: Mapping[str, Sequence[str]]) -> Spans:
    """Find the intervals in a layout.

    Args:
        layout: The positions of the lanes and steps.
        before: The steps that came before the diagram begins.
        walls: The lanes that have a wall on their left, by the ID of the event that began the partition.
    """
    tracker = _SpanTracker(layout, walls)
    for step in before:
        tracker.add(step, layout.top)
    for y, step in _in_order(layout):
        tracker.add(step, y)
    return tracker.finish()


def _in_order(layout: Layout) -> Iterator[tuple[float, Step]]:
    for row in layout.rows:
        if isinstance(row.full_width, Gap):
            for step in row.full_width.steps:
                yield row.y, step
        elif isinstance(row.full_width, Step):
            yield row.y, row.full_width
        for step in row.steps:
            yield layout.places[step.index].y, step


class _SpanTracker:
    def __init__(self, layout: Layout, walls: Mapping[str, Sequence[str]]) -> None:
        self.layout = layout
        self._walls = walls
        self.spans = Spans()
        self._since = dict.fromkeys(layout.lanes, layout.top)
        self._state = dict.fromkeys(layout.lanes, "up")
        self._partition_events: list[Event] = []
        self._heights: dict[str, float] = {}  # The y coordinate of each of those events, by its ID.
        self._open: dict[str, tuple[Event, float, int]] = {}  # Pending calls, by the ID of the invocation.

    def add(self, step: Step, y: float) -> None:
        for event in step.events:
            if event.kind in ORDINARY_KINDS:
                continue
            if event.kind in CHANGES and event.node in self._state:
                self._change(event.node, CHANGES[event.kind], y)
            elif event.kind in ("partition", "heal"):
                self._partition_events.append(event)
                self._heights[event.id] = y
            elif event.kind == "invoke" and event.node in self._state:
                taken = {column for other, _, column in self._open.values() if other.node == event.node}
                column = next(number for number in range(len(taken) + 1) if number not in taken)
                self._open[event.id] = (event, y, column)
            elif event.kind in OUTCOMES and event.cause in self._open:
                self._complete(str(event.cause), event, y)

    def finish(self) -> Spans:
        for lane in self.layout.lanes:
            self._change(lane, "end", self.layout.bottom)
        self._add_walls()
        for invoked in list(self._open):
            self._complete(invoked, None, self.layout.bottom)
        return self.spans

    def _change(self, lane: str, state: str, y: float) -> None:
        if state == self._state[lane]:
            return
        if y > self._since[lane]:
            self.spans.stretches.append(Stretch(lane, self._since[lane], y, self._state[lane]))
        self._state[lane], self._since[lane] = state, y

    def _complete(self, invoked: str, event: Event | None, y: float) -> None:
        call, since, column = self._open.pop(invoked)
        detail = event.detail if event is not None else "no reply yet"
        self.spans.calls.append(Call(call.node, since, y, column, event.kind if event else "", detail))

    def _add_walls(self) -> None:
        partitions = fault_intervals(self._partition_events)
        # A wall moves aside for the walls that ended while it stood, so they are added in the order in which they end.
        positions = {event.id: position for position, event in enumerate(self._partition_events)}
        healed = [(partition.begin, partition.end) for partition in partitions if partition.end is not None]
        for begin, end in sorted(healed, key=lambda pair: positions[pair[1].id]):
            self._add_wall(begin, self._heights[end.id])
        for partition in partitions:
            if partition.end is None:
                self._add_wall(partition.begin, self.layout.bottom)

    def _add_wall(self, partition: Event, bottom: float) -> None:
        body = partition.body
        top = self._heights[partition.id]
        sides, one_way = format_sides(body), bool(body.get("one_way"))
        for lane in self._walls.get(partition.id, ()):
            x = self.layout.lanes[lane] - self.layout.gap / 2
            overlapping = [wall for wall in self.spans.walls if abs(wall.x - x) < WALL and wall.bottom > top]
            self.spans.walls.append(Wall(x + WALL * 0.6 * len(overlapping), top, bottom, sides, one_way))
