"""A live view in a real browser, with the test standing in for the kernel."""

import json
from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect

from ds101 import Cluster, Simulation
from ds101.examples import Bully
from ds101.live import Player

pytestmark = pytest.mark.browser
VIEW = "document.querySelector('.ds101-player').view"
KERNEL = """<meta charset="utf-8"><meta name="viewport" content="width=device-width"><script>
globalThis.ds101 = {claim: () => ({
  on(name, listener) { if (name === "msg:custom") this.listener = listener },
  off() {},
  async send(request) { this.listener(JSON.parse(await handleRequest(JSON.stringify(request)))) },
})}
</script>"""


@pytest.fixture
def opened(offline_page: Callable[..., Page]) -> Callable[..., Page]:
    def open_page(world: Simulation | Cluster, **options: object) -> Page:
        live = world.live()
        kernel = {"handleRequest": lambda request: json.dumps(live.handle_request(json.loads(request)))}
        page = offline_page(KERNEL + Player(world.trace).html(live="here"), kernel, **options)
        page.wait_for_function(f"{VIEW}?.live?.initialized")
        return page

    return open_page


def election() -> Simulation:
    world = Simulation(Bully, n=5, seed=7, watch=("leader",))
    world.wait(0.05)
    return world


def test_drawing_a_line_across_the_ring_creates_a_partition(opened: Callable[..., Page]) -> None:
    world = election()
    page = opened(world)
    box = page.locator(".ds101-player .ring").bounding_box()
    assert box is not None
    middle = page.evaluate(f"({VIEW}.positions.n5.y + {VIEW}.positions.n4.y) / 2")
    page.mouse.move(box["x"] + 10, box["y"] + middle)
    page.mouse.down()
    page.mouse.move(box["x"] + 400, box["y"] + middle, steps=3)
    page.mouse.up()
    page.get_by_text("partition: n1 n2 n5 | n3 n4").wait_for()
    assert page.evaluate(f"{VIEW}.live.script").endswith("world.partition(['n1', 'n2', 'n5'], ['n3', 'n4'])")
    assert len(world._engine.faults) == 1


def test_a_click_on_a_link_offers_to_cut_it(opened: Callable[..., Page]) -> None:
    world = election()
    page = opened(world)
    box = page.locator(".ds101-player .ring").bounding_box()
    assert box is not None
    x, y = page.evaluate(f"(({{positions: at}}) => [(at.n1.x + at.n2.x) / 2, (at.n1.y + at.n2.y) / 2])({VIEW})")
    page.mouse.click(box["x"] + x, box["y"] + y)
    page.get_by_role("menuitem", name="Cut this link").click()
    page.get_by_text("partition: n1 | n2").wait_for()
    page.mouse.click(box["x"] + x, box["y"] + y)
    page.get_by_role("menuitem", name="Heal all partitions").click()
    page.wait_for_function(f"{VIEW}.live.script.endsWith('world.heal()')")
    assert not world._engine.faults


def test_a_node_can_be_crashed_and_restarted_with_the_keyboard(opened: Callable[..., Page]) -> None:
    world = election()
    page = opened(world)
    page.get_by_role("button", name="n2, running, leader n5").focus()
    for key in ("Enter", "ArrowDown", "Escape", "Enter", "Enter"):  # Escape returns the focus to the node.
        page.keyboard.press(key)
    page.get_by_role("button", name="n2, crashed").focus()
    assert world.condition("n2") == "crashed"
    page.keyboard.press("Enter")
    page.get_by_role("menuitem", name="Restart").press("Enter")
    page.get_by_role("button", name="n2, running").wait_for()
    assert world.condition("n2") == "running"


def test_the_view_works_by_touch_on_a_phone(opened: Callable[..., Page]) -> None:
    world = election()
    page = opened(world, viewport={"width": 390, "height": 800}, has_touch=True, is_mobile=True)
    page.get_by_role("button", name="n5, running").tap()
    page.get_by_role("menuitem", name="Pause").tap()
    page.get_by_role("button", name="n5, paused").wait_for()
    assert world.condition("n5") == "paused"
    assert page.evaluate("document.documentElement.scrollWidth") <= 390


def test_a_menu_that_is_taller_than_the_ring_is_not_cut_off(opened: Callable[..., Page]) -> None:
    world = Simulation(Bully, n=2, seed=7)
    world.partition(["n1"], ["n2"])
    world.wait(0.05)
    page = opened(world)
    page.locator(".frame").press("Home")
    page.get_by_role("button", name="n2, running").click()
    assert page.get_by_role("menu").bounding_box()["height"] > page.locator(".ring").bounding_box()["height"]  # type: ignore[index]
    expect(page.get_by_role("menu")).to_be_in_viewport(ratio=0.99)


