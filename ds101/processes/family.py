"""`own_descendants`, with which a spawned process takes responsibility for the programs that it starts.

This is the side of that process. It marks its descendants, so that the caller and the supervisor can find them
(`ds101.processes.descendants`).
"""

import os
import signal
import socket
import sys
import threading
from contextlib import suppress

from ds101.errors import LaunchError, Mistake
from ds101.processes import child
from ds101.processes.output import OWNS

MARKER_PREFIX = "DS101_FAMILY_"
START_EVENTS = frozenset({"subprocess.Popen", "os.system", "os.posix_spawn", "os.spawn", "os.fork", "os.forkpty"})
OFTEN_IGNORED = ("SIGINT", "SIGQUIT", "SIGTERM", "SIGHUP")  # by ds101, or by whatever started the caller


def own_descendants() -> None:
    """Make every program that this process starts from now on pause, resume and die together with it.

    Call this in a process that `spawn` or a `Cluster` started. A second call does nothing.

    On Linux and macOS, a descendant escapes if it both leaves the process group and clears its environment. One that
    only leaves the group survives if the caller and the supervisor are killed at the same time.

    Raises:
        Mistake: This process was not started by ds101.
        LaunchError: The system does not allow it.
    """
    if child.this_process is None or child.this_process.pid != os.getpid():
        raise Mistake("own_descendants() works only in a process that spawn() or a Cluster has started.")
    if child.this_process.owns_descendants:
        return
    marker = MARKER_PREFIX + os.urandom(8).hex()
    if sys.platform != "win32":
        if threading.current_thread() is threading.main_thread():  # No other thread may set a signal handler.
            _stop_passing_on_ignored_signals()
        os.setpgid(0, 0)
        os.environ[marker] = "1"
        _kill_group_on_exit()
    # A program must not start before the supervisor and the caller know about it, so wait for an acknowledgment. It
    # needs a socket, because the pipe to the supervisor works in only one direction.
    with socket.create_server(("127.0.0.1", 0)) as server:
        child.this_process.send(OWNS + f"{marker} {server.getsockname()[1]}".encode())
        with server.accept()[0] as link, link.makefile("rb") as answer:
            problem = answer.read().decode(errors="replace")
    if problem:
        raise LaunchError(f"The system does not let ds101 control the programs that this process starts: {problem}")
    child.this_process.owns_descendants = True


def own_descendants_on_demand() -> None:
    """Call `own_descendants` just before this process first starts a program.

    Most processes never do, and each pause and kill of an owner has to search all the processes of the system.
    """
    pid = os.getpid()

    def audit(event: str, _arguments: object) -> None:
        if event in START_EVENTS and os.getpid() == pid:  # A fork inherits the hook, and is a descendant already.
            own_descendants()

    sys.addaudithook(audit)


def _stop_passing_on_ignored_signals() -> None:
    """Ignore signals with an empty handler instead of `SIG_IGN`, which a new program would inherit.

    SIGHUP is always ignored. On macOS, a paused process receives it when the supervisor dies, and the process must
    survive long enough to kill its group.
    """
    for name in OFTEN_IGNORED:
        number = getattr(signal, name)
        if name == "SIGHUP" or signal.getsignal(number) == signal.SIG_IGN:
            signal.signal(number, lambda *_: None)


def _kill_group_on_exit() -> None:
    """Make Linux kill this process group when this process exits, even if nothing else is left to do so.

    The parent-death signal would not reach grandchildren. Instead, this process keeps both ends of a pipe open, and
    each end is set to send SIGKILL to the group when the other end closes.
    """
    if sys.platform == "linux":
        import fcntl

        with suppress(OSError):  # Some emulations of Linux lack this feature.
            for end in os.pipe():
                fcntl.fcntl(end, fcntl.F_SETOWN, -os.getpid())
                fcntl.fcntl(end, fcntl.F_SETSIG, signal.SIGKILL)
                fcntl.fcntl(end, fcntl.F_SETFL, os.O_ASYNC)
