"""The fork server of a sandbox: `python -m autograder.inside LISTENER LAB [alone] [node] [checks]`.

The server never runs student code itself. For each connection on the file descriptor LISTENER, it forks a process that
loads the solution and serves requests until the judge closes the connection. The solutions are read from standard
input, keyed by the IDs of their graded cells. The flags are:

- `alone`: The sandbox has its own PID namespace. All other processes are killed before a new incarnation of a node
  starts, so that it cannot learn anything from an earlier one. Without this flag, only the forked processes are killed.
- `node`: The sandbox serves one node, and needs no network. Student code cannot start processes or threads.
- `checks`: Functions from the lab's checks run here, next to the student's code. They may start processes and threads.
"""

import gc
import importlib
import os
import pickle
import select
import signal
import socket
import sys
import threading
from collections.abc import Mapping
from contextlib import suppress
from typing import NamedTuple

from autograder.inside.frames import Frames
from autograder.inside.protocol import Hello, Request, pack, unpack
from autograder.inside.request_handler import RequestHandler
from autograder.inside.seccomp import confine, hide_memory, program
from autograder.inside.solution import Solution, describe_load_error
from ds101.introspection.module_names import reset_main
from ds101.processes.pidfd import open_pidfd
from ds101.world.watchdog import SAMPLE_INTERVAL, limit_variables

GC_THRESHOLD = 20_000  # allocations. With the default, encoding one large state triggers several collections.


class Session(NamedTuple):
    """A connection and the process that serves it. `pidfd` becomes readable when the process exits."""

    connection: socket.socket
    pid: int
    pidfd: int

    def end(self) -> None:
        """Close the connection, then kill and reap the process."""
        self.connection.close()
        os.close(self.pidfd)
        with suppress(ProcessLookupError):
            os.kill(self.pid, signal.SIGKILL)
        with suppress(ChildProcessError):
            os.waitpid(self.pid, 0)


class ForkServer:
    """A server that forks a confined process for each connection to its listener."""

    def __init__(
        self,
        listener: socket.socket,
        solutions: Mapping[str, tuple[bytes, dict[str, str]]],
        *,
        own_namespace: bool,
        node: bool,
        checks: bool,
    ) -> None:
        self.listener, self.solutions, self.own_namespace, self.node = listener, solutions, own_namespace, node
        self.checks = checks
        self.sessions: dict[int, Session] = {}  # Each session appears under both of its file descriptors.
        self.poll = select.poll()
        self.poll.register(listener, select.POLLIN)
        for single_process in (False, node):
            program(os.getpid(), offline=node, single_process=single_process)

    def serve(self) -> None:
        """Serve connections until the sandbox is killed."""
        while True:
            ready = [fd for fd, _ in self.poll.poll()]
            for fd in ready:
                if fd in self.sessions:
                    self._close(self.sessions[fd])
            if self.listener.fileno() in ready:  # Accept last, because the new socket may reuse a closed descriptor.
                self._accept(self.listener.accept()[0])

    def _accept(self, connection: socket.socket) -> None:
        frames = Frames(connection)
        hello = _hello(frames)
        try:
            if self.own_namespace:
                hide_memory()  # At startup, there would be no connection on which to report a failure.
        except OSError as error:
            _refuse(connection, error)
            return
        if is_incarnation := hello.mode == "incarnation":
            if self.own_namespace:
                _kill_all()
            for session in list(self.sessions.values()):
                self._close(session)
        single_process = self.node and (is_incarnation or not self.checks)
        pid = self._fork(connection, frames, hello.solution, single_process)
        session = Session(connection, pid, open_pidfd(pid))
        for fd, event in ((connection.fileno(), select.POLLRDHUP), (session.pidfd, select.POLLIN)):
            self.sessions[fd] = session
            self.poll.register(fd, event)

    def _close(self, session: Session) -> None:
        for fd in [fd for fd, candidate in self.sessions.items() if candidate is session]:
            self.poll.unregister(fd)
            del self.sessions[fd]
        if session.connection.fileno() >= 0:
            session.end()

    def _fork(self, connection: socket.socket, frames: Frames, solution: str, single_process: bool) -> int:
        server, pid = os.getpid(), os.fork()
        if pid:
            return pid
        try:
            self.listener.close()
            for other in self.sessions.values():
                other.connection.close()
            os.setpgid(0, 0)
            reset_main()
            try:
                confine(server, offline=self.node, single_process=single_process)
            except OSError as error:
                _refuse(connection, error)
            else:
                if single_process or self.checks:  # An ordinary notebook's cells have no such limit.
                    signal.signal(signal.SIGPROF, _sample_size)
                    _sample_size()
                RequestHandler(connection, frames, lambda: Solution(*self.solutions[solution])).serve()
        finally:
            os._exit(0)


def _sample_size(*_: object) -> None:
    """Limit a running handler's variables as the watchdog does, whose thread may be forbidden here."""
    try:
        limit_variables(threading.get_ident())
    finally:
        signal.setitimer(signal.ITIMER_PROF, SAMPLE_INTERVAL)  # A repeating timer could interrupt a slow sample.


def _refuse(connection: socket.socket, error: OSError) -> None:
    """Report to the judge, in place of the first `Ready`, why student code cannot be run safely."""
    with connection, suppress(OSError):
        connection.sendall(pack(describe_load_error(error)))


def _hello(frames: Frames) -> Hello:
    try:
        hello = unpack(frames.next(), Request)
    except EOFError, OSError:
        return Hello("calls")
    return hello if isinstance(hello, Hello) else Hello("calls")


def _kill_all() -> None:
    """Kill every process in the sandbox except this one and the init process, which reaps orphans."""
    if os.getppid() > 1:
        raise RuntimeError("The fork server does not have its own PID namespace.")
    with suppress(ProcessLookupError):
        os.kill(-1, signal.SIGKILL)


def import_for(lab: str) -> None:
    """Import the modules that this lab's solutions need, so that every forked process inherits them."""
    for module in (f"ds101.labs.{lab}", "ds101.checking.export_solution"):
        importlib.import_module(module)


def main(fd: int, lab: str, *flags: str) -> None:
    """Serve connections on the listener with this file descriptor."""
    solutions = pickle.loads(sys.stdin.buffer.read())
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)  # Standard input is a file, so data written to it would persist.
    gc.set_threshold(GC_THRESHOLD)  # This comes before the imports, which create many objects but little garbage.
    import_for(lab)
    if "node" not in flags or "checks" in flags:
        importlib.import_module("ds101.labs.functions.isolated_call")  # `run_function` needs it.
    if "checks" in flags:
        importlib.import_module("ds101.labs.specification").find_lab(lab)
        importlib.import_module("encodings.idna")  # Otherwise, each process imports it when it first opens a socket.
    gc.freeze()
    listener = socket.socket(fileno=fd)
    server = ForkServer(
        listener, solutions, own_namespace="alone" in flags, node="node" in flags, checks="checks" in flags
    )
    server.serve()


if __name__ == "__main__":
    main(int(sys.argv[1]), *sys.argv[2:])
