"""A visitor can solve a lab on its page, keep a draft, and download a notebook that the real grader accepts."""

import json
import re
import runpy
import shutil
import subprocess
import sys
from pathlib import Path

import nbformat
import pytest
from paths import ROOT
from playwright.sync_api import BrowserContext, Locator, Page, expect
from site_axe import axe_violations
from site_editor import replace_code

pytestmark = [pytest.mark.browser, pytest.mark.timeout(900)]

LAB = "lab05-logical-clocks"
LABS = sorted(path.parent.name for path in ROOT.glob("labs/*/*.ipynb"))
TASK = "Code for Task 3 · Sort events into a total order"
CHECK = "Check for Task 3 · Sort events into a total order"
ANSWER = "Your answer to question 1"
CHECK_TIMEOUT_MS = 400_000
WIDE, NARROW = {"width": 1366, "height": 768}, {"width": 1000, "height": 720}
# Returns the positions of the editor and its cursor, once the editor has handled the last key.
PLACE = """async (editor) => {
  await new Promise(requestAnimationFrame);
  const { focusNode, focusOffset } = getSelection();
  return [Math.round(editor.getBoundingClientRect().top), focusNode.textContent, focusOffset];
}"""
GENEROUS_VOTER = """class Voter(Member):
    def start(self):
        self.term, self.voted_for, self.role = self.FIRST_TERM, None, "follower"
    @on(RequestVote)
    def consider(self, request, candidate):
        self.term, self.voted_for = max(self.term, request.term), candidate
        self.send(candidate, Vote(self.term, True))"""


@pytest.fixture
def context(page: Page) -> BrowserContext:
    return page.context


def open_lab(context: BrowserContext, site_url: str, lab: str = LAB) -> Page:
    page = context.new_page()
    page.goto(f"{site_url}labs/{lab}/{lab}.html")
    page.get_by_role("button", name="Download notebook").wait_for()
    return page


def toolbar(page: Page, label: str) -> Locator:
    return page.get_by_role("group", name=label, exact=True)


def write(page: Page, label: str, code: str) -> None:
    toolbar(page, label).get_by_role("button", name="Edit").click()
    editor = page.get_by_role("textbox", name=label, exact=True)
    replace_code(editor, code)
    expect(editor).to_have_text(code.replace("\n", ""))  # Each line is an element of its own.


def run_check(page: Page) -> str:
    """Run the check to its end, and return the text of its cell, which includes the status and any traceback."""
    toolbar(page, CHECK).get_by_role("button", name="Run the check").click()
    expect(toolbar(page, CHECK).get_by_role("button", name="Stop")).to_be_hidden(timeout=CHECK_TIMEOUT_MS)
    return page.locator(".cell").filter(has=toolbar(page, CHECK)).inner_text()


def download(page: Page, folder: Path) -> Path:
    with page.expect_download() as started:
        page.get_by_role("button", name="Download notebook").click()
    started.value.save_as(folder / started.value.suggested_filename)
    return folder / started.value.suggested_filename


def released() -> dict:
    return json.loads((ROOT / "labs" / LAB / f"{LAB}.ipynb").read_bytes())


def expect_answer(page: Page, text: str, label: str = ANSWER) -> None:
    expect(page.get_by_label(label)).to_have_value(text)


