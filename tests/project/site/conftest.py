"""Fixtures for the website: one build for the whole test run, a server, and a browser."""

import os
import shutil
import subprocess
import sys
import threading
from collections.abc import Iterator
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from paths import ROOT
from playwright.sync_api import Browser, Page, sync_playwright

BASE_PATH = "/courses/ds101/"  # The site must work below any path, as it has to on GitHub Pages.
TIMEOUT_MS = 180_000  # Python starts slowly on a busy machine.


@pytest.fixture(scope="session")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the folder of the built site. To skip the build, name a built site in `DS101_SITE`."""
    if built := os.environ.get("DS101_SITE"):
        return Path(built).resolve()
    if not shutil.which("npm") and os.environ.get("CI") != "true":
        pytest.skip("Building the site needs npm. To install it, run: sudo apt-get install npm")
    fcntl = pytest.importorskip("fcntl")
    # Under xdist, the workers' folders have a common parent, and the first worker builds the site for all of them.
    base = tmp_path_factory.getbasetemp()
    folder = base.parent if "PYTEST_XDIST_WORKER" in os.environ else base
    target, problems = folder / "site", folder / "site-problems.txt"
    with (folder / "site.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not problems.exists():
            command = [sys.executable, "docs/site/build.py", target]
            result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
            problems.write_text(result.stderr + (f"Exit status {result.returncode}" if result.returncode else ""))
    assert problems.read_text() == ""
    return target


@pytest.fixture(scope="session")
def site_url(site: Path) -> Iterator[str]:
    """Serve the site without compression, and yield its URL, which ends with a slash."""

    class Handler(SimpleHTTPRequestHandler):
        def __init__(self, *arguments):
            super().__init__(*arguments, directory=site)

        def translate_path(self, path: str) -> str:
            return super().translate_path(path.removeprefix(BASE_PATH) if path.startswith(BASE_PATH) else "missing")

        def log_message(self, *_: object) -> None:
            pass

    class Server(ThreadingHTTPServer):
        request_queue_size = 64

        def handle_error(self, *_: object) -> None:
            """Ignore the downloads that a closing page abandons."""

    with Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}{BASE_PATH}"
        server.shutdown()


@pytest.fixture(scope="module")
def browser(chromium: str) -> Iterator[Browser]:
    """Yield a browser for one test file. Playwright's event loop must not stay running during unrelated tests."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=["--no-sandbox"])
        yield browser
        browser.close()


@pytest.fixture
def page(browser: Browser) -> Iterator[Page]:
    """Yield a blank page with its own storage."""
    with browser.new_context() as context:
        context.set_default_timeout(TIMEOUT_MS)
        yield context.new_page()
