"""The shapes and labels of a sketch.

Styles are inline, because the feedback page's sanitizer accepts no stylesheet but that of the other diagrams.
"""

import re
from collections.abc import Collection, Sequence

from ds101.draw import svg
from ds101.draw.picture import Picture
from ds101.draw.sketch_moments import Moment
from ds101.draw.style import LIGHT, stylesheet
from ds101.draw.text_format import fit, text_width, wrap
from ds101.text import call_text, plain, truncate

WIDTH = 390
HEIGHT = 236
FONT = 12
LINE_HEIGHT = 14
MAX_LINE_LENGTH = 200  # The number of characters in a line of the text form.
BLUE, AMBER, RED, GRAY = "t0", "t3", "bad", "soft"  # These are names in the stylesheet's palette.


class SketchCanvas(svg.SvgCanvas):
    """A canvas of a fixed width, whose points are complex numbers."""

    def stroke(
        self, points: Sequence[complex], color: str, width: float, dash: str = "", layer: str = "arrows"
    ) -> None:
        """Draw a line through the points."""
        style = f"fill:none;stroke:{_paint(color)};stroke-width:{width};stroke-dasharray:{dash or 'none'}"
        self.add(layer, f'<polyline points="{_listed(points)}" style="{style}"/>')

    def arrow(self, tail: complex, tip: complex, color: str, width: float, dash: str = "") -> None:
        """Draw a straight arrow."""
        unit = (tip - tail) / abs(tip - tail)
        self.stroke([tail, tip - 5 * unit], color, width, dash)
        corners = [tip, tip - unit * (8 + 3.5j), tip - unit * (8 - 3.5j)]
        self.add("arrows", f'<polygon points="{_listed(corners)}" style="fill:{_paint(color)}"/>')

    def cross(self, center: complex, color: str) -> None:
        """Draw the symbol of a crash or of a lost message."""
        for corner in (4 + 4j, 4 - 4j):
            self.stroke([center - corner, center + corner], color, 2, layer="marks")

    def ring(self, center: complex) -> None:
        """Circle a point, in the color of a marked line of code."""
        ring = svg.circle(center.real, center.imag, 8, "d-focus")
        self.add("arrows", f'<g fill="#ffc80033" stroke="#d49b00" stroke-width="2">{ring}</g>')

    def label(
        self,
        at: complex,
        text: str,
        color: str,
        *,
        full: str = "",
        align: float = 0,
        bold: bool = False,
        left: float = 2,
    ) -> None:
        """Write a line between `left` and the right edge. `align` is the share of it that lies before the point."""
        shown = fit(plain(text), WIDTH - left - _extra_width(text, bold), FONT)
        width = label_width(shown, bold)
        x = max(left, min(at.real - align * width, WIDTH - 2 - width)) + align * width
        anchor = {0: "start", 0.5: "middle", 1: "end"}[align]
        style = f"font-size:{FONT}px;fill:{_paint(color)};text-anchor:{anchor}"
        markup = svg.call(x, at.imag, shown, "d-mark" if bold else "d-fields")
        # This hides the lanes behind the label. With a halo, they would show between the words.
        backdrop = svg.rectangle(x - align * width, at.imag - FONT + 1, width, LINE_HEIGHT, "d-backdrop")
        self.add("bars", f'<g style="fill:{_paint("card")}">{backdrop}</g>')
        full = full or text
        self.add("labels", markup.replace("<text", f'<text style="{style}"', 1), full if full != shown else "")

    def picture(
        self, height: float, words: Sequence[str], clocks: Sequence[str], omission: str, *, works: bool = False
    ) -> Picture:
        """Finish the sketch with notes about skewed clocks and about what it omits, if there are any."""
        lines = [truncate(plain(line), MAX_LINE_LENGTH) for line in (*words, *clocks)]
        for note in clocks:
            height += LINE_HEIGHT + 2
            self.label(complex(0, height - 4), note, AMBER)
        if omission:
            height += LINE_HEIGHT + 2
            lines.append(f"Not shown: {omission}")
            self.label(complex(WIDTH, height - 4), lines[-1], GRAY, align=1)
        title = "A run that works" if works else "The run that failed"
        markup = svg.document(self, WIDTH, height, title, "\n".join(lines), stylesheet(in_page=True))
        return Picture(markup, tuple(lines))


def label_width(text: str, bold: bool = True) -> float:
    """Estimate the width of a label. Only the name in `Name(fields)` is ever bold."""
    return text_width(text, FONT) + _extra_width(text, bold)


def _extra_width(text: str, bold: bool) -> float:
    name = fit(text.partition("(")[0], WIDTH, FONT) if bold else ""
    return text_width(name, FONT, "bold") - text_width(name, FONT)


def without_names(text: str) -> str:
    """Remove the names of the fields from `Name(field=value)`, but leave strings as they are."""
    return re.sub(r"""('[^']*'|"[^"]*")|\b\w+=(?!True|False)""", lambda match: match[1] or "", text)


def message_lines(message: Moment, width: float, lines: int, terms: Collection[str]) -> list[str]:
    """Fit a message into some lines. The last fields to go are those that are False or that the headline mentions."""
    name = message.event.type
    body = dict(message.fields)
    width -= _extra_width(name, bold=True)
    forms = [message.text]
    if sum(isinstance(value, int) for value in body.values()) <= 2:  # More numbers would be unreadable without names.
        forms.append(without_names(message.text))
    if lines <= 2 and text_width(forms[-1], FONT) <= width:
        lines = 1  # In a crowded sketch, the names of the fields are not worth a second line.
    forms += [call_text(name, body, length) for length in (48, 32)]
    # The sort is stable, so the fields are removed from the end.
    fields = sorted(body, key=lambda field: body[field] is not False and field not in terms)
    for field in reversed(fields[1:]):
        del body[field]
        forms += [call_text(name, body, length)[:-1] + ", …)" for length in (48, 32)]
    wrapped = [wrap(form, width, FONT, lines) for form in forms]
    return next((form for form in wrapped if form[-1].endswith(")")), wrapped[-1])


def call_lines(text: str, width: float) -> list[str]:
    """Fit `request → reply` into one line or two, so that a long request never hides its reply."""
    for form in (text, without_names(text)):
        if label_width(form) <= width:
            return [form]
    if " → " not in text:
        return [without_names(text)]
    parts = text.rpartition(" → ")[::2]
    request, reply = (part if label_width(f"→ {part}") <= width else without_names(part) for part in parts)
    return [request, fit(f"→ {reply}", width - _extra_width(f"→ {reply}", bold=True), FONT)]


def _paint(color: str) -> str:
    return f"var(--d-{color},{LIGHT[color]})"


def _listed(points: Sequence[complex]) -> str:
    return " ".join(f"{svg.number(point.real)},{svg.number(point.imag)}" for point in points)
