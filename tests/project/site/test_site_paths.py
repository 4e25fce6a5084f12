"""The site offers the afternoon path first, counts it toward the longer paths, and remembers a visitor's path."""

import re

import pytest
from paths import ROOT
from playwright.sync_api import Page, expect
from site_pages import store

from ds101.course_map import afternoon_path, course_map

pytestmark = pytest.mark.browser

STOPS = afternoon_path(course_map(ROOT))
CHAPTER_02_FINISHED = {"ds101-progress:02-benefits-measured": '{"finished": true}'}


def expect_link(page: Page, name: str, chapter: str) -> None:
    expect(page.get_by_role("link", name=name)).to_have_attribute("href", re.compile(f"/course/{chapter}-"))


def test_the_links_lead_through_the_afternoon_path_and_on_to_what_it_skipped(page, site_url):
    page.emulate_media(reduced_motion="reduce")
    page.goto(site_url)
    expect(page.locator("#paths h2").first).to_have_text("The afternoon path")
    page.locator(".hero").get_by_role("link", name="Start the afternoon path").click()
    for unit, stop in STOPS:
        page.wait_for_url(f"**/{unit.name}.html*")
        expect(page.get_by_role("heading", name=stop.start or unit.title).first).to_be_in_viewport()
        note = page.locator(".ds101-stop").nth(unit.afternoon.index(stop))
        note.get_by_label("I have finished this stop").check()
        expect(page.get_by_label("I have finished this chapter")).to_be_checked(checked=not stop.extent)
        note.get_by_role("link").click()
    page.wait_for_url("**/course/01-*#system-models")
    expect(page.get_by_label("I have finished this stop")).to_be_checked()
    expect(page.locator(".sidebar-tree .current-page > a")).to_contain_text("Partly read")

    front = page.context.new_page()
    front.emulate_media(reduced_motion="reduce")
    front.goto(site_url)
    expect(front.locator(".stops a", has_text="Finished")).to_have_count(len(STOPS))
    expect(front.get_by_role("link", name="Continue the course")).to_have_attribute("href", page.url)
    page.get_by_label("I have finished this chapter").check()
    expect_link(front, "Continue the weekend path", "02-.*#your-turn-improve")


def test_chapter_02_that_was_finished_as_one_stop_counts_as_both(page, site_url):
    store(page, site_url, CHAPTER_02_FINISHED)
    page.goto(site_url + "course/02-benefits-measured.html")
    first, second = (page.get_by_label("I have finished this stop").nth(index) for index in range(2))
    expect(first).to_be_checked()
    first.uncheck()
    expect(second).to_be_checked()


@pytest.mark.parametrize("start", ["Making the decision", ""], ids=["1.3", "1.5"])
def test_a_last_stop_that_was_finished_in_an_earlier_release_stays_finished(page, site_url, start):
    store(page, site_url, {"ds101-progress:11-should-you-distribute": f'{{"stops": ["{start}"]}}'})
    page.goto(site_url)
    expect(page.locator(".stops a").last).to_contain_text("Finished")


def test_a_returning_visitor_stays_on_their_path_until_they_choose_another(page, site_url):
    page.emulate_media(reduced_motion="reduce")
    store(page, site_url, CHAPTER_02_FINISHED)
    page.goto(site_url)
    expect_link(page, "Continue the course", "03")
    expect_link(page, "Continue the weekend path", "03")
    page.get_by_role("link", name="Continue the afternoon path").click()
    page.wait_for_url("**/course/05-*")
    page.goto(site_url)
    expect_link(page, "Continue the course", "05")
