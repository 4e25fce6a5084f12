"""A graph of the nodes and clients that exchanged messages, with message counts on each link.

>>> from ds101.trace import Event, Trace
>>> ends = {"src": "n1", "dst": "n2", "type": "Ping"}
>>> sent = Event("n1.1", "send", 0.001, "n1", 1, **ends)
>>> got = Event("n2.1", "deliver", 0.002, "n2", 2, cause="n1.1", **ends)
>>> topology(Trace([sent, got]))
n1 → n2   Ping ×1
"""

import math
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from html import escape

from ds101.draw.picture import Picture
from ds101.draw.style import ROOT, stylesheet
from ds101.draw.svg import SvgCanvas, line, number, path, rectangle, text
from ds101.draw.text_format import text_width
from ds101.event import Events, base_name, by_number
from ds101.event_pairs import fault_intervals
from ds101.text import plain

HALF_HEIGHT = 14  # Half the height of a node's box, in pixels.
MIN_SPACING = 150  # The minimum distance between neighbors on the circle, in pixels.
MARGIN = 62  # Pixels around the circle, for the boxes and the title.
LABEL_POSITIONS = (0.5, 0.4, 0.6, 0.3, 0.7, 0.24, 0.76)  # Label positions as fractions of a link, best first.
ASPECT_RATIO = 1.35  # The circle is stretched horizontally, because labels are wider than they are tall.
Point = tuple[float, float]


@dataclass
class Link:
    """The messages between two participants, in both directions."""

    a: str
    b: str
    arrived: Counter[str] = field(default_factory=Counter)  # By message type.
    lost: Counter[str] = field(default_factory=Counter)
    heads: set[str] = field(default_factory=set)  # The ends to which messages were sent.

    def label(self, bare: bool = False) -> str:
        """Format the counts as `Ping ×2, Pong ×1, Ping ✗1`, where ✗ counts lost messages. `bare` omits the types."""
        parts = [f"{kind} ×{self.arrived[kind]}" for kind in sorted(self.arrived)]
        parts += [f"{kind} ✗{self.lost[kind]}" for kind in sorted(self.lost)]
        return ", ".join(part.split()[-1] for part in parts) if bare else ", ".join(parts)

    def arrow(self) -> str:
        return {(True, True): "↔", (True, False): "←"}.get((self.a in self.heads, self.b in self.heads), "→")


def topology(trace: Events, title: str = "Who talked to whom") -> Picture:
    """Draw which participants exchanged messages, and how many messages were delivered or lost.

    A node that is down at the end of the run is crossed out.

    Args:
        trace: The run to draw. Filter it first to show only certain message types.
        title: The heading of the picture.

    Returns:
        The graph, whose text form has one line per link.
    """
    links = _links_of(trace)
    endpoints = {name for link in links for name in (link.a, link.b)}
    clients = {base_name(address) for event in trace.events for address in (event.src, event.dst) if "." in address}
    present = {event.node for event in trace.events} - {""}  # A filter may have removed all of a client's events.
    nodes = {name for name in trace.nodes if name in present | endpoints} - clients
    names = sorted(nodes | endpoints, key=by_number)
    down = _nodes_down_at_end(trace)
    lines = [f"{link.a} {link.arrow()} {link.b}   {link.label()}" for link in links]
    lines += [f"{name} is down" for name in names if name in down]
    return Picture(_svg(names, nodes, down, links, lines, title), tuple(lines))


def _links_of(trace: Events) -> list[Link]:
    links: dict[tuple[str, str], Link] = {}
    for event in trace.events:
        if event.kind not in ("deliver", "drop"):
            continue
        ends = base_name(event.src), base_name(event.dst)
        a, b = sorted(ends, key=by_number)
        link = links.setdefault((a, b), Link(a, b))
        (link.lost if event.kind == "drop" else link.arrived)[event.type] += 1
        link.heads.add(ends[1])
    return [links[key] for key in sorted(links, key=lambda ends: [by_number(end) for end in ends])]


def _nodes_down_at_end(trace: Events) -> set[str]:
    return {crash.begin.node for crash in fault_intervals(trace.events, kind="crash") if crash.end is None}


def _places(names: Sequence[str]) -> dict[str, Point]:
    """Arrange the names clockwise around a circle, starting at the top."""
    count = max(len(names), 1)
    radius = max(MIN_SPACING / 2, MIN_SPACING / (2 * math.sin(math.pi / count))) if count > 1 else 0.0
    angles = [2 * math.pi * index / count for index in range(count)]
    xs, ys = (
        [ASPECT_RATIO * radius * math.sin(angle) for angle in angles],
        [-radius * math.cos(angle) for angle in angles],
    )
    return {name: (MARGIN + x - min(xs), MARGIN + y - min(ys)) for name, x, y in zip(names, xs, ys, strict=False)}


