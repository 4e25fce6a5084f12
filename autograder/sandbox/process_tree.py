"""A program's processes as seen from outside the sandbox: listing them, measuring their use, and killing them."""

import os
import re
import select
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Protocol

import psutil

from ds101.processes.pidfd import kill_pidfd, open_pidfd

PAGE = os.sysconf("SC_PAGE_SIZE") if hasattr(os, "sysconf") else 4096


@dataclass(frozen=True)
class ResourceUse:
    """The current resource use of a process tree. As in the kernel, `tasks` counts both processes and threads."""

    memory: int = 0
    tasks: int = 0


class ProcessTree(Protocol):
    """A program and all of its descendants."""

    def folders(self) -> list[str]:
        """Return the /proc folder of each process."""

    def kill(self) -> None:
        """Send SIGKILL to every process."""

    def await_end(self, timeout: float) -> None:
        """Wait up to `timeout` seconds for all processes to exit."""


class PidNamespace:
    """The processes in a PID namespace. Killing its init process kills them all, and the init process exits last."""

    def __init__(self, first: int) -> None:
        self.first = first
        self.handle: int | None = None  # A pidfd stays valid even if the PID is reused.
        with suppress(OSError):
            self.handle = open_pidfd(first)

    def folders(self) -> list[str]:
        return list_namespace(self.first)

    def kill(self) -> None:
        if self.handle is not None:
            with suppress(OSError):
                kill_pidfd(self.handle)

    def await_end(self, timeout: float) -> None:
        if self.handle is not None:
            select.select([self.handle], [], [], timeout)
            os.close(self.handle)
            self.handle = None


def list_namespace(first: int) -> list[str]:
    """Return the /proc folder of every process in the namespace whose init process has the PID `first`.

    The namespace's own /proc lists them all, including orphans. If it is not accessible, the descendants of the init
    process are used instead. They also include orphans, because the init process adopts them.
    """
    proc = os.path.join("/proc", str(first), "root", "proc")
    try:
        return [f"{proc}/{name}" for name in os.listdir(proc) if name.isdigit()]
    except OSError:
        with suppress(psutil.Error):
            process = psutil.Process(first)
            return [f"/proc/{member.pid}" for member in (process, *process.children(recursive=True))]
        return []


def measure_use(folders: list[str], limit: int) -> ResourceUse:
    """Measure a tree's resource use. Shared pages are apportioned, which is slow, only if the RSS exceeds `limit`."""
    estimates = [use for folder in folders if (use := _estimate_use(folder))]
    memory = sum(estimate.memory for estimate in estimates)
    if memory > limit:
        memory = sum(_proportional_memory(folder) for folder in folders)
    return ResourceUse(memory, sum(estimate.tasks for estimate in estimates))


def _estimate_use(folder: str) -> ResourceUse | None:
    with suppress(OSError, IndexError, ValueError):
        fd = os.open(f"{folder}/stat", os.O_RDONLY)  # This runs on every poll, and a file object costs a third more.
        try:
            fields = os.read(fd, PAGE).rpartition(b")")[2].split()
        finally:
            os.close(fd)
        return ResourceUse(int(fields[21]) * PAGE, int(fields[17]))
    return None  # The process has just exited.


def _proportional_memory(folder: str) -> int:
    """Return a process's proportional set size, which divides each shared page among the processes that share it."""
    with suppress(OSError), open(f"{folder}/smaps_rollup", "rb") as file:
        if match := re.search(rb"^Pss:\s+(\d+) kB", file.read(), re.MULTILINE):
            return int(match[1]) * 1024
    estimate = _estimate_use(folder)
    return estimate.memory if estimate else 0


def measure_disk(folder: str, limit: int) -> int:
    """Return a folder's disk usage in bytes, with at least 4 KiB per file. Stop counting once it exceeds `limit`."""
    total = 0
    for size in _sizes(folder):
        total += size
        if total > limit:
            break
    return total


def _sizes(folder: str) -> Iterator[int]:
    with suppress(OSError), os.scandir(folder) as entries:
        for entry in entries:
            with suppress(OSError):
                yield max(entry.stat(follow_symlinks=False).st_blocks * 512, 4096)
                if entry.is_dir(follow_symlinks=False):
                    yield from _sizes(entry.path)
