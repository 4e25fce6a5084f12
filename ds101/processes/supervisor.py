"""The supervisor: a fresh, single-threaded process that starts and reaps all other processes.

It is run as a module (`ds101.processes.supervisor_main`), so it inherits nothing from the caller.
Forking a notebook's kernel would instead copy its threads and sockets. In this module, "kernel" means the calling
program, whether or not it is a notebook.

The supervisor waits for commands from the kernel and for its children to exit. When the kernel exits for any reason,
the connection closes, and the supervisor sends SIGKILL to the remaining children. That signal also ends a process that
is stopped or in an infinite loop. The kernel cannot do this itself, because a killed process runs no cleanup code.

The supervisor forks where that is safe and the system can report when a process exits. Elsewhere, every process starts
a new Python interpreter, which takes about ten times as long.

It uses the standard library's `multiprocessing` instead of the `multiprocess` package, because importing that package
here made a short program a third slower.
"""

import gc
import importlib
import multiprocessing
import os
import sys
from contextlib import suppress
from dataclasses import dataclass
from multiprocessing.connection import Connection
from typing import TYPE_CHECKING, Any

# These modules are imported once here, and every forked process inherits them.
from ds101.errors import LaunchError
from ds101.gc_pause import gc_paused
from ds101.processes import output
from ds101.processes.acceptor import Acceptor
from ds101.processes.child import run_child
from ds101.processes.disk import Disk
from ds101.processes.link import ready
from ds101.processes.orphans import REAP_INTERVAL, adopt_orphans, reap_orphans
from ds101.processes.pidfd import has_pidfds, open_pidfd

if TYPE_CHECKING:
    from ds101.processes.descendants import Descendants

# Fork only on Linux. On macOS, the system libraries can crash a forked process that does not call exec.
FORKS = has_pidfds()
START_METHOD = os.environ.get("DS101_START_METHOD") or ("fork" if FORKS else "spawn")

PIPE_CAPACITY = 1 << 16  # bytes
EXIT_GRACE = 1.0  # maximum seconds between the end of a child's output and its exit
# The maximum number of messages to forward after a child has exited, which is more than a pipe can hold. A limit is
# needed because the child's own children may keep printing.
MAX_FINAL_MESSAGES = 1 << 14


@dataclass
class Child:
    """A running child process, with the kernel's key for it and the read end of its output pipe."""

    key: int
    process: Any
    output: Connection
    end: int
    """A descriptor that becomes ready when the process exits. The output pipe cannot serve this purpose, because the
    process may close it and keep running, and its own children may hold it open forever."""
    acceptor: Acceptor | None
    output_ended: bool = False
    """True once every writer has closed the output pipe."""
    descendants: "Descendants | None" = None
    """The programs to kill when the process exits, if it has called `own_descendants`."""


