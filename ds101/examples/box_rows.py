"""Rows of labeled boxes, for drawing replicated logs, blockchains and small grids of results.

>>> box_rows([Panel("Logs", [Row("n1", "leader", [Box("A1", "term 1")])])], "A log")
Logs
  n1 (leader): [A1, term 1]
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from ds101.draw.picture import Picture
from ds101.draw.style import ROOT, stylesheet
from ds101.draw.svg import SvgCanvas, document, rectangle, text
from ds101.draw.text_format import Face, text_width

# A picture is only as wide as its boxes need, so that it stays legible when a phone shrinks it.
MIN_WIDTH, MARGIN = 420, 16
BOX_HEIGHT, GAP, PADDING = 38, 6, 10
FONT, TITLE_FONT, LINE = 13, 14, 18
BLUE, PURPLE, GREEN, ORANGE, RED = "d-t0", "d-t1", "d-t2", "d-t3", "d-t5"
STYLE = f"""
.{ROOT} .b-solid{{fill:currentColor}}
.{ROOT} .b-open{{fill:none;stroke:currentColor;stroke-width:1.5;stroke-dasharray:4 3}}
.{ROOT} .b-text{{font-size:{FONT}px}}
.{ROOT} .b-center{{text-anchor:middle}}
.{ROOT} .b-inverse{{fill:#fff;fill:var(--d-card)}}"""


@dataclass(frozen=True)
class Box:
    """A box with two lines of text. It is filled with its color if `solid`, and has a dashed outline otherwise."""

    label: str
    note: str
    color: str = BLUE
    solid: bool = True


@dataclass(frozen=True)
class Row:
    """A row of boxes, with a name and a note to its left."""

    name: str
    note: str
    boxes: Sequence[Box]


@dataclass(frozen=True)
class Panel:
    """A group of rows under a heading."""

    heading: str
    rows: Sequence[Row]


def box_rows(panels: Sequence[Panel], name: str, legend: str = "") -> Picture:
    """Draw panels one below the other.

    Args:
        panels: The panels to draw.
        name: The accessible name of the picture.
        legend: A line of text to put at the bottom.

    Returns:
        The picture, whose text form lists every box.
    """
    rows = [row for panel in panels for row in panel.rows]
    boxes = [box for row in rows for box in row.boxes]
    columns = max((len(row.boxes) for row in rows), default=0)
    left = MARGIN + _widest((row.name, row.note) for row in rows) + PADDING
    pitch = _widest((box.label, box.note) for box in boxes) + PADDING + GAP
    width = max(MIN_WIDTH, round(left + columns * pitch - GAP + MARGIN))
    canvas, lines, y = SvgCanvas(), [], 0
    for panel in panels:
        for part in _wrapped(panel.heading, width - 2 * MARGIN, TITLE_FONT, "bold"):
            canvas.add("labels", text(MARGIN, y + 26, part, "d-title"))
            y += LINE
        lines.append(panel.heading)
        y += 20
        for row in panel.rows:
            canvas.add("labels", text(MARGIN, y + 16, row.name, "b-text d-mark"))
            canvas.add("labels", text(MARGIN, y + 32, row.note, "b-text"))
            for column, box in enumerate(row.boxes):
                _draw_box(canvas, box, left + column * pitch, y, pitch - GAP)
            lines.append(f"  {row.name} ({row.note}): {' '.join(map(_describe, row.boxes))}".rstrip())
            y += BOX_HEIGHT + GAP
    for part in _wrapped(legend, width - 2 * MARGIN, FONT, "plain"):
        canvas.add("labels", text(MARGIN, y + 16, part, "b-text d-log"))
        y += LINE
    canvas.add("ground", rectangle(0.5, 0.5, width - 1, y + 9, "d-card", 8))
    return Picture(document(canvas, width, y + 10, name, " ".join(lines), stylesheet(True) + STYLE), tuple(lines))


def _widest(pairs: Iterable[tuple[str, str]]) -> float:
    """Return the width that fits every pair of a bold line and a plain line."""
    return max((max(text_width(bold, FONT, "bold"), text_width(note, FONT)) for bold, note in pairs), default=0)


def _wrapped(sentence: str, width: float, size: int, face: Face) -> list[str]:
    """Break text at spaces into lines that are at most `width` pixels wide."""
    lines: list[str] = []
    for word in sentence.split():
        if lines and text_width(f"{lines[-1]} {word}", size, face) <= width:
            lines[-1] += f" {word}"
        else:
            lines.append(word)
    return lines


def _draw_box(canvas: SvgCanvas, box: Box, x: float, y: float, width: float) -> None:
    canvas.add("bars", rectangle(x, y, width, BOX_HEIGHT, f"{'b-solid' if box.solid else 'b-open'} {box.color}", 4))
    style = "b-text b-center b-inverse" if box.solid else "b-text b-center"
    canvas.add("labels", text(x + width / 2, y + 16, box.label, f"{style} d-mark"))
    canvas.add("labels", text(x + width / 2, y + 32, box.note, style))


def _describe(box: Box) -> str:
    return f"[{box.label}, {box.note}]" if box.solid else f"({box.label}, {box.note})"
