"""`Process`, which the user holds, and `ProcessHandle`, which holds its state for the launcher."""

import math
import os
import signal
import sys
import time
import weakref
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from typing import Any, NoReturn

import psutil

from ds101.errors import LaunchError, Mistake, NodeError, Timeout
from ds101.output.capture import current_sink
from ds101.processes import output
from ds101.processes.descendants import STOPPED_STATES, Descendants
from ds101.processes.interrupts import OneShotEvent, uninterrupted

POLL_INTERVAL = 0.1  # seconds between checks for output while waiting for a process to exit
STOP_POLL_INTERVAL = 0.0002  # seconds between checks of whether a process has stopped
STOP_TIMEOUT = 10.0  # seconds for a process to stop; it normally takes microseconds
KILLED = -9  # the exit code of a killed process, which is the negated number of SIGKILL, even on Windows


def exit_code_of(reported: int, platform: str = sys.platform) -> int:
    """Return the exit code to show to users. Windows has no signals, and reports a kill with the number of SIGTERM."""
    return KILLED if platform == "win32" and abs(reported) == signal.SIGTERM else reported


class ProcessHandle:
    """The launcher's record of a process. It never refers to the `Process`, which must remain collectable."""

    def __init__(self, name: str, on_exit: Callable[[int], None] | None) -> None:
        self.name, self.on_exit = name, on_exit
        self.sink = current_sink.get()
        self.started: Future[int] = Future()
        self.ended = OneShotEvent()
        self.start_requested = False  # Once this is True, `ended` is certain to be set eventually.
        self.pid = 0
        self.kill_requested = False
        self.owner = os.getpid()
        self.exit_code: int | None = None
        self.error: NodeError | None = None
        self.descendants: Descendants | None = None  # set once the process has called `own_descendants`

    @property
    def alive(self) -> bool:
        return self.pid != 0 and not self.ended.is_set()

    def kill(self) -> None:
        """Send SIGKILL without waiting or taking a lock, because the garbage collector calls this on any thread.

        A process that is still starting is killed as soon as it has started. In a forked program, nothing is killed.
        """
        self.kill_requested = True
        if self.alive and self.owner == os.getpid():
            with suppress(psutil.NoSuchProcess):
                psutil.Process(self.pid).kill()


