"""In a real browser, one key checks the answer to a chapter's exercise, and results appear where the reader looks."""

import pytest
from playwright.sync_api import Locator, Page, expect
from site_cells import button, card, edit, run
from site_editor import replace_code
from site_pages import PYTHON_FILES, hold_python, unfold

pytestmark = pytest.mark.browser

CHAPTER = "course/01-what-a-distributed-system-is.html"
SHOP = """\
from ds101.examples.shop import PRICES
class MyShop(Node):
    @on(Ask)
    def answer(self, ask, sender):
        owner = f"n{list(PRICES).index(ask.item) + 1}"
        if owner == self.id:
            self.send(ask.customer or sender, Price(ask.item, PRICES[ask.item]))
        else:
            self.send(owner, Ask(ask.item, sender))
"""


def open_exercise(page: Page, site_url: str, width: int) -> tuple[Locator, Locator]:
    """Return the cells of the shop's answer and of its check."""
    page.set_viewport_size({"width": width, "height": 768})
    page.goto(site_url + CHAPTER)
    check = page.locator(".tag_runnable", has_text="check_exercise(MyShop")
    return check.locator("xpath=preceding-sibling::div[contains(@class, 'tag_runnable')][1]"), check


def test_the_key_shows_a_card_beside_the_answer_and_never_a_verdict_on_old_code(page, site_url):
    answer, check = open_exercise(page, site_url, width=1366)
    edit(answer, SHOP.replace("ask.customer", "ask.costumer"))
    top = answer.bounding_box()["y"]
    page.keyboard.press("Shift+Enter")
    expect(card(check)).to_contain_text("costumer")
    expect(check.locator(".ds101-frame")).to_be_in_viewport(ratio=1)
    expect(answer.locator(".ds101-line-error")).to_contain_text("ask.costumer")
    expect(answer.get_by_role("textbox")).to_be_focused()
    assert answer.bounding_box()["y"] == top

    for code, error in ((SHOP + "else", "SyntaxError"), (SHOP.replace("MyShop", "Renamed"), "NameError")):
        edit(answer, SHOP)
        assert run(answer) == "Finished."
        expect(card(check)).to_contain_text("Solved")
        edit(answer, code)
        expect(check.locator(".lab-stale")).to_be_visible()
        page.keyboard.press("Shift+Enter")
        expect(check.locator(".lab-panel .error")).to_contain_text(error)
        expect(check.locator(".ds101-frame")).to_have_count(0)

    run(page.locator(".tag_runnable").first)
    expect(check.locator(".lab-panel")).to_be_hidden()
    button(check, "Show the result").press("Enter")
    expect(check.locator(".lab-panel")).to_be_visible()


def test_a_verdict_belongs_to_the_code_of_all_earlier_cells_when_python_had_started(page, site_url):
    release_python = hold_python(page)
    answer, check = open_exercise(page, site_url, width=1366)
    edit(answer, "class MyShop(Node): pass")
    with page.expect_request(PYTHON_FILES):
        page.keyboard.press("Shift+Enter")
    replace_code(answer.get_by_role("textbox"), SHOP)
    release_python()
    expect(card(check)).to_contain_text("Solved")
    expect(check.locator(".lab-stale")).to_have_count(0)
    replace_code(answer.get_by_role("textbox"), "class MyShop(Node): pass")
    expect(check.locator(".lab-stale")).to_be_visible()

    # The answer comes to depend on a cell that the original code does not need.
    helper = check.locator("xpath=preceding::div[contains(@class, 'tag_runnable')][2]")
    unfold(page)
    original = helper.locator(".cell_input pre").text_content()
    edit(answer, SHOP.replace("owner == self.id", "same(owner, self.id)"))
    working = original + "\nfrom operator import eq as same"
    for code, verdict in ((working, "Solved"), (original, "Not yet"), (working, "Solved")):
        edit(helper, code)
        expect(check.locator(".lab-stale .ds101-outdated")).to_contain_text("has changed since this output, in cell")
        assert run(answer) == "Finished."
        expect(card(check).locator(".ds101-card-subject")).to_have_text(verdict)
        expect(check.locator(".ds101-outdated")).to_have_count(0)

    page.reload()
    unfold(page)
    expect(answer).to_contain_text("You have solved this exercise.")
    edit(helper, original)
    expect(answer).to_contain_text("The code has changed since you solved this exercise.")


def test_an_output_scrolls_into_view_unless_the_reader_has_scrolled(page, site_url):
    answer, check = open_exercise(page, site_url, width=900)
    edit(answer, "\n" * 30 + SHOP)
    page.keyboard.press("Shift+Enter")
    expect(card(check)).to_contain_text("Solved")
    expect(check.locator(".ds101-frame")).to_be_in_viewport(ratio=0.9)

    first = page.locator(".tag_runnable").first
    edit(first, "import time\nprint('begun')\ntime.sleep(2)\nprint('more\\n' * 20)")
    page.keyboard.press("Shift+Enter")
    expect(first.locator(".ds101-output")).to_contain_text("begun")
    expect(first.locator(".ds101-output")).to_be_in_viewport()
    page.evaluate("scrollTo(0, 0)")  # Like a screen reader, this causes no input event.
    expect(first.locator(".ds101-cell-status")).to_have_text("Finished.")
    assert page.evaluate("scrollY") == 0
