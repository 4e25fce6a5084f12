"""Pictures of placement rules: which server owns which key, and the ring of consistent hashing."""

from collections.abc import Mapping, Sequence
from itertools import pairwise
from math import cos, sin, tau

from ds101.draw.picture import Picture
from ds101.draw.style import TYPES, stylesheet
from ds101.draw.svg import SvgCanvas, circle, document, line, number, path, rectangle, text
from ds101.examples.chord import RingMember, look_up, position_of
from ds101.examples.sharding import FOUR, HASH_RANGE, Ring, Rule, photos_per_server, ring_points, stable_hash
from ds101.text import plural

# Sizes in pixels.
WIDTH = 700
ROW, PANEL = 22, 150  # The heights of a server's row and of a rule's panel.
RADIUS = 95
STYLE = ".ring-arc{fill:none;stroke-width:16px!important;stroke-linecap:butt!important;stroke-dasharray:none!important}"


def placement(rules: Mapping[str, Rule], photos: Sequence[int]) -> Picture:
    """Draw one panel per rule, with a row for each of four servers and a dot for each photo that it owns."""
    canvas, lines = SvgCanvas(), []
    left, right = 56, WIDTH - 110
    columns = {photo: left + (right - left) * index / max(1, len(photos) - 1) for index, photo in enumerate(photos)}
    for panel, (title, rule) in enumerate(rules.items()):
        top, counts = 28 + panel * PANEL, photos_per_server(rule, FOUR, photos)
        canvas.add("labels", text(16, top, title, "d-title"))
        for row, server in enumerate(FOUR):
            y = top + (row + 1) * ROW
            canvas.add("lanes", line(left, y, right, y, "d-plate"))
            canvas.add("labels", text(16, y + 4, server, "d-mark"))
            canvas.add("labels", text(right + 20, y + 4, f"{counts[server]} photos", ""))
            for photo in photos:
                if rule(photo, FOUR) == server:
                    canvas.add("marks", circle(columns[photo], y, 4.5, f"d-tip d-t{row % TYPES}"))
        for photo in (photos[0], photos[len(photos) // 2], photos[-1]):
            canvas.add("labels", text(columns[photo], top + 5 * ROW, f"photo {photo}", "d-tag"))
        lines.append(_summary(title, counts))
    return _picture(canvas, len(rules) * PANEL + 6, "The server of each photo", lines)


def rings(*points: int) -> Picture:
    """Draw rings of four servers side by side, one for each given number of points per server."""
    canvas, lines = SvgCanvas(), []
    for panel, count in enumerate(points):
        x, y = WIDTH * (panel + 0.5) / len(points), 170
        title = f"{count} {plural(count, 'point')} per server"
        canvas.add("labels", text(x - 70, 28, title, "d-title"))
        ring = ring_points(FOUR, count)
        for (previous, _), (position, server) in zip((ring[-1], *ring), ring, strict=False):
            color = f"d-t{FOUR.index(server) % TYPES}"
            (x0, y0), (x1, y1) = _on_ring(x, y, previous), _on_ring(x, y, position)
            is_long = (position - previous) % HASH_RANGE > HASH_RANGE / 2
            arc = f"M{number(x0)} {number(y0)}A{RADIUS} {RADIUS} 0 {is_long:d} 1 {number(x1)} {number(y1)}"
            canvas.add("arrows", path(arc, f"d-arrow ring-arc {color}"))
            if count == 1:
                label_x, label_y = _on_ring(x, y, position, RADIUS + 26)
                canvas.add("marks", circle(x1, y1, 6, "d-ring"))
                canvas.add("labels", text(label_x - 7, label_y + 4, server, f"d-tip d-mark {color}"))
        counts = photos_per_server(Ring(count), FOUR)
        for row, (server, photos) in enumerate(counts.items()):
            label = f"{server}: {photos} photos"
            canvas.add("labels", text(x - 46, y - 26 + 20 * row, label, f"d-tip d-mark d-t{row % TYPES}"))
        lines.append(_summary(title, counts))
    return _picture(canvas, 310, "The arcs that each server owns on the hash ring", lines)


def routes(servers: Mapping[str, type[RingMember]], n: int, photo: int) -> Picture:
    """Simulate the lookup of a photo with each class of server, and draw the routes on rings of `n` servers."""
    canvas, lines = SvgCanvas(), []
    for panel, (name, server) in enumerate(servers.items()):
        x, y = WIDTH * (panel + 0.5) / len(servers), 170
        (found,) = look_up(server, n, [photo])
        hops = len(found.route) - 1
        title = f"{name}: {hops} {plural(hops, 'hop')}"
        canvas.add("labels", text(x - 85, 28, title, "d-title"))
        canvas.add("lanes", circle(x, y, RADIUS, "d-card"))
        places = {f"n{index}": _on_ring(x, y, position_of(f"n{index}")) for index in range(1, n + 1)}
        for member, place in places.items():
            canvas.add("marks", circle(*place, 4, "d-tip d-t0" if member in found.route else "d-ring"))
        for (x0, y0), (x1, y1) in pairwise(places[member] for member in found.route):
            bend = f"{number((x0 + x1 + x) / 3)} {number((y0 + y1 + y) / 3)}"
            canvas.add("arrows", path(f"M{number(x0)} {number(y0)}Q{bend} {number(x1)} {number(y1)}", "d-arrow d-t0"))
        key = stable_hash(photo)
        key_x, key_y = _on_ring(x, y, key)
        canvas.add("marks", rectangle(key_x - 5, key_y - 5, 10, 10, "d-tip d-t1"))
        labels = {"start": position_of(found.route[0]), "photo": key, "owner": position_of(found.owner)}
        for label, position in labels.items():
            label_x, label_y = _on_ring(x, y, position, RADIUS + 28)
            canvas.add("labels", text(label_x, label_y + 4, label, "d-tag"))
        lines.append(f"{title}, along {', '.join(found.route)}. The owner is {found.owner}.")
    return _picture(canvas, 310, f"The route of a lookup for photo {photo}", lines)


def _on_ring(x: float, y: float, position: int, radius: float = RADIUS) -> tuple[float, float]:
    angle = tau * position / HASH_RANGE
    return x + radius * sin(angle), y - radius * cos(angle)


def _summary(title: str, counts: Mapping[str, int]) -> str:
    return f"{title}: " + ", ".join(f"{server} has {count} photos" for server, count in counts.items()) + "."


def _picture(canvas: SvgCanvas, height: float, name: str, lines: Sequence[str]) -> Picture:
    canvas.add("ground", rectangle(0.5, 0.5, WIDTH - 1, height - 1, "d-card", 8))
    return Picture(document(canvas, WIDTH, height, name, " ".join(lines), stylesheet(True) + STYLE), tuple(lines))
