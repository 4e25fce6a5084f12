"""The foreground of a space-time diagram: step markers, message arrows and their labels."""

import math
from collections.abc import Sequence

from ds101.draw.arrows import Arrow
from ds101.draw.diagram import MessagePath, Step
from ds101.draw.label_placement import Label
from ds101.draw.layout import LINE, Place
from ds101.draw.notes import format_cause
from ds101.draw.style import TYPES
from ds101.draw.svg import SvgCanvas, call, circle, number, path, rectangle, text
from ds101.text import call_text, duration

TIP = 9.0  # The length of an arrowhead in pixels.


def paint_step(canvas: SvgCanvas, step: Step, place: Place) -> None:
    """Paint a step's marker on its lane, and the notes beside it."""
    x, y = place.x, place.y
    if place.out > y + 1:
        canvas.add("bars", rectangle(x - 2.5, y, 5, place.out - y + 2, "d-run", 2.5))
    _paint_marker(canvas, step.head.kind, x, y)
    previous = ""
    for row, note in enumerate(place.lines):
        prompt = ""
        if note.style == "printed":
            prompt = "  " if note.full == previous else "› "
        tooltip = note.full if note.full != note.text else ""
        height = place.first_line + LINE * row + 3.8
        canvas.add("labels", text(x + 11, height, prompt + note.text, f"d-halo d-{note.style}"), tooltip)
        previous = note.full


def _paint_marker(canvas: SvgCanvas, kind: str, x: float, y: float) -> None:
    left, center = number(x - 4), f"{number(x)} {number(y)}"
    if kind == "fire":  # A timer is drawn as a clock face.
        canvas.add("marks", circle(x, y, 6, "d-ring"))
        canvas.add("marks", path(f"M{number(x)} {number(y - 3.6)}L{center}l2.6 1.6", "d-hand"))
    elif kind in ("crash", "error"):
        canvas.add("marks", path(cross(x, y, 6), "d-cross"))
    elif kind in ("restart", "start", "resume"):
        canvas.add("marks", path(f"M{left} {number(y - 5)}l9.5 5l-9.5 5z", "d-ring"))
    elif kind == "pause":
        canvas.add("marks", rectangle(x - 6, y - 6, 12, 12, "d-ring", 2))
        canvas.add("marks", path(f"M{number(x - 2)} {number(y - 3)}v6m4 -6v6", "d-hand"))
    else:
        canvas.add("marks", circle(x, y, 3.2, "d-dot"))


def cross(x: float, y: float, size: float) -> str:
    """Return the path data for a cross centered on (x, y)."""
    extent = number(2 * size)
    return f"M{number(x - size)} {number(y - size)}l{extent} {extent}m0 -{extent}l-{extent} {extent}"


def paint_arrow(canvas: SvgCanvas, arrow: Arrow, color: int) -> None:
    """Paint an arrow, dashed if its send was reconstructed and dotted toward an end that is not shown."""
    hover_text = "\n".join(tooltip(message_path) for message_path in (arrow.message_path, *arrow.more))
    shape = _loop(arrow) if arrow.loop else _straight(arrow)
    canvas.add("arrows", f'<g class="d-t{color}">{shape}</g>', hover_text)
    if arrow.ends == "cross":
        x = arrow.x0 + 24 if arrow.loop else arrow.x1
        canvas.add("marks", path(cross(x, arrow.y1, 4.5), "d-cross"), hover_text)
    elif not arrow.loop and "open" in (arrow.starts, arrow.ends):
        x, y = (arrow.x0, arrow.y0) if arrow.starts == "open" else (arrow.x1, arrow.y1)
        canvas.add("marks", f'<g class="d-t{color}">{circle(x, y, 3.2, "d-end")}</g>')


def _straight(arrow: Arrow) -> str:
    dx, dy = arrow.x1 - arrow.x0, arrow.y1 - arrow.y0
    length = math.hypot(dx, dy) or 1.0
    ux, uy = dx / length, dy / length
    if arrow.ends != "head":
        return _stroke(arrow, arrow.x1, arrow.y1)
    ex, ey = arrow.x1 - ux * 3.5, arrow.y1 - uy * 3.5  # The tip stops at the edge of the dot.
    return _stroke(arrow, ex - ux * TIP / 2, ey - uy * TIP / 2) + _tip(ex, ey, ux, uy)


