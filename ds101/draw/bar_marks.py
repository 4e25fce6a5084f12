"""The symbols of a timeline and their legend. Any two symbols differ in shape or pattern as well as in color."""

from collections.abc import Mapping
from typing import NamedTuple

from ds101.draw.svg import SvgCanvas, circle, number, path, rectangle, text
from ds101.draw.text_format import fit, text_width

# Sizes in pixels.
BAR = 12  # The height of a bar.
MIN_BAR = 16  # A shorter bar has no room for a symbol, so the symbol stands alone.
SWATCH = 26  # The greatest width of a bar in the legend.
LEGEND_LINE = 22

# The color and the outline of each kind's symbol, relative to its center. Red and orange are reserved for failures.
SYMBOLS = (
    ("d-t0", "m-4 -4h8v8h-8z"),  # A square.
    ("d-t2", "m0 -5l5 9.5h-10z"),  # A triangle.
    ("d-t1", "m0 -5.5l5.5 5.5l-5.5 5.5l-5.5 -5.5z"),  # A diamond.
    ("d-t4", "m-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0 -9 0z"),  # A disk.
    ("d-t6", "m0 5l5 -9.5h-10z"),  # An inverted triangle.
    ("d-t7", "m-2 -5h4v3h3v4h-3v3h-4v-3h-3v-4h3z"),  # A plus sign.
)


class Mark(NamedTuple):
    """The appearance of a bar: a `Bar.look` or `"run"` (a darker `"ok"`), and perhaps an index into `SYMBOLS`."""

    look: str
    symbol: int | None = None


def paint_mark(canvas: SvgCanvas, mark: Mark, x0: float, x1: float, y: float, tooltip: str = "") -> None:
    """Paint a bar from `x0` to `x1` whose top edge is at `y`. Even a bar without a length is recognizable."""
    middle, center = (x0 + x1) / 2, y + BAR / 2
    to_center = f"M{number(middle)} {number(center)}"
    is_long = x1 - x0 >= MIN_BAR

    def add_bar(css_class: str, min_width: float = 4) -> None:
        canvas.add("bars", rectangle(x0, y, max(x1 - x0, min_width), BAR, css_class, 3), tooltip)

    if mark.symbol is not None:
        color, outline = SYMBOLS[mark.symbol]
        if is_long:
            add_bar(f"d-tip {color}")
        canvas.add("bars", path(to_center + outline, f"{'d-end' if is_long else 'd-tip'} {color}"), tooltip)
    elif mark.look == "bad":
        if x1 - x0 > BAR / 2:  # The outline of a shorter bar would blur the cross.
            add_bar("d-wall")
            add_bar("d-hatch")
        canvas.add("marks", path(f"{to_center}m-4 -4l8 8m0 -8l-8 8", "d-cross"), tooltip)
    elif mark.look == "refused":
        if is_long:
            add_bar("d-end d-t3")
        canvas.add("marks", circle(middle, center, 4.8, "d-end d-t3"), tooltip)
        canvas.add("marks", path(f"{to_center}m-3.4 3.4l6.8 -6.8", "d-arrow d-t3"), tooltip)
    elif mark.look == "open":
        add_bar("d-hollow", min_width=8)
    else:
        add_bar({"faint": "d-plate", "run": "d-run"}.get(mark.look, "d-bar"))


def paint_legend(
    canvas: SvgCanvas, entries: Mapping[Mark, tuple[str, float]], top: float, width: float, font: int
) -> float:
    """Paint a legend that wraps at `width`, and return its height.

    Each entry has the meaning of a symbol and the length of its longest bar, which decides how the sample is drawn.
    """
    x, y = 16.0, top
    for mark, (meaning, longest) in entries.items():
        length = SWATCH if longest >= MIN_BAR else 0
        name = fit(meaning, width - SWATCH - 56, font)
        name_offset = length + 16
        needed = name_offset + text_width(name, font)
        if x + needed > width - 16:
            x, y = 16.0, y + LEGEND_LINE
        sample = SvgCanvas()
        paint_mark(sample, mark, x + 4, x + 4 + length, y)
        # The extra class lets a program that reads the picture tell a sample from an operation.
        canvas.add("marks", sample.content().replace(' class="', ' class="d-sample '))
        canvas.add("labels", text(x + name_offset, y + BAR - 1.5, name, "d-legend"))
        x += needed + 18
    return y - top + LEGEND_LINE if entries else 0