class Supervisor:
    """The server that starts, monitors and kills processes on behalf of one kernel."""

    def __init__(self, kernel: Connection, kernel_pid: int) -> None:
        self.kernel = kernel
        self.kernel_gone = _pidfd_of(kernel_pid)
        self.context: Any = multiprocessing.get_context(START_METHOD)
        self.children: dict[int, Child] = {}
        self.disks: dict[str, Disk] = {}
        self.adopts_orphans = False

    def run(self) -> None:
        """Serve until the kernel exits, and then kill all children."""
        try:
            while self._step():
                pass
        except EOFError, OSError:
            pass
        finally:
            self._kill_all()

    def _step(self) -> bool:
        outputs = {child.output: child for child in self.children.values() if not child.output_ended}
        ends = {child.end: child for child in self.children.values()}
        acceptors = [child.acceptor for child in self.children.values() if child.acceptor]
        sockets = {source: acceptor for acceptor in acceptors for source in acceptor.sources}
        timeout = REAP_INTERVAL if self.adopts_orphans else None
        readable = ready([self.kernel, *self.kernel_gone, *outputs, *ends, *sockets], timeout=timeout)
        self._reap_orphans()
        if not readable.isdisjoint(self.kernel_gone):
            return False
        for socket in readable & sockets.keys():
            sockets[socket].serve(socket)
        for source, child in outputs.items():
            if source in readable:
                self._forward_output(child)
        for end, child in ends.items():
            if end in readable:
                self._reap(child)
        if self.kernel in readable:
            command, *arguments = self.kernel.recv()
            getattr(self, f"_do_{command}")(*arguments)
        return True

    def _do_spawn(self, key: int, title: str, payload: bytes, disk: str | None) -> None:
        try:
            self.children[key] = self._start(key, title, payload, disk)
        except LaunchError as error:
            self.kernel.send(("refused", key, str(error)))
        except OSError as error:  # too many processes, or too many open files
            reason = f"The system cannot start another process ({error}). Close some programs, or use fewer nodes."
            self.kernel.send(("refused", key, reason))

    def _start(self, key: int, title: str, payload: bytes, disk: str | None) -> Child:
        storage = self._disk(disk) if disk else None
        acceptor = Acceptor() if sys.platform == "linux" else None
        receiving, sending = self.context.Pipe(duplex=False)
        arguments = (title, payload, sending, storage, acceptor and acceptor.child_end, START_METHOD)
        process = self.context.Process(target=run_child, args=arguments, name=title)
        with sending:
            try:
                process.start()
            except OSError:
                receiving.close()
                raise
        return Child(key, process, receiving, next(iter(_pidfd_of(process.pid)), process.sentinel), acceptor)

    def _do_preload(self, module: str) -> None:
        """Import a module, so that every process that is forked from now on inherits it."""
        if START_METHOD == "fork" and module not in sys.modules:
            with gc_paused():
                importlib.import_module(module)
                gc.freeze()  # Otherwise, a garbage collection in a child would copy all these memory pages.

    def _do_release_disks(self, prefix: str) -> None:
        for name in [name for name in self.disks if name.startswith(prefix)]:
            self.disks.pop(name).close()

    def _disk(self, name: str) -> Disk:
        if name not in self.disks:
            self.disks[name] = Disk.new()
        return self.disks[name]

    def _do_catch_up(self, key: int) -> None:
        """Forward everything that the children have printed so far, and then notify the kernel."""
        for child in list(self.children.values()):
            forwarded = 0
            while forwarded <= PIPE_CAPACITY and _has_more_output(child):
                forwarded += self._forward_output(child)
        self.kernel.send(("caught_up", key, None))

    def _forward_output(self, child: Child) -> int:
        """Forward one message from a child, and return its size in bytes. The first message is always `READY`."""
        try:
            data = child.output.recv_bytes()
        except EOFError, OSError:
            child.output_ended = True
            return 0
        else:
            if data.startswith(output.OWNS):
                self._track_descendants(child, marker=data[1:].decode().split()[0])
            started = data == output.READY
            self.kernel.send(("started", child.key, child.process.pid) if started else ("output", child.key, data))
            return len(data)

    def _track_descendants(self, child: Child, marker: str) -> None:
        if sys.platform != "win32":  # On Windows, the kernel has a job object, which also works if it is killed.
            import psutil  # Most supervisors never need these modules, and they would slow down the start.

            from ds101.processes.descendants import Descendants

            self.adopts_orphans = adopt_orphans()
            with suppress(psutil.NoSuchProcess):
                child.descendants = Descendants(child.process.pid, marker)

    def _reap_orphans(self) -> None:
        if self.adopts_orphans:
            reap_orphans({child.process.pid for child in self.children.values()})

    def _reap(self, child: Child) -> None:
        """Forward the remaining output of a child that has exited, and report its exit code."""
        for _ in range(MAX_FINAL_MESSAGES):
            if not _has_more_output(child):
                break
            self._forward_output(child)
        if child.descendants:
            child.descendants.kill()
            self._reap_orphans()
        child.process.join(EXIT_GRACE)
        child.process.kill()
        child.process.join()
        code = child.process.exitcode
        if child.end != child.process.sentinel:
            os.close(child.end)
        child.process.close()
        child.output.close()
        if child.acceptor:
            child.acceptor.close()
        del self.children[child.key]
        self.kernel.send(("exited", child.key, code))

    def _kill_all(self) -> None:
        for child in self.children.values():
            child.process.kill()
        for child in self.children.values():
            if child.descendants:
                child.descendants.kill()
            child.process.join()
        self._reap_orphans()
        for disk in self.disks.values():
            disk.close()


def _has_more_output(child: Child) -> bool:
    """Return whether the child's pipe has data or an end-of-file to read."""
    try:
        return not child.output_ended and child.output.poll()
    except OSError:  # Windows raises this for a pipe that has no writers left.
        return True


def _pidfd_of(pid: int) -> list[int]:
    """Return the process's pidfd in a list, which is empty if there is none.

    A pidfd becomes ready when the process exits, even if another process keeps its sockets and pipes open.
    """
    with suppress(OSError):
        return [open_pidfd(pid)]
    return []
