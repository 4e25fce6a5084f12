"""Limits on states, depth, time and memory. A search that reaches one is inconclusive instead of failing."""

import ctypes
import sys
from collections.abc import Mapping, Sized
from contextlib import AbstractContextManager, nullcontext
from copy import copy
from dataclasses import dataclass, field
from functools import cache
from math import inf
from time import monotonic
from typing import Any

import psutil

from ds101.errors import Mistake
from ds101.host import IN_BROWSER
from ds101.processes.capacity import capacity
from ds101.processes.progress import ProgressLine
from ds101.world.watchdog import MIN_HANDLER_TIMEOUT, POLL_INTERVAL, OutOfTime, handler_timeout

STATES_PER_CHECK = 256  # States between two checks of the limits.
RUNS_PER_CHECK = 32  # Handler runs between two checks, since each run can allocate a lot.
MEMORY_CHECK_INTERVAL = 0.005  # Seconds. Reading the memory usage is too slow to do at every check.
MAX_STATES_PER_MEMORY_CHECK = 400_000  # A generous estimate of the states that a search can find in the meantime.
MAX_GROWTH_PER_CHECK = 32_000_000  # Bytes that the process may allocate between two memory checks.
REPORT_SHARE = 0.05  # The part of the memory limit that is kept for building the result.
RESERVED_MEMORY = 200_000_000  # Bytes of the machine's memory that a search leaves for other programs.
BROWSER_MEMORY = 1_000_000_000  # Bytes that Python may use in a browser, which ends a tab that grows too large.


class Progress(ProgressLine):
    """A line that shows the progress of a search. Use it as a context manager, which erases the line on exit."""

    def report(self, states: int, depth: int, elapsed: float) -> None:
        """Update the line, unless it was updated very recently."""
        if self.is_due(elapsed):
            extent = f"{depth} steps deep" if depth else "checking liveness"
            self.show(f"searched {states:,} states, {extent}, {states / elapsed:,.0f} states/s", elapsed)


@dataclass
class Limits:
    """The resource limits of a search. `memory` is the number of bytes by which the process may grow."""

    states: int
    depth: int | None
    seconds: float | None
    memory: int
    progress: Progress = field(default_factory=Progress)

    def __post_init__(self) -> None:
        for name in ("states", "depth", "seconds", "memory"):
            value = getattr(self, name)
            if value is None and name in ("depth", "seconds"):
                continue
            if not isinstance(value, int | float) or not value >= 0:  # The comparison is also false for NaN.
                advice = ", or math.inf for no limit" if value is None else ""
                raise Mistake(f"{name}={value!r} is invalid. Pass a non-negative number{advice}.")
        self._process = None if IN_BROWSER else psutil.Process()
        self._began = monotonic()
        self._initial_rss = self._memory_usage()[0]
        self._checked_at = -inf
        self._checked_rss = self._initial_rss
        self._runs = 0

    @property
    def elapsed(self) -> float:
        """Seconds since the search began."""
        return monotonic() - self._began

    @property
    def expired(self) -> bool:
        """True if the time limit has expired."""
        return self.seconds is not None and self.elapsed >= self.seconds

    def handler_deadline(self) -> AbstractContextManager[None]:
        """Return a context that interrupts user code at the time limit, since the search cannot check it meanwhile."""
        if self.seconds is None:
            return nullcontext()
        return handler_timeout(
            MIN_HANDLER_TIMEOUT, again=POLL_INTERVAL, not_before=self._began + self.seconds, kind=OutOfTime
        )

    def reached(self, seen: Mapping[Any, Any], depth: int, runs: int) -> str:
        """Return the reason that the search must stop now, or an empty string if it may continue."""
        self.progress.report(len(seen), depth, self.elapsed)
        if self.expired:
            return f"the time limit of {self.seconds:g} s was reached"
        if runs >= self._runs + RUNS_PER_CHECK:
            self._runs = runs
            self._checked_at = -inf
        return self.memory_problem(seen)

    def memory_problem(self, seen: Sized = ()) -> str:
        """Return the reason that there is not enough memory to continue until the next check, or an empty string."""
        # The checks go by time, because the number of states says little about their size.
        if monotonic() < self._checked_at + MEMORY_CHECK_INTERVAL:
            return ""
        problem = self._memory_problem(seen)
        if not problem:
            self._checked_at = monotonic()
        return problem

    def share(self, states: int) -> Limits:
        """Return the limits for one of several searches: at most this many states, and half of the remaining time."""
        shared = copy(self)
        shared.states = min(self.states, states)
        if self.seconds is not None:
            shared.seconds = (self.elapsed + self.seconds) / 2
        return shared

    def _memory_usage(self) -> tuple[int, int]:
        """Return the resident and the virtual size of this process. In WebAssembly, both are the end of the heap."""
        if self._process is None:
            size = ctypes.c_size_t(ctypes.CDLL(None).sbrk(0)).value
            return size, size
        usage = self._process.memory_info()
        return usage.rss, usage.vms

    def _memory_problem(self, seen: Sized) -> str:
        resident, virtual = self._memory_usage()
        # States often grow along a run, so the next stretch of the search may need more than the last one did.
        growth = max(_next_growth(seen), 2 * (resident - self._checked_rss))
        needed = resident + growth
        if needed - self._initial_rss > self.memory * (1 - REPORT_SHARE):
            return f"the memory limit of {self.memory / 1e6:,.0f} MB was reached"
        if IN_BROWSER:
            if needed > BROWSER_MEMORY:
                return "the browser's memory is nearly full"
        elif _is_machine_full(needed, growth):
            return "the machine's memory is nearly full"
        elif virtual + growth + MAX_GROWTH_PER_CHECK > _address_space():
            return "the memory limit set by ulimit -v was nearly reached"
        # A failed check must not get here, or the next phase of the search would see no growth and continue.
        self._checked_rss = resident
        return ""


def state_limit_reason(states: int) -> str:
    """Return the reason to report when a search stops at its limit on states."""
    return f"the limit of {states:,} states was reached"


def _is_machine_full(needed: int, growth: int) -> bool:
    try:
        return bool(min(psutil.virtual_memory().available - growth, _allowed_memory() - needed) < RESERVED_MEMORY)
    except PermissionError:  # A grading sandbox hides the machine's memory, and enforces its own limit.
        return False


@cache
def _allowed_memory() -> int:
    """Return the memory available to this container. The lookup is cached, since it is slower than a handler run."""
    return capacity().memory


def _address_space() -> float:
    """Return the limit on this process's address space, in bytes."""
    if sys.platform == "win32":
        return inf
    import resource

    limit = resource.getrlimit(resource.RLIMIT_AS)[0]
    return inf if limit == resource.RLIM_INFINITY else limit


def _next_growth(seen: Sized) -> int:
    """Return the bytes that `seen` will allocate if it is about to double. CPython resizes a dict at 2/3 full."""
    size = 8
    while size * 2 // 3 <= len(seen):
        size *= 2
    resize_is_imminent = size * 2 // 3 - len(seen) < MAX_STATES_PER_MEMORY_CHECK
    return 2 * sys.getsizeof(seen) if resize_is_imminent else 0
