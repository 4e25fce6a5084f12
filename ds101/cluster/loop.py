"""The background thread on which all clusters in a program perform their I/O.

A cell cannot use the notebook's event loop, so clusters have their own. Their methods are called on the user's thread
and wait for the loop thread. Calling one on the loop thread itself would deadlock, so it raises an error.
"""

import asyncio
import math
import os
import sys
import threading
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from typing import Any

from ds101.errors import LaunchError, Mistake
from ds101.processes import output
from ds101.processes.event_loop import new_event_loop
from ds101.processes.interrupts import done_event, uninterrupted

CALLED_ON_LOOP_THREAD = "A cluster's methods cannot be called from its background thread. Call them from the cell."
CALLED_IN_FORK = "This cluster belongs to the parent process and cannot be used after a fork. Create a new one here."
POLL_INTERVAL = 0.05  # seconds between checks for process output during a long wait
MAX_SOCKETS = 512 if sys.platform == "win32" else math.inf  # FD_SETSIZE in CPython's Modules/selectmodule.c
SOCKETS_PER_NODE = 3  # the control connection, and one in each direction for the clients
SOCKETS_PER_CLUSTER = 2  # the ports for control connections and for replies


class LoopThread:
    """An event loop on a daemon thread."""

    _current: LoopThread | None = None
    _creation_lock = threading.Lock()

    @classmethod
    def current(cls) -> LoopThread:
        """Return this process's loop thread, starting one if necessary. A forked process needs its own."""
        with uninterrupted, cls._creation_lock:
            if cls._current is None or not cls._current.is_in_this_process or cls._current._failure:
                cls._current = LoopThread()
            return cls._current

    def __init__(self) -> None:
        self._owner = os.getpid()
        self.loop = new_event_loop()
        self._failure: BaseException | None = None
        self._sockets: dict[str, int] = {}  # the number of sockets that the loop watches for each open cluster
        self._thread = threading.Thread(target=self._run_loop, name="ds101 worlds", daemon=True)
        self._thread.start()

    def _run_loop(self) -> None:
        try:
            self.loop.run_forever()
        except BaseException as error:  # `check_alive` reports it to every thread that waits.
            self._failure = error

    def reserve_sockets(self, cluster: str, nodes: int) -> None:
        """Reserve the sockets of a new cluster, or raise `LaunchError` if the loop could not watch that many."""
        others = sum(self._sockets.values())
        available = MAX_SOCKETS - others - SOCKETS_PER_CLUSTER - 1  # The loop also watches its own wakeup socket.
        if SOCKETS_PER_NODE * nodes > available:
            maximum = max(0, available // SOCKETS_PER_NODE)
            advice = "Close another cluster" if others else "Use fewer nodes"
            raise LaunchError(
                f"This cluster can have at most {maximum} nodes, not {nodes}, because on Windows all open clusters "
                f"share a limit of {MAX_SOCKETS} sockets. {advice}, or use a Simulation."
            )
        self._sockets[cluster] = SOCKETS_PER_NODE * nodes + SOCKETS_PER_CLUSTER

    def release_sockets(self, cluster: str) -> None:
        self._sockets.pop(cluster, None)

    def run[Result](self, coroutine: Coroutine[Any, Any, Result]) -> Result:
        """Run a coroutine on the loop and return its result. An interrupt ends the wait but not the coroutine."""
        with uninterrupted:
            self.check_thread(coroutine)
            return self._result_of(asyncio.run_coroutine_threadsafe(coroutine, self.loop))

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

    def check_alive(self) -> None:
        """Raise `LaunchError` if an exception has ended the loop, so that no wait for it could ever finish."""
        if self._failure:
            raise LaunchError(
                f"The cluster's background thread failed with {self._failure!r}. Close the cluster and start a new one."
            ) from self._failure

    def _result_of[Result](self, future: Future[Result]) -> Result:
        """Wait for a future's result, and print the output of processes in the meantime."""
        done = done_event(future)
        while not done.wait(POLL_INTERVAL):
            output.flush()
            self.check_alive()
        output.flush()
        return future.result()
