"""What the viewer paints in a real browser: text fits, and links, roles, partitions and crashes are visible."""

import json
from collections.abc import Callable
from itertools import combinations
from math import hypot
from typing import Any

import pytest
from playwright.sync_api import Page, expect

from ds101 import Message, Node, Simulation, on
from ds101.examples import Bully
from ds101.trace import Trace

pytestmark = pytest.mark.browser
SERVICES = ["catalog", "reviews", "recommendations"]
# Draws one frame. For both canvases, it returns the bounds of every text, and the points and color of every path.
PAINT = """(host, time) => {
  const { view } = host, style = getComputedStyle(host);
  const colors = ["--t0", "--t1", "--t3", "--bad", "--ink", "--lane"];
  const nameOf = (color) => colors.find((name) => style.getPropertyValue(name) === color);
  const [ring, lanes] = [view.canvas, view.lanes].map((canvas) => {
    const ctx = canvas.getContext("2d"), texts = [], paths = [];
    let path;
    ctx.fillText = (text, x, y) => {
      const size = ctx.measureText(text);
      texts.push({ text, left: x - size.width / 2, right: x + size.width / 2,
                   top: y - size.actualBoundingBoxAscent, bottom: y + size.actualBoundingBoxDescent });
    };
    ctx.beginPath = () => { path = { points: [], arcs: [] } };
    ctx.lineTo = (x, y) => path.points.push([x, y]);
    ctx.arc = (x, y) => path.arcs.push([x, y]);
    ctx.stroke = () => paths.push({ ...path, filled: false, color: nameOf(ctx.strokeStyle), dash: ctx.getLineDash() });
    ctx.fill = () => paths.push({ ...path, filled: true, color: nameOf(ctx.fillStyle), alpha: ctx.globalAlpha });
    return { texts, paths };
  });
  view.goTo(time * view.run.length);
  const size = (canvas) => ({ left: 0, top: 0, right: canvas.clientWidth, bottom: canvas.clientHeight });
  return { ...ring, area: size(view.canvas), lanes: { ...lanes, area: size(view.lanes) }, boxes: view.positions,
           legend: view.legendBoxes };
}"""


class Ask(Message):
    pass


class PartOfTheProductPageWithAVeryLongName(Message):
    pass


class Gateway(Node):
    def start(self) -> None:
        self.waiting: list[str] = []

    @on(Ask)
    def ask(self, request: Ask, client: str) -> None:
        self.client, self.waiting = client, list(self.peers)
        self.broadcast(request)

    @on(PartOfTheProductPageWithAVeryLongName)
    def collect(self, part: PartOfTheProductPageWithAVeryLongName, service: str) -> None:
        self.waiting.remove(service)
        if not self.waiting:
            self.send(self.client, part)


class Service(Node):
    @on(Ask)
    def answer(self, _: Ask, gateway: str) -> None:
        self.send(gateway, PartOfTheProductPageWithAVeryLongName())


def gateway() -> Trace:
    with Simulation({"gateway": Gateway, **dict.fromkeys(SERVICES, Service)}, seed=1, watch=("waiting",)) as world:
        world.call("gateway", Ask())
    return world.trace


def election(names: int | list[str], *sides: list[str]) -> Trace:
    nodes = [f"n{number + 1}" for number in range(names)] if isinstance(names, int) else names
    with Simulation(dict.fromkeys(nodes, Bully), seed=7, watch=("leader",)) as world:
        world.wait(0.05)
        if sides:
            world.partition(*sides)
            world.wait(0.06)
    return world.trace


def crash(*, restart: bool = True) -> Trace:
    with Simulation(Bully, n=3, seed=7, watch=("leader",)) as world:
        world.wait(0.05)
        world.crash("n1")
        world.wait(0.012)
        if restart:
            world.restart("n1")
            world.wait(0.01)
    return world.trace


SCENES: dict[str, Callable[[], Trace]] = {
    "partition": lambda: election(5, ["n1", "n2"], ["n3", "n4", "n5"]),
    "gateway": gateway,
    "restart": crash,
    "long names": lambda: election([f"inventory_replica_frankfurt_{number}" for number in range(1, 6)]),
    "twelve": lambda: election(12, ["n1", "n2", "n3", "n12"], [f"n{number}" for number in range(4, 12)]),
    "interleaved sides": lambda: election(4, ["n1", "n3"], ["n2", "n4"]),
    "one": lambda: election(1),
    "two": lambda: election(2),
}


