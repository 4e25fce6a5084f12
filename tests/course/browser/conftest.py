"""Fixtures that run `make start` in a copy of the repository."""

import os
import re
import shutil
import signal
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from functools import cache, partial
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from browser_fixtures import open_page
from kernel_ports import free_ports
from paths import ROOT
from playwright.sync_api import Browser
from shared_jupyterlab import SharedJupyterLab
from survivors import LONG_TIMEOUT, eventually

FILES = ["Makefile", "start.py", "pyproject.toml", "nbgrader_config.py"]
FOLDERS = ["course", "labs"]
ADDRESS = re.compile(r"http://127\.0\.0\.1:\d+/lab\S*token=\w+(?=\s)")


def copy_repository(tmp_path: Path) -> Path:
    """Create a copy of the repository that shares this environment, to keep saved files out of the real one."""
    clone = tmp_path / "ds101"
    clone.mkdir()
    for name in FILES:
        shutil.copy(ROOT / name, clone)
    for name in FOLDERS:
        shutil.copytree(ROOT / name, clone / name)
    (clone / ".venv").symlink_to(sys.prefix)
    return clone


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    return copy_repository(tmp_path)


def is_listening(port: int | None) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextmanager
def running_server(clone: Path, tmp_path: Path) -> Iterator[tuple[int, str]]:
    """Run `make start`, and yield its process group and the URL that JupyterLab prints."""
    environment = os.environ | {
        "BROWSER": "true",  # The test opens its own browser.
        "IPYTHONDIR": str(tmp_path / "ipython"),
        "JUPYTER_CONFIG_DIR": str(tmp_path / "config"),
        # Two servers that start together can both choose the default port, and one of them then exits.
        "JUPYTER_PORT": str(next(free_ports())),
        "JUPYTER_RUNTIME_DIR": str(tmp_path / "runtime"),
    }
    log = tmp_path / "jupyterlab.log"
    with log.open("w", encoding="utf-8") as output:
        lab = subprocess.Popen(
            ["make", "start"], cwd=clone, env=environment, stdout=output, stderr=output, process_group=0
        )
    try:
        eventually(lambda: ADDRESS.search(log.read_text(encoding="utf-8")) or lab.poll() is not None, LONG_TIMEOUT)
        match = ADDRESS.search(log.read_text(encoding="utf-8"))
        assert match, log.read_text(encoding="utf-8")
        # Jupyter prints its address just before it listens there.
        eventually(lambda: is_listening(urlsplit(match[0]).port), LONG_TIMEOUT)
        yield lab.pid, match[0]
    finally:
        with suppress(ProcessLookupError, subprocess.TimeoutExpired):  # JupyterLab occasionally hangs during shutdown.
            os.killpg(lab.pid, signal.SIGTERM)
            lab.wait(timeout=20)
        with suppress(ProcessLookupError):
            os.killpg(lab.pid, signal.SIGKILL)
        lab.wait()


@pytest.fixture
def start_server(clone: Path, tmp_path: Path) -> Callable[[], AbstractContextManager[tuple[int, str]]]:
    return partial(running_server, clone, tmp_path)


@pytest.fixture
def server(clone: Path, tmp_path: Path) -> Iterator[tuple[int, str]]:
    with running_server(clone, tmp_path) as server:
        yield server


@pytest.fixture
def address(server: tuple[int, str]) -> str:
    return server[1]


@pytest.fixture(scope="module")
def shared_session(browser: Browser, tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Callable, ExitStack]]:
    """Yield a function that returns the file's session or starts one, and a stack whose closing ends that session."""

    @cache
    def session() -> SharedJupyterLab:
        folder = tmp_path_factory.mktemp("jupyterlab")
        clone = copy_repository(folder)
        (folder / "config").mkdir()
        (folder / "config/jupyter_lab_config.py").write_text("c.LabApp.expose_app_in_browser = True", encoding="utf-8")
        stack.callback(session.cache_clear)
        server = stack.enter_context(running_server(clone, folder))
        return SharedJupyterLab(open_page(browser, stack), clone, *server)

    with ExitStack() as stack:
        yield session, stack


@pytest.fixture
def jupyterlab(
    request: pytest.FixtureRequest, shared_session: tuple[Callable, ExitStack]
) -> Iterator[SharedJupyterLab]:
    """Yield a JupyterLab without open notebooks or kernels. A test that changes a setting needs its own `server`."""
    current_session, stack = shared_session
    session, failures = current_session(), request.session.testsfailed
    session.begin_test()
    yield session
    session.is_reusable &= request.session.testsfailed == failures  # A failure can leave a dialog behind.
    if session.is_reusable:
        session.end_test()
    if not session.is_reusable:
        stack.close()
