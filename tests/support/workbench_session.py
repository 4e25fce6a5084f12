"""A lab or chapter that is open in JupyterLab with the workbench, on a small laptop."""

import json
from contextlib import suppress
from pathlib import Path

import nbformat
import psutil
from jupyterlab_session import open_file
from playwright.sync_api import Locator, Page, expect
from rare_bugs import search_processes
from survivors import LONG_TIMEOUT, wait_until

ENDLESS_SEARCH = "sum(iter(int, 1))"  # This keeps a search running until it is canceled.
FRAMES = "async () => { for (let frame = 0; frame < 35; frame++) await new Promise(requestAnimationFrame); }"
PASTE = """(text) => document.activeElement.dispatchEvent(
  Object.assign(new Event("paste", { bubbles: true, cancelable: true }), { clipboardData: { getData: () => text } }),
)"""


class OpenLab:
    """The visible notebook and its Check panel. Cells are identified by a part of their saved text."""

    def __init__(self, page: Page, address: str, clone: Path, name: str, route: str = "lab/tree") -> None:
        (self.file,) = clone.glob(f"labs/{name}*/*.ipynb" if name.startswith("lab") else f"my-chapters/{name}*.ipynb")
        self.page, self.address, self.route = page, address, route
        # Since JupyterLab 4.7, a background tab keeps its size, so Playwright considers it visible.
        self.tab = page.locator('.jp-NotebookPanel:visible:not([style*="content-visibility: hidden"])')
        self.panel = self.tab.get_by_role("region", name="Check", exact=True)
        self.status = self.panel.locator(".ds101-bench-status")
        self.search = self.panel.locator(".ds101-bench-search")
        self.task = self.panel.locator(".ds101-bench-menu option:checked")
        self.marks = self.tab.locator('.cm-line[class*="ds101-line-"]')
        page.set_viewport_size({"width": 1366, "height": 768})
        self.load()
        expect(self.tab).to_contain_class("ds101-lab")

    def load(self) -> None:
        self.sources = [cell.source for cell in nbformat.read(self.file, as_version=4).cells]
        open_file(self.page, self.address, self.file, self.route)
        expect(self.tab.locator(".jp-Notebook-ExecutionIndicator")).to_have_attribute("data-status", "idle")
        expect(self.page.locator("#jupyterlab-splash")).to_have_count(0)
        expect(self.tab.locator(".jp-Notebook[inert]")).to_have_count(0)

    def index(self, line: str) -> int:
        return next(index for index, source in enumerate(self.sources) if f"\n{line}" in f"\n{source}")

    def saved_place(self) -> int | None:
        """Return the index of the cell at which the saved notebook continues."""
        with suppress(ValueError):  # The file is being written, or has no place.
            content = json.loads(self.file.read_bytes())
            return [cell["id"] for cell in content["cells"]].index(content["metadata"].get("ds101_place"))
        return None

    def cell(self, line: str) -> Locator:
        """Return the first cell with a line that begins with this text."""
        return self.tab.locator(f'.jp-Cell[data-windowed-list-index="{self.index(line)}"]')

    def enter(self, line: str) -> Locator:
        """Put the cursor into a cell. A windowed notebook has only the nearby cells, so this scrolls to it in steps."""
        cell, view = self.cell(line), self.tab.locator(".jp-WindowedPanel-outer")
        view.dispatch_event("wheel")
        for step in range(500):
            if cell.is_visible():
                break
            view.evaluate("(view, top) => { view.scrollTop = top; }", step % 50 * 500)
            view.evaluate("() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
        cell.evaluate("(cell) => cell.scrollIntoView()")
        cell.locator(".cm-line").first.click()
        expect(cell.locator(".cm-content")).to_be_focused()
        return cell

    def write(self, code: str) -> None:
        self.page.keyboard.press("Control+a")
        if self.page.context.browser.browser_type.name == "chromium":
            self.page.keyboard.insert_text(code)
        else:  # Firefox's driver would press each key, and the editor would add its own indentation.
            self.page.evaluate(PASTE, code)

    def check(self, code: str | None = None) -> None:
        """Press the key, after replacing the active cell's text if `code` is given."""
        if code is not None:
            self.write(code)
        self.page.keyboard.press("Shift+Enter")

    def expect_state(self, state: str) -> None:
        expect(self.panel).to_have_attribute("data-state", state)

    def running_search(self, server: int) -> list[psutil.Process]:
        """Wait for the first task's search with more seeds, and return its processes."""
        expect(self.search).to_contain_text("Testing Task 1 with more seeds")
        wait_until(lambda: search_processes(server), LONG_TIMEOUT)
        return search_processes(server)

    def settle(self) -> None:
        self.page.evaluate(FRAMES)
