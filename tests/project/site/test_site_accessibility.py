"""axe-core finds no serious problem in any kind of page, the menus work with a keyboard, and chapters fit a phone."""

import pytest
from playwright.sync_api import expect
from site_axe import axe_violations
from site_pages import block_python
from site_puzzles import board_of, win

pytestmark = pytest.mark.browser

PHONE, LAPTOP = {"width": 390, "height": 780}, {"width": 1366, "height": 768}
CHAPTER = "course/07-the-cap-theorem.html"
LAB = "labs/lab05-logical-clocks/lab05-logical-clocks.html"
PAGES = ("index.html", "playground.html", CHAPTER, LAB, "docs/browser.html", "404.html")
DEVICES = {"phone": (PHONE, "dark"), "laptop": (LAPTOP, "light")}


@pytest.fixture(params=DEVICES)
def viewport(request, page):
    """Give the page the screen and the theme of a device, and return the size of the screen."""
    size, theme = DEVICES[request.param]
    page.set_viewport_size(size)
    page.emulate_media(color_scheme=theme)
    block_python(page)
    return size


# CI scans each page on one of the devices.
@pytest.mark.in_ci("phone-index", "phone-course", "phone-404", "laptop-playground", "laptop-labs", "laptop-docs")
@pytest.mark.sample(3)
@pytest.mark.parametrize("name", PAGES)
def test_axe_reports_no_serious_or_critical_violation(page, site_url, viewport, name):
    page.emulate_media(reduced_motion="reduce")
    page.goto(site_url + name)
    if name == "playground.html":
        page.locator(".cm-content").wait_for()
    assert axe_violations(page) == []


def test_axe_accepts_the_puzzles_page_and_a_won_board(page, site_url, viewport):
    page.goto(site_url + "puzzles.html")
    win(board_of(page))
    expect(board_of(page).get_by_role("button", name="Next level")).to_be_in_viewport(ratio=0.99)
    for document in (page, page.locator(".ds101-frame").element_handle().content_frame()):
        assert axe_violations(document) == []
    assert page.evaluate("document.documentElement.scrollWidth") == viewport["width"]


def test_code_and_figures_fit_a_phone_and_a_figure_can_be_enlarged(page, site_url):
    page.set_viewport_size(PHONE)
    page.goto(site_url + CHAPTER)
    too_wide = "(all) => all.filter((one) => one.scrollWidth > innerWidth || one.scrollWidth > one.clientWidth).length"
    assert page.locator("html, .highlight pre, article img").evaluate_all(too_wide) == 0
    page.get_by_role("button", name="Enlarge the figure").first.click()
    assert page.get_by_role("dialog").locator("img").bounding_box()["width"] > PHONE["width"]
    page.keyboard.press("Escape")
    expect(page.get_by_role("dialog")).to_have_count(0)

    page.goto(site_url + "docs/guide.html")
    assert page.locator(".table-wrapper").evaluate_all(too_wide) == 0
    assert page.locator("td", has_text="Set a timer that fires once").bounding_box()["width"] > PHONE["width"] / 2
    for icon in page.locator(".mobile-header :is(label, button)").all():
        assert icon.bounding_box()["width"] >= 44


def test_the_keyboard_opens_and_closes_both_menus_and_skips_a_closed_one(page, site_url):
    page.set_viewport_size({"width": 683, "height": 384})  # This is a laptop at 200% zoom.
    page.goto(site_url + "docs/browser.html")
    for name, drawer, tabs in [("Site menu", ".sidebar-drawer", 2), ("On this page", ".toc-drawer", 3)]:
        button = page.get_by_role("button", name=name)
        for key in ["Tab"] * tabs + ["Enter"]:
            page.keyboard.press(key)
        expect(button).to_have_attribute("aria-expanded", "true")
        expect(page.locator(f"{drawer} :focus-visible")).to_be_in_viewport()
        page.keyboard.press("Escape")
        expect(button).to_be_focused()
        expect(page.locator(drawer)).to_be_hidden()

    # Leaving a menu closes it, and so does following one of its links.
    for keys in (["Space", "Shift+Tab"], ["Space", "Enter"]):
        expect(button).to_be_focused()
        for key in keys:
            page.keyboard.press(key)
        expect(button).to_have_attribute("aria-expanded", "false")
    page.keyboard.press("Tab")
    expect(page.locator("article :focus")).to_have_count(1)
