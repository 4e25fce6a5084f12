"""Running untrusted programs without a sandbox, for instructors who explicitly choose to.

With "container", the grader's own container is the only boundary, so a program can damage anything in it. With "none",
there is no boundary at all.

Both modes keep the protections that need no sandbox: a separate session, a private folder, a clean environment,
per-process limits and the watchdog. However, the program can read and write everything that the grader can, including
the gradebook and other submissions. It can reach the network and the grader's processes. Its total disk usage is
limited only in the folders that it was given. A process that changes its parent, session and environment may survive
it.
"""

import os
import signal
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path, PurePosixPath

import psutil

from autograder.jobs import Limits
from autograder.sandbox.folders import Folder
from autograder.sandbox.identity import OPEN_FILES

MARKER_VARIABLE = "DS101_SANDBOX"  # the environment variable that identifies the processes of one program

# Setting the limits in a shell works on any Unix. A limit that the system does not support is skipped.
ULIMIT_SCRIPT = """
ulimit -c 0; ulimit -n {files} 2>/dev/null; ulimit -f {blocks} 2>/dev/null; ulimit -v {kilobytes} 2>/dev/null
exec "$@"
"""


class MarkedProcessTree:
    """The processes that can be traced to a program: its descendants, its session, and any that carry its marker."""

    def __init__(self, first: int, marker: str) -> None:
        self.first, self.marker = first, marker
        self.seen: dict[int, psutil.Process] = {}
        self.folders()

    def folders(self) -> list[str]:
        """Return the /proc folders of all processes seen so far and their descendants, which covers recent orphans."""
        for process in (*self._root(), *self.seen.values()):
            with suppress(psutil.Error):
                self.seen[process.pid] = process
                self.seen.update((child.pid, child) for child in process.children(recursive=True))
        self.seen = {pid: process for pid, process in self.seen.items() if _is_running(process)}
        return [f"/proc/{pid}" for pid in self.seen]

    def kill(self) -> None:
        """Kill all processes, stopping them first so that none can fork during the scan."""
        for signum in (signal.SIGSTOP, signal.SIGKILL):
            self.folders()
            for process in [*self.seen.values(), *self._marked()]:
                self.seen[process.pid] = process
                with suppress(psutil.Error):
                    process.send_signal(signum)

    def await_end(self, timeout: float) -> None:
        deadline = time.monotonic() + timeout
        while (self.folders() or any(self._marked())) and time.monotonic() < deadline:
            self.kill()
            time.sleep(0.01)

    def _root(self) -> Iterator[psutil.Process]:
        with suppress(psutil.Error):
            yield psutil.Process(self.first)

    def _marked(self) -> Iterator[psutil.Process]:
        for process in psutil.process_iter():
            with suppress(psutil.Error, OSError):
                belongs = os.getsid(process.pid) == self.first or process.environ().get(MARKER_VARIABLE) == self.marker
                if belongs and _is_running(process):
                    yield process


def _is_running(process: psutil.Process) -> bool:
    with suppress(psutil.Error):
        return process.is_running() and process.status() != psutil.STATUS_ZOMBIE
    return False


class PrivateRoot:
    """A private folder that emulates the sandbox's mounts, so that a path such as `/course` maps to a path in it."""

    def __init__(self, readable: Sequence[tuple[Path, str]]) -> None:
        self.folder = Folder()
        self.root = self.folder.path
        self.home = self.root / "tmp" / "home"
        self.home.mkdir(parents=True)
        self.moved = {
            str(PurePosixPath(*PurePosixPath(inside).parts[:2])) for path, inside in readable if str(path) != inside
        }
        for path, inside in readable:
            if str(path) != inside:
                link = self.root / inside.lstrip("/")
                link.parent.mkdir(parents=True, exist_ok=True)
                link.symlink_to(path)

    def translate(self, text: str) -> str:
        """Translate a path, or a colon-separated list of paths, to its location in the private folder."""
        return ":".join(self._translate_path(part) for part in text.split(":"))

    def _translate_path(self, path: str) -> str:
        inside = any(path == top or path.startswith(f"{top}/") for top in self.moved)
        return f"{self.root}{path}" if inside else path

    def remove(self) -> None:
        self.folder.remove()


def ulimit_command(limits: Limits) -> list[str]:
    """Return the command prefix that sets per-process limits."""
    script = ULIMIT_SCRIPT.format(files=OPEN_FILES, blocks=limits.file // 512, kilobytes=limits.memory // 1024)
    return ["/bin/sh", "-c", script, "sh"]


def environment(clean: Mapping[str, str], root: PrivateRoot, marker: str) -> dict[str, str]:
    """Return the clean environment with its paths translated and the program's marker added."""
    return {**{name: root.translate(value) for name, value in clean.items()}, MARKER_VARIABLE: marker}
