"""A timeline of operations, with a lane for each client, that shows which ones overlap and which are invalid.

>>> timeline([Bar("ada", 0.0, 0.2, "Put(1)", number=1), Bar("bob", 0.1, 0.4, "Get() → 0", look="bad")])
0 s                                                    0.4 s
├────────────────1────────────────┤                          1 ada  Put(1)
                 ╞═════════════════════════════════════════╡ ✗ bob  Get() → 0

By default, the intervals between events are stretched or compressed so that every label is readable. The order of
events is preserved, and the axis shows their times. Pass `to_scale=True` for a linear time axis.
A lane has several rows only if its bars overlap in time. A label that has no room is raised and joined to its bar.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

from ds101.draw.bar_marks import BAR, SYMBOLS, Mark, paint_legend, paint_mark
from ds101.draw.bar_rows import label_levels, rows_of
from ds101.draw.picture import Picture
from ds101.draw.plots import ticks
from ds101.draw.style import LARGE_FONT, stylesheet
from ds101.draw.svg import SvgCanvas, document, enlarge_labels, line, number, path, rectangle, text
from ds101.draw.text_format import fit, text_width
from ds101.draw.timescale import EVEN_FRACTION, Scale
from ds101.text import distinguish, plain

# Sizes in pixels.
WIDTH = 860
FONT, TITLE = 11, 30  # The font size of labels, and the height of the title.
LABEL = 15  # The height of a line of labels.
ROW_GAP, LANE = 7, 8  # The space below each row of bars, and between lanes.
PADDING = 10  # The minimum distance between two times on the axis.

COLUMNS = 60  # The width of the time axis in the text form, in characters.


@dataclass(frozen=True, slots=True)
class Bar:
    """One operation on a timeline.

    Attributes:
        lane: The name of the lane, usually a client.
        began: The start time in seconds.
        ended: The end time in seconds, or None to leave the bar open on the right.
        label: The text above the bar.
        look: `"ok"`, `"bad"` (invalid), `"refused"` (failed without any effect), `"open"` (unknown outcome) or
            `"faint"` (shown only for context).
        number: The operation's position in an order, such as a linearization.
        moment: The time at which the operation appears to take effect. `number` is drawn there, or in the middle of
            the bar if this is None.
        tooltip: The text that appears on hover. By default, it describes the bar.
        kind: What the legend calls this bar's mark. If the `"ok"` bars are of several kinds, each kind gets its own
            color and symbol. There are six of those, which further kinds share.
    """

    lane: str
    began: float
    ended: float | None
    label: str
    look: str = "ok"
    number: int | None = None
    moment: float | None = None
    tooltip: str = ""
    kind: str = ""


def timeline(
    bars: Sequence[Bar],
    *,
    title: str = "",
    width: int = WIDTH,
    in_page: bool = False,
    to_scale: bool = False,
    spans: Mapping[str, tuple[float, float]] | None = None,
) -> Picture:
    """Draw operations as bars on a time axis.

    Args:
        bars: The operations. Lanes are ordered by their first appearance.
        title: The heading of the picture.
        width: The width in pixels.
        in_page: Follow JupyterLab's light or dark theme as well as the system's.
        to_scale: Use a linear time axis.
        spans: Named intervals to shade, each with its start and end in seconds.

    Returns:
        The timeline. The same arguments always produce the same bytes.
    """
    even = 0.0 if to_scale else EVEN_FRACTION
    return Picture(_svg(bars, title, width, in_page, even, spans or {}), tuple(_lines(bars, title, even)))


@dataclass(frozen=True, slots=True)
class _Placed:
    bar: Bar
    x0: float
    x1: float
    ring: tuple[float, float] | None  # The edges of the ring around the bar's number, if there is room for one.
    label: str
    label_x: float
    level: int  # The number of lines by which the label is raised.


def clock(seconds: float) -> str:
    """Format a time in seconds with up to four decimal places, such as `0`, `0.05` or `1.8386`."""
    return clocks(seconds)[0]


def clocks(*seconds: float) -> list[str]:
    """Format times as `clock` does, but with more decimal places if different ones would look equal."""
    return distinguish(*seconds, spec=".4f", trim_zeros=True)


def _svg(
    bars: Sequence[Bar], title: str, width: int, in_page: bool, even: float, spans: Mapping[str, tuple[float, float]]
) -> str:
    font = FONT if even else _chart_font(bars, width)
    scale = _scale(bars, width, even, font)
    marks = _marks(bars, to_scale=not even)
    canvas = SvgCanvas()
    top = TITLE + 12.0 if title else 18.0
    top += paint_legend(canvas, _legend(marks, scale), top - 4, width, font)
    y = top
    for lane, rows in _lanes(bars, scale, width, font).items():
        canvas.add("lanes", rectangle(12, y - LANE / 2, width - 24, 0.5, "d-plate"))
        for row in rows:
            y += LABEL * _label_lines(row)
            if row is rows[0]:
                canvas.add("labels", text(16, y + BAR - 2, plain(lane), "d-mark"))
            for placed in row:
                _paint(canvas, placed, marks[placed.bar], y)
            _paint_seams(canvas, row, y)
            y += BAR + ROW_GAP
        y += LANE
    for name, (begin, end) in spans.items():
        left, right = scale.at(begin), scale.at(end)
        canvas.add("bands", rectangle(left, top - 4, right - left, y - top + 4, "d-band"))
        canvas.add("labels", text((left + right) / 2, y + 8, plain(name), "d-wide"))
    y += 16 if spans else 0
    if even:
        _paint_times(canvas, bars, scale, top, y)
    else:
        _paint_axis(canvas, scale, y)
    height = y + 24
    canvas.add("ground", rectangle(0.5, 0.5, width - 1, height - 1, "d-card", 8))
    if title:
        canvas.add("labels", text(16, 24, fit(plain(title), width - 32, 14), "d-title"))
    name, description = plain(title) or "Operations over time", " ".join(_describe(bar) for bar in bars)
    style = stylesheet(in_page) + (enlarge_labels(canvas) if font == LARGE_FONT else "")
    return document(canvas, width, height, name, description, style)


def _scale(bars: Sequence[Bar], width: float, even: float, font: int) -> Scale:
    """Return the time axis, which leaves room for the names of the lanes and for the last labels."""
    left = 16 + max([text_width(plain(bar.lane), font + 2) for bar in bars], default=0) + 14
    right = width - 24
    full = Scale(bars, left, right, even)
    overhangs = [full.at(bar.began) + _label_width(bar, _label_text(bar), font) - right for bar in bars]
    return Scale(bars, left, right - min(max([0, *overhangs]), width / 4), even)


def _chart_font(bars: Sequence[Bar], width: float) -> int:
    """Return the font size for a linear axis, which is large unless that raises more labels or overfills a ring."""

    def lines(font: int) -> int:
        lanes = _lanes(bars, _scale(bars, width, 0.0, font), width, font)
        return sum(_label_lines(row) for rows in lanes.values() for row in rows)

    has_rings = any(bar.number is not None for bar in bars)
    return FONT if has_rings or lines(LARGE_FONT) > lines(FONT) else LARGE_FONT


def _marks(bars: Sequence[Bar], to_scale: bool) -> dict[Bar, Mark]:
    """Return each bar's mark. On a linear axis, a bar may be tiny, so a plain one gets a darker color."""
    kinds = list(dict.fromkeys(bar.kind for bar in bars if bar.look == "ok" and bar.kind))

    def mark(bar: Bar) -> Mark:
        if bar.look != "ok":
            return Mark(bar.look)
        if bar.kind and len(kinds) > 1:
            return Mark("ok", kinds.index(bar.kind) % len(SYMBOLS))
        return Mark("run" if to_scale else "ok")

    return {bar: mark(bar) for bar in bars}


