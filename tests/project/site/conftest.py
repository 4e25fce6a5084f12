"""Fixtures for the website: one build for the whole test run, and a server."""

import os
import subprocess
import sys
import threading
from collections.abc import Iterator
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from paths import ROOT
from requirements import require

BASE_PATH = "/courses/ds101/"  # The site must work below any path, as it has to on GitHub Pages.


def build_site(folder: Path) -> None:
    """Build the site, and save any problems, so that a failed build is not repeated for each worker."""
    command = [sys.executable, "docs/site/build.py", folder / "site"]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    status = f"Exit status {result.returncode}" if result.returncode else ""
    (folder / "problems.txt").write_text(result.stderr + status, encoding="utf-8")


@pytest.fixture(scope="session")
def site(built_once) -> Path:
    """Return the folder of the built site. To skip the build, name a built site in `DS101_SITE`."""
    if built := os.environ.get("DS101_SITE"):
        return Path(built).resolve()
    require("posix", "npm")
    folder = built_once("website", build_site)
    assert (folder / "problems.txt").read_text(encoding="utf-8") == ""
    return folder / "site"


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
