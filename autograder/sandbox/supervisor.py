"""The parent of an unprivileged program: `python supervisor.py PARENT UID FILTER COMMAND...`.

The supervisor stays root, so the program cannot signal it. It is a subreaper, so it adopts every orphan, whatever its
session or environment. It kills all of its descendants when the program exits, on SIGTERM, and when PARENT dies. FILTER
is a seccomp filter in hexadecimal. The script imports only the standard library, because it starts for every sandbox.
"""

import ctypes
import os
import signal
import struct
import sys

SET_PARENT_DEATH_SIGNAL, SET_SECCOMP, SET_CHILD_SUBREAPER, NO_NEW_PRIVILEGES, FILTER = 1, 22, 36, 38, 2
CANNOT_START = 126  # the shell's exit status for a command that cannot be executed
KILLED = 128 + 9  # Like bubblewrap, the supervisor reports a signal as 128 plus its number.


def supervise(parent: int, user: int, bytecode: bytes, command: list[str]) -> int:
    """Run the command as this user, and return its exit status once none of its processes is left."""
    signals = {signal.SIGTERM, signal.SIGCHLD}
    signal.pthread_sigmask(signal.SIG_BLOCK, signals)
    _prctl(SET_CHILD_SUBREAPER, 1)
    _prctl(SET_PARENT_DEATH_SIGNAL, signal.SIGTERM)
    if os.getppid() != parent:  # The parent died before the signal was set.
        return KILLED
    if not (program := os.fork()):
        try:
            _confine(user, bytecode)
            os.execv("/usr/bin/env", ["env", *command])  # execvp imports a module, which this user may not read.
        except OSError as error:
            print(f"Cannot start {command[0]} as an unprivileged user: {error}", file=sys.stderr, flush=True)
        finally:
            os._exit(CANNOT_START)
    os.closerange(0, 1 << 16)  # Otherwise, the program's pipes and sockets would stay open after it closes them.
    try:
        while signal.sigwait(signals) == signal.SIGCHLD:
            while (exited := os.waitpid(-1, os.WNOHANG))[0]:
                if exited[0] == program:
                    status = os.waitstatus_to_exitcode(exited[1])
                    return status if status >= 0 else 128 - status
        return KILLED
    finally:
        _kill_descendants()


def _confine(user: int, bytecode: bytes) -> None:
    """Permanently become this user, install the seccomp filter, and undo the supervisor's signal settings."""
    os.setsid()
    os.setgroups([])
    os.setgid(user)
    os.setuid(user)
    _prctl(NO_NEW_PRIVILEGES, 1)
    if bytecode:
        buffer = ctypes.create_string_buffer(bytecode, len(bytecode))
        sock_fprog = ctypes.create_string_buffer(struct.pack("@HP", len(bytecode) // 8, ctypes.addressof(buffer)))
        _prctl(SET_SECCOMP, FILTER, ctypes.addressof(sock_fprog))
    for ignored in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_SETMASK, ())


def _kill_descendants() -> None:
    """Kill the children, and then the orphans that they leave, until every child is a zombie.

    Nothing is reaped before the end. Zombies count toward the user's process limit, so a program that keeps forking and
    exiting to escape the scan soon runs out of processes.
    """
    zombies: set[int] = set()
    while running := _children() - zombies:
        for pid in running:
            os.kill(pid, signal.SIGKILL)
        for pid in running:
            os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
        zombies |= running
    for pid in zombies:
        os.waitpid(pid, 0)


def _children() -> set[int]:
    children = set()
    for name in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{name}/stat", "rb") as file:
                if int(file.read().rpartition(b")")[2].split()[1]) == os.getpid():
                    children.add(int(name))
        except OSError, IndexError:  # The process has just exited, so it was not a child.
            continue
    return children


def _prctl(option: int, arg2: int, arg3: int = 0) -> None:
    if ctypes.CDLL(None, use_errno=True).prctl(option, *map(ctypes.c_ulong, (arg2, arg3, 0, 0))) != 0:
        raise OSError(ctypes.get_errno(), f"prctl({option}) failed")


if __name__ == "__main__":
    os._exit(supervise(int(sys.argv[1]), int(sys.argv[2]), bytes.fromhex(sys.argv[3]), sys.argv[4:]))
