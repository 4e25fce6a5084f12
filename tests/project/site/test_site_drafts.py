"""Chapters and puzzles lose no code to a button, another tab or a new version of the site. No test starts Python."""

import json

import pytest
from exercise_answers import MARKER
from playwright.sync_api import FrameLocator, Locator, Page, expect
from site_editor import replace_code
from site_pages import block_python, store
from site_puzzles import board_of, press

pytestmark = pytest.mark.browser

FILL_STORAGE = "() => { Storage.prototype.setItem = () => { throw new DOMException('', 'QuotaExceededError'); }; }"
# This is how release 1.1.0 saved the first runnable cell, and a cell that has changed since.
OLD_DRAFTS = """() => {
  const { cells } = JSON.parse(document.getElementById("ds101-chapter").textContent);
  const { id } = cells.find((cell) => cell.runnable && !cell.question);
  localStorage[`ds101-draft:${location.pathname}:${id}`] = "old = 1";
  localStorage[`ds101-draft:${location.pathname}:0123456789ab`] = "<b>changed cell</b>";
}"""


def expect_warning_if_storage_is_full(editor: Locator) -> None:
    editor.page.evaluate(FILL_STORAGE)
    editor.press("x")
    expect(editor.page.get_by_text("cannot save your edits")).to_be_in_viewport(ratio=1)


def test_a_chapter_keeps_its_drafts(page, site_url):
    page.goto(site_url + "course/11-should-you-distribute.html")
    other = page.context.new_page()
    page.evaluate(OLD_DRAFTS)
    other.goto(page.url)
    page.evaluate("dispatchEvent(new Event('pageshow'))")  # This is what a page from the back-forward cache gets.
    first, second = (tab.get_by_role("textbox", name="Cell") for tab in (page, other))
    for editor in first, second:
        expect(editor).to_have_text("old = 1")
        expect(editor.page.get_by_text("<b>changed cell</b>")).to_be_visible()

    replace_code(first, "one\ntwo")
    page.once("dialog", lambda dialog: dialog.dismiss())
    page.get_by_role("button", name="Restore original").click()
    expect(second).to_have_text("onetwo")
    second.press("#")
    expect(first).to_have_text("#onetwo")
    expect(page.locator(".ds101-leftovers pre")).to_have_count(1)

    replace_code(first, "overwritten")
    expect(page.locator(".ds101-leftovers pre").last).to_have_text("#one\ntwo")
    expect_warning_if_storage_is_full(first)


def test_a_revised_exercise_keeps_its_draft_and_a_merged_cell_keeps_its_code(page, site_url):
    page.goto(site_url + "course/00-start-here.html")
    sources = [cell["source"] for cell in json.loads(page.locator("#ds101-chapter").text_content())["cells"]]
    exercise = next(source for source in sources if MARKER in source)
    definition = next(source for source in sources if "class " in source and MARKER not in source)
    for draft in ("000000000000", definition), ("111111111111", exercise.replace(MARKER, "# my answer")):
        page.evaluate("([id, text]) => { localStorage[`ds101-draft:${location.pathname}:${id}`] = text; }", draft)
    page.reload()
    expect(page.get_by_role("textbox", name="Cell")).to_contain_text("# my answer")
    expect(page.locator(".ds101-leftovers pre")).to_have_text(definition)


def test_a_puzzle_keeps_its_fix(page, site_url):
    def open_editor(tab: Page) -> FrameLocator:
        tab.goto(site_url + "puzzles.html")
        press(board_of(tab), "Fix the code")
        return board_of(tab)

    block_python(page)
    saved = {"ds101-puzzle-double_charge": "broken", "ds101-fix-double_charge": "old", "ds101-fix-gone": "no level"}
    store(page, site_url, saved)
    boards = [open_editor(tab) for tab in (page, page.context.new_page())]
    first, second = (board.locator(".cm-content") for board in boards)
    expect(second).to_have_text("old")
    expect(page.locator(".ds101-leftovers pre")).to_have_text("no level")

    replace_code(first, "mine")
    page.once("dialog", lambda dialog: dialog.dismiss())
    with page.expect_event("dialog"):
        press(boards[0], "Restore the original")
    expect(second).to_have_text("mine")
    second.press("#")
    expect(first).to_have_text("#mine")

    page.once("dialog", lambda dialog: dialog.accept())
    press(boards[0], "Restore the original")
    for editor in first, second:
        expect(editor).to_contain_text("class Bank")
    expect_warning_if_storage_is_full(first)