def _stroke(arrow: Arrow, ex: float, ey: float) -> str:
    start = f"M{number(arrow.x0)} {number(arrow.y0)}"
    if arrow.starts == "dot" and arrow.ends != "open":
        return path(f"{start}L{number(ex)} {number(ey)}", "d-arrow")
    middle = f"{number((arrow.x0 + ex) / 2)} {number((arrow.y0 + ey) / 2)}"
    first = {"dashed": " d-dashed", "open": " d-vague"}.get(arrow.starts, "")
    second = " d-vague" if arrow.ends == "open" else ""
    return path(f"{start}L{middle}", f"d-arrow{first}") + path(
        f"M{middle}L{number(ex)} {number(ey)}", f"d-arrow{second}"
    )


def _tip(x: float, y: float, ux: float, uy: float) -> str:
    bx, by = x - ux * TIP, y - uy * TIP
    left = f"{number(bx - uy * 3.8)} {number(by + ux * 3.8)}"
    right = f"{number(bx + uy * 3.8)} {number(by - ux * 3.8)}"
    return path(f"M{number(x)} {number(y)}L{left}L{right}z", "d-tip")


def _loop(arrow: Arrow) -> str:
    """Return the shape for a message that a node sends to itself, which curves out to the right and back."""
    x, out, low, high = arrow.x0, number(arrow.x0 + 34), number(arrow.y0), number(arrow.y1)
    if arrow.ends != "head" or arrow.starts == "open":
        css_class = "d-arrow d-vague" if "open" in (arrow.ends, arrow.starts) else "d-arrow"
        return path(f"M{number(x)} {low}Q{out} {low} {number(x + 24)} {high}", css_class)
    curve = f"M{number(x)} {low}C{out} {low} {out} {high} {number(x + 7)} {high}"
    return path(curve, "d-arrow d-dashed" if arrow.starts == "dashed" else "d-arrow") + _tip(x + 4, arrow.y1, -1.0, 0.0)


def paint_label(canvas: SvgCanvas, label: Label, color: int) -> None:
    """Paint a message label rotated along its arrow, or a note at the arrow's free end."""
    if not label.text:
        css_class = "d-halo d-cause" if label.arrow.ends == "cross" else "d-halo d-hint"
        canvas.add(
            "labels", text(label.spot.x, label.spot.y + 3.8, label.aside, css_class), tooltip(label.arrow.message_path)
        )
        return
    angle = math.atan(label.spot.slope)
    x, y = label.spot.x - 3.8 * math.sin(angle), label.spot.y + 3.8 * math.cos(angle)
    shape = call(x, y, label.text, f"d-halo d-call d-t{color}", math.degrees(angle), label.aside)
    canvas.add("labels", shape, tooltip(label.arrow.message_path))


def tooltip(message_path: MessagePath) -> str:
    """Return the full description of a message, which appears on hover."""
    if message_path.tooltip:
        return message_path.tooltip
    message = call_text(message_path.type, message_path.fields, 400)
    lines = [f"{message_path.sender} → {message_path.receiver}  {message}"]
    if message_path.sent_at is not None:
        remark = (
            " (inferred from the delivery, because the send was not recorded)" if message_path.reconstructed else ""
        )
        lines.append(f"sent at {duration(message_path.sent_at)}{remark}")
    if message_path.lost is not None:
        lines.append(f"lost: {format_cause(message_path.lost)}")
    elif message_path.ended_at is not None:
        lines.append(
            f"delivered at {duration(message_path.ended_at)}" + (" (a duplicate)" if message_path.copy else "")
        )
    message_path.tooltip = "\n".join(lines)
    return message_path.tooltip


def assign_colors(message_paths: Sequence[MessagePath]) -> dict[str, int]:
    """Assign a color to each message type, in order of first appearance."""
    types = dict.fromkeys(message_path.type for message_path in message_paths)
    return {name: position % TYPES for position, name in enumerate(types)}
