"""Black-and-white diagrams, rendered as SVG.

The library's other diagrams rely on color and annotate what a check found, which would give the answer away.
"""

from dataclasses import dataclass, field
from html import escape
from math import hypot
from typing import Literal

Point = tuple[float, float]
FONT_SIZE = 12
GRAY = "#aaaaaa"


@dataclass(frozen=True)
class Shape:
    """A line or polygon through the points, a circle between two corners, or text that is centered on a point."""

    kind: Literal["line", "polygon", "circle", "text"]
    points: tuple[Point, ...]
    color: str
    text: str = ""


@dataclass
class Figure:
    """A diagram. Its description is the alternative text, which must suffice to answer the question."""

    width: int
    height: int
    description: str
    shapes: list[Shape] = field(default_factory=list)

    def line(self, start: Point, end: Point, color: str = "black") -> None:
        self._add("line", [start, end], color)

    def text(self, center: Point, text: str) -> None:
        self._add("text", [center], "black", text)

    def box(self, left: float, top: float, right: float, bottom: float) -> None:
        self._add("polygon", [(left, top), (right, top), (right, bottom), (left, bottom)], "white")

    def circle(self, center: Point, radius: float, fill: str = "white") -> None:
        x, y = center
        self._add("circle", [(x - radius, y - radius), (x + radius, y + radius)], fill)

    def arrow(self, start: Point, end: Point, margin: float = 0) -> None:
        """Draw an arrow whose tip stops `margin` pixels short of `end`."""
        length = hypot(end[0] - start[0], end[1] - start[1])
        dx, dy = (end[0] - start[0]) / length, (end[1] - start[1]) / length
        tip = (end[0] - margin * dx, end[1] - margin * dy)
        x, y = tip[0] - 9 * dx, tip[1] - 9 * dy
        self.line(start, tip)
        self._add("polygon", [tip, (x + 3.5 * dy, y - 3.5 * dx), (x - 3.5 * dy, y + 3.5 * dx)], "black")

    def _add(
        self, kind: Literal["line", "polygon", "circle", "text"], points: list[Point], color: str, text: str = ""
    ) -> None:
        # Rounding hides the differences between the trigonometric functions of different platforms.
        self.shapes.append(Shape(kind, tuple((round(x, 1), round(y, 1)) for x, y in points), color, text))

    def svg(self) -> str:
        """Return the diagram as an SVG element."""
        return (
            f'<svg width="{self.width}" height="{self.height}" viewBox="0 0 {self.width} {self.height}" role="img" '
            f'aria-label="{escape(self.description)}" font-family="Helvetica, Arial, sans-serif" '
            f'font-size="{FONT_SIZE}" text-anchor="middle">{"".join(map(_svg_element, self.shapes))}</svg>'
        )


def _svg_element(shape: Shape) -> str:
    (x, y), (last_x, last_y) = shape.points[0], shape.points[-1]
    if shape.kind == "text":
        return f'<text x="{x:g}" y="{y:g}" dy="4">{escape(shape.text)}</text>'
    if shape.kind == "line":
        return f'<line x1="{x:g}" y1="{y:g}" x2="{last_x:g}" y2="{last_y:g}" stroke="{shape.color}"/>'
    paint = f'fill="{shape.color}" stroke="black"'
    if shape.kind == "circle":
        return f'<circle cx="{(x + last_x) / 2:g}" cy="{(y + last_y) / 2:g}" r="{(last_x - x) / 2:g}" {paint}/>'
    points = " ".join(f"{x:g},{y:g}" for x, y in shape.points)
    return f'<polygon points="{points}" {paint}/>'
