"""The space-time diagram (Lamport 1978), with a lane for each node and an arrow for each message.

This module runs the whole pipeline from a trace to SVG: build the steps, select those to show, lay them out, place the
labels, and paint.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ds101.draw.alt_text import alt_text, default_title
from ds101.draw.arrows import Arrow, build_arrows, clearance_by_row
from ds101.draw.build_diagram import diagram_model
from ds101.draw.causal_slice import causal_slice, with_step_counts
from ds101.draw.collision import SlantedBox
from ds101.draw.diagram import DiagramModel, MessagePath, Step
from ds101.draw.label_placement import UNREADABLE, Label, place_labels
from ds101.draw.lane_limit import limit_lanes
from ds101.draw.lane_order import Cut, cuts_in, has_chosen_order, ordered_lanes
from ds101.draw.layout import LINE, Layout, lay_out, settle
from ds101.draw.paint_lanes import (
    lane_tag_heights,
    paint_calls,
    paint_full_width,
    paint_lanes,
    paint_times,
    paint_walls,
)
from ds101.draw.paint_steps import assign_colors, paint_arrow, paint_label, paint_step
from ds101.draw.selection import Gap, Selection, select
from ds101.draw.spans import Spans, spans_of
from ds101.draw.style import stylesheet
from ds101.draw.svg import SvgCanvas, document, rectangle, text
from ds101.event import Events
from ds101.event_pairs import fault_intervals
from ds101.gc_pause import gc_paused
from ds101.text import plain

WIDTH = 860  # The width of a notebook's output area in pixels.
MAX_STEPS = 80
FEW_LABELS = 100  # With up to this many labels, rows also grow to make room for labels that would show no fields.
MIN_SCALE = 0.75  # A page may shrink the diagram to this fraction of its size.
MAX_ATTEMPTS = 8  # The maximum number of attempts to add space to crowded rows.


@gc_paused()
def spacetime(
    trace: Events,
    *,
    first: int | None = None,
    last: int | None = None,
    after: float | None = None,
    before: float | None = None,
    fold: bool = True,
    at_most: int | None = MAX_STEPS,
    width: int = WIDTH,
    title: str | None = None,
    ending: bool = False,
    in_page: bool = False,
) -> str:
    """Draw a trace as a space-time diagram, with time running downward.

    The diagram notes anything that it omits. If there are more than 100 lanes, only some of them are drawn.

    Args:
        trace: The run to draw.
        first: Show only this many messages from the beginning.
        last: Show only this many messages from the end.
        after: Show only the steps from this time on, in seconds.
        before: Show only the steps before this time, in seconds.
        fold: Show repeated rounds once, with a count.
        at_most: The maximum number of steps, or None for no limit. The middle of a longer run is omitted.
        width: The width in pixels. A diagram with many lanes may be wider.
        title: The heading of the diagram.
        ending: Draw the run as a failure report does. If it exceeds `at_most`, show its last steps and those that they
            depend on.
        in_page: Follow JupyterLab's light or dark theme as well as the system's.

    Returns:
        An SVG document. The same trace and options always produce the same bytes.

    Raises:
        ValueError: If both `first` and `last` are given, or if a count is not positive.
    """
    trace, heading = limit_lanes(trace)
    title = title or heading
    picture = arrange(
        trace,
        first=first,
        last=last,
        after=after,
        before=before,
        fold=fold,
        at_most=at_most,
        width=width,
        title=title,
        ending=ending,
    )
    canvas = _paint(picture)
    if title:
        canvas.add("labels", text(16, 28, plain(title), "d-title"))
    description = alt_text(picture.model, picture.selection, picture.message_paths)
    return _document(canvas, picture.layout, title or default_title(picture.model), description, in_page)


@dataclass(frozen=True, slots=True)
class Arrangement:
    """A diagram that has been laid out but not yet painted."""

    model: DiagramModel
    selection: Selection
    message_paths: list[MessagePath]
    layout: Layout
    spans: Spans
    arrows: list[Arrow]
    labels: list[Label]


def arrange(
    trace: Events,
    *,
    first: int | None = None,
    last: int | None = None,
    after: float | None = None,
    before: float | None = None,
    fold: bool = True,
    at_most: int | None = MAX_STEPS,
    width: int = WIDTH,
    title: str | None = None,
    ending: bool = False,
) -> Arrangement:
    """Lay out a diagram without painting it. The options are those of `spacetime`."""
    model = diagram_model(trace, in_report=ending, refusals_arrive=True)
    bound = None if ending else at_most
    selection = select(model, first=first, last=last, after=after, before=before, folded=fold, at_most=bound)
    if ending and at_most is not None:
        selection.items = with_step_counts(causal_slice(selection.items, at_most), trace)
    shown = {item for item in selection.items if isinstance(item, Step)}
    message_paths = [
        message_path for message_path in model.message_paths if message_path.tail in shown or message_path.head in shown
    ]
    cuts = _visible_cuts(trace, model, selection)
    if not has_chosen_order(trace, model.clients):
        model.lanes = ordered_lanes(model.lanes, model.clients, cuts)
    walls = {cut.id: list(cut.walls(model.lanes)) for cut in cuts}
    widest_labels = [_widest_label(message_path) for message_path in message_paths]
    layout = lay_out(model, selection.items, width, widest_labels, bool(title))
    spans, arrows = _avoid_markers(selection, message_paths, layout, walls)
    labels = place_labels(arrows, layout, _occupied_boxes(layout))
    for attempt in range(MAX_ATTEMPTS):
        crowded = _crowded_rows(labels, include_cramped=attempt == 0 and len(labels) <= FEW_LABELS)
        if not crowded:
            break
        _add_space(layout, dict.fromkeys(crowded, LINE))
        spans, arrows = _avoid_markers(selection, message_paths, layout, walls)
        labels = place_labels(arrows, layout, _occupied_boxes(layout))
    return Arrangement(model, selection, message_paths, layout, spans, arrows, labels)


def _visible_cuts(trace: Events, model: DiagramModel, selection: Selection) -> list[Cut]:
    """Return the partitions that have a wall in the diagram, each with the messages that are drawn beside it."""
    shown = {event.id for item in selection.items if isinstance(item, Step) for event in item.events}
    standing = fault_intervals((step.head for step in selection.before), kind="partition")
    faults = {partition.begin.id for partition in standing if partition.end is None}
    gaps = (item for item in selection.items if isinstance(item, Gap))
    faults.update(step.head.id for gap in gaps for step in gap.steps if not step.lane)
    events = [event for event in trace.events if event.id in shown or event.cause in shown or event.id in faults]
    return cuts_in(events, model.lanes, min(model.others, default=""))


def _widest_label(message_path: MessagePath) -> str:
    named = [
        name
        for name, lane in ((message_path.sender, message_path.src), (message_path.receiver, message_path.dst))
        if name != lane
    ]
    return " → ".join([message_path.forms[0], *named])


def _avoid_markers(
    selection: Selection, message_paths: Sequence[MessagePath], layout: Layout, walls: Mapping[str, Sequence[str]]
) -> tuple[Spans, list[Arrow]]:
    """Compute the spans and arrows, adding space to rows until no arrow crosses an unrelated step's marker."""
    for attempt in range(MAX_ATTEMPTS):
        spans = spans_of(layout, selection.before, walls)
        arrows = build_arrows(message_paths, layout, spans.walls)
        rows = clearance_by_row(arrows, layout)
        if not rows or attempt == MAX_ATTEMPTS - 1:
            break
        _add_space(layout, rows)
    return spans, arrows


