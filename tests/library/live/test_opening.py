"""A player opens on a frame with a message in flight, and plays by itself only on the website or on request."""

import pytest

from ds101 import Simulation
from ds101.examples import Bully
from ds101.live import Player

pytestmark = pytest.mark.browser
VIEW = "document.querySelector('.ds101-player').view"
WEBSITE = '<html data-content_root="./">'
# All observers are notified in one task, so the player's own has run by the next task.
SCROLL = f"""() => new Promise((resolve) => {{
  {VIEW}.stage.scrollIntoView();
  new IntersectionObserver(() => setTimeout(() => resolve({VIEW}.playing))).observe({VIEW}.stage);
}})"""


@pytest.fixture(scope="module")
def trace():
    with Simulation(Bully, n=3, seed=7) as world:
        world.wait(3)
    return world.trace


def far_down(offline_page, start, player, **options):
    page = offline_page(f'{start}<div style="height:300vh"></div>{player}', **options)
    page.wait_for_function(VIEW)
    return page


def test_the_opening_frame_has_a_message_in_flight_and_playback_begins_at_the_start(offline_page, trace):
    page = far_down(offline_page, "", trace.play().html())
    assert page.evaluate(f"{VIEW}.time > 0 && {VIEW}.run.inFlightAt({VIEW}.time, {VIEW}.row).length > 0")
    assert page.evaluate(f"{VIEW}.toggle(), {VIEW}.time") == 0


def test_on_the_website_it_plays_while_in_view_until_the_visitor_pauses_it(offline_page, trace):
    page = far_down(offline_page, WEBSITE, trace.play().html())
    assert not page.evaluate(f"{VIEW}.playing")
    assert page.evaluate(SCROLL)
    page.evaluate("scrollTo(0, 0)")
    page.wait_for_function(f"!{VIEW}.playing")
    assert page.evaluate(SCROLL)
    page.get_by_role("button", name="Pause").click()
    page.evaluate("scrollTo(0, 0), new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
    assert not page.evaluate(SCROLL)


@pytest.mark.parametrize("motion", ["no-preference", "reduce"])
def test_with_autoplay_a_live_view_plays_unless_reduced_motion_is_preferred(offline_page, motion):
    view = Simulation(Bully, n=3, seed=7).live(autoplay=True)
    page = far_down(offline_page, "", view._repr_mimebundle_()["text/html"], reduced_motion=motion)
    assert page.evaluate(SCROLL) == (motion == "no-preference")


@pytest.mark.parametrize("case", ["notebook", "reduced motion", "counterexample", "live view"])
def test_it_stays_paused_elsewhere(offline_page, trace, case):
    player = Player(trace, from_end=case == "counterexample").html(live="link" if case == "live view" else "")
    motion = "reduce" if case == "reduced motion" else "no-preference"
    page = far_down(offline_page, "" if case == "notebook" else WEBSITE, player, reduced_motion=motion)
    assert not page.evaluate(SCROLL)
