"""Running untrusted programs as unprivileged users, in a disposable container that cannot run bubblewrap.

Each program gets an unused user, the sandbox's seccomp filter and the per-process limits. There are no namespaces, so
file permissions are all that hides a file. The caller must make confidential files private, and must make Python and
the program's `readable` paths accessible to everyone. The program shares the container's network, its list of processes
and its world-writable folders.
"""

import os
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

import psutil

from autograder.jobs import Limits
from autograder.sandbox import seccomp
from autograder.sandbox.identity import Identity, prlimit_command

SUPERVISOR = Path(__file__).with_name("supervisor.py")


def supervised(command: Sequence[str], user: Identity, limits: Limits) -> list[str]:
    """Wrap a command so that it runs as this user, under a supervisor that ends with the current process."""
    settings = [str(os.getpid()), str(user.user), seccomp.program().hex()]
    return [sys.executable, "-I", "-S", str(SUPERVISOR), *settings, *prlimit_command(limits, user), *command]


class SupervisedTree:
    """The descendants of a supervisor. It adopts all orphans, and exits only after the last of them."""

    def __init__(self, supervisor: subprocess.Popen[bytes]) -> None:
        self.supervisor = supervisor

    def folders(self) -> list[str]:
        return [f"/proc/{pid}" for pid in _descendants(self.supervisor.pid)]

    def kill(self) -> None:
        self.supervisor.terminate()

    def await_end(self, timeout: float) -> None:
        with suppress(subprocess.TimeoutExpired):
            self.supervisor.wait(timeout)


def _descendants(pid: int) -> Iterator[int]:
    """Yield a process's descendants. Unlike psutil, the kernel's lists of children need no scan of all processes."""
    with suppress(OSError, psutil.Error):  # The process may have just exited.
        if not os.path.exists(f"/proc/{pid}/task/{pid}/children"):
            yield from (child.pid for child in psutil.Process(pid).children(recursive=True))
            return
        for thread in os.listdir(f"/proc/{pid}/task"):
            for child in map(int, Path(f"/proc/{pid}/task/{thread}/children").read_bytes().split()):
                yield child
                yield from _descendants(child)
