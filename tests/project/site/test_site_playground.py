"""The playground runs, stops, model checks and shares code in a real browser, and never loses a draft."""

import base64
import random
import zlib

import pytest
from paths import ROOT
from playwright.sync_api import Page, expect
from site_editor import replace_code

pytestmark = [pytest.mark.browser, pytest.mark.timeout(900)]

MAX_CODE_BYTES = 50_000
UNICODE = 'print("Grüße, 世界 🌍 <b>&amp;</b>")'

# Both actions are in one task of the page, so the check cannot end between them.
CHECK_AND_TYPE = """() => {
  document.getElementById("check").click();
  document.execCommand("insertText", false, "broken(");
}"""

# Requests are reported in order. Playwright's "networkidle" never returns if a pause in loading has already caused it.
REPORT_EARLIER_REQUESTS = """async () => {
  await new Promise((resolve) => requestIdleCallback(resolve));
  await fetch(location.pathname);
}"""


class Playground:
    def __init__(self, page: Page, url: str) -> None:
        self.page, self.url = page, url
        self.editor = page.get_by_role("textbox", name="Python code")
        self.picker = page.get_by_label("Example or draft")
        self.notice, self.printed = page.locator("#notice"), page.locator("#printed")
        self.output = page.get_by_role("region", name="Output")
        self.frame = self.output.frame_locator("iframe")

    def visit(self, fragment: str = "") -> None:
        self.page.goto("about:blank")
        self.page.goto(self.url + fragment)
        self.editor.wait_for()

    def click(self, name: str) -> None:
        self.page.get_by_role("button", name=name, exact=True).click()

    def write(self, code: str) -> None:
        replace_code(self.editor, code)

    def share(self) -> str:
        self.click("Share")
        link = self.page.get_by_label("Link to this code")
        link.wait_for()
        return link.input_value().removeprefix(self.url)


def shows(locator, text: str) -> None:
    expect(locator).to_contain_text(text)


def link_to(code: bytes) -> str:
    return "#code=" + base64.urlsafe_b64encode(zlib.compress(code)).decode().rstrip("=")


def code_in(fragment: str) -> str:
    return zlib.decompress(base64.urlsafe_b64decode(fragment.removeprefix("#code=") + "==")).decode()


@pytest.fixture
def playground(page: Page, site_url: str) -> Playground:
    return Playground(page, site_url + "playground.html")


def test_a_visitor_runs_shared_code_stops_a_loop_edits_a_node_and_gets_a_counterexample(playground):
    """These steps share one test because starting Python is slow."""
    page, requests = playground.page, []
    page.on("request", lambda request: requests.append(request.url))
    playground.visit(link_to(b"print('looping', flush=True)\nwhile True: pass"))
    shows(playground.notice, "came from a shared link")
    shows(playground.editor, "while True")
    page.evaluate(REPORT_EARLIER_REQUESTS)
    assert "The first click downloads Python" in page.locator("#status").inner_text()
    assert page.locator("#loading").inner_text() == ""
    assert [url for url in requests if "/python/files/" in url] == []
    assert playground.printed.inner_text() == ""

    playground.click("Run")
    shows(playground.printed, "looping")
    assert any("/python/files/" in url for url in requests)
    playground.click("Stop")
    shows(playground.output, "Stopped.")

    playground.picker.select_option("example-ring-election")
    shows(playground.editor, "Chang-Roberts")
    playground.click("Run")
    shows(playground.output, "The run finished.")
    shows(playground.output, "Elected: n4")
    election = (ROOT / "docs/site/examples/ring_election.py").read_text(encoding="utf-8")
    playground.write(election.replace("candidate.name > self.id", "candidate.name < self.id"))
    page.keyboard.press("ControlOrMeta+Enter")
    shows(playground.output, "The run finished.")
    shows(playground.output, "Elected: n1")
    playground.click("Model check")
    shows(playground.output, "Every property holds.")

    status = page.locator("#status")
    playground.write(election)
    playground.editor.evaluate(CHECK_AND_TYPE)
    shows(status, "The code has changed since this result.")
    assert status.get_attribute("data-verdict") is None
    playground.write(election)
    shows(status, "Every property holds.")
    page.evaluate("['check', 'stop'].forEach((id) => document.getElementById(id).click())")
    playground.write("broken(")
    playground.write(election)
    shows(status, "Stopped.")

    playground.write("x = 1")  # The previous run's MODEL must be gone.
    playground.click("Model check")
    shows(playground.output, "Define MODEL as a dict")

    playground.picker.select_option("example-lost-update")
    shows(playground.editor, "Two workers")
    playground.click("Model check")
    shows(playground.output, "Found a counterexample")
    shows(playground.frame.locator("body"), "Use compare-and-set.")
    shows(playground.frame.locator("svg").first, "Write")

    playground.picker.select_option("example-token-ring")
    shows(playground.editor, "Token ring")
    playground.click("Run")
    playground.frame.locator(".node[title^=n3]").click()
    playground.frame.get_by_role("menuitem", name="Crash").click()
    playground.frame.locator(".node[title^='n3, crashed']").wait_for()