def _legend(marks: Mapping[Bar, Mark], scale: Scale) -> dict[Mark, tuple[str, float]]:
    """Return the meaning of each mark that has one, and the length of its longest bar. Successes come first."""
    if set(marks.values()) <= {Mark("ok"), Mark("run")}:  # Plain bars alone need no explanation.
        return {}
    groups: dict[Mark, list[Bar]] = {}
    for bar in sorted(marks, key=lambda bar: bar.look != "ok"):
        if bar.kind:
            groups.setdefault(marks[bar], []).append(bar)
    return {
        mark: (
            " or ".join(dict.fromkeys(plain(bar.kind) for bar in group)),
            max(scale.end(bar) - scale.at(bar.began) for bar in group),
        )
        for mark, group in groups.items()
    }


def _lanes(bars: Sequence[Bar], scale: Scale, width: float, font: int) -> dict[str, list[list[_Placed]]]:
    """Return the rows of each lane."""
    return {
        name: [_place(row, scale, width, font) for row in rows_of(bar for bar in bars if bar.lane == name)]
        for name in dict.fromkeys(bar.lane for bar in bars)
    }


def _place(row: Sequence[Bar], scale: Scale, width: float, font: int, numbered: bool = False) -> list[_Placed]:
    """Position the bars of a row. In a crowded row, the labels are `numbered`, and rings that collide are omitted."""
    labels, extents = [], []
    for bar in row:
        prefix = f"{bar.number}. " if numbered and bar.number is not None else ""
        label = fit(prefix + _label_text(bar), width - 32, font)
        label_width = _label_width(bar, label, font)
        left = max(16, min(scale.at(bar.began), width - 16 - label_width))
        labels.append(label)
        extents.append((left, left + label_width))
    levels = label_levels(extents)
    rings = [_ring(bar, scale) for bar in row]
    rings_collide = any(before[1] > after[0] for before, after in pairwise(filter(None, rings)))
    if not numbered and (rings_collide or any(levels)):
        return _place(row, scale, width, font, numbered=True)
    return [
        _Placed(bar, scale.at(bar.began), scale.end(bar), None if rings_collide else ring, label, left, level)
        for bar, ring, label, (left, _), level in zip(row, rings, labels, extents, levels, strict=True)
    ]


