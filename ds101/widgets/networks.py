"""The picture in a `cut` widget: a network for each world, side by side, and one partition through all of them.

Each node has its own row, and the nodes on one side of the partition come first. Any partition is thus a horizontal
line. The nodes are HTML buttons, so their text keeps its size on a narrow screen.

The picture shows the state after the latest request. cut.css animates the way there, using the `--round` in which each
element moves or appears. Without animations, lost messages still lie where they stopped.
"""

import json
from collections.abc import Iterable, Mapping, Sequence
from html import escape
from itertools import combinations
from math import pi, sin

from ds101.widgets.live import send_on_click
from ds101.widgets.replicas import Replica, Replicas, Reply

ROW_HEIGHT = 104  # Pixels.
FOOTER_HEIGHT = 22  # The line rests here when there is no partition.
# Pixels between the partition and the center of a message that it has stopped. This exceeds half the height of the
# handle plus half that of a message (see cut.css), so the two do not overlap at any width.
STOPPING_DISTANCE = 19
MARKS = {"answered": "✓ ", "stale": "✗ ", "failed": "⊘ ", "unchecked": ""}
Point = tuple[float, float]  # x is a percentage, and y is in pixels.


def networks(stores: Mapping[str, Replicas], sides: Sequence[Sequence[str]], clients: Mapping[str, str]) -> str:
    """Draw each store under its name, with the first side above the partition."""
    order = [node for side in sides for node in side]
    above = len(sides[0])
    places = {node: _position(row, len(order)) for row, node in enumerate(order)}
    places |= {client: _beside(places[node]) for client, node in clients.items()}
    background = _links(len(order), above) + _clients(clients, places)
    panels = "".join(
        f'<div class="network" role="group" aria-label="{escape(name)}">'
        f"{background}{_nodes(store, order, places)}{_messages(store, places, above * ROW_HEIGHT)}</div>"
        for name, store in stores.items()
    )
    names = "".join(f"<b>{escape(name)}</b>" for name in stores)
    height = len(order) * ROW_HEIGHT + FOOTER_HEIGHT
    return (
        f'<div class="columns" aria-hidden="true">{names}</div>'
        f'<div class="columns networks" style="height:{height}px">{panels}{_partition(order, sides)}</div>'
    )


def last_round(store: Replicas) -> int:
    """Return the round in which the messages of a store's latest request have all come to rest."""
    return max((hop.round + 1 for hop in store.hops), default=0)


def replies(request: str, results: Iterable[Reply], stores: Iterable[Replicas]) -> str:
    """Draw each store's reply to a request, in a box that goes below its network."""
    boxes = "".join(
        f'<div class="reply {reply.outcome}" style="--round:{last_round(store)}">'
        f"{escape(request)}<b>{MARKS[reply.outcome]}{escape(reply.text)}</b></div>"
        for reply, store in zip(results, stores, strict=True)
    )
    return f'<div class="columns">{boxes}</div>'


def _position(row: int, count: int) -> Point:
    """Return a node's place. The nodes alternate between two arcs, so that no link hides another."""
    offset = round(15 + 9 * sin(pi * row / max(1, count - 1)))
    return 50 + (offset if row % 2 else -offset), row * ROW_HEIGHT + ROW_HEIGHT // 2


def _beside(node: Point) -> Point:
    """Return the place of a node's clients, at the far end of its row."""
    x, y = node
    return (84 if x < 50 else 16), y


def _at(place: Point) -> str:
    x, y = place
    return f"left:{x:.0f}%;top:{y:.0f}px"


def _links(count: int, above: int) -> str:
    lines = []
    for upper, lower in combinations(range(count), 2):
        (x1, y1), (x2, y2) = _position(upper, count), _position(lower, count)
        broken = ' class="broken"' if upper < above <= lower else ""
        lines.append(f'<line{broken} data-rows="[{upper},{lower}]" x1="{x1}%" y1="{y1}" x2="{x2}%" y2="{y2}"></line>')
    return f'<svg aria-hidden="true">{"".join(lines)}</svg>'


