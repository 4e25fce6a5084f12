"""The layout of a space-time diagram: one lane per node, and one row per moment, with time running downward.

Real events come in bursts of microseconds that are seconds apart, so the time axis preserves order but is not to scale.
Steps that happen at about the same time on different lanes share a row, and a long idle period adds a little space.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from statistics import median

from ds101.draw.diagram import DiagramModel, Step
from ds101.draw.notes import SIZE, Line, note_lines, note_width
from ds101.draw.repeats import Fold
from ds101.draw.selection import Gap, Item
from ds101.draw.text_format import text_width
from ds101.event import OUTCOMES
from ds101.text import plain

# Distances in pixels.
AXIS = 66.0  # The width of the time axis on the left.
PITCH, FULL_WIDTH_PITCH = 32.0, 28.0  # The distance from the previous row to a row of steps, or to a full-width row.
LINE = 14.0  # The distance between lines of text.
TITLE, HEAD = 28.0, 54.0  # The heights of the title and of the header with the lane names.
FIRST_ROW_LIFT = 8.0  # The first row is this much closer to the header than a pitch.
ROW_PADDING = 8.0  # Extra space below a full-width row or an arrow with a free end, which extend past the row.
TAIL = 24.0  # The length of the lanes below the last step.
FOOT, TALL_FOOT = 12.0, 40.0  # The space below the lanes, without and with the repeated lane names.
EDGE = 26.0  # The distance between the time axis and the first lane.
FOLD_EDGE = 44.0  # Replaces EDGE if the diagram has a fold, whose arrow needs room.
FAN = 18.0  # The distance between arrows that would otherwise end at the same point.
MARGIN, MAX_MARGIN = 200.0, 320.0  # The right margin for notes, which can grow if there are few lanes.
MIN_GAP, DEFAULT_GAP, MAX_GAP = 84.0, 215.0, 250.0  # The distance between lanes.
TALL_HEIGHT = 700.0  # A taller diagram repeats the lane names at the bottom.
NAME_SIZE = 13.0  # The font size of a lane's name, which must match the stylesheet.
TEXT_PADDING = 12.0  # The space on each side of a lane's name or a note.
LABEL_PADDING = 20.0  # The preferred space between the widest label and each of its lanes.
INSET = 8.0  # The distance between the area for text and the diagram's right edge.
LOOP_WIDTH = 150.0  # The room for a message that a node sends to itself, whose label is beside the loop.
AMPLE_WIDTH = 1000.0  # Notes are measured as if they had this much room, because the margin is not yet known.
ARROW_CLEARANCE = 10.0  # Notes are to the right of their lane, so they move down if an arrow arrives from that side.
IDLE_SPACE, IDLE_GROWTH = 6.0, 4.0  # The least space for an idle period, and the space for each tenfold increase.

SAME_ROW_SECONDS = 0.001  # Steps on different lanes may share a row if they are at most this far apart.
BROADCAST_SECONDS = 0.010  # The deliveries of one broadcast may share a row if they are at most this far apart.
IDLE_FACTOR = 8.0  # An interval counts as idle if it is this many times the median interval between rows.


@dataclass(slots=True)
class Place:
    """The position of a step. Messages arrive at `y` and leave at `out`, and its notes are written in between."""

    x: float
    y: float
    out: float
    row: int
    lines: list[Line]
    first_line: float = 0.0


@dataclass(slots=True)
class Row:
    """One moment, with either steps on different lanes or a single item that spans the full width."""

    at: float
    steps: list[Step] = field(default_factory=list)
    full_width: Item | None = None
    y: float = 0.0
    free_ends: int = 0  # The number of arrows with a free end on one side of the row's step.
    idle_seconds: float = 0.0  # The length in seconds of the idle period before the row, if there is one.
    extra_space: float = 0.0  # Extra pixels above the row, which make room for labels.

    @property
    def lanes(self) -> set[str]:
        return {step.lane for step in self.steps}


@dataclass(slots=True)
class Layout:
    """The positions of all lanes, rows and steps, in pixels. `settle` fills in the fields that have defaults."""

    lanes: dict[str, float]  # The x coordinate of each lane.
    gap: float
    width: float
    top: float  # The y coordinate at which the lanes begin.
    rows: list[Row]
    bottom: float = 0.0
    height: float = 0.0
    places: dict[int, Place] = field(default_factory=dict)  # By step index.

    @property
    def is_tall(self) -> bool:
        """True if the lane names at the top scroll out of view."""
        return self.bottom > TALL_HEIGHT


def lay_out(model: DiagramModel, items: Sequence[Item], width: float, labels: Sequence[str], heading: bool) -> Layout:
    """Position every item, spacing the lanes so that `labels` fit between them if the width allows."""
    left = AXIS + (FOLD_EDGE if any(isinstance(item, Fold) for item in items) else EDGE)
    margin = _right_margin(model, items, width - left - DEFAULT_GAP * (len(model.lanes) - 1))
    gap = _gap(len(model.lanes), width - left - margin, labels)
    lanes = {lane: round(left + gap * number, 1) for number, lane in enumerate(model.lanes)}
    last = max(lanes.values(), default=left)
    layout = Layout(lanes, gap, last + margin, (TITLE if heading else 0.0) + HEAD, rows_of(items))
    _mark_idle_periods(layout.rows)
    settle(layout)
    return layout


def _gap(lanes: int, room: float, labels: Sequence[str]) -> float:
    best = min(MAX_GAP, max([DEFAULT_GAP, *(text_width(label, SIZE) + 2 * LABEL_PADDING for label in labels)]))
    return round(max(MIN_GAP, min(best, room / max(1, lanes - 1))), 1)


def _right_margin(model: DiagramModel, items: Sequence[Item], free: float) -> float:
    """Return the margin needed for the notes of the last lane, using up to `free` spare pixels."""
    last = model.lanes[-1] if model.lanes else ""
    widest = 0.0
    for item in items:
        if isinstance(item, Step) and item.lane == last:
            widest = max([widest, *(note_width(line.full, line.style) for line in note_lines(item, AMPLE_WIDTH))])
            if any(message_path.src == message_path.dst for message_path in item.departures):
                widest = max(widest, LOOP_WIDTH)
    half_name = max((text_width(plain(lane), NAME_SIZE) / 2 + TEXT_PADDING for lane in model.lanes), default=0.0)
    needed = max(EDGE + INSET, half_name + 10)  # A name is centered on its lane. Unlike a note, it cannot wrap.
    available = max(MARGIN, min(free, MAX_MARGIN))
    return max(needed, min(widest + 4 * TEXT_PADDING, available))


def rows_of(items: Sequence[Item]) -> list[Row]:
    """Assign the items to rows, so that every effect is below its cause and no lane appears twice in a row."""
    rows: list[Row] = []
    row_of: dict[int, int] = {}
    shown = {item.index for item in items if isinstance(item, Step)}
    for item in items:
        if not isinstance(item, Step) or not item.lane:
            rows.append(Row(item.at, full_width=item))
            continue
        cause_rows = {row_of.get(message_path.tail.index) for message_path in item.arrivals if message_path.tail}
        has_cause_in_last_row = len(rows) - 1 in cause_rows
        free_ends = _free_ends(item, shown)
        if not rows or has_cause_in_last_row or not _can_join(item, rows[-1], free_ends):
            rows.append(Row(item.at, free_ends=free_ends))
        rows[-1].steps.append(item)
        row_of[item.index] = len(rows) - 1
    return rows


def _can_join(step: Step, row: Row, free_ends: int) -> bool:
    is_occupied = row.full_width is not None or step.lane in row.lanes
    if is_occupied or _follows_a_return(step, row):
        return False
    is_later = step.at - row.at > (BROADCAST_SECONDS if _are_one_broadcast(step, row) else SAME_ROW_SECONDS)
    return not (is_later or free_ends or row.free_ends)


def _follows_a_return(step: Step, row: Row) -> bool:
    """Return whether `step` begins a call after one in `row` has ended. In one row, they would look concurrent."""
    return step.head.kind == "invoke" and any(other.events[-1].kind in OUTCOMES for other in row.steps)


def _are_one_broadcast(step: Step, row: Row) -> bool:
    """Return whether `step` and all the steps in `row` receive messages from the same sending step."""
    tails = {id(message_path.tail) for receiver in (step, *row.steps) for message_path in receiver.arrivals}
    return len(tails) == 1 and all(receiver.arrivals and receiver.arrivals[0].tail for receiver in (step, *row.steps))


def _free_ends(step: Step, shown: set[int]) -> int:
    """Count the distinct messages whose other end is not shown. A step that has any gets its own row."""
    leaving = {
        (message_path.type, repr(message_path.body))
        for message_path in step.departures
        if message_path.lost is None and (message_path.head is None or message_path.head.index not in shown)
    }
    arriving = [
        message_path
        for message_path in step.arrivals
        if message_path.tail is None or message_path.tail.index not in shown
    ]
    return max(len(leaving), len(arriving))


def _mark_idle_periods(rows: Sequence[Row]) -> None:
    intervals = [max(0.0, later.at - earlier.at) for earlier, later in pairwise(rows)]
    typical = max(median([interval for interval in intervals if interval > 0] or [SAME_ROW_SECONDS]), SAME_ROW_SECONDS)
    for earlier, row, seconds in zip(rows, rows[1:], intervals, strict=False):
        omits_steps = isinstance(row.full_width, Gap) or isinstance(earlier.full_width, Gap)  # That time was not idle.
        if seconds > IDLE_FACTOR * typical and not omits_steps:
            row.idle_seconds = seconds


def settle(layout: Layout) -> None:
    """Compute the y coordinates from the rows. Call this again after adding space to a row."""
    bottom = layout.top
    lowest = layout.top  # A message that never arrives has an arrow that ends below its step, even in the last row.
    for number, row in enumerate(layout.rows):
        space = row.extra_space
        if row.idle_seconds:
            space += IDLE_SPACE + IDLE_GROWTH * math.log10(1 + row.idle_seconds * 1000)
        pitch = FULL_WIDTH_PITCH if row.full_width is not None else PITCH
        row.y = bottom + space + pitch - (FIRST_ROW_LIFT if number == 0 else 0)
        bottom = row.y + (ROW_PADDING if row.full_width is not None else 0)
        for step in row.steps:
            place = _place(step, layout, row.y, number)
            layout.places[step.index] = place
            bottom = max(bottom, place.out, place.first_line + LINE * len(place.lines) - 8)
            if row.free_ends:  # `build_arrows` fans out the departing ones downward.
                bottom += ROW_PADDING + FAN * (row.free_ends - 1)
            if any(message_path.head is None for message_path in step.departures):
                lowest = max(lowest, place.out + PITCH)
    layout.bottom = max(bottom, lowest) + TAIL
    layout.height = layout.bottom + (TALL_FOOT if layout.is_tall else FOOT)


def _place(step: Step, layout: Layout, y: float, row: int) -> Place:
    x = layout.lanes[step.lane]
    previous = layout.places.get(step.index)  # Only heights change between calls, so the notes wrap as before.
    lines = previous.lines if previous else note_lines(step, _space_for_notes(x, layout))
    arrives_from_right = any(layout.lanes.get(message_path.src, 0) >= x for message_path in step.arrivals)
    first_line = y + (ARROW_CLEARANCE if arrives_from_right else 0)
    out = first_line + LINE * (len(lines) - 1) + 9 if lines and step.departures else y
    return Place(x, y, out, row, lines, first_line)


def _space_for_notes(x: float, layout: Layout) -> float:
    last = max(layout.lanes.values())
    return layout.width - INSET - x - TEXT_PADDING if x == last else layout.gap - 2 * TEXT_PADDING


def top_of(fold: Fold, layout: Layout) -> float | None:
    """Return the y coordinate at which a fold's repeated pattern begins, or None if the pattern is not shown."""
    return min((layout.places[step.index].y for step in fold.shown if step.index in layout.places), default=None)