@pytest.fixture
def opened(offline_page: Callable[..., Page]) -> Callable[..., Page]:
    def open_page(*traces: Trace) -> Page:
        page = offline_page('<meta charset="utf-8">' + "".join(trace.play().html() for trace in traces))
        page.wait_for_function("[...document.querySelectorAll('.ds101-player')].every(host => host.view?.positions)")
        return page

    return open_page


def paint(page: Page, time: float = 1.0, player: int = 0) -> Any:
    # Playwright transfers one string much faster than thousands of small objects.
    as_json = f"(host, time) => JSON.stringify(({PAINT})(host, time), (_, value) => value ?? null)"
    return json.loads(page.locator(".ds101-player").nth(player).evaluate(as_json, time))


def bounds(box: dict[str, float]) -> dict[str, float]:
    x, y, half_width, half_height = box["x"], box["y"], box["width"] / 2, box["height"] / 2
    return {"left": x - half_width, "right": x + half_width, "top": y - half_height, "bottom": y + half_height}


def overlap(a: dict[str, float], b: dict[str, float]) -> bool:
    return a["left"] < b["right"] and b["left"] < a["right"] and a["top"] < b["bottom"] and b["top"] < a["bottom"]


def contains(outer: dict[str, float], inner: dict[str, float]) -> bool:
    return all(
        outer[low] <= inner[low] and inner[high] <= outer[high] for low, high in [("left", "right"), ("top", "bottom")]
    )


def clearance(a: dict[str, float], b: dict[str, float]) -> float:
    """Return the distance between the edges of two boxes with round ends."""
    radii = sum(min(box["width"], box["height"]) / 2 for box in (a, b))
    axes = [("x", "width"), ("y", "height")]
    return hypot(*(max(0, abs(a[axis] - b[axis]) + radii - (a[size] + b[size]) / 2) for axis, size in axes)) - radii


def corners_inside(box: dict[str, float], text: dict[str, float]) -> list[bool]:
    corners = [(text[x], text[y]) for x in ("left", "right") for y in ("top", "bottom")]
    return [clearance(box, {"x": x, "y": y, "width": 0, "height": 0}) < 0 for x, y in corners]


def nodes_with(frame: Any, text: str) -> list[str]:
    """Return the nodes that carry this text inside or on their edge."""
    found = [item for item in frame["texts"] if item["text"] == text]
    boxes = {name: {**box, "width": box["width"] + 8} for name, box in frame["boxes"].items()}
    return [name for name, box in boxes.items() if any(overlap(bounds(box), item) for item in found)]


def circles(frame: Any, **properties: object) -> dict[str, Any]:
    """Return the paths with these properties that are circles around a node, by the node's name."""
    paths = [path for path in frame["paths"] if path["arcs"] and properties.items() <= path.items()]
    centers = {name: pytest.approx([box["x"], box["y"]]) for name, box in frame["boxes"].items()}
    return {name: path for name, center in centers.items() for path in paths if path["arcs"][0] == center}


def leaders(frame: Any) -> list[str]:
    return list(circles(frame, filled=True, color="--t0", alpha=1))


def test_text_fits_its_node_and_nothing_overlaps_at_any_width(
    opened: Callable[..., Page], count: Callable[[int, int], int]
) -> None:
    page = opened(*(scene() for scene in SCENES.values()))
    for width in (390, 780, 640, 1366)[: count(2, 4)]:
        page.set_viewport_size({"width": width, "height": 768})
        for player, scene in enumerate(SCENES):
            for time in (0.45, 1.0, 0.2, 0.7)[: count(2, 4)]:
                frame, where = paint(page, time, player), (scene, width, time)
                boxes = list(frame["boxes"].values())
                for canvas in (frame, frame["lanes"]):
                    assert all(contains(canvas["area"], item) for item in canvas["texts"]), where
                    assert not [pair for pair in combinations(canvas["texts"], 2) if overlap(*pair)], where
                assert all(contains(frame["area"], bounds(box)) for box in boxes), where
                assert all(clearance(*pair) > 0 for pair in combinations(boxes + frame["legend"], 2)), where
                # Only the letters of a partition's sides sit on the edge of a node.
                texts = [item for item in frame["texts"] if item["text"] not in "AB"]
                assert all(len(set(corners_inside(box, item))) == 1 for box in boxes for item in texts), where
                names = {next(item["text"] for item in texts if all(corners_inside(box, item))) for box in boxes}
                assert len(names) == len(boxes), where
        assert page.evaluate("document.documentElement.scrollWidth") <= width


