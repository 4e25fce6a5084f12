"""The background of a space-time diagram: lanes, times, partitions, client operations and full-width rows.

SVG positions text by its baseline, so each text is moved down by about a third of its font size to center it.
"""

from collections.abc import Sequence

from ds101.draw.arrows import Wall
from ds101.draw.diagram import DiagramModel, Step
from ds101.draw.layout import AXIS, HEAD, NAME_SIZE, PITCH, TEXT_PADDING, Layout, Row, top_of
from ds101.draw.notes import SIZE, format_world_event
from ds101.draw.repeats import Fold
from ds101.draw.selection import Gap
from ds101.draw.spans import WALL, Call, Stretch
from ds101.draw.svg import SvgCanvas, line, number, path, rectangle, text
from ds101.draw.text_format import Face, fit, text_width
from ds101.text import counted, duration, plain

# Sizes in pixels.
TAG_INTERVAL = 420.0  # The lane names are repeated as small tags at about this interval.
TAG_SIZE = 10.0  # Their font size, which must match the stylesheet.
NAME_HEIGHT, BAND_HEIGHT = 26.0, 22.0  # The box around a lane's name, and the band of a fold or a gap.
CAPTION_PADDING = 8.0
HATCH_INTERVAL = 9.0
CALL_WIDTH, CALL_PITCH = 9.0, 11.0  # The bars of a client's overlapping operations are side by side.

OUTCOME = {"ok": "answered", "fail": "failed", "info": "outcome unknown", "": "waiting"}


def paint_lanes(canvas: SvgCanvas, model: DiagramModel, layout: Layout, stretches: Sequence[Stretch]) -> None:
    """Paint the lanes and their names, leaving a gap where a node is down and hatching it where it is paused."""
    for stretch in stretches:
        x = layout.lanes[stretch.lane]
        if stretch.state == "up":
            css_class = "d-lane d-faint" if stretch.lane in model.others else "d-lane"
            canvas.add("lanes", line(x, stretch.top, x, stretch.bottom, css_class))
        elif stretch.state == "paused":
            canvas.add("lanes", line(x, stretch.top, x, stretch.bottom, "d-paused"), f"{stretch.lane} is paused")
    for lane in layout.lanes:
        _name(canvas, model, layout, lane, layout.top - HEAD + 28)
        if layout.is_tall:
            _name(canvas, model, layout, lane, layout.bottom + 16)
    for y in lane_tag_heights(layout):
        for stretch in stretches:
            if stretch.state != "down" and stretch.top < y < stretch.bottom:
                label = fit(plain(stretch.lane), layout.gap - 2 * TEXT_PADDING, TAG_SIZE)
                canvas.add("marks", text(layout.lanes[stretch.lane], y + 3.5, label, "d-halo d-tag"))


def _name(canvas: SvgCanvas, model: DiagramModel, layout: Layout, lane: str, y: float) -> None:
    x, label = layout.lanes[lane], fit(plain(lane), layout.gap - 2 * TEXT_PADDING, NAME_SIZE)
    half = max(20.0, text_width(label, NAME_SIZE) / 2 + TEXT_PADDING)
    is_client = lane in model.clients
    css_class, radius = ("d-client", NAME_HEIGHT / 2) if is_client else ("d-node", 5)
    tooltip = f"{'client' if is_client else 'node'} {lane}"
    if lane in model.others:
        css_class = "d-node d-faint"
        tooltip = f"{lane}: filtered out, except for messages exchanged with the nodes shown"
    canvas.add("labels", rectangle(x - half, y - NAME_HEIGHT / 2, 2 * half, NAME_HEIGHT, css_class, radius), tooltip)
    canvas.add("labels", text(x, y + 4.5, label, "d-name"))


def lane_tag_heights(layout: Layout) -> list[float]:
    """Return the y coordinates, each between two rows, at which a tall diagram repeats the lane names."""
    heights, last = [], layout.top
    for row in layout.rows:
        y = row.y - PITCH / 2
        is_far_from_footer = layout.bottom - y > TAG_INTERVAL / 2  # The footer has the names too.
        if row.full_width is None and y - last > TAG_INTERVAL and is_far_from_footer:
            heights.append(y)
            last = y
    return heights


def paint_times(canvas: SvgCanvas, layout: Layout) -> None:
    """Paint the time of each row, unless it would repeat the time above it."""
    shown = ""
    for row in layout.rows:
        if isinstance(row.full_width, Gap):
            continue
        label = duration(row.at)
        if label != shown:
            canvas.add("labels", text(AXIS - 12, row.y + 3.5, label, "d-time"))
        if row.idle_seconds:
            canvas.add(
                "labels", text(AXIS - 12, row.y - 20, "⋮", "d-time"), f"no events for {duration(row.idle_seconds)}"
            )
        shown = label


