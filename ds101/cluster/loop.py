"""The background thread on which all clusters in a program perform their I/O.

A cell cannot use the notebook's event loop, so clusters have their own. Their methods are called on the user's thread
and wait for the loop thread. Calling one on the loop thread itself would deadlock, so it raises an error.
"""

import asyncio
import os
import threading
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from typing import Any

from ds101.errors import Mistake
from ds101.processes import output
from ds101.processes.event_loop import new_event_loop
from ds101.processes.interrupts import done_event, uninterrupted

CALLED_ON_LOOP_THREAD = "A cluster's methods cannot be called from its background thread. Call them from the cell."
CALLED_IN_FORK = "This cluster belongs to the parent process and cannot be used after a fork. Create a new one here."
POLL_INTERVAL = 0.05  # seconds between checks for process output during a long wait


class LoopThread:
    """An event loop on a daemon thread."""

    _current: LoopThread | None = None
    _creation_lock = threading.Lock()

    @classmethod
    def current(cls) -> LoopThread:
        """Return this process's loop thread, starting one if necessary. A forked process needs its own."""
        with uninterrupted, cls._creation_lock:
            if cls._current is None or not cls._current.is_in_this_process:
                cls._current = LoopThread()
            return cls._current

    def __init__(self) -> None:
        self._owner = os.getpid()
        self.loop = new_event_loop()
        self._thread = threading.Thread(target=self.loop.run_forever, name="ds101 worlds", daemon=True)
        self._thread.start()

    def run[Result](self, coroutine: Coroutine[Any, Any, Result]) -> Result:
        """Run a coroutine on the loop and return its result. An interrupt ends the wait but not the coroutine."""
        with uninterrupted:
            self.check_thread(coroutine)
            return _result_of(asyncio.run_coroutine_threadsafe(coroutine, self.loop))

    def do(self, function: Callable[[], object]) -> None:
        """Call a function on the loop, and wait for it to return."""

        async def call() -> None:
            function()

        self.run(call())

    def begin(self, coroutine: Coroutine[Any, Any, None]) -> None:
        """Start a coroutine on the loop without waiting for it."""
        asyncio.run_coroutine_threadsafe(coroutine, self.loop)

    def post(self, function: Callable[..., object], *arguments: Any) -> None:
        """Schedule a function call on the loop."""
        with uninterrupted:  # An interrupt could otherwise leave the call queued without waking the loop.
            self.loop.call_soon_threadsafe(function, *arguments)

    @property
    def is_in_this_process(self) -> bool:
        """True if the thread runs in this process, which is not the case after a fork."""
        return self._owner == os.getpid()

    def check_thread(self, coroutine: Coroutine[Any, Any, Any] | None = None) -> None:
        """Raise `Mistake` if waiting for the loop would hang, as it would on the loop thread or after a fork."""
        on_loop_thread = threading.current_thread() is self._thread
        if on_loop_thread or not self.is_in_this_process:
            if coroutine is not None:
                coroutine.close()
            raise Mistake(CALLED_ON_LOOP_THREAD if on_loop_thread else CALLED_IN_FORK)


def _result_of[Result](future: Future[Result]) -> Result:
    """Wait for a future's result, and print the output of processes in the meantime."""
    done = done_event(future)
    while not done.wait(POLL_INTERVAL):
        output.flush()
    output.flush()
    return future.result()