def test_one_nodes_viewpoint_hides_the_state_of_the_others(opened: Callable[..., Page]) -> None:
    page = opened(election())
    collect_labels = f"""(viewpoint) => {{
        const labels = [], context = CanvasRenderingContext2D.prototype, original = context.fillText;
        context.fillText = (text) => labels.push(text);
        {VIEW}.viewpoint = viewpoint;
        {VIEW}.draw();
        context.fillText = original;
        return labels;
    }}"""
    everything, what_n1_sees = (page.evaluate(collect_labels, viewpoint) for viewpoint in ("", "n1"))
    assert everything.count("leader n5") == 5
    assert (what_n1_sees.count("leader n5"), what_n1_sees.count("?")) == (1, 4)


def test_a_message_can_be_dropped_in_the_past_and_reset_restores_the_run(opened: Callable[..., Page]) -> None:
    world = election()
    original, page = world.trace.events, opened(world)
    page.locator(".frame").press("Home")
    for _ in original:  # There are no more steps than events.
        if page.locator(".dot").count():
            break
        page.get_by_role("button", name="Step forward").click()
    message = page.locator(".dot").first
    title = message.get_attribute("title")
    message.press("Enter")
    page.get_by_text("its later steps will be discarded").wait_for()
    page.get_by_role("menuitem", name="Drop").click()
    page.get_by_text("The run now continues from this step").wait_for()
    *kept, lost = world.trace.events
    assert (lost.kind, f"{lost.type} from {lost.src} to {lost.dst}") == ("drop", title)
    assert kept == list(original[: len(kept)])
    assert page.evaluate(f"{VIEW}.run.kind.at(-1)") == "drop"

    page.get_by_role("button", name="Reset").click()
    page.wait_for_function(f"{VIEW}.live.branch === 2")
    assert world.trace.events == original
    page.get_by_role("button", name="n2, running, leader n5").wait_for()


def test_a_line_that_is_drawn_in_the_past_partitions_the_network_at_that_step(opened: Callable[..., Page]) -> None:
    world = election()
    page = opened(world)
    page.locator(".frame").press("Home")
    box = page.locator(".ds101-player .ring").bounding_box()
    assert box is not None
    middle = box["y"] + page.evaluate(f"({VIEW}.positions.n5.y + {VIEW}.positions.n4.y) / 2")
    page.mouse.move(box["x"] + 10, middle)
    page.mouse.down()
    page.mouse.move(box["x"] + 400, middle, steps=3)
    page.mouse.up()
    page.get_by_text("The run now continues from this step").wait_for()
    assert (world.now, world.trace.events[-1].kind) == (0, "partition")


@pytest.mark.parametrize("runtime", [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
def test_a_view_rests_while_it_is_out_of_sight(opened: Callable[..., Page], runtime: type[Simulation]) -> None:
    ways_to_hide = [
        "(hide) => { document.body.style.paddingBottom = '300vh'; scrollTo(0, hide ? 2 * innerHeight : 0) }",
        "(hide) => { document.body.hidden = hide }",
        """(hide) => {
            Object.defineProperty(document, "hidden", {value: hide, configurable: true});
            document.dispatchEvent(new Event("visibilitychange"));
        }""",
    ]
    progress = f"[{VIEW}.time, {VIEW}.run.count, {VIEW}.live.pending]"
    with runtime(Bully, n=2) as world:
        page = opened(world, fake_clock=True)
        page.get_by_role("button", name="Play").click()
        for set_hidden in ways_to_hide:
            page.evaluate(set_hidden, True)
            page.wait_for_function(f"{VIEW}.isResting && !{VIEW}.live.pending")
            time, rows, _ = page.evaluate(progress)
            page.clock.run_for(2000)
            assert page.evaluate(progress) == [time, rows, False]
            page.evaluate(set_hidden, False)
            page.wait_for_function(f"{VIEW}.time !== {time} && {VIEW}.run.count !== {rows}")
        page.close()


def test_a_view_without_a_kernel_answers_a_click_by_asking_for_a_rerun(offline_page: Callable[..., Page]) -> None:
    page = offline_page(Player(election().trace).html(live="gone"))
    page.locator(".ds101-player .ring").click()
    page.get_by_text("This is a recording. Run this cell again").wait_for()
