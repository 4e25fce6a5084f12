"""Starting child processes that die with this process, regardless of which thread requested them.

Linux sends the parent-death signal, on which bubblewrap's `--die-with-parent` relies, when the forking *thread* exits.
Every child is therefore started from one thread that lives as long as this process.
"""

import os
import subprocess
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any


class _Starter:
    """The holder of the thread that starts children. A forked process creates its own."""

    pool: ThreadPoolExecutor | None = None

    @classmethod
    def forget(cls) -> None:
        cls.pool = None

    @classmethod
    def thread(cls) -> ThreadPoolExecutor:
        if cls.pool is None:
            cls.pool = ThreadPoolExecutor(1, thread_name_prefix="sandboxes")
        return cls.pool


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_Starter.forget)


def popen(command: Sequence[str], **settings: Any) -> subprocess.Popen[bytes]:
    """Call `subprocess.Popen` from the long-lived thread, re-raising any exception in the caller."""

    def spawn() -> subprocess.Popen[bytes]:
        return subprocess.Popen(list(command), **settings)

    return _Starter.thread().submit(spawn).result()
