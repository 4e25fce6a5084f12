"""End-to-end tests of a student's first session: `make start`, the home page, chapter 00 and the first lab."""

import re
from pathlib import Path

import nbformat
import pytest
from jupyterlab_session import all_have_run, choose, saved
from paths import ROOT
from playwright.sync_api import Page, expect
from survivors import LONG_TIMEOUT, wait_until

from ds101.widgets import quiz

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]

SLOW_CELL = """import os, time
print("cell began".upper(), flush=True)
while not os.path.exists("go"): time.sleep(0.05)
print("cell ended".upper())"""


def test_the_home_page_leads_to_chapter_00_which_runs_from_top_to_bottom(address, page, clone):
    notebook = clone / "my-chapters/00-start-here.ipynb"
    original_cells = nbformat.read(notebook, as_version=4).cells
    assert not any(cell.get("outputs") for cell in original_cells), "saved outputs would reveal the answers"
    page.set_viewport_size({"width": 1366, "height": 768})
    # JupyterLab's periodic autosave would hide a save that the home page has missed.
    settings = re.sub(r"/lab[^?]*", "/lab/api/settings/@jupyterlab/docmanager-extension:plugin", address)
    assert page.request.put(settings, data={"raw": '{"autosaveInterval": 86400}'}).ok
    loads = []
    page.on("load", lambda _: loads.append(page.url))
    page.goto(address)
    page.get_by_role("link", name="Start with Chapter 00").click()
    expect(page.get_by_role("menuitem", name="Nbgrader")).to_have_count(0)
    expect(page.locator("#filebrowser")).to_be_hidden()
    page.locator(".jp-CodeCell.jp-mod-active:focus").wait_for()
    expect(page.get_by_role("heading", name="Start here")).to_be_in_viewport()
    page.keyboard.press("Shift+Enter")
    expect(page.locator(".jp-OutputArea svg").first).to_be_in_viewport(timeout=LONG_TIMEOUT * 1000)

    page.get_by_role("tab", name="Home.md").click()
    page.get_by_role("link", name="Continue with Chapter 00").click()  # The student has saved nothing.
    # The link selects its cell only when the notebook has loaded, which would take the cursor out of a new cell.
    page.locator(".jp-Notebook:not([inert]) .jp-Cell.jp-mod-active:focus").wait_for()
    finish_a_cell_behind_the_home_page(page, notebook)
    choose(page, "Run", "runmenu:run-all")
    cells = saved(page, notebook, all_have_run)
    shown = [output.get("data", {}) for cell in cells for output in cell.outputs]
    assert any("<svg" in data.get("text/html", "") for data in shown), "the trace should be displayed as a diagram"
    answer_the_quiz_by_keyboard(page)

    page.get_by_role("tab", name="Home.md").click()
    page.get_by_role("link", name="Switch to the weekend path").click()
    page.get_by_role("link", name="Switch to the afternoon path").wait_for()
    expect(page.get_by_role("link", name="Continue with Chapter 00"), "the exercise is still unsolved").to_be_visible()
    assert len(loads) == 1, "the home page should never reload JupyterLab"


@pytest.mark.soak
def test_a_link_to_a_stop_shows_its_heading_and_selects_its_cell(address, page, clone):
    course_map = clone / "course/map.toml"  # An instructor's stop may begin in the middle of a chapter.
    text = course_map.read_text(encoding="utf-8")
    course_map.write_text(
        re.sub(r'start = "Making the decision", before = ".*?"', 'start = "MapReduce"', text), encoding="utf-8"
    )
    page.goto(address)
    page.get_by_role("link", name="Chapter 11").first.click()
    page.get_by_text("| Idle").wait_for()
    heading = page.locator(".jp-Cell.jp-mod-active").get_by_role("heading", name="MapReduce")
    expect(heading).to_be_in_viewport(timeout=LONG_TIMEOUT * 1000)


def finish_a_cell_behind_the_home_page(page: Page, notebook: Path) -> None:
    """Let a new cell end while the home page is shown. The page must save the notebook again to count that cell."""
    page.locator('.jp-NotebookPanel [data-jp-item-name="insert"]').click()
    page.locator(".jp-CodeCell.jp-mod-active .cm-content").click()
    page.keyboard.insert_text(SLOW_CELL)
    page.keyboard.press("Control+Enter")  # After Shift+Enter, the workbench would save the notebook itself.
    page.locator(".jp-OutputArea", has_text="CELL BEGAN").wait_for()
    page.get_by_role("tab", name="Home.md").click()
    wait_until(lambda: b"CELL BEGAN" in notebook.read_bytes(), LONG_TIMEOUT)
    expect(page.get_by_role("tab", name=notebook.name)).not_to_contain_class("jp-mod-dirty")
    notebook.with_name("go").touch()
    wait_until(lambda: b"CELL ENDED" in notebook.read_bytes(), LONG_TIMEOUT)
    page.get_by_role("tab", name=notebook.name).click()


def answer_the_quiz_by_keyboard(page: Page) -> None:
    """Answer all questions correctly with the keyboard. JupyterLab's shortcuts must not move to the next cell."""
    questions = quiz(ROOT / "course/quizzes/00.toml").questions

    def answer_all() -> bool:
        for number, question in enumerate(questions):
            page.locator("[data-right]").nth(number).get_by_role("radio").first.focus()
            page.keyboard.press("Space")
            for _ in range(question.choices.index(question.right)):
                page.keyboard.press("ArrowDown")
        page.get_by_role("button", name="Check my answers").focus()
        page.keyboard.press("Enter")
        return page.get_by_text(f"{len(questions)} of {len(questions)} correct.").is_visible()

    # On a busy machine, JupyterLab may still move the focus after Run All and Save, and a question then gets no keys.
    wait_until(answer_all, LONG_TIMEOUT)