def paint_full_width(canvas: SvgCanvas, row: Row, layout: Layout) -> None:
    """Paint a full-width row: the beginning or end of a fault, a fold, or a gap."""
    left, right, item = AXIS - 2, layout.width - 10, row.full_width
    if isinstance(item, Step):
        css_class = "d-wide d-bad" if item.head.kind == "partition" else "d-wide"
        canvas.add("bars", line(left, row.y, right, row.y, "d-rule"))
        _paint_badge(canvas, (left + right) / 2, row.y, format_world_event(item), css_class, right - left)
        return
    canvas.add("bars", rectangle(left, row.y - BAND_HEIGHT / 2, right - left, BAND_HEIGHT, "d-band", 4))
    if isinstance(item, Fold):
        _caption(canvas, (left + right) / 2, row.y, format_fold(item), right - left)
        _loop_back(canvas, item, left, row.y, layout)
    elif isinstance(item, Gap):
        _caption(canvas, (left + right) / 2, row.y, f"… {item.description} …", right - left)


def _caption(canvas: SvgCanvas, x: float, y: float, label: str, room: float, css_class: str = "d-wide") -> None:
    shown = fit(label, room - 2 * CAPTION_PADDING, SIZE, _font_face(css_class))
    canvas.add("labels", text(x, y + 4, shown, css_class), label if shown != label else "")


def _font_face(css_class: str) -> Face:
    """Return the font face of a CSS class. This must match the stylesheet."""
    return "bold" if "d-bad" in css_class else "plain"


def _paint_badge(canvas: SvgCanvas, x: float, y: float, label: str, css_class: str, room: float) -> None:
    face = _font_face(css_class)
    half = text_width(fit(label, room - 2 * CAPTION_PADDING, SIZE, face), SIZE, face) / 2 + CAPTION_PADDING
    canvas.add("bars", rectangle(x - half, y - 10, 2 * half, 20, "d-plate", 10))
    _caption(canvas, x, y, label, room, css_class)


def format_fold(fold: Fold) -> str:
    """Format the caption of a fold, such as `×12: repeats 11 more times (88 messages), until 0.61 s`."""
    messages = sum(len(step.departures) for step in fold.hidden)
    count = f" ({counted(messages, 'message')})" if messages else ""
    times = counted(fold.times - 1, "more time")
    return f"×{fold.times}: repeats {times}{count}, until {duration(fold.until)}"


def _loop_back(canvas: SvgCanvas, fold: Fold, left: float, y: float, layout: Layout) -> None:
    """Paint an arrow from a fold back to the start of the pattern that it repeats, as in a flowchart."""
    top = top_of(fold, layout)
    if top is None:
        return
    x = left + 10
    up_and_right = f"M{number(x)} {number(y - BAND_HEIGHT / 2)}V{number(top + 6)}q0 -6 6 -6h5"
    arrowhead = f"M{number(x + 17)} {number(top)}l-7 -3.6v7.2z"
    canvas.add("bars", path(up_and_right, "d-brace"), format_fold(fold))
    canvas.add("bars", path(arrowhead, "d-run"))


def paint_walls(canvas: SvgCanvas, walls: Sequence[Wall]) -> None:
    """Paint each partition as a hatched band between the lanes that it separates."""
    for wall in walls:
        left, height = wall.x - WALL / 2, wall.bottom - wall.top
        tooltip = f"partition {wall.sides}" + (", one way" if wall.one_way else "")
        canvas.add("bands", rectangle(left, wall.top, WALL, height, "d-wall"), tooltip)
        canvas.add("bands", path(_hatching(left, wall.top, wall.bottom), "d-hatch"))


def _hatching(left: float, top: float, bottom: float) -> str:
    """Return diagonal strokes, cut off at the wall's ends. The first starts above it, in order to fill the corner."""
    strokes, y = [], top - WALL + HATCH_INTERVAL
    while y < bottom:
        start, end = max(y, top), min(y + WALL, bottom)
        strokes.append(f"M{number(left + start - y)} {number(start)}l{number(end - start)} {number(end - start)}")
        y += HATCH_INTERVAL
    return "".join(strokes)


def paint_calls(canvas: SvgCanvas, calls: Sequence[Call], layout: Layout) -> None:
    """Paint each client operation as a bar from invocation to completion, hollow if its outcome is unknown."""
    for call in calls:
        x = layout.lanes[call.lane] - CALL_WIDTH / 2 - CALL_PITCH * call.column
        css_class = "d-bar" if call.outcome in ("ok", "fail") else "d-bar d-hollow"
        tooltip = OUTCOME[call.outcome] + (f": {call.detail}" if call.detail else "")
        height = max(CALL_WIDTH, call.bottom - call.top + 10)
        canvas.add("bars", rectangle(x, call.top - 5, CALL_WIDTH, height, css_class, CALL_WIDTH / 2), tooltip)
