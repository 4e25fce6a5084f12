"""An emulation of setproctitle on macOS 26, where it crashes a process that inherited it through a fork."""

import os
import signal

_importer = os.getpid()


def setproctitle(title: str) -> None:
    if os.getpid() != _importer:
        os.kill(os.getpid(), signal.SIGSEGV)


def getproctitle() -> str:
    return ""