def _add_space(layout: Layout, rows: Mapping[int, float]) -> None:
    for row, pixels in rows.items():
        layout.rows[row].extra_space += pixels
    settle(layout)


def _crowded_rows(labels: Sequence[Label], include_cramped: bool) -> set[int]:
    """Return the rows in which labels overlap and, optionally, those in which a label lost all its fields."""
    return {label.arrow.row for label in labels if label.cost >= UNREADABLE or (label.cramped and include_cramped)}


def _occupied_boxes(layout: Layout) -> list[SlantedBox]:
    """Return the boxes that labels must avoid: full-width rows and repeated lane names."""
    full_width = [SlantedBox(0, layout.width, row.y, 0.0, 10) for row in layout.rows if row.full_width is not None]
    tags = [SlantedBox(x - 9, x + 9, y, 0.0, 5) for y in lane_tag_heights(layout) for x in layout.lanes.values()]
    return full_width + tags


def _paint(picture: Arrangement) -> SvgCanvas:
    model, layout, spans = picture.model, picture.layout, picture.spans
    canvas, colors = SvgCanvas(), assign_colors(model.message_paths)
    canvas.add("ground", rectangle(0.5, 0.5, layout.width - 1, layout.height - 1, "d-card", 8))
    paint_walls(canvas, spans.walls)
    paint_lanes(canvas, model, layout, spans.stretches)
    paint_calls(canvas, spans.calls, layout)
    if model.timed:
        paint_times(canvas, layout)
    for row in layout.rows:
        if row.full_width is not None:
            paint_full_width(canvas, row, layout)
        for step in row.steps:
            paint_step(canvas, step, layout.places[step.index])
    for arrow in picture.arrows:
        paint_arrow(canvas, arrow, colors[arrow.message_path.type])
    for label in picture.labels:
        paint_label(canvas, label, colors[label.arrow.message_path.type])
    return canvas


def _document(canvas: SvgCanvas, layout: Layout, name: str, description: str, in_page: bool) -> str:
    min_width = MIN_SCALE * layout.width if in_page else 0  # In a narrower page, the diagram scrolls.
    return document(canvas, layout.width, layout.height, plain(name), description, stylesheet(in_page), min_width)
