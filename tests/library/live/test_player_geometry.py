"""What the viewer paints in a real browser: text fits, and links, roles, partitions and crashes are visible."""

from __future__ import annotations

from collections.abc import Callable
from itertools import combinations
from typing import Any

import pytest
from playwright.sync_api import Page, expect

from ds101 import Message, Node, Simulation, on
from ds101.examples import Bully
from ds101.trace import Trace

pytestmark = pytest.mark.browser
SERVICES = ["catalog", "reviews", "recommendations"]
# Draws one frame, and returns the bounds of every text and the calls that make up every painted path.
PAINT = """(host, time) => {
  const { view } = host, ctx = view.canvas.getContext("2d"), texts = [], paths = [];
  let calls;
  ctx.fillText = (text, x, y) => {
    const size = ctx.measureText(text);
    texts.push({ text, left: x - size.width / 2, right: x + size.width / 2,
                 top: y - size.actualBoundingBoxAscent, bottom: y + size.actualBoundingBoxDescent });
  };
  ctx.beginPath = () => { calls = [] };
  ctx.lineTo = (x, y) => calls.push([x, y]);
  ctx.stroke = () => paths.push({ points: calls, filled: false, width: ctx.lineWidth });
  ctx.fill = () => paths.push({ points: calls, filled: true });
  view.goTo(time * view.run.length);
  return { texts, paths, boxes: view.positions, width: view.canvas.clientWidth, height: view.canvas.clientHeight };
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
    return page.locator(".ds101-player").nth(player).evaluate(PAINT, time)


def bounds(box: dict[str, float]) -> dict[str, float]:
    x, y, half_width, half_height = box["x"], box["y"], box["width"] / 2, box["height"] / 2
    return {"left": x - half_width, "right": x + half_width, "top": y - half_height, "bottom": y + half_height}


def overlap(a: dict[str, float], b: dict[str, float]) -> bool:
    return a["left"] < b["right"] and b["left"] < a["right"] and a["top"] < b["bottom"] and b["top"] < a["bottom"]


def contains(outer: dict[str, float], inner: dict[str, float]) -> bool:
    return all(
        outer[low] <= inner[low] and inner[high] <= outer[high] for low, high in [("left", "right"), ("top", "bottom")]
    )


def nodes_with(frame: Any, text: str) -> list[str]:
    """Return the nodes whose boxes carry this text inside or on their edge."""
    found = [item for item in frame["texts"] if item["text"] == text]
    boxes = {
        name: {**box, "height": box["height"] + 8, "width": box["width"] + 8} for name, box in frame["boxes"].items()
    }
    return [name for name, box in boxes.items() if any(overlap(bounds(box), item) for item in found)]


def test_text_fits_its_box_and_nothing_overlaps_at_any_width(opened: Callable[..., Page]) -> None:
    page = opened(*(scene() for scene in SCENES.values()))
    for width in (390, 640, 1366):
        page.set_viewport_size({"width": width, "height": 768})
        for player, scene in enumerate(SCENES):
            for time in (0.2, 0.45, 0.7, 1.0):
                frame, where = paint(page, time, player), (scene, width, time)
                boxes = [bounds(box) for box in frame["boxes"].values()]
                canvas = {"left": 0, "top": 0, "right": frame["width"], "bottom": frame["height"]}
                assert all(contains(canvas, item) for item in boxes + frame["texts"]), where
                assert not [pair for pair in combinations(boxes, 2) if overlap(*pair)], where
                assert not [pair for pair in combinations(frame["texts"], 2) if overlap(*pair)], where
                # Only role badges and the letters of a partition's sides sit on the edge of a box.
                texts = [item for item in frame["texts"] if item["text"][0] != "★" and item["text"] not in "AB"]
                assert all(contains(box, item) for box in boxes for item in texts if overlap(box, item)), where
                names = {next(item["text"] for item in texts if contains(box, item)) for box in boxes}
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


def test_each_side_of_a_partition_is_marked_and_has_its_own_leader(opened: Callable[..., Page]) -> None:
    page = opened(SCENES["partition"]())
    assert nodes_with(paint(page, 0), "★ leader") == nodes_with(paint(page, 0), "A") == []
    frame = paint(page)
    assert nodes_with(frame, "★ leader") == ["n2", "n5"]
    assert (nodes_with(frame, "A"), nodes_with(frame, "B")) == (["n1", "n2"], ["n3", "n4", "n5"])
    description = str(page.locator("canvas").get_attribute("aria-label"))
    assert "n2, running, leader n2, role: leader" in description
    assert description.endswith("Side A: n1, n2. Side B: n3, n4, n5")
    assert page.locator(".spoken").text_content() == "Role of n2: leader. Role of n5: leader."


def test_a_lane_ends_at_a_crash_and_begins_again_at_a_restart(opened: Callable[..., Page]) -> None:
    page = opened(crash(restart=False), crash())

    def stretches(frame: Any, name: str) -> list[tuple[float, float]]:
        header = max((item for item in frame["texts"] if item["text"] == name), key=lambda item: item["left"])
        x = pytest.approx((header["left"] + header["right"]) / 2)
        lines = [path["points"] for path in frame["paths"] if len(path["points"]) == 2]
        return [(top[1], bottom[1]) for top, bottom in lines if top[0] == x and bottom[0] == x]

    crashed, restarted = paint(page), paint(page, 0.88, player=1)
    assert stretches(crashed, "n1")[-1][1] < stretches(crashed, "n2")[-1][1] - 20
    before, after = stretches(restarted, "n1")
    assert before[1] < after[0] - 20
    assert after[1] == stretches(restarted, "n2")[-1][1]


def test_the_controls_come_first_and_playing_brings_the_picture_into_view(opened: Callable[..., Page]) -> None:
    page = opened(election(3))
    page.evaluate("document.body.style.paddingTop = `${innerHeight - 70}px`")
    expect(page.get_by_title("Play")).to_be_in_viewport(ratio=1, timeout=60_000)
    page.get_by_title("Play").click()
    expect(page.locator("canvas")).to_be_in_viewport(ratio=0.99, timeout=60_000)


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

    assert [marks(paint(page, player=player)) for player in (0, 1)] == [(True, False), (False, True)]