def test_only_used_links_are_drawn_and_a_long_value_is_shortened(opened: Callable[..., Page]) -> None:
    page = opened(gateway())
    frame = paint(page)
    names = {(box["x"], box["y"]): name for name, box in frame["boxes"].items()}
    ends = [{names.get(tuple(point)) for point in path["points"]} for path in frame["paths"]]
    links = {frozenset(pair) for pair in ends if pair and None not in pair}
    assert links == {frozenset({"gateway", other}) for other in [*SERVICES, "c1"]}
    assert any("['cat" in item["text"] and "…" in item["text"] for item in paint(page, 0.4)["texts"])


def test_a_wall_separates_the_sides_of_a_partition_and_each_has_its_own_leader(opened: Callable[..., Page]) -> None:
    page = opened(SCENES["partition"]())
    assert leaders(paint(page, 0)) == []
    frame = paint(page)
    assert leaders(frame) == ["n2", "n5"]
    [((x1, y1), (x2, y2))] = [path["points"] for path in frame["paths"] if path.get("dash") == [7, 7]]
    sides = [(x2 - x1) * (box["y"] - y1) > (y2 - y1) * (box["x"] - x1) for box in frame["boxes"].values()]
    assert [side == sides[0] for side in sides] == [True, True, False, False, False]
    description = str(page.locator(".ring").get_attribute("aria-label"))
    assert "n2, running, leader n2, role: leader" in description
    assert description.endswith("Side 1: n1, n2. Side 2: n3, n4, n5")
    assert page.locator(".spoken").text_content() == "Role of n2: leader. Role of n5: leader."


def test_sides_that_no_line_separates_are_marked_with_letters(opened: Callable[..., Page]) -> None:
    page = opened(SCENES["interleaved sides"]())
    assert nodes_with(paint(page, 0), "1") == []
    frame = paint(page)
    assert (nodes_with(frame, "1"), nodes_with(frame, "2")) == (["n1", "n3"], ["n2", "n4"])


def test_a_lane_is_red_from_a_crash_until_the_restart(opened: Callable[..., Page]) -> None:
    page = opened(crash(restart=False), crash())

    def colors(frame: Any, name: str) -> list[str]:
        label = next(item for item in frame["lanes"]["texts"] if item["text"] == name)
        lines = [path for path in frame["lanes"]["paths"] if len(path["points"]) == 2 and path.get("color")]
        return [
            path["color"]
            for path in lines
            if all(label["left"] < x < label["right"] for x, _ in path["points"])
            and path["points"][0][0] == path["points"][1][0]
        ]

    crashed, restarted = paint(page), paint(page, player=1)
    assert (colors(crashed, "n1"), colors(crashed, "n2")) == (["--lane", "--bad"], ["--lane"])
    assert colors(restarted, "n1") == ["--lane", "--bad", "--lane"]
    assert colors(restarted, "n3")[-1] == "--t0"


def test_an_arc_grows_around_each_node_that_is_waiting_for_a_timeout(opened: Callable[..., Page]) -> None:
    page = opened(crash(restart=False))
    early, later, last = (circles(paint(page, time), filled=False, color="--t3") for time in (0.01, 0.02, 0.9))
    assert list(early) == ["n1", "n2", "n3"]
    assert later["n1"]["dash"][0] == pytest.approx(2 * early["n1"]["dash"][0])
    assert list(last) == ["n2"], "n1 has crashed, and the leader has canceled its timer"


def test_the_controls_come_first_and_playing_brings_the_picture_into_view(opened: Callable[..., Page]) -> None:
    page = opened(election(3))
    page.evaluate("document.body.style.paddingTop = `${innerHeight - 70}px`")
    expect(page.get_by_title("Play")).to_be_in_viewport(ratio=1, timeout=60_000)
    page.get_by_title("Play").click()
    expect(page.locator(".ring")).to_be_in_viewport(ratio=0.99, timeout=60_000)


def test_an_arrival_ends_in_an_arrowhead_and_a_loss_in_a_cross(opened: Callable[..., Page]) -> None:
    page = opened(election(2), election(2, ["n1"], ["n2"]))

    def marks(frame: Any) -> tuple[bool, bool]:
        arrowheads = any(path["filled"] and len(path["points"]) == 3 for path in frame["paths"])
        lines = [path["points"] for path in frame["paths"] if len(path["points"]) == 2]
        crosses = any(
            a[0][0] == b[0][0] != a[1][0] == b[1][0] and a[0][1] == b[1][1] != a[1][1] == b[0][1]
            for a, b in combinations(lines, 2)
        )
        return arrowheads, crosses

    assert [marks(paint(page, player=player)["lanes"]) for player in (0, 1)] == [(True, False), (False, True)]