class Process:
    """A process started by `spawn`.

    The process is killed when this object is garbage collected, when its `with` block ends, or when the program exits.
    If it has called `own_descendants`, the programs that it starts are paused, resumed and killed together with it.

    Args:
        name: The name that appears in `ps` and in front of the process's output.
        on_exit: Called with the exit code, on a background thread, when the process exits.
    """

    def __init__(self, name: str, on_exit: Callable[[int], None] | None = None) -> None:
        self.name = name
        self.paused = False
        self._handle = ProcessHandle(name, on_exit)
        self._finalizer = weakref.finalize(self, ProcessHandle.kill, self._handle)

    @property
    def pid(self) -> int:
        """The process ID, or 0 until the process has started."""
        return self._handle.pid

    @property
    def exit_code(self) -> int | None:
        """The exit code: 0 on success, 1 after an exception, -N if killed by signal N, or None while running."""
        return self._handle.exit_code

    @property
    def error(self) -> NodeError | None:
        """The error that describes the exception raised by the process's function, or None."""
        return self._handle.error

    @property
    def alive(self) -> bool:
        """True if the process is running or paused."""
        return self._handle.alive

    def kill(self, *, wait: bool = True) -> None:
        """Kill the process with SIGKILL. Do nothing if it has already exited.

        A process whose startup was interrupted is killed as soon as it has started.

        Args:
            wait: If True, return only after the process has exited.
        """
        with uninterrupted:
            if wait:
                self._kill_descendants()
            self._handle.kill()
            self._finalizer.detach()  # Python would ignore an interrupt that arrived while it ran.
        if wait and self._handle.start_requested and self._handle.owner == os.getpid():
            self._handle.ended.wait()
        self.paused = False

    def _kill_descendants(self) -> None:
        """Stop all descendants before killing any, so that none can notice another's death and shut down cleanly."""
        handle = self._handle
        if handle.descendants and handle.alive and not handle.kill_requested and handle.owner == os.getpid():
            with suppress(LaunchError):
                self.pause()
            handle.kill_requested = True
            handle.descendants.kill()

    def pause(self) -> None:
        """Stop the process with SIGSTOP, and wait until it has stopped. A second call has no further effect.

        Raises:
            LaunchError: The process has ended, or the system did not stop it in time. In the second case, the process
                keeps running.
        """
        self._signal("pause", self._suspend_once)
        self.paused = True
        deadline = time.perf_counter() + STOP_TIMEOUT
        with suppress(psutil.NoSuchProcess):  # the signal takes a moment to act on a process that is running
            process = psutil.Process(self.pid)
            while process.status() not in STOPPED_STATES:
                if time.perf_counter() > deadline:
                    self._abandon_pause()
                time.sleep(STOP_POLL_INTERVAL)
        if self._handle.descendants and not self._handle.descendants.pause(deadline):
            self._abandon_pause()

    def _suspend_once(self, process: psutil.Process) -> None:
        # Windows counts suspensions, so a second one would need a second `resume`.
        is_suspended = self.paused and process.status() in STOPPED_STATES
        if not is_suspended:
            process.suspend()

    def _abandon_pause(self) -> NoReturn:
        self.resume()  # Otherwise, the process could stop later without the caller knowing.
        raise LaunchError(
            f"The system did not pause {self.name} within {STOP_TIMEOUT:g} s, so it is still running. "
            "Close other programs, and try again."
        )

    def resume(self) -> None:
        """Resume a paused process with SIGCONT.

        Raises:
            LaunchError: The process has exited.
        """
        if self._handle.descendants:
            self._handle.descendants.resume()
        self._signal("resume", psutil.Process.resume)
        self.paused = False

    def wait(self, timeout: float | None = None) -> int:
        """Wait for the process to exit, and print its output in the meantime.

        Args:
            timeout: The maximum time to wait, in seconds. By default, there is no limit.

        Returns:
            The exit code.

        Raises:
            Timeout: The process is still running after `timeout` seconds.
            NodeError: The process's function raised an exception.
        """
        deadline = math.inf if timeout is None else time.perf_counter() + timeout
        while not self._handle.ended.wait(max(0.0, min(POLL_INTERVAL, deadline - time.perf_counter()))):
            output.flush()
            if time.perf_counter() >= deadline:
                break
        output.flush()
        if not self._handle.ended.is_set():
            raise Timeout(f"{self.name} is still running after {timeout:g} s. Wait longer, or kill() it.")
        self._raise_error()
        assert self.exit_code is not None
        return self.exit_code

    def __enter__(self) -> Process:
        return self

    def __exit__(self, kind: object, error: object, trace: object) -> None:
        self.kill()
        output.flush()
        if kind is None:
            self._raise_error()

    def __repr__(self) -> str:
        if self.paused:
            state = "paused"
        elif self.alive:
            state = "running"
        else:
            state = f"ended with {self.exit_code}"
        return f"<process {self.name}, pid {self.pid}, {state}>"

    def __reduce__(self) -> Any:
        raise Mistake(f"The process {self.name} can't be sent to another process. Send only the data that is needed.")

    def _signal(self, action: str, send: Callable[[psutil.Process], None]) -> None:
        with suppress(psutil.NoSuchProcess):
            if self.alive:
                return send(psutil.Process(self.pid))
        raise LaunchError(f"{self.name} has exited, so it can't be {action}d. Start it again with spawn().")

    def _raise_error(self) -> None:
        error, self._handle.error = self._handle.error, None
        if error is not None:
            raise error
