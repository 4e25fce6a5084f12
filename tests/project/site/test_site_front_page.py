"""The front page plays a recorded election at once, and continues it in Python after the visitor's first fault."""

import re

import pytest
from browser_fixtures import TIMEOUT_MS
from playwright.sync_api import Locator, Page, expect
from site_pages import block_python, hold_python

pytestmark = [pytest.mark.browser, pytest.mark.timeout(900)]

MAX_TAB_STOPS = 200
# Playback is slow enough for people to follow, so the tests make the animation's clock run faster.
FAST_FORWARD = "const frame = requestAnimationFrame; requestAnimationFrame = (draw) => frame((now) => draw(6 * now));"


def button(page: Page, name: str) -> Locator:
    return page.get_by_role("button", name=name, exact=True)


def test_a_click_crashes_the_leader_without_python_and_the_keyboard_crashes_the_next_one(page, site_url):
    release_python = hold_python(page)
    page.add_init_script(FAST_FORWARD)
    page.goto(site_url)
    button(page, "Crash n5 (leader)").click()
    button(page, "Restart n5 (crashed)").wait_for()
    button(page, "Crash n4 (leader)").wait_for()
    page.get_by_role("progressbar").wait_for()
    assert page.get_by_text("Recording", exact=True).is_visible()
    button(page, "Pause").click()
    release_python()
    page.get_by_text("Live in Python").wait_for(timeout=3 * TIMEOUT_MS)  # This includes the start of Python.
    button(page, "Play").click()
    button(page, "Crash n1 (follows n4)").wait_for()
    assert not page.get_by_role("progressbar").is_visible()

    button(page, "Restart n5 (crashed)").focus()
    page.keyboard.press("Tab")
    expect(button(page, "Crash n4 (leader)")).to_be_focused()
    page.keyboard.press("Enter")
    button(page, "Crash n3 (leader)").wait_for()
    expect(button(page, "Restart n4 (crashed)")).to_be_focused()
    expect(page.locator("[aria-live=polite]")).to_contain_text("n3 is the leader")

    button(page, "Reset").click()
    assert page.get_by_text("Recording", exact=True).is_visible()
    button(page, "Crash n1 (follows n5)").wait_for()
    button(page, "Split the network").click()
    page.get_by_text("Split brain: n3 and n5").wait_for()
    button(page, "Heal the network").click()
    button(page, "Crash n3 (follows n5)").wait_for()


def test_the_recording_plays_without_python_and_a_failed_download_is_reported(page, site_url):
    responses = []
    page.add_init_script(FAST_FORWARD)
    page.on("response", lambda response: responses.append(response))
    page.goto(site_url)
    button(page, "Crash n1 (follows n5)").wait_for()
    assert all(response.url.startswith(site_url) and "/python/files/" not in response.url for response in responses)
    assert sum(len(response.body()) for response in responses) < 1_000_000

    block_python(page)
    for _ in range(MAX_TAB_STOPS):
        if page.evaluate("document.activeElement.shadowRoot?.activeElement.ariaLabel") == "Crash n5 (leader)":
            break
        page.keyboard.press("Tab")
    else:
        pytest.fail("The Tab key never reaches the leader.")
    page.keyboard.press("Space")
    expect(page.get_by_role("alert")).to_contain_text("could not be downloaded")
    assert page.get_by_text("Recording", exact=True).is_visible()
    button(page, "Crash n5 (leader)").wait_for()


@pytest.mark.parametrize(("width", "height"), [(1366, 650), (390, 780)])
def test_the_whole_election_is_on_the_first_screen_and_starts_paused_for_reduced_motion(page, site_url, width, height):
    page.set_viewport_size({"width": width, "height": height})
    page.emulate_media(reduced_motion="reduce")
    page.goto(site_url)
    button(page, "Play").wait_for()
    assert button(page, "Crash n5 (leader)").is_visible()
    expect(page.get_by_text("in your browser, with nothing to install")).to_be_in_viewport(ratio=1)
    box = page.locator("#election").bounding_box()
    assert box["y"] + box["height"] <= height
    assert page.evaluate("document.documentElement.scrollWidth") == width


def test_the_counterexample_matches_its_caption_and_follows_the_theme_switch(page, site_url):
    page.emulate_media(color_scheme="light")
    page.goto(site_url)
    diagram = page.locator("figure", has_text="Ada writes 1 and then reads 0").locator("svg")
    expect(diagram).to_contain_text(re.compile(r"Put\(value=1\).*Got\(value=0\)", re.S))
    page.get_by_role("button", name="themes").click()
    dark = "rgb(18, 23, 29)"
    expect(page.locator("body")).to_have_css("background-color", dark)
    expect(diagram.locator(".d-card")).to_have_css("fill", dark)
