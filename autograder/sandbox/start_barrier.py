"""Where a sandboxed program waits until it is certain that it ends with us.

bubblewrap asks to be killed when its caller dies, and its first process inside asks the same, but only once the sandbox
is built. A caller that is killed in those 15 ms would leave a program behind that nobody watches. So the program
waits for a line on a pipe, whose other end only we hold: if we die the pipe breaks, and the program ends.

bubblewrap itself may be left over: it is two processes, one outside and one inside. Where the outer one is killed
before it has let the inner one go on, that waits for ever. It runs nothing and holds nothing, but it is there. The next
program of ours ends it, with `kill_orphans`.
"""

from __future__ import annotations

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
FALLBACK_DELAY = 0.1  # seconds to wait where it can't be seen


class StartBarrier:
    """A pipe: the program reads, and we write once."""

    def __init__(self) -> None:
        self.reader, self._writer = os.pipe()

    def wrap(self, command: Sequence[str]) -> list[str]:
        """The command, which first waits to be let in."""
        return ["/bin/sh", "-c", WAIT, str(self.reader), *command]

    def close_reader(self) -> None:
        """The other side is handed on: it is not ours to hold."""
        os.close(self.reader)

    def open(self, first: int) -> None:
        """Let the program begin, once the first process inside is bound to us."""
        deadline = time.monotonic() + TIMEOUT
        before = count_seccomp_filters("self")
        if before is None:
            time.sleep(FALLBACK_DELAY)
        while before is not None and time.monotonic() < deadline:
            after = count_seccomp_filters(str(first))
            if after is None or after > before:  # it sets its filter after it has bound itself
                break
            time.sleep(POLL_INTERVAL)
        with suppress(OSError):
            os.write(self._writer, b"\n")
        self.close()

    def close(self) -> None:
        """Doing it again does nothing."""
        writer, self._writer = self._writer, -1
        if writer >= 0:
            os.close(writer)


def count_seccomp_filters(process: str) -> int | None:
    """How many seccomp filters it has; None where that can't be seen, or it is gone."""
    with suppress(OSError):
        found = re.search(r"^Seccomp_filters:\s*(\d+)", Path("/proc", process, "status").read_text(), re.MULTILINE)
        return int(found[1]) if found else None
    return None


def kill_orphans() -> None:
    """End the inner processes of our sandboxes whose outer ones are gone."""
    for pid in filter(_is_inside, psutil.pids()):
        with suppress(psutil.Error, OSError):  # it has just ended
            process = psutil.Process(pid)
            if process.name() == "bwrap" and WAIT in process.cmdline() and not _is_bubblewrap(process.ppid()):
                process.kill()


def _is_bubblewrap(pid: int) -> bool:
    """False also for a process that is gone, or hidden from us."""
    with suppress(psutil.NoSuchProcess):
        return psutil.Process(pid).name() == "bwrap"
    return False


def _is_inside(process: int) -> bool:
    """Whether it is the first process of a namespace below ours."""
    with suppress(OSError):
        return bool(re.search(rb"(?m)^NSpid:\t\d+.*\t1$", Path("/proc", str(process), "status").read_bytes()))
    return False
