"""A watchdog that polls a process tree's resource use and kills the tree when it exceeds a limit.

This is the last line of defense when there is no delegated cgroup. It polls every 50 ms, so a tree can overshoot. With
4 to 16 processes allocating as fast as possible (2 to 3 GiB/s on 2 cores), the overshoot was at most 12% of a 600 MiB
limit and 2% of a 2 GiB limit. It grows with that rate, and has reached 35% of the smaller limit on a faster machine.
The watchdog cannot see memory that belongs to no process. That includes pipe and socket buffers, which are bounded by
the limit on open files and by the kernel, and temporary files, which have their own limit.

A node's sandbox is polled only once a second, because polling a dozen of them quickly would take 5% of the time of
grading. Its code cannot start processes, and the kernel limits the address space of each process to the memory limit.
However, the sandbox can hold two or three processes, and together they can exceed the limit for up to a second.
"""

import threading
from collections.abc import Callable

from autograder.jobs import Limits
from autograder.sandbox import process_tree
from autograder.sandbox.identity import OVERHEAD_PROCESSES

POLL_INTERVAL, SLOW_POLL_INTERVAL = 0.05, 1.0  # seconds
POLLS_PER_DISK_CHECK = 10  # Measuring a folder is slower, so it is done only on every tenth poll.


class Watchdog:
    """A thread that polls until it is stopped or a limit is exceeded, and then calls `on_exceeded` with the reason."""

    def __init__(
        self,
        processes: Callable[[], list[str]],
        limits: Limits,
        on_exceeded: Callable[[str], None],
        folder: str | None,
        begin: Callable[[], None],
        interval: float = POLL_INTERVAL,
    ) -> None:
        self.processes, self.limits, self.on_exceeded, self.folder = processes, limits, on_exceeded, folder
        self.begin, self.interval = begin, interval
        self.peak = process_tree.ResourceUse()
        self.stopped = threading.Event()
        self.thread = threading.Thread(target=self._watch, name="watchdog", daemon=True)
        self.thread.start()

    def stop(self) -> None:
        self.stopped.set()

    def _watch(self) -> None:
        self.begin()
        polls = 0
        while not self.stopped.wait(self.interval):
            polls += 1
            if reason := self._memory() or (polls % POLLS_PER_DISK_CHECK == 0 and self._disk()):
                if not self.stopped.is_set():
                    self.on_exceeded(reason)
                return

    def _memory(self) -> str:
        use = process_tree.measure_use(self.processes(), self.limits.memory)
        self.peak = process_tree.ResourceUse(max(use.memory, self.peak.memory), max(use.tasks, self.peak.tasks))
        if use.memory > self.limits.memory:
            return f"used more than {format_size(self.limits.memory)} of memory"
        if use.tasks > self.limits.processes + OVERHEAD_PROCESSES:
            return f"started more than {self.limits.processes} processes and threads"
        return ""

    def _disk(self) -> str:
        if self.folder and process_tree.measure_disk(self.folder, self.limits.disk) > self.limits.disk:
            return f"wrote more than {format_size(self.limits.disk)} of files"
        return ""


def format_size(count: int) -> str:
    """Format a number of bytes for display, such as "2 GiB" or "256 MiB"."""
    for unit, name in ((1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB")):
        if count >= unit:
            return f"{count / unit:.3g} {name}"
    return f"{count} bytes"