def test_a_task_fails_then_passes_and_the_grader_accepts_the_downloaded_draft(context, site_url, tmp_path, bubblewrap):
    solution = "def total_order(log):\n    return sorted(log, key=lambda entry: (entry.time, entry.node))"
    answer = 'Naïve </script> "answer"\n\nin two paragraphs'
    page = open_lab(context, site_url)

    write(page, TASK, "def total_order(log):\n    return sorted(log, key=lambda entry: entry.wall)")
    assert "Practice score: 0 of 4 points." in (text := run_check(page)), text
    card = page.locator(".cell").filter(has=toolbar(page, CHECK)).locator(".ds101-frame").first
    expect(card.content_frame.locator(".ds101-card-headline")).to_contain_text("The order should have been")
    assert axe_violations(card.element_handle().content_frame()) == []
    write(page, TASK, "def total_order(log):\n    return sorted(log[:3], key=lambda entry: entry.time)")
    assert "Practice score: 1 of 4 points." in (text := run_check(page)), text  # One of the two steps works.
    expect(card.content_frame.locator(".ds101-card-news.ds101-card-works")).to_contain_text("Step 1 works now.")
    write(page, TASK, solution)
    expect(toolbar(page, CHECK)).to_contain_text(f"The code has changed since this ran. You edited “{TASK}”.")
    assert "Practice score: 4 of 4 points." in (text := run_check(page)), text

    write(page, TASK, "from itertools import repeat\ndef total_order(log):\n    return sum(repeat(0))")
    toolbar(page, CHECK).get_by_role("button", name="Run the check").click()
    expect(card.content_frame.locator("body")).to_contain_text("The checks are running.")
    toolbar(page, CHECK).get_by_role("button", name="Stop").click()
    expect(toolbar(page, CHECK)).to_contain_text("Stopped.")
    expect(card).to_have_count(0)
    progress = page.locator(".sidebar-tree .current-page .ds-progress")
    expect(progress).to_have_text(re.compile(r"^0/\d+ points, code changed$"))
    page.reload()
    expect(toolbar(page, CHECK)).to_contain_text(f"The code has changed since your last run. You edited “{TASK}”.")
    expect(progress).to_contain_text("code changed")
    replace_code(page.get_by_role("textbox", name=TASK, exact=True), solution)
    expect(progress).to_have_text(re.compile(r"^4/\d+ points$"))
    page.get_by_label(ANSWER).fill(answer)
    page.reload()
    expect_answer(page, answer)
    expect(toolbar(page, CHECK)).to_contain_text("Your last run scored 4 of 4 points.")
    expect(progress).to_contain_text("4/")

    file = download(page, tmp_path / "submitted" / "ada" / LAB)
    expected = released()
    for cell in expected["cells"]:
        grade_id = cell["metadata"].get("nbgrader", {}).get("grade_id")
        if text := {"order": solution, "reflection-telephone": answer}.get(grade_id):
            cell["source"] = text.splitlines(keepends=True)
    assert json.loads(file.read_bytes()) == expected
    nbformat.validate(nbformat.read(file, as_version=4))

    shutil.copy(ROOT / "nbgrader_config.py", tmp_path)
    for folder in ("solutions", "labs"):
        shutil.copytree(ROOT / folder / LAB, tmp_path / folder / LAB)
    command = [Path(sys.executable).with_name("ds101"), "grade", "lab05"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 0, result.stdout + result.stderr
    from nbgrader.api import Gradebook

    with Gradebook(f"sqlite:///{tmp_path / 'gradebook.db'}") as book:
        grades = book.find_submission_notebook(LAB, LAB, "ada").grades
        assert {grade.name: grade.auto_score for grade in grades if grade.auto_score} == {"check-order": 4}
        assert [grade.name for grade in grades if grade.needs_manual_grade] == ["reflection-telephone"]


def test_a_score_without_a_fingerprint_counts_until_its_check_runs_again(context, site_url):
    page = open_lab(context, site_url)
    record = json.dumps({"scores": {"check-order": 4}, "total": 20})
    page.evaluate("([key, record]) => localStorage.setItem(key, record)", [f"ds101-progress:{LAB}", record])
    write(page, TASK, "while True: pass")
    page.reload()
    progress = page.locator(".sidebar-tree .current-page .ds-progress")
    expect(progress).to_have_text("4/20 points")
    expect(toolbar(page, CHECK)).to_contain_text("Your last run scored 4 of 4 points.")

    toolbar(page, CHECK).get_by_role("button", name="Run the check").click()
    expect(toolbar(page, CHECK)).to_contain_text(f"Running “{TASK}” first")
    page.reload()
    expect(progress).to_have_text(re.compile(r"^0/\d+ points$"))
    expect(toolbar(page, CHECK)).not_to_contain_text("scored")


def test_a_failed_check_of_a_node_shows_a_debugger_with_the_visitors_code(context, site_url):
    page = open_lab(context, site_url, "lab12-leader-election")
    page.set_viewport_size(NARROW)
    write(page, "Code for Task 1 · Grant votes", GENEROUS_VOTER)
    check = toolbar(page, "Check for Task 1 · Grant votes")
    check.evaluate("toolbar => toolbar.scrollIntoView({block: 'end', behavior: 'instant'})")
    check.get_by_role("button", name="Run the check").click()
    expect(check.get_by_role("button", name="Stop")).to_be_hidden(timeout=CHECK_TIMEOUT_MS)
    cell = page.locator(".cell").filter(has=check)
    assert "Practice score" in (text := cell.inner_text()), text
    frame = cell.locator(".ds101-frame").first
    card = frame.content_frame
    expect(card.locator(".ds101-card-head")).to_contain_text("1 of 5 steps")
    expect(card.locator(".ds101-card-news")).to_contain_text("Step 1 works. Step 2 is next.")
    expect(card.locator(".ds101-card-line").filter(has_text="self.send(candidate")).to_be_in_viewport()
    expect(card.locator(".ds101-card-headline")).to_be_in_viewport(ratio=0.99)
    expect(page.locator(".lab-summary")).to_contain_text("already voted")
    assert frame.bounding_box()["y"] > check.bounding_box()["y"]
    card.get_by_text("Debugger", exact=True).click()
    debugger = card.locator(".ds101-player")
    debugger.locator(".place").last.click()
    debugger.get_by_role("button", name="Previous event of").click()
    expect(debugger.locator("mark").last).to_contain_text("self.")

    page.set_viewport_size(WIDE)
    expect(card.locator("body")).to_have_class("ds101-beside")
    assert frame.bounding_box()["x"] > check.bounding_box()["x"] + check.bounding_box()["width"]


def test_the_practice_check_of_lab00_finds_the_planted_bug_and_replays_it_after_a_fix(context, site_url):
    page = open_lab(context, site_url, "lab00-break-it")

    def run(label):
        toolbar(page, label).get_by_role("button", name="Run").click()
        expect(toolbar(page, label)).to_contain_text("Done.", timeout=CHECK_TIMEOUT_MS)
        return page.locator(".cell").filter(has=toolbar(page, label)).locator(".ds101-frame")

    practice = "Practice: from a failing check to the bug"
    page.set_viewport_size(WIDE)
    cells = nbformat.read(ROOT / "labs/lab00-break-it/lab00-break-it.ipynb", as_version=4).cells
    (door,) = [cell.source for cell in cells if "class Door" in cell.source]
    editor = page.get_by_role("textbox", name=f"Setup for {practice}")
    panel = page.get_by_role("region", name=f"Result: Code for {practice}", exact=True)
    write(page, f"Setup for {practice}", door + ")")
    page.keyboard.press("Shift+Enter")
    expect(panel).to_contain_text("Nothing was checked.", timeout=CHECK_TIMEOUT_MS)
    expect(panel.locator(".error")).to_contain_text("SyntaxError")
    expect(editor.locator(".ds101-line-error")).to_contain_text("has_space)))")

    page.keyboard.press("Backspace")
    place = editor.evaluate(PLACE)
    page.keyboard.press("Shift+Enter")
    expect(panel).to_contain_text("Done.", timeout=CHECK_TIMEOUT_MS)
    expect(editor.locator(".ds101-line-marked")).to_contain_text("Decision(")
    expect(editor).to_be_focused()
    assert editor.evaluate(PLACE) == place
    frames = panel.locator(".ds101-frame")
    debugger = frames.first.content_frame
    page.evaluate("scrollTo(0, 0)")
    expect(debugger.locator(".ds101-card-headline")).to_be_in_viewport(ratio=0.99)
    panel.get_by_role("button", name="sent the Decision").click()
    expect(editor.locator(".ds101-line-marked")).to_be_in_viewport()

    debugger.get_by_text("Debugger", exact=True).click()
    expect(debugger.locator(".step-number")).to_contain_text("event 14 of")
    expect(debugger.locator(".step-title")).to_contain_text("n1 receives Enter")
    for frame in frames.first, frames.nth(1):
        expect(frame.content_frame.locator("body")).not_to_contain_text("Grading")
    expect(editor.locator(".ds101-line-current").last).to_contain_text("Decision(")
    debugger.get_by_text("Debugger", exact=True).click()
    expect(editor.locator(".ds101-line-current")).to_have_count(0)
    expect(editor.locator(".ds101-line-marked")).to_have_count(1)
    assert axe_violations(page) == []

    write(page, f"Setup for {practice}", door.replace("self.capacity +=", "    self.capacity +="))
    expect(editor.locator("[class*=ds101-line-]")).to_have_count(0)
    expect(panel.get_by_role("button", name="Line")).to_have_count(0)
    expect(panel.locator(".ds101-output")).to_have_css("filter", "grayscale(1)")
    expect(run(f"Code for {practice} (2)").first.content_frame.locator("body")).to_contain_text(
        "not broken in this run"
    )
    expect(run(f"Code for {practice} (3)").nth(1).content_frame.locator("body")).to_contain_text("1 of 1 points")


def test_two_tabs_share_a_draft_and_a_reset_needs_confirmation(context, site_url, tmp_path):
    first, second = open_lab(context, site_url), open_lab(context, site_url)
    first.get_by_label(ANSWER).fill("from the first tab")
    second.get_by_label("Your answer to question 2").fill("from the second tab")
    expect_answer(second, "from the first tab")
    expect_answer(first, "from the second tab", "Your answer to question 2")

    write(first, TASK, "mine = 1")
    for name in ("Restore original", "Reset lab"):
        first.once("dialog", lambda dialog: dialog.dismiss())
        first.get_by_role("button", name=name).click()
    first.reload()
    expect_answer(first, "from the first tab")
    expect(first.get_by_role("textbox", name=TASK)).to_have_text("mine = 1")

    first.once("dialog", lambda dialog: dialog.accept())
    first.get_by_role("button", name="Reset lab").click()
    expect_answer(second, "")
    assert json.loads(download(first, tmp_path).read_bytes()) == released()


def test_saved_text_that_has_no_cell_or_would_be_overwritten_is_shown(context, site_url):
    page = open_lab(context, site_url)
    page.evaluate(f"localStorage['ds101-lab/{LAB}/removed-task'] = '<b>old</b> work'")
    page.reload()
    page.get_by_text("<b>old</b> work").wait_for()
    # A page gets no event for its own writes, so this is like a change that it missed.
    page.evaluate(f"localStorage['ds101-lab/{LAB}/reflection-telephone'] = 'written elsewhere'")
    page.get_by_label(ANSWER).fill("written here")
    page.reload()
    expect_answer(page, "written here")
    page.get_by_text("written elsewhere").wait_for()


@pytest.mark.parametrize(
    "fault",
    [
        "Object.defineProperty(window, 'localStorage', {get() { throw new DOMException('', 'SecurityError'); }})",
        "Storage.prototype.setItem = () => { throw new DOMException('', 'QuotaExceededError'); }",
    ],
    ids=["blocked", "full"],
)
def test_without_storage_the_page_warns_and_the_download_still_works(context, site_url, tmp_path, fault):
    context.add_init_script(fault)
    page = open_lab(context, site_url)
    page.get_by_label(ANSWER).fill("only on this page")
    expect(page.get_by_role("group", name="Your draft")).to_contain_text("Your work cannot be saved")
    assert "only on this page" in download(page, tmp_path).read_text(encoding="utf-8")


@pytest.mark.parametrize("lab", LABS)
def test_a_lab_page_has_its_diagrams_but_no_results_of_the_solution_and_no_jupyter_instructions(site, lab):
    html = (site / "labs" / lab / f"{lab}.html").read_text(encoding="utf-8").partition('id="lab-data"')[0]
    introduction, work = re.split(r'<section id="(?:task|break)-1', html, maxsplit=1)
    assert "cell_output" in introduction
    with_output = [cell for cell in work.split('<div class="cell ') if "cell_output" in cell]
    if lab == "lab06-leases":  # The library draws this picture of Task 2's worked example.
        assert "lease_timeline" in with_output.pop(0)
    assert with_output == []
    assert re.findall(r"Double-click|YOUR ANSWER HERE|rerun\s+the\s+cells|new\s+cell|two\s+terminals", html) == []
    assert "needs real processes" in work


@pytest.mark.parametrize("lab", LABS)
def test_a_cell_that_operates_a_service_never_runs_and_refers_to_the_installed_course(lab):
    prepare = runpy.run_path(str(ROOT / "docs/site/lab_pages.py"))["prepare"]
    name = f"labs/{lab}/{lab}.ipynb"
    cells = json.loads(prepare(name, (ROOT / name).read_bytes()))["cells"]
    sources = ["".join(cell["source"]) for cell in cells]
    for cell in json.loads(re.search(r'id="lab-data">(.*?)</script>', sources[-1])[1])["cells"]:
        index = cell["index"]
        if "operate(" in sources[index]:
            assert cell["role"] == "processes"
            assert cells[index]["outputs"] == []
            assert "[installed course]" in sources[index - 1]


def test_the_lab_that_needs_sockets_says_so_and_offers_no_checks(context, site_url):
    page = open_lab(context, site_url, "lab01-framing")
    expect(page.locator(".lab-introduction")).to_contain_text("need real sockets")
    expect(page.get_by_role("button", name="Run the check")).to_have_count(0)