def _ring(bar: Bar, scale: Scale) -> tuple[float, float] | None:
    if bar.number is None:
        return None
    x0, x1 = scale.at(bar.began), scale.end(bar)
    center = (x0 + x1) / 2 if bar.moment is None else min(max(scale.at(bar.moment), x0), x1)
    half = max(7.5, text_width(str(bar.number), 10) / 2 + 4)
    return center - half, center + half


def _label_lines(row: Sequence[_Placed]) -> int:
    return 1 + max(placed.level for placed in row)


def _label_width(bar: Bar, label: str, font: int) -> float:
    return text_width(label, font, "bold" if bar.look == "bad" else "plain")


def _label_text(bar: Bar) -> str:
    return f"✗ {plain(bar.label)}" if bar.look == "bad" and bar.label else plain(bar.label)


def _paint(canvas: SvgCanvas, placed: _Placed, mark: Mark, y: float) -> None:
    """Paint one bar, whose top edge is at `y`, with its number and its label."""
    bar, x0, x1 = placed.bar, placed.x0, placed.x1
    tooltip = bar.tooltip or _describe(bar)
    paint_mark(canvas, mark, x0, x1, y, tooltip)
    if bar.ended is None:
        canvas.add("marks", path(f"M{number(x1 - 2)} {number(y + 1)}l6 5l-6 5", "d-hand"), tooltip)
    if placed.ring is not None:
        left, right = placed.ring
        canvas.add("marks", rectangle(left, y - 1.5, right - left, BAR + 3, "d-ring", 7.5), tooltip)
        canvas.add("labels", text((left + right) / 2, y + BAR / 2 + 3.6, str(bar.number), "d-tag"), tooltip)
    baseline = y - 4 - LABEL * placed.level
    if placed.level:
        canvas.add("lanes", line(x0 + 1, baseline + 2, x0 + 1, y, "d-lane"))
    if placed.label:
        shift, style = (2, "d-bad d-halo") if bar.look == "bad" else (0, "d-halo")
        canvas.add("labels", text(placed.label_x + shift, baseline, placed.label, style), tooltip)


def _paint_seams(canvas: SvgCanvas, row: Sequence[_Placed], y: float) -> None:
    """Draw a line in the background color wherever two solid bars touch, so that they do not look like one."""
    solid = [placed for placed in row if placed.bar.look == "ok" and placed.x1 - placed.x0 > BAR / 2]
    for before, after in pairwise(solid):
        if after.x0 - before.x1 < 1:
            canvas.add("bars", line(after.x0, y, after.x0, y + BAR, "d-halo"))