def _svg(
    names: Sequence[str], nodes: set[str], down: set[str], links: Sequence[Link], lines: Sequence[str], title: str
) -> str:
    places, canvas = _places(names), SvgCanvas()
    types = sorted({kind for link in links for kind in (*link.arrived, *link.lost)})
    legend = f"{' and '.join(types) if len(types) == 1 else 'Messages'}: × delivered, ✗ lost"
    min_width = max(text_width(title, 14.0), text_width(legend, 11.0)) + 40
    width = max([x + MARGIN for x, _ in places.values()] + [min_width])
    height = max([y for _, y in places.values()], default=0.0) + MARGIN
    canvas.add("ground", rectangle(0.5, 0.5, width - 1, height - 1, "d-card", 8))
    canvas.add("labels", text(16, 26, title, "d-title"))
    canvas.add("labels", text(16, height - 12, legend, "d-log"))
    taken = [(x, y) for x, y in places.values()]
    for link in links:
        _paint_link(canvas, link, places, taken, bare=len(types) == 1)
    for name in names:
        _paint_node(canvas, name, places[name], name in nodes, name in down)
    size = f'viewBox="0 0 {number(width)} {number(height)}" width="{number(width)}" height="{number(height)}"'
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" class="{ROOT}" role="img" aria-label="{escape(plain(title))}" '
        f'{size} style="max-width:100%;height:auto">\n<title>{escape(plain(title), quote=False)}</title>\n'
        f"<desc>{escape('. '.join(plain(summary) for summary in lines), quote=False)}.</desc>\n"
        f"<style>{stylesheet(in_page=True)}</style>\n{canvas.content()}\n</svg>\n"
    )


def _paint_link(canvas: SvgCanvas, link: Link, places: dict[str, Point], taken: list[Point], bare: bool) -> None:
    """Paint a line with an arrowhead at each receiving end, dashed and crossed out if nothing was delivered."""
    start, end = places[link.a], places[link.b]
    all_lost = not link.arrived
    canvas.add("lanes", line(*start, *end, "d-cross d-dashed" if all_lost else "d-lane"), link.label())
    for name in sorted(link.heads):
        canvas.add("bars", _head(places[link.a if name == link.b else link.b], places[name], all_lost))
    label = link.label(bare)
    x, y = _label_position(start, end, label, taken)
    taken.append((x, y))
    if all_lost:
        canvas.add("marks", path(f"M{number(x - 6)} {number(y - 6)}l12 12m0 -12l-12 12", "d-cross"))
        x, y = x + text_width(label, 11.0) / 2 + 12, y - 8
    css_class = "d-halo d-bad" if all_lost else "d-halo"
    canvas.add("labels", text(x - text_width(label, 11.0) / 2, y + 4, label, css_class))


def _label_position(start: Point, end: Point, label: str, taken: Sequence[Point]) -> Point:
    """Return the first free position on the line, or the least crowded one if none is free."""
    half = text_width(label, 11.0) / 2
    places = [
        (start[0] + fraction * (end[0] - start[0]), start[1] + fraction * (end[1] - start[1]))
        for fraction in LABEL_POSITIONS
    ]

    def room(place: Point) -> float:
        return min(max(abs(place[0] - x) - 2 * half, abs(place[1] - y) - 2 * HALF_HEIGHT) for x, y in taken)

    return next((place for place in places if room(place) >= 0), max(places, key=room))


def _head(start: Point, end: Point, lost: bool) -> str:
    """Return an arrowhead just outside the box at `end`, hollow if nothing was delivered."""
    dx, dy = end[0] - start[0], end[1] - start[1]
    length = math.hypot(dx, dy) or 1.0
    ux, uy = dx / length, dy / length
    back = min(28 / abs(ux) if ux else math.inf, (HALF_HEIGHT + 2) / abs(uy) if uy else math.inf)
    x, y = end[0] - back * ux, end[1] - back * uy
    left = x - 9 * ux + 4.5 * uy, y - 9 * uy - 4.5 * ux
    right = x - 9 * ux - 4.5 * uy, y - 9 * uy + 4.5 * ux
    corners = " L".join(f"{number(a)} {number(b)}" for a, b in ((x, y), left, right))
    return path(f"M{corners}Z", "d-cross" if lost else "d-run")


def _paint_node(canvas: SvgCanvas, name: str, place: Point, is_node: bool, is_down: bool) -> None:
    (x, y), half = place, max(24.0, text_width(name, 13.0) / 2 + 12)
    css_class, radius = ("d-node", 5) if is_node else ("d-client", 13)
    canvas.add("labels", rectangle(x - half, y - HALF_HEIGHT, 2 * half, 2 * HALF_HEIGHT, css_class, radius))
    canvas.add("labels", text(x, y + 4.5, name, "d-name"))
    if is_down:
        canvas.add(
            "labels",
            path(f"M{number(x - half)} {number(y - HALF_HEIGHT)}l{number(2 * half)} {2 * HALF_HEIGHT}", "d-cross"),
        )
        canvas.add("labels", text(x, y + HALF_HEIGHT + 13, "is down", "d-halo d-tag"))
