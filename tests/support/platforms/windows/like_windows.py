"""A pytest plugin that removes what Python's documentation says Windows lacks. It must be imported before ds101.

There is no fork and no SIGKILL, SIGSTOP or SIGCONT. `os.dup` rejects sockets, and the default event loop cannot watch
them. psutil can still kill, suspend and resume a process, and it raises its usual exceptions. `Popen.kill` works too.
"""

import asyncio
import errno
import os
import signal
import stat
import subprocess
from functools import partialmethod

import psutil

_dup = os.dup


def dup_unless_socket(descriptor: int) -> int:
    if stat.S_ISSOCK(os.fstat(descriptor).st_mode):
        raise OSError(errno.EBADF, os.strerror(errno.EBADF))
    return _dup(descriptor)


class ProactorLikeLoop(asyncio.SelectorEventLoop):
    """The default event loop. As on Windows, code that asks for a `SelectorEventLoop` can still watch sockets."""

    def add_reader(self, *_: object) -> None:
        raise NotImplementedError

    remove_reader = add_writer = remove_writer = add_reader


os.environ["DS101_START_METHOD"] = "spawn"
os.dup = dup_unless_socket
asyncio.new_event_loop = asyncio.events.new_event_loop = ProactorLikeLoop
subprocess.Popen.kill = partialmethod(subprocess.Popen.send_signal, signal.SIGKILL)
for method, name in {"kill": "SIGKILL", "suspend": "SIGSTOP", "resume": "SIGCONT"}.items():
    setattr(psutil.Process, method, partialmethod(psutil.Process.send_signal, getattr(signal, name)))
    delattr(signal, name)
