"""The figure for lab14: clients, two replica groups, and a shard that moves from one group to the other."""

from ds101.draw.picture import Picture
from ds101.draw.style import stylesheet
from ds101.draw.svg import SvgCanvas, circle, document, line, path, rectangle, text
from ds101.labs.lab14.given import SHARDS, initial_owner, shard_of

TITLE = "Two replica groups share the keys, and a shard moves while clients work"
DESCRIPTION = (
    "Groups a and b have three nodes each. Group a owns shards 0, 2 and 4, and group b owns shards 1, 3 and 5.",
    "Ada sends a Put and Bob sends a Get, while an administrator moves shard 0 from group a to group b.",
    "You design the messages within and between the groups.",
)
NODES = {"a": ("a1", "a2", "a3"), "b": ("b1", "b2", "b3")}
MOVING_SHARD = shard_of("seat")

# All positions and sizes are in pixels.
WIDTH, HEIGHT = 760, 290
GROUP_LEFT = {"a": 20, "b": 450}
GROUP_TOP, GROUP_WIDTH, GROUP_HEIGHT = 130, 290, 144
CLIENT_TOP, SHARD_TOP, BOX_WIDTH, BOX_HEIGHT = 48, 228, 60, 30
REQUESTS = ((80, "Ada", "Put"), (230, "admin", f"Move(shard={MOVING_SHARD}, target='b')"), (595, "Bob", "Get"))


def moving_shard() -> Picture:
    """Draw the system that students build in task 3."""
    canvas = SvgCanvas()
    canvas.add("ground", rectangle(0.5, 0.5, WIDTH - 1, HEIGHT - 1, "d-card", 8))
    canvas.add("labels", text(16, 28, TITLE, "d-title"))
    for x, client, request in REQUESTS:
        _paint_request(canvas, x, client, request)
    for group in NODES:
        _paint_group(canvas, group)
    _paint_move(canvas)
    svg = document(canvas, WIDTH, HEIGHT, TITLE, " ".join(DESCRIPTION), stylesheet(True))
    return Picture(svg, (TITLE, *DESCRIPTION))


def _paint_request(canvas: SvgCanvas, x: int, client: str, request: str) -> None:
    canvas.add("bars", rectangle(x - BOX_WIDTH / 2, CLIENT_TOP, BOX_WIDTH, BOX_HEIGHT, "d-client", 6))
    canvas.add("labels", text(x, CLIENT_TOP + 20, client, "d-name"))
    canvas.add("arrows", line(x, CLIENT_TOP + BOX_HEIGHT, x, GROUP_TOP - 8, "d-arrow d-t0"))
    canvas.add("arrows", path(f"M{x} {GROUP_TOP} l-4 -9 h8 z", "d-tip d-t0"))
    canvas.add("labels", text(x + 8, GROUP_TOP - 24, request, "d-mark"))


def _paint_group(canvas: SvgCanvas, group: str) -> None:
    left = GROUP_LEFT[group]
    middle = left + GROUP_WIDTH / 2
    canvas.add("bands", rectangle(left, GROUP_TOP, GROUP_WIDTH, GROUP_HEIGHT, "d-band", 6))
    canvas.add("labels", text(middle, GROUP_TOP + 22, f"Group {group}", "d-name"))
    for column, node in enumerate(NODES[group], start=-1):
        canvas.add("bars", circle(middle + 70 * column, GROUP_TOP + 58, 20, "d-node"))
        canvas.add("labels", text(middle + 70 * column, GROUP_TOP + 62, node, "d-name"))
    # The moving shard and its destination face each other across the gap between the groups.
    owned = [shard for shard in range(SHARDS) if initial_owner(shard, NODES["a"] + NODES["b"]) == group]
    staying = [shard for shard in owned if shard != MOVING_SHARD]
    shards = [*staying, MOVING_SHARD] if MOVING_SHARD in owned else [MOVING_SHARD, *staying]
    for column, shard in enumerate(shards):
        x = middle + 70 * (column - (len(shards) - 1) / 2)
        color = "d-t3" if shard == MOVING_SHARD else "d-t7"
        outline = f"d-end {color}" if shard in owned else "d-hollow"
        canvas.add("bars", rectangle(x - BOX_WIDTH / 2, SHARD_TOP, BOX_WIDTH, BOX_HEIGHT, outline, 3))
        canvas.add("labels", text(x, SHARD_TOP + 19, f"shard {shard}", f"d-call {color}"))


def _paint_move(canvas: SvgCanvas) -> None:
    start = GROUP_LEFT["a"] + GROUP_WIDTH - 45
    end = GROUP_LEFT["b"] + 10
    y = SHARD_TOP + BOX_HEIGHT / 2
    canvas.add("arrows", line(start, y, end - 8, y, "d-arrow d-dashed d-t3"))
    canvas.add("arrows", path(f"M{end} {y} l-9 -4 v8 z", "d-tip d-t3"))
    canvas.add("labels", text(WIDTH / 2, y - 9, "your messages", "d-call d-t3"))
