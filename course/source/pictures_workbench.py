"""The README's screenshot of the workbench, which `make pictures` takes again in a real JupyterLab.

It shows a wrong first attempt at chapter 01's shop, which gives away no solution.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from threading import Thread

from playwright.sync_api import Page, sync_playwright

ROOT = Path(__file__).parents[2]
PICTURE = ROOT / "course/images/workbench.png"
CHAPTER = "my-chapters/01-what-a-distributed-system-is.ipynb"
ADDRESS = re.compile(r"(http://127\.0\.0\.1:\d+)/lab\S*(\?token=\w+)")


@contextmanager
def jupyterlab(folder: Path) -> Iterator[str]:
    """Start a copy of the course with the default settings, and yield the chapter's address."""
    for name in ("course", "labs"):
        shutil.copytree(ROOT / name, folder / name)
    shutil.copy(ROOT / "pyproject.toml", folder)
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
            yield f"{address[1]}/lab/tree/{CHAPTER}{address[2]}"
        finally:
            server.terminate()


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
        jupyterlab(Path(folder)) as address,
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=shutil.which("chromium")) as browser,
    ):
        page = browser.new_page(viewport={"width": 1366, "height": 768})
        page.set_default_timeout(90_000)
        page.goto(address)
        check_shop(page)
        page.screenshot(path=PICTURE)
    print(f"drew {PICTURE}")


if __name__ == "__main__":
    main()
