"""Charts of measurements: bar charts, line charts and dot plots.

>>> bars({"one by one": 1043.0, "all at once": 11.2}, "ms")
one by one   1043 ms
all at once  11.2 ms
>>> curve({"measured": {1: 24.0, 4: 50.0, 16: 31.0}}, x="workers", y="books/s")
workers    1   4  16
measured  24  50  31
>>> dots({"near": [2.0, 3.0, 2.5], "far": [160.0, 155.0]}, "ms")
near  3 values: median 2.5 ms, maximum 3 ms
far   2 values: median 160 ms, maximum 160 ms
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from contextvars import ContextVar
from itertools import pairwise
from math import ceil, floor, log10

from ds101.draw.picture import Picture
from ds101.draw.style import LARGE_FONT, TYPES, stylesheet
from ds101.draw.svg import SvgCanvas, circle, document, enlarge_labels, line, number, path, rectangle, text
from ds101.draw.text_format import text_width, wrap
from ds101.text import plain

# Sizes in pixels.
WIDTH = 720
NARROW_WIDTH = 440
TITLE_FONT = 14
MARGIN, FONT = 16, LARGE_FONT
LINE = 18  # The minimum distance between the baselines of two labels.
ROW, BAR = 30, 16  # The spacing and thickness of bars.
HEIGHT = 250  # The height of a line chart's plot area.
STACK = 160  # The preferred maximum height of a stack of dots.

# Layouts for stacks of dots, in order of preference: the distance between dots, and the number of dots per row.
# A wide stack needs more space between its dots, or it looks like a solid bar.
DOT_LAYOUTS = ((8.0, 1), (5.2, 1), (3.1, 1), *((8.0, abreast) for abreast in range(3, 9)))
MAX_MARKERS = 40  # More markers than this would hide the line.
MARKERS = ("M-4 0a4 4 0 1 0 8 0a4 4 0 1 0-8 0", "M-4-4h8v8h-8z", "M0-5l5 9h-10z", "M-5 0l5-5l5 5l-5 5z")  # By series.

_width = ContextVar("width", default=WIDTH)


def narrow_charts() -> AbstractContextManager[object]:
    """Draw the charts in this block for a card, which would shrink a wide chart until its labels were unreadable."""
    return _width.set(NARROW_WIDTH)


def is_narrow() -> bool:
    """Return whether charts are being drawn for a card, so that they should be `NARROW_WIDTH` pixels wide."""
    return _width.get() == NARROW_WIDTH


def bars(values: Mapping[str, float], unit: str = "", *, title: str = "") -> Picture:
    """Draw a horizontal bar chart.

    Args:
        values: The value for each label.
        unit: The unit to write after each value.
        title: The heading of the chart.

    Returns:
        The chart, whose text form is a table of the values.
    """
    left = MARGIN + _widest(values) + 12
    labels = {name: _with_unit(value, unit) for name, value in values.items()}
    room = _width.get() - left - MARGIN - _widest(labels.values()) - 8
    maximum = max([abs(value) for value in values.values()], default=0) or 1
    canvas, top = SvgCanvas(), _top(title)
    for row, (name, value) in enumerate(values.items()):
        y = top + row * ROW
        canvas.add("labels", text(MARGIN, y + BAR - 3, plain(name), "d-mark"))
        length = max(1.5, room * abs(value) / maximum) if value else 0
        if value:
            canvas.add("bars", rectangle(left, y, length, BAR, "d-tip d-t0", 2))
        canvas.add("labels", text(left + length + 8, y + BAR - 3, labels[name], ""))
    sentences = [f"{plain(name)}: {label}." for name, label in labels.items()]
    return Picture(
        _svg(canvas, top + len(values) * ROW, title, sentences), _table([[*pair] for pair in labels.items()])
    )


def curve(series: Mapping[str, Mapping[float, float]], *, x: str, y: str, title: str = "") -> Picture:
    """Draw a line chart with linear axes that start at 0.

    Args:
        series: For each line, its name and a mapping from x values to y values.
        x: The label of the x axis.
        y: The label of the y axis.
        title: The heading of the chart.

    Returns:
        The chart, whose text form is a table of the values.
    """
    x_values = sorted({x_value for points in series.values() for x_value in points})
    y_ticks = ticks(max([value for points in series.values() for value in points.values()], default=1))
    x_ticks = ticks(max(x_values, default=1))
    left, top = MARGIN + max(text_width(format_number(tick), FONT) for tick in y_ticks) + 10, _top(title) + 24
    width, bottom = _width.get() - left - MARGIN - _widest(series) - 14, top + HEIGHT
    canvas = SvgCanvas()

    def place(x_value: float, value: float) -> tuple[float, float]:
        return left + width * x_value / x_ticks[-1], bottom - HEIGHT * value / y_ticks[-1]

    for tick in y_ticks:
        height = place(0, tick)[1]
        canvas.add("bands", line(left, height, left + width, height, "d-plate"))
        canvas.add("labels", text(left - 8, height + 5, format_number(tick), "d-time"))
    for tick in x_ticks:
        canvas.add("labels", text(place(tick, 0)[0], bottom + 20, format_number(tick), "d-tag"))
    canvas.add("labels", text(MARGIN, top - 16, plain(y), "d-mark"))
    canvas.add("labels", text(left + width / 2, bottom + 40, plain(x), "d-tag"))
    ends = _spread_out([place(max(points), points[max(points)])[1] for points in series.values()], bottom - 6)
    for index, (name, points) in enumerate(series.items()):
        css_class = f"d-t{index % TYPES}"
        vertices = [place(x_value, value) for x_value, value in sorted(points.items())]
        path_data = "L".join(f"{number(px)} {number(height)}" for px, height in vertices)
        canvas.add("arrows", path(f"M{path_data}", f"d-arrow {css_class}"))
        marked = vertices if len(vertices) <= MAX_MARKERS else vertices[-1:]
        for px, height in marked:
            marker = path(MARKERS[index % len(MARKERS)], f"d-tip {css_class}")
            canvas.add("marks", f'<g transform="translate({number(px)} {number(height)})">{marker}</g>')
        canvas.add("labels", text(vertices[-1][0] + 10, ends[index] + 4, plain(name), f"d-tip d-mark {css_class}"))
    rows = [[x, *map(format_number, x_values)]]
    rows += [
        [name, *(format_number(points[x_value]) if x_value in points else "" for x_value in x_values)]
        for name, points in series.items()
    ]
    sentences = [f"{plain(y)} versus {plain(x)}."] + [
        f"{plain(name)}: "
        + ", ".join(f"{format_number(value)} at {format_number(x_value)}" for x_value, value in sorted(points.items()))
        + "."
        for name, points in series.items()
    ]
    return Picture(_svg(canvas, bottom + 50, title, sentences), _table(rows))


def dots(groups: Mapping[str, Sequence[float]], unit: str = "", *, title: str = "") -> Picture:
    """Draw a dot plot with one dot per value, stacking values that are close together.

    Dots never overlap. If a stack would be too tall, the dots shrink. If that is not enough, all stacks become wider
    instead, cover a wider range of values, and are labeled with their counts.

    Args:
        groups: The values for each label.
        unit: The unit of the values.
        title: The heading of the plot.

    Returns:
        The plot, whose text form gives each group's median and maximum. With an even number of values, the median is
        the higher of the middle two.
    """
    left, top = MARGIN + _widest(groups) + 16, _top(title)
    x_ticks = ticks(max([value for values in groups.values() for value in values], default=1))
    width = _width.get() - left - MARGIN - _widest([_with_unit(x_ticks[-1], unit)]) / 2
    offsets = {name: [width * value / x_ticks[-1] for value in values] for name, values in groups.items()}
    pitch, abreast = _dot_layout(offsets.values())
    radius = pitch * (0.42 if abreast == 1 else 0.33)
    canvas, y = SvgCanvas(), float(top)
    for index, (name, group) in enumerate(offsets.items()):
        stacks = _stacks(group, pitch, abreast)
        y += max(24.0, pitch * ceil(max(stacks.values(), default=0) / abreast) + 12) + LINE * (abreast > 1)
        canvas.add("labels", text(MARGIN, y, plain(name), "d-mark"))
        canvas.add("lanes", line(left, y + pitch / 2, left + width, y + pitch / 2, "d-plate"))
        for center, count in sorted(stacks.items()):
            if abreast > 1:
                canvas.add("labels", text(left + center, y - pitch * ceil(count / abreast) - 2, str(count), "d-tag"))
            for dot in range(count):
                row, column = divmod(dot, abreast)
                x = left + center + pitch * (column - (min(count, abreast) - 1) / 2)
                canvas.add("marks", circle(x, y - row * pitch, radius, f"d-tip d-t{index % TYPES}"))
    for tick in x_ticks:
        x = left + width * tick / x_ticks[-1]
        canvas.add("labels", text(x, y + 24, _with_unit(tick, unit), "d-tag"))
    rows = [[name, _summary(values, unit)] for name, values in groups.items()]
    return Picture(_svg(canvas, y + 34, title, [f"{plain(name)}: {summary}." for name, summary in rows]), _table(rows))


def _stacks(offsets: Sequence[float], pitch: float, abreast: int) -> Counter[float]:
    """Count the dots in each stack, by the offset of its center. Wide stacks have a gap between them."""
    spacing = pitch * (abreast + (abreast > 1))
    return Counter(spacing * (offset // spacing + 0.5) for offset in offsets)


def _dot_layout(groups: Collection[Sequence[float]]) -> tuple[float, int]:
    """Return the first layout in which no stack is taller than `STACK`, or else the widest layout."""
    for pitch, abreast in DOT_LAYOUTS:
        tallest = max((count for group in groups for count in _stacks(group, pitch, abreast).values()), default=0)
        if pitch * ceil(tallest / abreast) <= STACK:
            return pitch, abreast
    return DOT_LAYOUTS[-1]


def _summary(values: Sequence[float], unit: str) -> str:
    if not values:
        return "no values"
    middle, highest = (_with_unit(value, unit) for value in (sorted(values)[len(values) // 2], max(values)))
    return f"{len(values)} values: median {middle}, maximum {highest}"


def _with_unit(value: float, unit: str) -> str:
    return with_unit(format_number(value), unit)


def with_unit(amount: str, unit: str) -> str:
    """Append a unit, if there is one, to a formatted number."""
    return f"{amount}{'' if unit.startswith('%') else ' '}{unit}".rstrip()


def format_number(value: float) -> str:
    """Format a number with three significant digits, or with all the digits before the decimal point."""
    if not value:
        return "0"
    digits = max(0, 2 - floor(log10(abs(value))))
    formatted = f"{value:,.{digits}f}" if abs(value) >= 10_000 else f"{value:.{digits}f}"
    return formatted.rstrip("0").rstrip(".") if "." in formatted else formatted


def ticks(maximum: float) -> list[float]:
    """Return evenly spaced round numbers from 0 to at least `maximum`."""
    if maximum < 1e-9:  # Treat this as zero, because no real measurement is so small.
        return [0, 1]
    step = 10 ** floor(log10(maximum))
    step = next(size for size in (step / 5, step / 2, step, 2 * step) if maximum / size <= 5)
    count = int(maximum / step) + (maximum % step > 0 or maximum < step)
    return [step * tick for tick in range(count + 1)]


def _spread_out(heights: Sequence[float], lowest: float) -> list[float]:
    """Adjust the y coordinates of labels so that they do not overlap and none is below `lowest`."""
    placed, order = list(heights), sorted(range(len(heights)), key=heights.__getitem__)
    for before, after in pairwise(order):
        placed[after] = max(placed[after], placed[before] + LINE)
    limit = lowest
    for index in reversed(order):
        placed[index] = min(placed[index], limit)
        limit = placed[index] - LINE
    return placed


def _top(title: str) -> int:
    return 26 + LINE * len(_title_lines(title)) if title else 18


def _title_lines(title: str) -> list[str]:
    if not is_narrow():
        return [plain(title)]
    return wrap(plain(title), NARROW_WIDTH - 2 * MARGIN, TITLE_FONT, 3, "bold")


def _widest(labels: Iterable[str]) -> float:
    return max([text_width(plain(label), FONT, "bold") for label in labels], default=0.0)


def _table(rows: Sequence[Sequence[str]]) -> tuple[str, ...]:
    widths = [max(len(row[column]) for row in rows) for column in range(len(rows[0]))] if rows else []
    first = [f"{row[0]:{widths[0]}}" for row in rows]
    rest = [[f"{cell:>{size}}" for cell, size in zip(row[1:], widths[1:], strict=True)] for row in rows]
    if rows and len(rows[0]) == 2:
        rest = [[row[1]] for row in rows]
    return tuple("  ".join([name, *cells]).rstrip() for name, cells in zip(first, rest, strict=True))


def _svg(canvas: SvgCanvas, height: float, title: str, sentences: Sequence[str]) -> str:
    canvas.add("ground", rectangle(0.5, 0.5, _width.get() - 1, height - 1, "d-card", 8))
    for row, words in enumerate(_title_lines(title) if title else ()):
        canvas.add("labels", text(MARGIN, 26 + LINE * row, words, "d-title"))
    style = stylesheet(True) + enlarge_labels(canvas)
    return document(canvas, _width.get(), height, plain(title) or "Measurements", " ".join(sentences), style)
