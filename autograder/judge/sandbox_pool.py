"""The sandboxes of one submission. Each of nine nodes has a listener, whose sandbox starts on the first connection.

A sandbox serves all the solutions that the submission exported, each in separate processes.

The judge owns the listeners. A sandbox inherits one listener and nothing else, so it can accept connections but cannot
initiate any. A sandbox that exits is replaced on the next connection.
"""

import pickle
import platform
import select
import socket
import sys
import tempfile
import threading
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any, Protocol, Self

import psutil

from autograder.inside import bpf
from autograder.jobs import Isolation, Limits
from autograder.judge.connection import NODES, endpoint_for, sandbox_name
from autograder.judge.connection_cache import close_connections
from autograder.judge.remote_functions import DEFAULT_SANDBOX, cpu_time_readers
from autograder.judge.solution import Solution
from autograder.sandbox.folders import Folder
from autograder.sandbox.host_files import COURSE, solution_mounts
from ds101.labs.functions.cases import judge_by_cases
from ds101.labs.specification import find_lab
from ds101.labs.stages.parallel import MAX_PARALLEL_TRIALS
from ds101.processes.hash_seed import GRADING_HASH_SEED

POLL_INTERVAL = 0.2  # seconds between checks for sandboxes that have exited
BACKLOG = 64  # pending connections per listener


class RunningSandbox(Protocol):
    """The interface that the pool needs from a running sandbox."""

    process: Any

    def kill(self) -> None: ...


Start = Callable[[list[str], socket.socket, Any], RunningSandbox]  # command, listener, standard input


class SandboxPool:
    """A context manager for the sandboxes of one submission, which are killed on exit.

    Args:
        lab: The short name of the lab.
        solutions: The exported solutions, by the ID of their graded cell.
        limits: The resource limits of each sandbox.
        isolation: The kind of sandbox to use.
        networked: Share the judge's network with the sandboxes, if the lab is graded by test cases.
        with_checks: Import the lab's checks when a sandbox starts, as for a lab that is graded by test cases.
        start: A replacement for the function that starts a sandbox, for use in tests.
    """

    def __init__(
        self,
        lab: str,
        solutions: Mapping[str, Solution],
        limits: Limits = Limits(),  # noqa: B008  # Limits is immutable.
        isolation: Isolation = "bubblewrap",
        *,
        networked: bool = False,
        with_checks: bool = False,
        start: Start | None = None,
    ) -> None:
        self.lab, self.limits, self.isolation = lab, limits, isolation
        self._by_cases = bool(lab) and find_lab(lab).judging is judge_by_cases
        self.networked = networked and self._by_cases  # A node needs nothing but its listener.
        self._with_checks = with_checks or self._by_cases
        payload = {name: (solution.pickled, solution.labels) for name, solution in solutions.items()}
        self._payload = pickle.dumps(payload)
        self._start = start or self._start_sandbox
        self._running: dict[str, RunningSandbox] = {}

    def __enter__(self) -> Self:
        self.folder = Folder()
        names = [sandbox_name(node, world) for world in range(MAX_PARALLEL_TRIALS) for node in NODES]
        self._paths = {name: str(self.folder.path / name) for name in (DEFAULT_SANDBOX, *names)}
        self._listeners = {name: _listener(path) for name, path in self._paths.items()}
        self._open, self._closed = socket.socketpair()  # Closing the first socket wakes the accepting thread.
        self._acceptor = threading.Thread(target=self._accept_connections, name="sandbox-pool", daemon=True)
        self._acceptor.start()
        cpu_time_readers.update({path: partial(self._cpu_time, name) for name, path in self._paths.items()})
        return self

    def endpoints(self, solution: str) -> dict[str, str]:
        """Return the endpoints for a solution, by sandbox name."""
        return {name: endpoint_for(path, solution) for name, path in self._paths.items()}

    def __exit__(self, *_: object) -> None:
        close_connections()
        for path in self._paths.values():
            del cpu_time_readers[path]
        self._open.shutdown(socket.SHUT_WR)
        self._acceptor.join()
        for sandbox in self._running.values():
            sandbox.kill()
        for sock in (*self._listeners.values(), self._open, self._closed):
            sock.close()
        self.folder.remove()

    def _accept_connections(self) -> None:
        """Start a sandbox whenever a connection arrives at a listener that has none."""
        while True:
            idle = [sock for name, sock in self._listeners.items() if not self._is_running(name)]
            ready = select.select([*idle, self._closed], [], [], POLL_INTERVAL)[0]
            if self._closed in ready:
                return
            for listener in ready:
                (name,) = (name for name, sock in self._listeners.items() if sock is listener)
                self._start_for(name, listener)

    def _is_running(self, name: str) -> bool:
        sandbox = self._running.get(name)
        if sandbox is not None and sandbox.process.poll() is not None:
            self._running.pop(name).kill()
            return False
        return sandbox is not None

    def _start_for(self, name: str, listener: socket.socket) -> None:
        command = [sys.executable, "-m", "autograder.inside", str(listener.fileno()), self.lab]
        command += ["node"] if name != DEFAULT_SANDBOX else []
        command += ["checks"] if self._with_checks else []
        command += ["alone"] if self.isolation == "bubblewrap" and self._start == self._start_sandbox else []
        with tempfile.TemporaryFile() as payload:
            payload.write(self._payload)
            payload.seek(0)
            try:
                self._running[name] = self._start(command, listener, payload)
            except Exception:  # The client finds out when its connection is closed.
                with suppress(OSError):
                    listener.accept()[0].close()

    def _cpu_time(self, name: str) -> float:
        """Return the CPU seconds used by the processes that are still running in a sandbox."""
        if name not in self._running:
            return 0.0
        root = psutil.Process(self._running[name].process.pid)
        return sum(map(_cpu_seconds, [root, *root.children(recursive=True)]))

    def _start_sandbox(self, command: list[str], listener: socket.socket, payload: Any) -> RunningSandbox:
        from autograder.sandbox import start, watchdog

        # In this case, the fork server forbids new processes on every connection.
        cannot_fork = "node" in command and "checks" not in command and bpf.is_known(platform.machine())
        running: RunningSandbox = start(
            command,
            readable=solution_mounts(),
            environment={"PYTHONPATH": COURSE, "PYTHONHASHSEED": GRADING_HASH_SEED},
            pass_fds=(listener.fileno(),),
            limits=self.limits,
            share_network=self.networked,
            writable_tmp=False,
            isolation=self.isolation,
            poll_interval=watchdog.SLOW_POLL_INTERVAL if cannot_fork else watchdog.POLL_INTERVAL,
            stdin=payload,
        )
        return running


def _cpu_seconds(process: psutil.Process) -> float:
    """Return the CPU time of one process, with nanosecond resolution if the system provides it."""
    try:
        return int(Path(f"/proc/{process.pid}/schedstat").read_text(encoding="utf-8").split()[0]) / 1e9
    except OSError, ValueError, IndexError:
        with suppress(psutil.Error):
            times = process.cpu_times()
            return float(times.user + times.system)
    return 0.0


def _listener(path: str) -> socket.socket:
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(path)
    listener.listen(BACKLOG)
    return listener
