"""Lets the supervisor adopt and reap orphaned descendants on Linux.

An orphan normally passes to process 1. In a container without an init process, it would stay a zombie forever.
"""

import os
import sys
from collections.abc import Container
from contextlib import suppress

from ds101.processes import child

PR_SET_CHILD_SUBREAPER = 36
REAP_INTERVAL = 1.0  # seconds; no descriptor becomes ready when an orphan exits


def adopt_orphans() -> bool:
    """Become the parent of every descendant whose own parent exits from now on. Return whether that is possible."""
    return sys.platform == "linux" and not child.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def reap_orphans(own_children: Container[int]) -> None:
    """Reap the children that have exited, except for `own_children`, whose exit codes are still needed."""
    if sys.platform == "linux":
        with suppress(ChildProcessError):
            if os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT):
                for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
                    if pid not in own_children:
                        with suppress(ChildProcessError):
                            os.waitpid(pid, os.WNOHANG)
