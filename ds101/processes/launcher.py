"""`spawn`, and the caller's side of the connection to the supervisor."""

import atexit
import itertools
import os
import pickle
import socket
import subprocess
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

import psutil

from ds101.errors import LaunchError
from ds101.introspection.code_transfer import pickle_call
from ds101.model.crashes import node_error
from ds101.output.capture import current_sink
from ds101.output.console import shell_command
from ds101.processes import output
from ds101.processes.authentication import accept_authenticated, new_key
from ds101.processes.descendants import Descendants
from ds101.processes.interrupts import InterruptSafeLock, OneShotEvent, done_event, uninterrupted
from ds101.processes.log_levels import lowered_levels
from ds101.processes.process import KILLED, Process, ProcessHandle, exit_code_of
from ds101.processes.timer_resolution import request_fine_timers

STARTUP_TIMEOUT = 30.0  # seconds; a cold start normally takes less than one
ROOT = Path(__file__).parents[2]  # `python -m ds101...` works from here, whatever the caller's working directory is.
MAX_PROCESSES = 200  # running at the same time, per program
CATCH_UP_TIMEOUT = 1.0  # seconds to wait for pending output at the end of a cell
NO_WINDOW = getattr(subprocess, "CREATE_NO_WINDOW", 0)  # On Windows, a separate console keeps Ctrl-C away.
SUPERVISOR_DIED = "The supervisor process died, which killed all the processes that it had started. Start them again."


def spawn(function: Callable[..., Any], *arguments: Any, name: str | None = None) -> Process:
    """Run `function(*arguments)` in a new operating system process.

    Anything that the process prints appears under the running cell, prefixed with the process's name.

    Args:
        function: The function to run. It may be defined in a notebook cell.
        *arguments: The positional arguments for the function.
        name: The name to show in the output and in `ps`. The default is the function's name.

    Returns:
        The running process.

    Raises:
        Mistake: The function or an argument uses something that cannot be pickled.
        LaunchError: The process could not be started.
    """
    from ds101.host import IN_BROWSER, unavailable_in_browser  # Most grading sandboxes never need it.

    if IN_BROWSER:
        raise unavailable_in_browser("spawn", "real processes")
    process = Process(name or function.__name__)
    start_all([(process, process.name, pickle_call(function, *arguments), None)])
    return process


def start_all(specs: list[tuple[Process, str, bytes, str | None]]) -> None:
    """Start several processes at once.

    Args:
        specs: For each process, the `Process`, its title in `ps`, the payload from `pickle_call`, and the name of its
            disk or None.
    """
    output.flush_after_each_cell(catch_up)
    launcher = Launcher.current()
    log_levels = lowered_levels() if current_sink.get() else {}
    with uninterrupted:
        try:
            for process, title, payload, disk in specs:
                launcher.spawn(process._handle, title, pickle.dumps((payload, log_levels)), disk)
            for process, *_ in specs:
                _await_start(process._handle)
        except BaseException:
            for process, *_ in specs:
                process.kill(wait=False)
            raise


def _await_start(handle: ProcessHandle) -> None:
    done_event(handle.started).wait(STARTUP_TIMEOUT)
    handle.started.result(0)


def _track_descendants(handle: ProcessHandle, marker: str, port: str) -> None:
    """Take note that a process has called `own_descendants`, and let that call return."""
    problem = ""
    try:
        handle.descendants = Descendants(handle.pid, marker)
    except psutil.NoSuchProcess:
        return
    except (OSError, psutil.Error) as error:
        problem = str(error)
    with suppress(OSError), socket.create_connection(("127.0.0.1", int(port)), STARTUP_TIMEOUT) as link:
        link.sendall(problem.encode())


def catch_up() -> None:
    """Wait until everything that the processes have printed so far has arrived.

    Output passes through the supervisor, so a reply on a socket can overtake text that was printed before it.
    """
    launcher = Launcher._current
    if launcher is not None and launcher.is_usable() and launcher.handles:
        launcher.catch_up()


def preload(module: str) -> None:
    """Import a module in the supervisor, so that processes that need it start quickly."""
    from ds101.host import IN_BROWSER

    if not IN_BROWSER:
        Launcher.current().command("preload", module)


def release_disks(prefix: str) -> None:
    """Delete the disks whose names start with `prefix`."""
    launcher = Launcher._current
    if launcher is not None and launcher.is_usable():  # Otherwise, the disks went away with their supervisor.
        launcher.command("release_disks", prefix)


