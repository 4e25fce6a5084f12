"""A picture of a byte stream, with one row for each way of dividing it, such as frames sent and chunks received.

>>> data = bytes([0, 0, 0, 2]) + b"hi"
>>> draw_stream(data, [
...     Row("sent", (Box(0, 4, "header"), Box(4, 6, "payload"))),
...     Row("arrives", (Box(0, 3), Box(3, 6))),
... ])
sent     |00 00 00 02: h  i|
arrives  |00 00 00|02  h  i|
"""

from collections.abc import Sequence
from dataclasses import dataclass
from html import escape

from ds101.draw.picture import Picture

MAX_BYTES = 30  # A longer stream is truncated with an ellipsis.
CELL, HEIGHT, GAP, NAME_WIDTH = 24, 26, 14, 92  # Pixels for a byte, a row, the gap between rows, and the row names.


@dataclass(frozen=True, slots=True)
class Box:
    """The bytes from `start` up to but not including `end`.

    A header is shaded, and a box of kind `wrong` has a dashed outline and a cross.
    """

    start: int
    end: int
    kind: str = "piece"  # "header", "payload", "piece" or "wrong"


@dataclass(frozen=True, slots=True)
class Row:
    """One way to divide the stream, with an optional `note` to its right."""

    name: str
    boxes: tuple[Box, ...]
    note: str = ""


def draw_stream(data: bytes, rows: Sequence[Row], title: str = "") -> Picture:
    """Draw the rows one below the other, with a column for each byte of `data`."""
    shown = data[:MAX_BYTES]
    omitted = len(data) - len(shown)
    labels = _labels(shown, rows)
    lines = tuple(_text(labels, row, omitted) for row in rows)
    return Picture(_svg(labels, rows, lines, omitted, title), lines)


def format_byte(byte: int, in_header: bool) -> str:
    """Format a byte as a character if it is a visible payload character, and as two hexadecimal digits otherwise."""
    return chr(byte) if not in_header and 0x20 < byte < 0x7F else f"{byte:02x}"


def _labels(data: bytes, rows: Sequence[Row]) -> list[str]:
    headers = {
        offset for row in rows for box in row.boxes if box.kind == "header" for offset in range(box.start, box.end)
    }
    return [format_byte(byte, offset in headers) for offset, byte in enumerate(data)]


def _text(labels: list[str], row: Row, omitted: int) -> str:
    line, previous_kind = "", ""
    for box in row.boxes:
        end = min(box.end, len(labels))
        if box.start >= end:
            continue
        line += ":" if (previous_kind, box.kind) == ("header", "payload") else "|"
        previous_kind = box.kind
        line += " ".join(f"{label:>2}" for label in labels[box.start : end])
    tail = " …" if omitted else "|"
    return f"{row.name:<8} {line}{tail}{'  ' + row.note if row.note else ''}"


def _svg(labels: list[str], rows: Sequence[Row], text_lines: Sequence[str], omitted: int, title: str) -> str:
    notes = max((len(row.note) for row in rows), default=0) * 7
    width = NAME_WIDTH + len(labels) * CELL + (20 if omitted else 0) + notes + 20
    top = 24 if title else 4
    height = top + len(rows) * (HEIGHT + GAP)
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" role="img" viewBox="0 0 {width} {height}" width="{width}" '
        f'style="max-width:100%;font:12px sans-serif" fill="currentColor">',
        f"<title>{escape(title or 'Frames in a byte stream')}</title><desc>{escape('; '.join(text_lines))}</desc>",
    ]
    if title:
        lines.append(f'<text x="4" y="15" font-weight="bold">{escape(title)}</text>')
    for number, row in enumerate(rows):
        lines += _row_svg(row, labels, top + number * (HEIGHT + GAP), omitted)
    return "".join([*lines, "</svg>"])


def _row_svg(row: Row, labels: list[str], y: int, omitted: int) -> list[str]:
    middle = y + HEIGHT / 2 + 4
    lines = [f'<text x="4" y="{middle}">{escape(row.name)}</text>']
    for box in row.boxes:
        end = min(box.end, len(labels))
        if box.start < end:
            lines.append(_box_svg(box, end, y))
        for offset in range(box.start, end):
            x = NAME_WIDTH + offset * CELL + CELL / 2
            lines.append(
                f'<text x="{x}" y="{middle}" text-anchor="middle" style="font-family:monospace">'
                f"{escape(labels[offset])}</text>"
            )
    x = NAME_WIDTH + len(labels) * CELL + 8
    if omitted:
        lines.append(f'<text x="{x}" y="{middle}">…</text>')
    if row.note:
        lines.append(
            f'<text x="{x + (20 if omitted else 0)}" y="{middle}" style="font-style:italic">{escape(row.note)}</text>'
        )
    return lines


def _box_svg(box: Box, end: int, y: int) -> str:
    style = {
        "header": 'fill="#3b82f640" stroke="currentColor"',
        "payload": 'fill="#3b82f60f" stroke="currentColor"',
        "piece": 'fill="none" stroke="currentColor"',
        "wrong": 'fill="#dc26261f" stroke="#dc2626" stroke-width="2" stroke-dasharray="4 3"',
    }[box.kind]
    inset = 0 if box.kind in ("header", "payload") else 2
    x, width = NAME_WIDTH + box.start * CELL + inset, (end - box.start) * CELL - 2 * inset
    rect = f'<rect x="{x}" y="{y}" width="{width}" height="{HEIGHT}" rx="3" {style}/>'
    if box.kind != "wrong":
        return rect
    middle, below = x + width / 2, y + HEIGHT + 10  # The cross goes below the box so that it hides no bytes.
    return f'{rect}<text x="{middle}" y="{below}" text-anchor="middle" fill="#dc2626" font-size="10">✗</text>'
