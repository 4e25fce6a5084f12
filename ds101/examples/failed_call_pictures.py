"""Pictures of the causes of a timeout and of a retry storm."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ds101.draw.picture import Picture
from ds101.draw.plots import NARROW_WIDTH, is_narrow, ticks
from ds101.draw.style import ROOT, stylesheet
from ds101.draw.svg import SvgCanvas, document, line, path, rectangle, text
from ds101.examples.box_rows import BLUE, GREEN, PURPLE, RED

WIDTH, LEFT, PLOT_WIDTH = 760, 52, 580  # Sizes in pixels.
STYLE = f"""
.{ROOT} .f-text{{font-size:13px}}
.{ROOT} .f-center{{text-anchor:middle}}
.{ROOT} .f-right{{text-anchor:end}}"""
LABEL, CENTERED = "f-text d-mark d-tip", "f-text f-center"


@dataclass(frozen=True)
class Load:
    """Measurements of a server that is paused for a while. Each sequence has a value for every `step` seconds."""

    step: float
    pause: tuple[float, float]
    capacity: float  # This and the next three are in requests per second.
    first_attempts: Sequence[float]
    retries: Sequence[float]
    timely_replies: Sequence[float]
    waiting: Sequence[float]  # Includes the requests that the paused server has not read yet.


def draw_load(load: Load, title: str) -> Picture:
    """Draw the offered load, the queue and the timely replies on one time axis, with the pause shaded."""
    duration = load.step * len(load.waiting)
    width = NARROW_WIDTH if is_narrow() else WIDTH
    plot_width = PLOT_WIDTH - (WIDTH - width)  # The axis and the legend keep their room.
    canvas, right, top = SvgCanvas(), LEFT + plot_width, 40.0 if is_narrow() else 82.0
    start, end = (LEFT + plot_width * time / duration for time in load.pause)
    pitch = plot_width / len(load.waiting)
    sent = [("first attempts", BLUE, load.first_attempts), ("retries", RED, load.retries)]
    panels = [
        ("Requests sent per second", 140, sent),
        ("Requests waiting at the server", 40 if is_narrow() else 90, [("queue", PURPLE, load.waiting)]),
        (
            "Replies per second that beat the timeout",
            40 if is_narrow() else 60,
            [("useful work", GREEN, load.timely_replies)],
        ),
    ]
    lines = []
    y: float
    for heading, height, series in panels:
        bottom = top + height
        maximum = ticks(max(map(sum, zip(*(values for _, _, values in series), strict=True))))[-1]
        canvas.add("labels", text(16, top - 14, heading, "f-text d-mark"))
        canvas.add("bands", rectangle(start, top, end - start, height, "d-bar"))
        for y, value in ((bottom, 0), (top, maximum)):
            canvas.add("lanes", line(LEFT, y, right, y, "d-plate"))
            canvas.add("labels", text(LEFT - 6, y + 4, f"{value:g}", "f-text f-right"))
        levels = [bottom] * len(load.waiting)
        for row, (name, color, values) in enumerate(series):
            for column, value in enumerate(values):
                size = height * value / maximum
                levels[column] -= size
                canvas.add("bars", rectangle(LEFT + column * pitch, levels[column], pitch - 2, size, f"d-tip {color}"))
            canvas.add("labels", text(right + 8, bottom - 1 - row * (height - 16), name, f"{LABEL} {color}"))
            lines.append(f"{heading} ({name}): {values[0]:.0f} at the start, {values[-1]:.0f} at the end.")
        if series is sent:
            y = bottom - height * load.capacity / maximum
            canvas.add("marks", line(LEFT, y, right + 4, y, "d-hand d-dashed"))
            canvas.add("labels", text(right + 8, y + 2, f"capacity: {load.capacity:g}", "f-text d-mark"))
            canvas.add("labels", text((start + end) / 2, top + 17, "paused", f"{CENTERED} d-mark"))
        top = bottom + 46
    for second in range(round(duration) + 1):
        canvas.add("labels", text(LEFT + plot_width * second / duration, bottom + 20, f"{second} s", CENTERED))
    pause = f"The server is paused from second {load.pause[0]:g} to second {load.pause[1]:g}."
    return _picture(canvas, bottom + 34, title, [pause, *lines], width)


def five_causes(totals: Mapping[str, int]) -> Picture:
    """Sketch the five causes of a timeout as space-time diagrams, each above the bank's measured total.

    Args:
        totals: The total after a lost request, a crash before the handler, a crash after the handler, a lost reply
            and a late reply, in this order and under their names.
    """
    canvas = SvgCanvas()
    # For each cause: the tip of the request, the tip of the reply, and the cross. The bank is 80 pixels from Lena.
    sketches = [
        ((44, 124), None, (51, 126)),
        ((72, 132), None, (80, 134)),
        ((76, 133), None, (80, 166)),
        ((76, 133), (40, 172), (33, 174)),
        ((76, 133), (2, 232), None),
    ]
    for column, ((name, total), (request, reply, cross)) in enumerate(zip(totals.items(), sketches, strict=True)):
        x, words = 42 + 146 * column, name.split()
        canvas.add("bands", rectangle(x - 28, 42, 138, 240, "d-band", 6))
        for y, part in ((60, words[:2]), (76, words[2:])):
            canvas.add("labels", text(x + 40, y, " ".join(part), f"{CENTERED} d-mark"))
        crashed = cross[1] if cross and cross[0] == 80 else None
        for offset, node, end in ((0, "Lena", 244), (80, "bank", crashed or 244)):
            canvas.add("labels", text(x + offset, 98, node, CENTERED))
            canvas.add("lanes", line(x + offset, 104, x + offset, end, "d-lane"))
        _arrow(canvas, complex(x, 112), x + complex(*request), BLUE)
        if total:
            canvas.add("bars", rectangle(x + 75, 134, 10, 24, f"d-tip {GREEN}", 2))
        if reply:
            _arrow(canvas, complex(x + 76, 158), x + complex(*reply), PURPLE)
        if cross:
            canvas.add("marks", path(f"M{x + cross[0] - 6} {cross[1] - 6}l12 12m0 -12l-12 12", "d-cross"))
        canvas.add("marks", line(x - 7, 196, x + 7, 196, "d-hand"))
        canvas.add("labels", text(x - 22, 191, "timeout", "f-text d-halo"))
        style = f"{CENTERED} d-mark" + (f" d-tip {GREEN}" if total else "")
        canvas.add("labels", text(x + 40, 268, f"{total} euros moved", style))
    for x, key, color in ((16, "→ request", BLUE), (126, "← reply", PURPLE), (216, "■ the handler runs", GREEN)):
        canvas.add("labels", text(x, 304, key, f"{LABEL} {color}"))
    canvas.add("labels", text(WIDTH - 22, 304, "Time runs downward.", "f-text f-right d-log"))
    lines = [f"{name}: {total} euros moved." for name, total in totals.items()]
    return _picture(canvas, 318, "Five faults that look the same to Lena", lines)


def _arrow(canvas: SvgCanvas, tail: complex, tip: complex, color: str) -> None:
    back = (tail - tip) / abs(tail - tip)
    corners = [tip, tip + back * (9 + 4j), tip + back * (9 - 4j)]
    canvas.add("arrows", line(tail.real, tail.imag, tip.real, tip.imag, f"d-arrow {color}"))
    canvas.add("arrows", path("M" + "L".join(f"{p.real:.1f} {p.imag:.1f}" for p in corners) + "z", f"d-tip {color}"))


def _picture(canvas: SvgCanvas, height: float, title: str, lines: Sequence[str], width: int = WIDTH) -> Picture:
    canvas.add("ground", rectangle(0.5, 0.5, width - 1, height - 1, "d-card", 8))
    if width == WIDTH:  # On a card, the headline takes the place of the title.
        canvas.add("labels", text(16, 28, title, "d-title"))
    return Picture(document(canvas, width, height, title, " ".join(lines), stylesheet(True) + STYLE), tuple(lines))
