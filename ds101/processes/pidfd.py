"""Process file descriptors, which identify a process even after its PID is reused. They require Linux 5.3.

This module makes the system calls directly, because a Python that was built for an older Linux, such as conda's, has no
`os.pidfd_open`.
"""

import ctypes
import os
import signal
import sys
from contextlib import suppress

OPEN, SEND_SIGNAL = 434, 424  # system call numbers, which are the same on all common architectures

if sys.platform == "linux":
    syscall = ctypes.CDLL(None, use_errno=True).syscall


def open_pidfd(pid: int) -> int:
    """Return a descriptor that becomes readable when the process exits. Raise `OSError` if that is unsupported."""
    return _call(OPEN, pid, 0)


def kill_pidfd(descriptor: int) -> None:
    """Send SIGKILL to the process. Raise `OSError` if it has already exited."""
    _call(SEND_SIGNAL, descriptor, int(signal.SIGKILL), None, 0)


def has_pidfds() -> bool:
    """Return whether this system supports process file descriptors."""
    with suppress(OSError):
        os.close(open_pidfd(os.getpid()))
        return True
    return False


def _call(number: int, *arguments: int | None) -> int:
    if sys.platform != "linux":
        raise OSError("only Linux has process file descriptors")
    result = int(syscall(number, *arguments))
    if result < 0:
        error = ctypes.get_errno()
        raise OSError(error, os.strerror(error))
    return result
