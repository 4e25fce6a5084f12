"""Blocking waits on the user's thread, during which it prints process output and runs scheduled calls."""

import heapq
import itertools
import threading
import time
from collections.abc import Callable
from queue import Empty, SimpleQueue
from typing import Any

from ds101.cluster.loop import POLL_INTERVAL, LoopThread
from ds101.processes import output
from ds101.processes.interrupts import done_event
from ds101.units import Seconds
from ds101.world.pending_errors import PendingErrors

Action = Callable[[], object]
FIRST_POLL_INTERVAL = 0.001  # seconds between the first two checks of a condition; the interval then doubles


class DeferredCalls(threading.local):
    """Calls that are scheduled for a later time. Each runs on the thread that scheduled it, while that thread waits."""

    def __init__(self) -> None:
        self._due: list[tuple[float, int, Action]] = []
        self._order = itertools.count()
        self.untimed = 0.0  # seconds that this thread has spent in `RealTimeWaits.run_untimed`

    def now(self) -> float:
        """Read the clock by which this thread's calls become due and its waits end."""
        return time.perf_counter() - self.untimed

    def add(self, when: float, action: Action) -> None:
        heapq.heappush(self._due, (when, next(self._order), action))

    @property
    def next(self) -> float:
        """The time at which the next call is due."""
        return self._due[0][0] if self._due else float("inf")

    def run_due(self, now: float) -> bool:
        """Run one call that is due. Return False if there is none."""
        if self.next > now:
            return False
        _, _, action = heapq.heappop(self._due)
        action()
        return True


class ImmediateCalls:
    """Calls that other threads have queued to run on the waiting thread as soon as possible."""

    def __init__(self) -> None:
        self._queue = SimpleQueue[Action]()  # Unlike `Queue`, it has no lock that an interrupt could leave held.

    def add(self, action: Action) -> None:
        self._queue.put(action)

    def run_next(self, seconds: Seconds) -> bool:
        """Wait up to `seconds` for a call, and run it. Return False if none arrived."""
        try:
            action = self._queue.get(timeout=max(0.0, seconds))
        except Empty:
            return False
        action()
        return True


class RealTimeWaits:
    """The waiting methods of an `Engine` that runs in wall-clock time."""

    def __init__(self) -> None:
        self.thread = LoopThread.current()
        self.closed = False
        self.pending_errors = PendingErrors()
        self._soon = ImmediateCalls()
        self._later = DeferredCalls()

    def soon(self, action: Action) -> None:
        self._soon.add(action)

    def later(self, seconds: Seconds, action: Action) -> None:
        self._later.add(self._later.now() + seconds, action)

    def run_untimed(self, action: Action) -> None:
        """Call an action, and postpone this thread's scheduled calls and deadlines by the time that it takes."""
        began = time.perf_counter()
        try:
            action()
        finally:
            self._later.untimed += time.perf_counter() - began

    @property
    def untimed(self) -> Seconds:
        """The total time that this thread has spent in `run_untimed`."""
        return self._later.untimed

    def settled(self, caller: Any, timeout: Seconds) -> bool:
        event = done_event(caller.reply)
        deadline = self._later.now() + timeout
        while not event.is_set() and (now := self._later.now()) < deadline:
            self.thread.check_alive()
            if not self._later.run_due(now):
                event.wait(min(deadline, self._later.next, now + POLL_INTERVAL) - now)
            output.flush()
        return event.is_set()

    def run_until(self, condition: Callable[[], object] | None, timeout: Seconds | None) -> bool:
        deadline = float("inf") if timeout is None else self._later.now() + timeout
        interval = FIRST_POLL_INTERVAL
        while condition is None or not condition():
            self.thread.check_alive()
            if self.pending_errors or self.closed:
                return False  # Stop at once, so that the caller can report the node error or the closed cluster.
            now = self._later.now()
            if now >= deadline:
                return False
            if self._later.run_due(now):
                continue
            self._soon.run_next(min(deadline, self._later.next, now + interval) - now)
            output.flush()
            interval = min(2 * interval, POLL_INTERVAL)
        return True
