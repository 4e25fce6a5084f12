"""The seccomp filter of a process that runs student code, in addition to the sandbox's own filter.

The fork server survives every incarnation of a node, and must not carry information to the next one. So no process may
signal it, slow it down, or access its memory. No process may change state that all sandboxes share (locks and watches
on system files) or query the machine's load. A node may not create threads, processes or sockets either, because even
process IDs could store information.

The process installs the filter itself, and its children cannot remove it. If the kernel refuses any step, the functions
here raise `OSError`, and the caller must not run student code.
"""

import ctypes
import os
import platform
import struct
import sys
from functools import cache

from autograder.inside import bpf
from autograder.inside.bpf import Calls

NEGATIVE = 0x8000_0000
SET_DUMPABLE, SET_SECCOMP, NO_NEW_PRIVILEGES, FILTER = 4, 22, 38, 2
OPTION_NAMES = {
    SET_DUMPABLE: "PR_SET_DUMPABLE",
    SET_SECCOMP: "PR_SET_SECCOMP",
    NO_NEW_PRIVILEGES: "PR_SET_NO_NEW_PRIVS",
}

REFUSED: Calls = {
    "sched_setaffinity": (203, 122), "sched_setparam": (142, 118), "sched_setscheduler": (144, 119),
    "sched_setattr": (314, 274), "setpriority": (141, 140), "ioprio_set": (251, 30), "pidfd_send_signal": (424, 424),
    "pidfd_getfd": (438, 438), "rt_sigqueueinfo": (129, 138), "rt_tgsigqueueinfo": (297, 240), "flock": (73, 32),
    "inotify_init": (253, None), "inotify_init1": (294, 26), "inotify_add_watch": (254, 27), "mincore": (27, 232),
    "cachestat": (451, 451), "sysinfo": (99, 179), "process_madvise": (440, 440), "process_mrelease": (448, 448),
}  # fmt: skip
SIGNALS: Calls = {"kill": (62, 129), "tkill": (200, 130), "tgkill": (234, 131)}
SOCKETS: Calls = {"socket": (41, 198)}
PROCESSES: Calls = {"clone": (56, 220), "fork": (57, None), "vfork": (58, None), "clone3": (435, 435)}
PRLIMIT: Calls = {"prlimit64": (302, 261)}
FCNTL: Calls = {"fcntl": (72, 25)}
_libc = ctypes.CDLL(None, use_errno=True) if sys.platform == "linux" else None
LOCKS = (5, 6, 7, 36, 37, 38, 1024, 1025, 1026)  # the commands that lock, lease or watch a file


def hide_memory() -> None:
    """Prevent other processes in this sandbox from accessing this process's memory.

    Raises:
        OSError: The `prctl` call failed.
    """
    _prctl(SET_DUMPABLE, 0)


def confine(server: int, *, offline: bool, single_process: bool) -> None:
    """Install the filter in this process and its future children.

    Args:
        server: The process ID of the fork server, which must not be signaled.
        offline: Whether to forbid new sockets.
        single_process: Whether to forbid new processes and threads.

    Raises:
        OSError: A `prctl` call failed, so the process is not confined.
    """
    _prctl(SET_DUMPABLE, 1)
    if not (bytecode := program(server, offline=offline, single_process=single_process)):
        return
    buffer = ctypes.create_string_buffer(bytecode, len(bytecode))
    sock_fprog = ctypes.create_string_buffer(struct.pack("@HP", len(bytecode) // 8, ctypes.addressof(buffer)))
    _prctl(NO_NEW_PRIVILEGES, 1)
    _prctl(SET_SECCOMP, FILTER, ctypes.addressof(sock_fprog))


@cache
def program(server: int, *, offline: bool, single_process: bool, machine: str = "") -> bytes:
    """Return the filter for this architecture, or b"" if there is none.

    The sandbox's own filter already rejects calls that use another architecture's numbering. The result is cached, so a
    process that builds it before forking saves its children the work.
    """
    if not bpf.is_known(machine := machine or platform.machine()):
        return b""
    refused = {**REFUSED, **(SOCKETS if offline else {}), **(PROCESSES if single_process else {})}
    to_all_or_groups = (bpf.ANY_BIT, 0, 1, NEGATIVE)
    locks = [instruction for command in LOCKS for instruction in ((bpf.EQUAL, 0, 1, command), bpf.REFUSE)]
    return bpf.assemble(
        bpf.LOAD_CALL,
        *bpf.on(refused, machine, bpf.REFUSE),
        *bpf.on(SIGNALS, machine, bpf.argument(0), (bpf.EQUAL, 1, 0, server), to_all_or_groups, bpf.REFUSE, bpf.ALLOW),
        *bpf.on(PRLIMIT, machine, bpf.argument(0), (bpf.EQUAL, 1, 0, 0), bpf.REFUSE, bpf.ALLOW),  # own limits only
        *bpf.on(FCNTL, machine, bpf.argument(1), *locks, bpf.ALLOW),
        bpf.ALLOW,
    )


def _prctl(option: int, arg2: int, arg3: int = 0) -> None:
    """Call prctl, and raise `OSError` if it fails. Do nothing outside Linux, where there is no sandbox."""
    # prctl is variadic and requires unused arguments to be zero, so each one is passed at its full width.
    if _libc is not None and _libc.prctl(option, *map(ctypes.c_ulong, (arg2, arg3, 0, 0))) != 0:
        code = ctypes.get_errno()
        raise OSError(code, f"prctl({OPTION_NAMES[option]}) failed: {os.strerror(code)}")