class Launcher:
    """This program's connection to its supervisor."""

    _current: Launcher | None = None
    _creation_lock = threading.Lock()

    @classmethod
    def current(cls) -> Launcher:
        """Return this program's launcher, starting a new supervisor if none is running."""
        with uninterrupted, cls._creation_lock:
            if cls._current is None or not cls._current.is_usable():
                cls._current = Launcher()
            return cls._current

    def __init__(self) -> None:
        self.owner = os.getpid()  # A fork of this program needs its own supervisor.
        self.handles: dict[int, ProcessHandle] = {}
        self.keys = itertools.count(1)
        self.lock = InterruptSafeLock()  # A partly written command would corrupt all later ones.
        self.broken = False  # True once the supervisor has exited
        self.cleaned_up = OneShotEvent()  # set when the cleanup after that exit is complete
        self.parts: dict[int, bytes] = {}  # incomplete long lines, by process
        self.catch_up_waiters: dict[int, OneShotEvent] = {}
        request_fine_timers()
        self.connection = self._start()
        threading.Thread(target=self._listen, name="ds101 supervisor", daemon=True).start()
        atexit.register(self.close)

    def is_usable(self) -> bool:
        return self.owner == os.getpid() and not self.broken

    def _start(self) -> Connection:
        key = new_key()
        with socket.create_server(("127.0.0.1", 0)) as server:
            command = [
                sys.executable,
                "-m",
                "ds101.processes.supervisor_main",
                str(server.getsockname()[1]),
                str(os.getpid()),
            ]
            folder = ROOT if ROOT.is_dir() else None  # The library may be in a zip file on PYTHONPATH.
            self.supervisor = subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                start_new_session=True, cwd=folder, creationflags=NO_WINDOW,
            )  # fmt: skip
            try:
                return self._authenticate(server, key)
            except BaseException:  # This includes KeyboardInterrupt.
                self.supervisor.kill()
                self.supervisor.wait()
                raise

    def _authenticate(self, server: socket.socket, key: bytes) -> Connection:
        assert self.supervisor.stdin
        self.supervisor.stdin.write(key.hex().encode() + b"\n")
        self.supervisor.stdin.close()
        if connection := accept_authenticated(server, key, self._is_starting, STARTUP_TIMEOUT):
            return connection
        raise LaunchError(
            "The supervisor process did not start. "
            f"To see why, run: {shell_command([sys.executable])} "
            f"-m ds101.processes.supervisor_main 0 0 < {os.devnull}"
        )

    def _is_starting(self) -> bool:
        uninterrupted.acquire_interruptibly(threading.Lock(), 0)  # Startup can be slow, so let an interrupt through.
        return self.supervisor.poll() is None

    def spawn(self, handle: ProcessHandle, title: str, payload: bytes, disk: str | None) -> None:
        """Ask the supervisor to start a process.

        Raises:
            LaunchError: Too many processes are running, or the supervisor has died.
        """
        with self.lock:
            if self.broken:
                raise LaunchError(SUPERVISOR_DIED)
            if len(self.handles) >= MAX_PROCESSES:
                raise LaunchError(
                    f"The limit of {MAX_PROCESSES} running processes has been reached. "
                    "Close a cluster, or use fewer nodes."
                )
            key = next(self.keys)
            self.handles[key] = handle
            handle.start_requested = True
            # Send under the same lock, so that `kill` never waits for a process that was not requested.
            self.command("spawn", key, title, payload, disk)

    def command(self, name: str, *arguments: Any) -> None:
        with self.lock, suppress(OSError):  # If the supervisor has exited, its children are dead too.
            self.connection.send((name, *arguments))

    def catch_up(self) -> None:
        """Wait up to `CATCH_UP_TIMEOUT` for the output that the processes have printed so far."""
        key = next(self.keys)
        caught_up = self.catch_up_waiters[key] = OneShotEvent()
        self.command("catch_up", key)
        caught_up.wait(CATCH_UP_TIMEOUT)
        del self.catch_up_waiters[key]

    def close(self) -> None:
        """Disconnect from the supervisor, and wait until it has killed its children."""
        if self.owner != os.getpid():
            return
        with suppress(OSError):
            with socket.fromfd(self.connection.fileno(), socket.AF_INET, socket.SOCK_STREAM) as link:
                link.shutdown(socket.SHUT_RDWR)
        self._await_exit(5.0)
        self.cleaned_up.wait(5.0)

    def _await_exit(self, timeout: float) -> None:
        with suppress(subprocess.TimeoutExpired):
            self.supervisor.wait(timeout)

    def _listen(self) -> None:
        """Dispatch the supervisor's reports. This runs on a background thread."""
        try:
            while True:
                report, key, value = self.connection.recv()
                getattr(self, f"_on_{report}")(key, value)
        except EOFError, OSError:
            self._on_supervisor_exit()

    def _on_started(self, key: int, pid: int) -> None:
        handle = self.handles[key]
        handle.pid = pid
        if handle.kill_requested:
            handle.kill()
        handle.started.set_result(pid)

    def _on_refused(self, key: int, reason: str) -> None:
        handle = self.handles.pop(key)
        handle.ended.set()
        handle.started.set_exception(LaunchError(reason))

    def _on_caught_up(self, key: int, _: None) -> None:
        waiting = self.catch_up_waiters.get(key)
        if waiting is not None:
            waiting.set()

    def _on_output(self, key: int, data: bytes) -> None:
        handle = self.handles[key]
        kind, rest = data[:1], data[1:]
        if kind == output.PART:
            self.parts[key] = self.parts.get(key, b"") + rest
        elif kind == output.PRINTED:
            output.put(handle.name, (self.parts.pop(key, b"") + rest).decode(), handle.sink)
        elif kind == output.OWNS:
            _track_descendants(handle, *rest.decode().split())
        else:
            handle.error = node_error(replace(pickle.loads(rest), node=handle.name))

    def _on_exited(self, key: int, code: int) -> None:
        handle = self.handles.pop(key)
        self.parts.pop(key, None)
        if handle.descendants:  # The supervisor has killed them already, unless it has died or this is Windows.
            handle.descendants.kill()
        handle.exit_code = code = exit_code_of(code)
        handle.ended.set()
        if not handle.started.done():
            handle.started.set_exception(LaunchError(f"{handle.name} exited during startup (exit code {code})."))
        if handle.on_exit is not None:
            handle.on_exit(code)

    def _on_supervisor_exit(self) -> None:
        """Clean up after the supervisor has exited. On Windows, suspended processes must be killed from here."""
        with self.lock:
            self.broken = True
        for key, handle in list(self.handles.items()):
            if not handle.started.done():
                handle.started.set_exception(LaunchError(SUPERVISOR_DIED))
            handle.kill()
            self._on_exited(key, KILLED)
        self.connection.close()
        self._await_exit(5.0)
        self.cleaned_up.set()
