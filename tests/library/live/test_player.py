"""A recorded run plays without a kernel or a network, and agrees with the space-time diagram."""

from collections.abc import Callable

import nbformat
import pytest
from nbconvert import HTMLExporter
from playwright.sync_api import Page

from autograder.mutants import mutant_named
from ds101 import Message, Node, Simulation, Timer, explore, on
from ds101.draw.build_diagram import diagram_model
from ds101.errors import Mistake
from ds101.labs import judge
from ds101.trace import Trace

RUN = "document.querySelector('.ds101-player').run"
HOST = "document.querySelector('.ds101-player').shadowRoot"


class Beat(Message):
    number: int


class Due(Timer):
    pass


class Counter(Node):
    """A node that broadcasts an increasing number."""

    def start(self) -> None:
        self.count = 0
        self.due(Due())

    @on(Due)
    def due(self, timer: Due) -> None:
        self.count += 1
        self.broadcast(Beat(self.count))
        self.set_timer(timer, after=(0.01, 0.02))

    @on(Beat)
    def receive(self, beat: Beat, _: str) -> None:
        self.count = max(self.count, beat.number)


def recorded(seconds: float = 0.2, n: int = 4) -> Trace:
    with Simulation(Counter, n=n, seed=3, watch=True) as world:
        world.wait(seconds / 2)
        world.partition(["n1"], ["n2", "n3"])
        world.crash("n3")
        world.wait(seconds / 4)
        world.heal()
        world.restart("n3")
        world.wait(seconds / 4)
    return world.trace


def player_in(trace: Trace) -> str:
    """Return the page that nbconvert produces for a notebook that plays the trace."""
    output = nbformat.v4.new_output("display_data", {"text/html": trace.play()._repr_html_()})
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell("trace.play()", outputs=[output])])
    return str(HTMLExporter().from_notebook_node(notebook)[0])


def status(page: Page) -> str:
    return str(page.evaluate(f"{HOST}.querySelector('.status').textContent"))


@pytest.mark.browser
def test_the_player_works_offline_in_an_nbconvert_page(offline_page: Callable[..., Page]) -> None:
    page = offline_page(player_in(recorded()))
    page.wait_for_function(HOST)
    first = status(page)
    page.locator(".ds101-player button[title=Play]").click()
    shown = f"{HOST}.querySelector('input').value / 1000 * {RUN}.length"
    page.wait_for_function(f"{shown} > 0.1 + {RUN}.shown[{RUN}.steps.find(row => {RUN}.shown[row] > 0)]")
    page.locator(".ds101-player button[title=Play]").click()
    assert status(page) != first


@pytest.mark.browser
def test_arrow_keys_step_through_the_run_and_no_key_reaches_the_page(offline_page: Callable[..., Page]) -> None:
    page = offline_page(
        f"<script>onkeydown = () => window.keyReceived = true</script>{recorded().play()._repr_html_()}"
    )
    page.wait_for_function(HOST)
    page.evaluate(f"{HOST}.querySelector('.frame').focus()")
    first = status(page)
    page.keyboard.press("ArrowRight")
    second = status(page)
    page.keyboard.press("ArrowLeft")
    assert (status(page), second != first) == (first, True)
    page.keyboard.press("End")
    assert status(page).startswith("Step ")
    page.keyboard.press("x")
    assert page.evaluate("window.keyReceived") is None


@pytest.mark.browser
def test_messages_and_states_match_the_diagram(offline_page: Callable[..., Page]) -> None:
    trace = recorded()
    page = offline_page(
        f"{trace.play()._repr_html_()}{trace.play(after=0.1)._repr_html_()}"
    )  # Two players on one page.
    page.wait_for_function("[...document.querySelectorAll('.ds101-player')].every(el => el.shadowRoot && el.run)")
    flights = page.evaluate(
        "document.querySelector('.ds101-player').run.flights.map(f => [f.from, f.to, f.type, f.lost])"
    )
    model = diagram_model(trace)
    expected = [
        [flight.src, flight.dst, flight.type, bool(flight.lost)]
        for flight in model.message_paths
        if flight.ended_at is not None
    ]
    assert sorted(flights) == sorted(expected)
    counts = {event.node: event.body["count"][1] for event in trace if event.kind == "change"}
    assert {name: page.evaluate(f"name => {RUN}.valuesOf(name, Infinity).count", name) for name in counts} == counts


@pytest.mark.browser
def test_a_static_diagram_is_shown_if_scripts_are_blocked(offline_page: Callable[..., Page]) -> None:
    page = offline_page(player_in(recorded()), java_script_enabled=False)
    picture = page.locator(".ds101-player img")
    assert picture.bounding_box()["height"] > 100  # type: ignore[index]
    assert "Beat" in str(picture.get_attribute("alt"))


@pytest.mark.browser
def test_the_player_advances_in_steps_if_reduced_motion_is_preferred(offline_page: Callable[..., Page]) -> None:
    page = offline_page(recorded().play()._repr_html_(), reduced_motion="reduce")
    page.wait_for_function(HOST)
    first = status(page)
    page.locator(".ds101-player button[title=Play]").click()
    page.wait_for_function(f"first => {HOST}.querySelector('.status').textContent !== first", arg=first)
    assert page.evaluate(f"{RUN}.steps.length") > 10


@pytest.mark.browser
def test_ending_one_partition_heals_only_its_own_links(offline_page: Callable[..., Page]) -> None:
    with Simulation(Counter, n=3, seed=3) as world:
        first = world.partition(["n1"], ["n2"])
        world.partition(["n1"], ["n3"])
        world.wait(0.02)
        first.end()
        world.wait(0.02)
    page = offline_page(world.trace.play()._repr_html_())
    page.wait_for_function(HOST)
    is_cut = f"name => {RUN}.isCut('n1', name, {RUN}.count)"
    assert [page.evaluate(is_cut, name) for name in ("n2", "n3")] == [False, True]


def test_a_thousand_events_take_little_space() -> None:
    trace = recorded(0.4)
    assert len(trace) > 1_000
    assert len(trace.play()._repr_html_()) < 36_000


@pytest.mark.cluster
def test_a_counterexample_and_a_failed_check_can_be_played() -> None:
    result = explore(Counter, 2, invariants={"small": lambda view: view.state("n1")["count"] < 2}, states=1_000)
    assert result.violation is not None
    assert "ds101-player" in result.violation.trace.play()._repr_html_()
    buggy = mutant_named("lab12", "leads in the next term")
    report = judge("lab12", *buggy.parts(), only="a majority first", worlds=frozenset({"orders"}))
    assert "ds101-player" in report.play()._repr_html_()

    def encode(message: str) -> bytes:
        return message.encode()

    with pytest.raises(Mistake, match="nothing to play"):
        judge("lab01", encode, only="nothing too large is sent").play()
