"""A small SVG writer that arranges shapes in layers, escapes all text and rounds all numbers."""

from html import escape

from ds101.draw.style import LARGE_LABELS, ROOT
from ds101.text import plain

LAYERS = ("ground", "bands", "lanes", "bars", "arrows", "marks", "labels")


def number(value: float) -> str:
    """Format a coordinate with at most one decimal place, such as `12` or `12.5`."""
    text = f"{value:.1f}"
    return text[:-2] if text.endswith(".0") else text


class SvgCanvas:
    """A collection of shapes, grouped into layers."""

    def __init__(self) -> None:
        self.layers: dict[str, list[str]] = {layer: [] for layer in LAYERS}

    def add(self, layer: str, shape: str, tooltip: str = "") -> None:
        """Add a shape to a layer, with an optional tooltip that appears on hover."""
        if tooltip:
            shape = f"<g><title>{_clean(tooltip)}</title>{shape}</g>"
        self.layers[layer].append(shape)

    def content(self) -> str:
        """Return the markup of all shapes, from the bottom layer to the top."""
        return "\n".join(shape for layer in LAYERS for shape in self.layers[layer])


def enlarge_labels(canvas: SvgCanvas) -> str:
    """Set the labels of a finished canvas in `LARGE_FONT`, and return the rules to append to its stylesheet."""
    canvas.layers["labels"] = ['<g class="d-large">', *canvas.layers["labels"], "</g>"]
    return LARGE_LABELS


def _clean(content: str) -> str:
    return escape("\n".join(plain(line) for line in content.split("\n")), quote=False)


def line(x0: float, y0: float, x1: float, y1: float, css_class: str) -> str:
    """Return the markup for a straight line."""
    return f'<line x1="{number(x0)}" y1="{number(y0)}" x2="{number(x1)}" y2="{number(y1)}" class="{css_class}"/>'


def path(points: str, css_class: str) -> str:
    """Return the markup for a path, given its SVG path data."""
    return f'<path d="{points}" class="{css_class}"/>'


def circle(x: float, y: float, radius: float, css_class: str) -> str:
    """Return the markup for a circle centered on (x, y)."""
    return f'<circle cx="{number(x)}" cy="{number(y)}" r="{number(radius)}" class="{css_class}"/>'


def rectangle(x: float, y: float, width: float, height: float, css_class: str, radius: float = 0) -> str:
    """Return the markup for a rectangle with optionally rounded corners."""
    size = f'width="{number(width)}" height="{number(height)}"'
    return f'<rect x="{number(x)}" y="{number(y)}" {size} rx="{number(radius)}" class="{css_class}"/>'


def text(x: float, y: float, content: str, css_class: str, angle: float = 0.0, aside: str = "") -> str:
    """Return the markup for text at (x, y), rotated by `angle` degrees and followed by `aside` in a lighter style."""
    rotation = f' transform="rotate({number(angle)} {number(x)} {number(y)})"' if angle else ""
    suffix = f'<tspan class="d-aside" dx="6">{_clean(aside)}</tspan>' if aside else ""
    position = f'x="{number(x)}" y="{number(y)}"'
    return f'<text {position}{rotation} class="{css_class}">{_clean(content)}{suffix}</text>'


def call(x: float, y: float, content: str, css_class: str, angle: float = 0.0, aside: str = "") -> str:
    """Return markup like `text`, but style the name and the fields of `Name(fields)` differently."""
    name, bracket, fields = content.partition("(")
    rotation = f' transform="rotate({number(angle)} {number(x)} {number(y)})"' if angle else ""
    rest = f'<tspan class="d-fields">{_clean(bracket + fields)}</tspan>' if bracket else ""
    suffix = f'<tspan class="d-aside" dx="6">{_clean(aside)}</tspan>' if aside else ""
    position = f'x="{number(x)}" y="{number(y)}"'
    return f'<text {position}{rotation} class="{css_class}">{_clean(name)}{rest}{suffix}</text>'


def document(
    canvas: SvgCanvas, width: float, height: float, name: str, description: str, style: str, min_width: float = 0
) -> str:
    """Return a complete SVG document that shrinks with its page, down to `min_width` pixels."""
    size = f'viewBox="0 0 {number(width)} {number(height)}" width="{number(width)}" height="{number(height)}"'
    min_width_rule = f"min-width:{number(min_width)}px;" if min_width else ""
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" class="{ROOT}" role="img" aria-label="{escape(name)}" '
        f'{size} style="max-width:100%;{min_width_rule}height:auto">\n'
        f"<title>{escape(name, quote=False)}</title>\n<desc>{escape(description, quote=False)}</desc>\n"
        f"<style>{style}</style>\n{canvas.content()}\n</svg>\n"
    )
