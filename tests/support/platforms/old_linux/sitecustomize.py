"""An emulation of Linux before 5.3, which does not have the system calls for process file descriptors."""

import ctypes
import errno


class OldLibrary(ctypes.CDLL):
    def __getattr__(self, name: str) -> object:
        return unknown_system_call if name == "syscall" else super().__getattr__(name)


def unknown_system_call(*_: object) -> int:
    ctypes.set_errno(errno.ENOSYS)
    return -1


ctypes.CDLL = OldLibrary
