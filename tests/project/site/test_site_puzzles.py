"""The puzzles can be played on their own page, where the first one needs no Python, and in their chapters."""

import re

import pytest
from playwright.sync_api import FrameLocator, Locator, Page, expect
from puzzle_fixes.double_charge import RIGHT
from site_puzzles import board_of, expect_moves, press, win

from ds101.puzzles import LEVELS
from ds101.puzzles.level import load

pytestmark = [pytest.mark.browser, pytest.mark.timeout(900)]

PYTHON_FILES = "**/_static/python/files/*"
CHAPTER = "course/04-when-calls-fail.html"
ORIGINAL = load("double_charge").code
NO_STORAGE = "Object.defineProperty(window, 'localStorage', { get() { throw new Error('Storage is disabled.'); } })"


def level_link(page: Page, name: str) -> Locator:
    return page.locator(f"#levels a[href='#{name}']")


def open_level(page: Page, name: str) -> FrameLocator:
    level_link(page, name).press("Enter")
    expect(level_link(page, name)).to_have_attribute("aria-current", "page")
    return board_of(page)


def attack(board: FrameLocator, code: str) -> None:
    board.get_by_role("textbox").fill(code)
    press(board, "Attack my fix")


def follow_lesson_link(page: Page, board: FrameLocator, address: str) -> None:
    with page.context.expect_page() as opened:
        board.get_by_role("link", name="Chapter 04").press("Enter")
    expect(opened.value).to_have_url(address)
    opened.value.close()


def test_the_first_level_is_won_without_python_and_the_win_survives_a_reload(page, site_url):
    page.route(PYTHON_FILES, lambda route: route.abort())
    page.goto(site_url)
    page.get_by_role("link", name="Break a protocol").click()
    board = board_of(page)
    press(board, "Charge")
    expect_moves(board, 1)
    press(board, "Paid")
    expect(board.locator(".banner")).to_contain_text("You can no longer win")
    press(board, "Undo")
    expect_moves(board, 1)
    press(board, "Start over")
    win(board)
    expect(level_link(page, "double_charge")).to_contain_text("Broken")
    follow_lesson_link(page, board, site_url + CHAPTER)
    press(board, "Fix the code")
    expect(page.get_by_role("alert")).to_contain_text("could not be downloaded")

    page.reload()
    expect_moves(board, 0)
    expect(level_link(page, "double_charge")).to_contain_text("Broken")
    page.get_by_role("link", name="Next level").press("Enter")
    expect(page).to_have_url(re.compile(f"#{LEVELS[1]}$"))
    page.reload()
    expect(board.locator(".ds101-puzzle")).to_have_attribute("data-level", LEVELS[1])


def test_progress_lasts_for_the_visit_if_storage_is_disabled(page, site_url):
    page.route(PYTHON_FILES, lambda route: route.abort())
    page.add_init_script(NO_STORAGE)
    page.goto(site_url + "puzzles.html#no_such_level")
    win(board_of(page))
    expect(level_link(page, "double_charge")).to_contain_text("Broken")


def test_a_fix_is_attacked_can_be_stopped_and_survives_a_reload(page, site_url):
    held, released = [], []
    page.route(PYTHON_FILES, lambda route: route.continue_() if released else held.append(route))
    page.goto(site_url + "puzzles.html")
    board = board_of(page)
    win(board)
    press(board, "Fix the code")
    released.append(True)
    for route in held:
        route.continue_()

    attack(board, ORIGINAL)
    expect(board.locator(".banner")).to_contain_text("breaks your fix in 3 moves")
    press(board, "Edit the fix")
    endless = "import itertools\nsum(itertools.repeat(0))\n"  # The watchdog cannot interrupt a loop in C.
    attack(board, endless)
    board.get_by_role("button", name="Cancel").wait_for()
    page.get_by_role("button", name="Stop Python").press("Enter")
    expect(board.get_by_role("textbox")).to_have_value(endless)

    fix = ORIGINAL
    for old, new in next(iter(RIGHT.values())):
        fix = fix.replace(old, new)
    attack(board, fix)
    expect(level_link(page, "double_charge")).to_contain_text("Fixed")
    press(board, "Back to the puzzle")
    expect(board.locator(".banner")).to_contain_text("You won in 3 moves")

    page.reload()
    page.get_by_role("button", name="Go to your fix").press("Enter")
    expect(board.get_by_role("textbox")).to_have_value(fix)
    press(board, "Restore the original")
    expect(board.get_by_role("textbox")).to_have_value(ORIGINAL)
    expect(level_link(page, "double_charge")).to_contain_text("Fixed")


def test_every_level_is_won_through_its_hints(page, site_url, count):
    page.goto(site_url + "puzzles.html")
    for name in LEVELS[: count(4, len(LEVELS))]:
        board = open_level(page, name)
        win(board)
        expect(board.locator(".banner")).to_contain_text("which is par")
        expect(level_link(page, name)).to_contain_text("Broken")


def test_a_puzzle_in_a_chapter_keeps_its_first_click_and_links_to_the_chapter(page, site_url):
    page.goto(site_url + CHAPTER)
    assert page.evaluate("[scrollY, document.activeElement.localName]") == [0, "body"]
    page.locator(".ds101-unfold").evaluate_all("(buttons) => buttons.forEach((button) => button.click())")
    cell = page.locator("div.cell:has([data-level=double_charge])")
    cell.locator(".move", has_text="Charge").click()
    board = board_of(cell)
    expect_moves(board, 1)
    press(board, "Paid")
    expect(board.locator(".banner")).to_contain_text("You can no longer win")
    press(board, "Undo")
    win(board, made=1)
    follow_lesson_link(page, board, site_url + CHAPTER)
