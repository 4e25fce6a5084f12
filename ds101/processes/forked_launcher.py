"""A supervisor that is forked from the calling program, which saves starting and importing in a new interpreter.

The grader uses it in each job's process, and in a grading kernel before the kernel starts. A running kernel cannot use
it, because it has threads. Every process that it starts inherits a copy of the caller's memory, so a caller that holds
secrets must not use it for untrusted code.
"""

import os
import select
import threading
from contextlib import suppress
from multiprocessing.connection import Connection, Pipe

from ds101.processes.child import close_descriptors_except
from ds101.processes.launcher import Launcher
from ds101.processes.open_files import raise_open_file_limit
from ds101.processes.pidfd import open_pidfd
from ds101.processes.supervisor import FORKS, Supervisor


def fork_supervisor() -> None:
    """Start this program's supervisor by forking. Do nothing if it has one already, or if forking is not safe."""
    if FORKS and threading.active_count() == 1 and Launcher._current is None:
        Launcher._current = ForkedLauncher()


class ForkedLauncher(Launcher):
    """A connection to a supervisor that is a fork of this program."""

    def _start(self) -> Connection:
        ours, theirs = Pipe()
        self.pid = os.fork()
        if not self.pid:
            try:
                os.setsid()
                close_descriptors_except({theirs.fileno()})
                raise_open_file_limit()
                Supervisor(theirs, self.owner).run()
            finally:
                os._exit(0)
        theirs.close()
        return ours

    def _await_exit(self, timeout: float) -> None:
        with suppress(OSError):  # Another thread may have reaped the process already.
            pidfd = open_pidfd(self.pid)
            select.select([pidfd], [], [], timeout)
            os.close(pidfd)
            os.waitpid(self.pid, os.WNOHANG)
