"""The README's screenshots of a store and of the workbench, which `make pictures` takes again in a real JupyterLab.

Neither gives away a solution. The first shows only the panel of lab10's store, and the second shows a wrong first
attempt at chapter 01's shop.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from threading import Thread

from playwright.sync_api import Locator, Page, sync_playwright

ROOT = Path(__file__).parents[2]
IMAGES = ROOT / "course/images"
LAB = "labs/lab10-cap/lab10-cap.ipynb"
CHAPTER = "my-chapters/01-what-a-distributed-system-is.ipynb"
ADDRESS = re.compile(r"(http://127\.0\.0\.1:\d+)/lab\S*(\?token=\w+)")
MAX_SCROLLS = 200  # This is far more than the longest lab needs.


@contextmanager
def jupyterlab(folder: Path) -> Iterator[Callable[[str], str]]:
    """Start a copy of the course with the default settings, and yield a function that gives a file's address."""
    for name in ("course", "labs"):
        shutil.copytree(ROOT / name, folder / name)
    shutil.copy(ROOT / "pyproject.toml", folder)
    shutil.copy(ROOT / LAB.replace("labs/", "solutions/"), folder / LAB)
    private = {name: str(folder / f".{name}") for name in ("IPYTHONDIR", "JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR")}
    environment = os.environ | private | {"BROWSER": "true"}
    command = [sys.executable, "-m", "ds101", "start"]
    with subprocess.Popen(
        command, cwd=folder, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8"
    ) as server:
        try:
            assert server.stdout is not None
            address = next(filter(None, map(ADDRESS.search, server.stdout)))
            Thread(target=server.stdout.read, daemon=True).start()  # A full pipe would block the server.
            yield lambda file: f"{address[1]}/lab/tree/{file}{address[2]}"
        finally:
            server.terminate()


def scroll_until_rendered(page: Page, cell: Locator) -> None:
    """Scroll down until `cell` is rendered, because JupyterLab renders only the cells near the window."""
    page.locator(".jp-Notebook:visible").hover()
    for _ in range(MAX_SCROLLS):
        if cell.count():
            return
        page.mouse.wheel(0, 400)
        page.wait_for_timeout(200)
    raise LookupError(f"The notebook has no cell that matches {cell}.")


def partition_store(page: Page) -> Locator:
    """Start the consistent store, follow the lab's first suggestion, and return the panel."""
    page.get_by_text("| Idle").wait_for()
    cell = page.locator(".jp-CodeCell:visible", has_text='operate("lab10", ConsistentStore)')
    scroll_until_rendered(page, cell)
    cell.locator(".cm-line").first.click()
    page.keyboard.press("Shift+Enter")
    panel = cell.locator(".ds101-service")
    panel.get_by_text("Serving").wait_for()
    page.wait_for_timeout(10_000)  # A row shows 20 seconds of requests, half of which should precede the partition.
    panel.get_by_label("Cut off n4").click()
    panel.get_by_label("Cut off n5").click()
    panel.get_by_role("button", name="Write").click()
    panel.locator("output", has_text="Done").wait_for()
    panel.get_by_label("Node", exact=True).select_option("n5")
    panel.get_by_role("button", name="Read").click()
    panel.locator("output", has_text="Refused").wait_for()
    page.wait_for_timeout(7000)
    return panel


def check_shop(page: Page) -> None:
    """Forward the request unchanged, as the exercise's hint expects, and press the key."""
    page.get_by_text("| Idle").wait_for()
    shop = page.locator(".jp-CodeCell", has_text="class MyShop")
    shop.scroll_into_view_if_needed()
    shop.locator(".cm-line", has_text="# your turn").click()
    page.keyboard.press("End")
    page.keyboard.press("Shift+Home")
    page.keyboard.insert_text("else:\n            self.send(OWNER[ask.item], ask)")
    page.keyboard.press("Shift+Enter")
    shop.locator(".ds101-line-marked").wait_for()
    page.locator(".ds101-bench").get_by_role("button", name="Check", exact=True).wait_for()
    page.wait_for_timeout(2000)  # The workbench holds the page still until its layout has settled.
    shop.evaluate("cell => cell.scrollIntoView({block: 'center'})")
    page.wait_for_timeout(1000)


def main() -> None:
    with (
        tempfile.TemporaryDirectory() as folder,
        jupyterlab(Path(folder)) as address_of,
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=shutil.which("chromium")) as browser,
    ):
        page = browser.new_page(viewport={"width": 1366, "height": 768})
        page.set_default_timeout(90_000)
        page.goto(address_of(CHAPTER))
        check_shop(page)
        page.screenshot(path=IMAGES / "workbench.png")
        page.goto(address_of(LAB) + "&reset")  # This closes the chapter's tab.
        partition_store(page).screenshot(path=IMAGES / "store.png")
    print(f"drew workbench.png and store.png in {IMAGES}")


if __name__ == "__main__":
    main()