def _paint_times(canvas: SvgCanvas, bars: Sequence[Bar], scale: Scale, top: float, bottom: float) -> None:
    """Label as many times as fit, starting with those of invalid operations and then working inward from the ends."""
    invalid_times = [time for bar in bars if bar.look == "bad" for time in (bar.began, bar.ended) if time is not None]
    for time in invalid_times:
        canvas.add("bands", line(scale.at(time), top - 4, scale.at(time), bottom, "d-rule"))
    taken: list[tuple[float, float]] = []
    for time in [*invalid_times, *_outside_in(bars)]:
        label = f"{clock(time)} s"
        half = text_width(label, 10) / 2
        x = scale.at(time)
        if all(x + half + PADDING < left or x - half - PADDING > right for left, right in taken):
            taken.append((x - half, x + half))
            canvas.add("lanes", line(x, bottom - 2, x, bottom + 3, "d-lane"))
            canvas.add("labels", text(x, bottom + 15, label, "d-tag"))


def _paint_axis(canvas: SvgCanvas, scale: Scale, bottom: float) -> None:
    """Label a linear axis with round numbers."""
    first, last = scale.times[0], scale.times[-1]
    for tick in ticks(last):
        if first - 1e-3 <= tick <= last:
            x = scale.at(max(tick, first))
            canvas.add("lanes", line(x, bottom - 2, x, bottom + 3, "d-lane"))
            canvas.add("labels", text(x, bottom + 15, f"{clock(tick)} s", "d-tag"))


def _outside_in(bars: Sequence[Bar]) -> list[float]:
    """Return the start and end times from the outside in: the first, the last, the second, and so on."""
    times = sorted({time for bar in bars for time in (bar.began, bar.ended) if time is not None})
    half = (len(times) + 1) // 2
    return list(dict.fromkeys(time for pair in zip(times[:half], times[::-1], strict=False) for time in pair))


def _describe(bar: Bar) -> str:
    end = "with no known end" if bar.ended is None else f"to {clock(bar.ended)} s"
    remark = {"bad": " It is marked as invalid.", "refused": " It had no effect."}.get(bar.look, "")
    if bar.number is not None:
        remark = f" It is number {bar.number} in the order."
    name = bar.label or bar.kind
    if bar.kind not in name and bar.look in ("open", "faint"):
        name += f" ({bar.kind})"
    return f"{plain(bar.lane)}: {plain(name) or 'an interval'}, from {clock(bar.began)} s {end}.{remark}"


def _lines(bars: Sequence[Bar], title: str, even: float) -> list[str]:
    if not bars:
        return [title or "No operations."]
    scale = Scale(bars, 0, COLUMNS - 1, even)
    first, last = f"{clock(scale.times[0])} s", f"{clock(scale.times[-1])} s"
    lanes = max(len(plain(bar.lane)) for bar in bars)
    digits = max(len(str(bar.number)) if bar.number is not None else 1 for bar in bars)
    lines = [title] if title else []
    lines.append(f"{first}{last:>{max(round(scale.at(scale.times[-1])) + 1 - len(first), len(last) + 1)}}")
    for bar in sorted(bars, key=lambda bar: bar.began):
        mark = str(bar.number) if bar.number is not None else {"bad": "✗", "refused": "⊘"}.get(bar.look, "·")
        name = plain(bar.label or bar.kind)
        lines.append(f"{_text_bar(bar, scale)} {mark:>{digits}} {plain(bar.lane):{lanes}}  {name}".rstrip())
    return lines


def _text_bar(bar: Bar, scale: Scale) -> str:
    """Draw a bar with box-drawing characters, placing its number at the moment when it takes effect."""
    start, end = round(scale.at(bar.began)), round(scale.end(bar))
    left, dash, right = ("╞", "═", "╡") if bar.look == "bad" else ("├", "─", "┤")
    if bar.ended is None:
        dash, right = "╌", "▷"
    elif bar.look == "open":
        dash = "╌"
    characters = [left, *dash * (end - start - 1), right] if end > start else ["│"]
    if bar.number is not None and end > start + 1:
        digits = str(bar.number)
        at = round(scale.at(bar.moment)) if bar.moment is not None else (start + end) // 2
        at = min(max(at - start, 1), max(1, end - start - len(digits)))
        characters[at : at + len(digits)] = digits
    return f"{' ' * start}{''.join(characters)}".ljust(COLUMNS)[:COLUMNS]