def test_the_playground_opens_with_a_bug_and_its_saved_counterexample(playground):
    playground.visit()
    shows(playground.editor, "Two-phase commit")
    shows(playground.output, "Found a counterexample")
    expect(playground.output.locator("svg").first).to_be_visible()
    playground.picker.select_option("example-deadlock")
    expect(playground.output.locator("svg")).to_have_count(0)


def test_a_link_carries_the_code_exactly_up_to_the_size_limit(playground):
    playground.visit()
    playground.write(UNICODE)
    fragment = playground.share()
    assert code_in(fragment) == UNICODE
    playground.visit(fragment + ").")  # The end of a sentence.
    shows(playground.notice, "came from a shared link")
    shows(playground.editor, UNICODE)

    largest = base64.b85encode(random.Random(1).randbytes(MAX_CODE_BYTES))[:MAX_CODE_BYTES]
    playground.visit(link_to(largest))
    assert code_in(playground.share()) == largest.decode()
    playground.editor.press("x")
    playground.click("Share")
    shows(playground.notice, "its 50,001 bytes exceed the limit of 50,000 bytes")


def test_a_bad_link_is_explained_and_leaves_the_draft_in_the_editor(playground):
    good = link_to(UNICODE.encode())
    damaged, too_large = "damaged or incomplete", "exceeds the limit of 50,000 bytes"
    cases = {
        good[:-3]: damaged,
        good[:30]: damaged,
        good[:20] + good[20:30].swapcase() + good[30:]: damaged,
        "#code=": damaged,
        "#code=%zz": damaged,
        link_to(b"\xff\xfe"): damaged,
        link_to(b"#" * (MAX_CODE_BYTES + 1)): too_large,
        link_to(b"#" * 40_000_000): too_large,
        "#code=" + "A" * 100_000: too_large,
        "#example-missing": "no such example",
        "#draft-7": "does not have that draft",
    }
    playground.visit()
    for number, (fragment, message) in enumerate(cases.items()):
        playground.write(f"mine = {number}")  # This also clears the previous message.
        playground.page.goto(playground.url + fragment)
        shows(playground.notice, message)
        shows(playground.editor, f"mine = {number}")


def test_a_draft_survives_a_reload_an_example_a_shared_link_and_another_tab(playground):
    playground.visit()
    playground.write("first draft")
    playground.page.reload()
    shows(playground.editor, "first draft")

    playground.picker.select_option("example-deadlock")
    shows(playground.editor, "Deadlock")
    playground.write("edited example")
    playground.visit(link_to(b"shared"))
    playground.write("edited link")

    other = Playground(playground.page.context.new_page(), playground.url)
    other.visit()
    shows(other.editor, "edited link")
    other.write("second tab")
    playground.page.wait_for_function("Object.values(localStorage).some((draft) => draft.includes('second tab'))")
    playground.write("first tab")

    playground.visit()
    for number, code in enumerate(["first draft", "edited example", "second tab", "first tab"], 1):
        playground.picker.select_option(f"draft-{number}")
        shows(playground.editor, code)

    playground.page.once("dialog", lambda dialog: dialog.accept())
    playground.click("Delete draft")
    shows(playground.editor, "second tab")
    assert playground.picker.locator("option[value^=draft]").count() == 3

    other.write("newer work")
    playground.page.wait_for_function("Object.values(localStorage).some((draft) => draft.includes('newer work'))")
    playground.page.once("dialog", lambda dialog: dialog.accept())
    playground.click("Delete draft")
    shows(playground.notice, "was not deleted")
    shows(playground.editor, "newer work")


def test_a_draft_that_is_opened_by_its_address_says_that_it_is_from_this_browser(playground):
    playground.visit()
    playground.write("mine")
    playground.page.reload()
    shows(playground.editor, "mine")
    expect(playground.notice).to_be_hidden()

    playground.visit("#draft-1")
    shows(playground.notice, "This is your own draft")
    playground.picker.select_option("example-deadlock")
    shows(playground.editor, "Deadlock")
    playground.picker.select_option("draft-1")
    shows(playground.editor, "mine")
    expect(playground.notice).to_be_hidden()
    playground.page.goto(playground.url + "#draft-1")  # The address is pasted into a tab that already has it.
    shows(playground.notice, "This is your own draft")


def test_a_draft_that_cannot_be_stored_causes_a_warning_and_stays_in_the_menu(playground):
    playground.page.add_init_script("Storage.prototype.setItem = () => { throw new Error('The storage is full.') }")
    playground.visit()
    playground.write("precious")
    shows(playground.notice, "did not let this page save your draft")
    playground.picker.select_option("example-deadlock")
    shows(playground.editor, "Deadlock")
    playground.picker.select_option("draft-1")
    shows(playground.editor, "precious")


def test_tab_indents_while_editing_but_never_traps_the_keyboard(playground):
    keyboard = playground.page.keyboard
    playground.visit(link_to(b"pass"))
    playground.editor.focus()
    keyboard.press("Tab")
    expect(playground.output).to_be_focused()
    for key in ("Shift+Tab", "Home", "Tab"):
        keyboard.press(key)
    assert playground.editor.text_content() == "    pass"
    for key in ("Escape", "Tab"):
        keyboard.press(key)
    expect(playground.output).to_be_focused()