def _clients(clients: Mapping[str, str], places: Mapping[str, Point]) -> str:
    """Draw the clients of each node as one label, with a line to the node."""
    parts = []
    for node in dict.fromkeys(clients.values()):
        names = [client for client, home in clients.items() if home == node]
        (node_x, y), (client_x, _) = places[node], places[names[0]]
        parts.append(
            f'<span class="access" style="{_at((min(node_x, client_x), y))};width:{abs(node_x - client_x)}%"></span>'
            f'<span class="client" style="{_at((client_x, y))}">{escape(", ".join(names))}</span>'
        )
    return "".join(parts)


def _nodes(store: Replicas, order: Sequence[str], places: Mapping[str, Point]) -> str:
    """Draw the nodes. One that the latest request changed keeps its earlier look until its last message arrives."""
    parts = []
    for node in order:
        replica = store.replica(node)
        earlier = store.before[node] if store.hops else replica
        arrivals = [hop.round + 1 for hop in store.hops if hop.receiver == node and not hop.is_lost]
        change = 0 if earlier == replica else max(arrivals, default=last_round(store))
        style = f'style="{_at(places[node])};--round:{change}"'
        parts.append(
            f'<button type="button" class="node{_tone(replica)}" {style} {send_on_click("move", node)} '
            f'title="Move this node across the partition">{_contents(node, replica)}</button>'
        )
        if change:
            parts.append(
                f'<span class="node earlier{_tone(earlier)}" {style} aria-hidden="true">'
                f"{_contents(node, earlier)}</span>"
            )
    return "".join(parts)


def _tone(replica: Replica) -> str:
    return " stale" if replica.is_stale else ""


def _contents(node: str, replica: Replica) -> str:
    note = " <small>stale</small>" if replica.is_stale else ""
    value = "" if replica.value is None else f' <span class="value">{escape(replica.value)}{note}</span>'
    return f"<b>{escape(node)}</b>{value}"


def _messages(store: Replicas, places: Mapping[str, Point], partition_y: int) -> str:
    """Draw each message where it came to rest, with the place that it came from."""
    parts = []
    for hop in store.hops:
        if hop.sender not in places or hop.receiver not in places:  # The widget does not know where this client is.
            continue
        start, end = places[hop.sender], places[hop.receiver]
        if hop.is_lost:
            end = _stopping_place(start, end, partition_y)
        style = f"{_at(end)};--from-x:{start[0]}%;--from-y:{start[1]}px;--round:{hop.round}"
        kind, role = ("hop lost", 'role="img"') if hop.is_lost else ("hop", 'aria-hidden="true"')
        fate = "lost" if hop.is_lost else "delivered"
        description = escape(f"{hop.label} from {hop.sender} to {hop.receiver} was {fate}")
        parts.append(f'<span class="{kind}" {role} title="{description}" style="{style}">{escape(hop.label)}</span>')
    return "".join(parts)


def _stopping_place(start: Point, end: Point, partition_y: int) -> Point:
    """Return where a lost message stops: at the partition, or halfway if something else dropped it."""
    (x1, y1), (x2, y2) = start, end
    crosses = min(y1, y2) < partition_y < max(y1, y2)
    share = (abs(partition_y - y1) - STOPPING_DISTANCE) / abs(y2 - y1) if crosses else 0.5
    return x1 + share * (x2 - x1), y1 + share * (y2 - y1)


def _partition(order: Sequence[str], sides: Sequence[Sequence[str]]) -> str:
    above = len(sides[0])
    is_healthy = len(sides) == 1
    description = "no partition" if is_healthy else " cut off from ".join(", ".join(side) for side in reversed(sides))
    return (
        f'<div role="slider" tabindex="0" aria-label="Partition" aria-orientation="vertical" aria-valuemin="0" '
        f'aria-valuemax="{len(order) - 1}" aria-valuenow="{len(order) - above}" aria-valuetext="{escape(description)}" '
        f'data-nodes="{escape(json.dumps(order))}" data-row-height="{ROW_HEIGHT}" style="top:{above * ROW_HEIGHT}px">'
        f'<span aria-hidden="true">↕ {"drag up to partition" if is_healthy else "partition"}</span></div>'
    )
