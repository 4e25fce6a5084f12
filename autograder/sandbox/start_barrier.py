"""A barrier that delays a sandboxed program until it is guaranteed to die with the grader.

bubblewrap asks the kernel to kill it when its parent dies. Its init process inside the sandbox does the same, but only
once the sandbox is built. If the grader were killed during those 15 ms, it would leave an unsupervised program behind.
The program therefore waits for a line on a pipe whose write end only the grader holds. If the grader dies, the pipe
closes and the program exits.

bubblewrap itself can still be left behind, because it consists of an outer and an inner process. If the outer one is
killed before it releases the inner one, the inner one waits forever. It runs nothing and holds no resources, and the
next grader process removes it with `kill_orphans`.
"""

import os
import re
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

import psutil

WAIT = 'read -r go < "/proc/self/fd/$0" && exec "$@"'
TIMEOUT = 10.0  # seconds for a sandbox to be built
POLL_INTERVAL = 0.001
FALLBACK_DELAY = 0.1  # seconds to wait if the kernel does not report seccomp filters


class StartBarrier:
    """A pipe on which the program waits until the grader writes a line."""

    def __init__(self) -> None:
        self.reader, self._writer = os.pipe()

    def wrap(self, command: Sequence[str]) -> list[str]:
        """Wrap a command so that it waits at the barrier before it runs."""
        return ["/bin/sh", "-c", WAIT, str(self.reader), *command]

    def close_reader(self) -> None:
        """Close this process's copy of the read end, once the child has inherited it."""
        os.close(self.reader)

    def open(self, first: int) -> None:
        """Release the program once the sandbox's init process, `first`, has set its parent-death signal."""
        deadline = time.monotonic() + TIMEOUT
        before = count_seccomp_filters("self")
        if before is None:
            time.sleep(FALLBACK_DELAY)
        while before is not None and time.monotonic() < deadline:
            after = count_seccomp_filters(str(first))
            if after is None or after > before:  # bubblewrap installs its filter after it sets that signal.
                break
            time.sleep(POLL_INTERVAL)
        with suppress(OSError):
            os.write(self._writer, b"\n")
        self.close()

    def close(self) -> None:
        """Close the write end. This is idempotent."""
        writer, self._writer = self._writer, -1
        if writer >= 0:
            os.close(writer)


def count_seccomp_filters(process: str) -> int | None:
    """Return the number of seccomp filters on a process, or None if that is not reported or the process is gone."""
    with suppress(OSError):
        match = re.search(
            r"^Seccomp_filters:\s*(\d+)", Path("/proc", process, "status").read_text(encoding="utf-8"), re.MULTILINE
        )
        return int(match[1]) if match else None
    return None


def kill_orphans() -> None:
    """Kill the inner bubblewrap process of each ds101 sandbox whose outer process is gone."""
    for pid in filter(_is_inside, psutil.pids()):
        with suppress(psutil.Error, OSError):  # The process may have just exited.
            process = psutil.Process(pid)
            if process.name() == "bwrap" and WAIT in process.cmdline() and not _is_bubblewrap(process.ppid()):
                process.kill()


def _is_bubblewrap(pid: int) -> bool:
    """Return True if the process is bubblewrap, and False if it is not, has exited, or is hidden."""
    with suppress(psutil.NoSuchProcess):
        return psutil.Process(pid).name() == "bwrap"
    return False


def _is_inside(process: int) -> bool:
    """Return True if the process is the init process of a nested PID namespace."""
    with suppress(OSError):
        return bool(re.search(rb"(?m)^NSpid:\t\d+.*\t1$", Path("/proc", str(process), "status").read_bytes()))
    return False
