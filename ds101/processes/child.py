"""The setup that a new process performs before it runs its function.

The process closes what it inherited, sets the title that `ps` shows, redirects its output to the supervisor, and
arranges to be killed when the supervisor exits:

- On Linux, the kernel sends SIGKILL when the supervisor exits. This also works on a stopped process.
- On other systems, a thread waits for the supervisor to exit. That thread cannot run in a stopped process, but macOS
  wakes it, because POSIX sends SIGHUP and SIGCONT to a newly orphaned process group that has a stopped member.
- Windows has no such mechanism. A suspended process is killed by the supervisor or the caller, whichever survives the
  other. It is left behind only if both are killed at the same time.
"""

import ctypes
import io
import multiprocessing
import os
import pickle
import signal
import socket
import sys
import threading
from collections.abc import Callable
from dataclasses import dataclass, replace
from multiprocessing.connection import Connection, wait
from typing import Any

from ds101.introspection.module_names import reset_main
from ds101.introspection.pickler import load_code
from ds101.model.crashes import crash_of
from ds101.processes.disk import Disk
from ds101.processes.log_levels import adopt_levels
from ds101.processes.output import PART, PRINTED, RAISED, READY
from ds101.processes.timer_resolution import request_fine_timers

if sys.platform == "linux":
    prctl = ctypes.CDLL(None).prctl  # Look this up once, instead of in every forked process.
    PR_SET_PDEATHSIG = 1
MAX_MESSAGE_BYTES = (
    4_000  # Pipe writes of up to 4,096 bytes are atomic, so a stopped process leaves no partial message.
)
MAX_LINE_CHARS = 10_000_000  # A line that never ends must not exhaust the memory.
MAX_ERROR_CHARS = 1_000  # This keeps the report of an exception within the same limit.


@dataclass
class SpawnedProcess:
    """What a process that the supervisor has started knows about itself."""

    pid: int
    send: Callable[[bytes], None]  # sends a message to the supervisor
    acceptor: socket.socket | None  # on Linux, the link to its `Acceptor` in the supervisor
    owns_descendants: bool = False


this_process: SpawnedProcess | None = None


def run_child(
    title: str, payload: bytes, output: Connection, disk: Disk | None, acceptor: socket.socket | None, start_method: str
) -> None:
    """Set up this process and run the pickled function. Exit with code 1 if the function raises an exception."""
    global this_process
    parent = multiprocessing.parent_process()
    assert parent is not None
    if start_method == "fork":
        close_descriptors_except({parent.sentinel, *(kept.fileno() for kept in (output, disk, acceptor) if kept)})
    _detach_from_terminal()
    _set_title(f"ds101 {title}")
    kill_on_parent_exit(parent)
    request_fine_timers()
    output.send_bytes(READY)  # Report only now, when even a stopped process can no longer outlive the supervisor.
    sys.stdout = sys.stderr = printer = _Printer(output)
    this_process = SpawnedProcess(os.getpid(), printer.send, acceptor)
    try:
        call, log_levels = pickle.loads(payload)
        if log_levels:
            adopt_levels(log_levels)
        path, directory, body = pickle.loads(call)
        sys.path[:] = path
        os.chdir(directory)
        reset_main()
        function, arguments = load_code(body)
        function(*arguments, **({} if disk is None else {"disk": disk.fileno()}))
    except SystemExit:
        raise
    except BaseException as error:
        sys.stdout.flush()
        crash = crash_of("", error)  # Only the caller knows the name of this process.
        crash = replace(crash, message=crash.message[:MAX_ERROR_CHARS])
        printer.send(RAISED + pickle.dumps(crash))
        sys.exit(1)
    finally:
        sys.stdout.flush()


def close_descriptors_except(kept: set[int]) -> None:
    """Close inherited descriptors, so that this process cannot keep a sibling's connections open."""
    first = 3
    for descriptor in sorted(kept):
        os.closerange(first, descriptor)
        first = descriptor + 1
    if sys.platform != "win32":  # Windows cannot fork, so it never gets here.
        os.closerange(first, os.sysconf("SC_OPEN_MAX"))


def _detach_from_terminal() -> None:
    """Redirect the standard descriptors to the null device, and ignore the terminal's Ctrl-C."""
    devnull = os.open(os.devnull, os.O_RDWR)
    for descriptor in (0, 1, 2):
        os.dup2(devnull, descriptor)
    os.close(devnull)
    signal.signal(signal.SIGINT, signal.SIG_IGN)


def _set_title(title: str) -> None:
    """Set the title that `ps` shows for this process."""
    if os.name != "nt":  # Windows has no such titles, so the package is not installed there.
        import setproctitle  # On macOS, this module crashes a process that inherited it through a fork.

        setproctitle.setproctitle(title)


def kill_on_parent_exit(parent: Any) -> None:
    """Arrange for this process to exit when its parent does, even if the parent is killed."""
    if sys.platform == "linux" and prctl(PR_SET_PDEATHSIG, signal.SIGKILL) == 0:
        if os.getppid() != parent.pid:  # The parent exited before the signal was requested.
            os._exit(1)
        return
    if sys.platform != "win32":
        os.setpgid(0, 0)  # The new process group is orphaned as soon as the parent exits.
    threading.Thread(target=_watch, args=(parent.sentinel,), name="watcher", daemon=True).start()


def _watch(sentinel: Any) -> None:
    wait([sentinel])
    if sys.platform != "win32" and this_process is not None and this_process.owns_descendants:
        os.killpg(os.getpid(), signal.SIGKILL)
    os._exit(1)


class _Printer(io.TextIOBase):
    """A replacement for standard output that sends complete lines to the supervisor."""

    def __init__(self, output: Connection) -> None:
        self._output, self._line, self._lock = output, "", threading.Lock()

    def writable(self) -> bool:
        return True

    def write(self, text: str) -> int:
        with self._lock:
            *lines, self._line = (self._line + text).split("\n")
            if len(self._line) > MAX_LINE_CHARS:
                lines.append(self._line)
                self._line = ""
            if lines:
                self._send("\n".join(lines))
        return len(text)

    def flush(self) -> None:
        with self._lock:
            if self._line:
                self._send(self._line)
                self._line = ""

    def send(self, message: bytes) -> None:
        """Send a raw message. Only one thread at a time may write to a Windows pipe."""
        with self._lock:
            self._output.send_bytes(message)

    def _send(self, text: str) -> None:
        data = text.encode("utf-8", "replace")
        while len(data) > MAX_MESSAGE_BYTES:
            self._output.send_bytes(PART + data[:MAX_MESSAGE_BYTES])
            data = data[MAX_MESSAGE_BYTES:]
        self._output.send_bytes(PRINTED + data)
