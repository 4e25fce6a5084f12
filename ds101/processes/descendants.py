"""Finds, stops and kills the descendants of a process that has called `own_descendants`.

Following parent links is not enough, because a wrapper script may exit before its program does. On Windows, a job
object lists the descendants. Elsewhere, they are the members of the owner's process group. A program such as `timeout`
or `setsid` leaves that group, but it is recognized by an environment variable that it has inherited.

Signals are sent through psutil, which first checks that the process ID has not been reused.
"""

import os
import sys
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from pathlib import Path

import psutil

POLL_INTERVAL = 0.0005  # seconds between checks of whether a signal has taken effect
KILL_TIMEOUT = 10.0  # seconds; only a process that is stuck in a device driver takes this long to die
EXEC_TIMEOUT = 0.5  # seconds to wait for the environment of a process that is loading a new program
STOPPED_STATES = {psutil.STATUS_STOPPED, psutil.STATUS_TRACING_STOP, psutil.STATUS_ZOMBIE, psutil.STATUS_DEAD}


class Descendants:
    """The descendants of one process, which is called their owner.

    Args:
        owner: The owner's process ID.
        marker: The name of the environment variable that the descendants inherit.

    Raises:
        psutil.Error: The owner has exited.
        OSError: Windows cannot put the owner into a job object.
    """

    def __init__(self, owner: int, marker: str) -> None:
        self._owner, self._marker = psutil.Process(owner), marker
        self._paused: list[psutil.Process] = []
        self._list_pids: Callable[[], Iterable[int]] | None = None
        if sys.platform == "win32":
            from ds101.processes.job_object import JobObject

            self._list_pids = JobObject(owner).pids

    def pause(self, deadline: float) -> bool:
        """Stop all descendants, and return whether they stopped before `deadline`. The owner must be stopped already.

        Parents stop before their children. A parent that is in `vfork` cannot stop until its child has run, and a
        shell with job control would take a stopped child for a finished command.
        """
        while running := [process for process in self._find() if process not in (self._owner, *self._paused)]:
            for process in _parents_first(running):
                self._paused.append(process)
                _send(psutil.Process.suspend, process)
                if not _wait_until(partial(_has_stopped, process), deadline):
                    return False
            if time.perf_counter() > deadline:
                return False
        return True

    def resume(self) -> None:
        """Continue the descendants that `pause` has stopped."""
        while self._paused:
            _send(psutil.Process.resume, self._paused[-1])
            self._paused.pop()

    def kill(self) -> None:
        """Kill the owner and all descendants, and wait until they have exited."""
        deadline = _after(KILL_TIMEOUT)
        while time.perf_counter() < deadline:  # A process may start another one just before it is killed.
            found = {*self._find(), *self._paused}
            # The owner's exit makes the supervisor reap the descendants, so they must have exited by then.
            killed = _kill_and_wait(found - {self._owner}, deadline)
            killed += _kill_and_wait(found & {self._owner}, deadline)
            if not killed:
                return

    def _find(self) -> list[psutil.Process]:
        """Return the owner and its descendants, including those that have exited and not been reaped."""
        found = []
        for pid in (self._list_pids or self._search)():
            with suppress(psutil.Error):
                found.append(psutil.Process(pid))
        return found

    def _search(self) -> list[int]:
        """Return the IDs of the marked processes, and of the processes in a group that they or the owner lead."""
        group_of: dict[int, int] = {}
        if sys.platform != "win32":
            for pid in psutil.pids():
                with suppress(OSError):
                    # Session 0 holds the system's threads, and a descendant is never in this process's group.
                    if pid and os.getsid(pid) and (group := os.getpgid(pid)) != os.getpgrp():
                        group_of[pid] = group
        owner = self._owner.pid
        is_reused = owner in group_of and not self._owner.is_running() and psutil.pid_exists(owner)
        ours = set() if is_reused else {owner}
        ours |= {pid for pid, group in group_of.items() if group not in ours and _is_marked(pid, self._marker)}
        return [pid for pid, group in group_of.items() if pid in ours or group in ours]


def _kill_and_wait(processes: Iterable[psutil.Process], deadline: float) -> int:
    """Kill the processes that have not exited, wait until they have, and return their number."""
    killed = [process for process in processes if not _has_exited(process) and _send(psutil.Process.kill, process)]
    for process in killed:
        _wait_until(partial(_has_exited, process), deadline)
    return len(killed)


def _is_marked(pid: int, marker: str) -> bool:
    """Return whether a process was started with the environment variable `marker`."""
    with suppress(OSError, psutil.Error):
        if not psutil.LINUX:
            return marker in psutil.Process(pid).environ()
        file = Path(f"/proc/{pid}/environ")  # This is several times as fast as psutil, which parses the file.
        if not (environment := file.read_bytes()):  # It is also empty for a moment during `exec`.
            process = psutil.Process(pid)
            _wait_until(lambda: process.status() in STOPPED_STATES or process.cmdline(), _after(EXEC_TIMEOUT))
            environment = file.read_bytes()
        return f"{marker}=".encode() in environment
    return False


def _parents_first(processes: list[psutil.Process]) -> list[psutil.Process]:
    parent_of = {}
    for process in processes:
        with suppress(psutil.Error):
            parent_of[process.pid] = process.ppid()

    def depth(process: psutil.Process) -> int:
        ancestors, pid = set(), process.pid
        while pid in parent_of and pid not in ancestors:  # On Windows, reused IDs can form a cycle.
            ancestors.add(pid)
            pid = parent_of[pid]
        return len(ancestors)

    return sorted(processes, key=depth)


def _send(send: Callable[[psutil.Process], None], process: psutil.Process) -> bool:
    """Send a signal, and return whether the process exists and accepts signals from this user."""
    with suppress(psutil.Error):
        send(process)
        return True
    return False


def _has_stopped(process: psutil.Process) -> bool:
    """Return whether all threads have stopped. On Linux, the status of a process is only that of its main thread."""
    try:
        threads = [psutil.Process(thread.id) for thread in process.threads()] if sys.platform == "linux" else [process]
        return all(thread.status() in STOPPED_STATES for thread in threads)
    except psutil.Error:  # One thread may have exited, or the whole process.
        return _has_exited(process)


def _has_exited(process: psutil.Process) -> bool:
    """Return whether all threads have exited. On Linux, a zombie's other threads may still be writing to a file."""
    try:
        if not process.is_running():
            return True
        return process.status() == psutil.STATUS_ZOMBIE and (sys.platform != "linux" or process.num_threads() <= 1)
    except psutil.NoSuchProcess:
        return True
    except psutil.AccessDenied:
        return False


def _after(seconds: float) -> float:
    return time.perf_counter() + seconds


def _wait_until(condition: Callable[[], object], deadline: float) -> bool:
    while not condition():
        if time.perf_counter() > deadline:
            return False
        time.sleep(POLL_INTERVAL)
    return True
