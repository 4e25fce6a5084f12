"""The kernel's queue of searches with more seeds. The extension names each search, and cancels it after an edit.

A thread runs the searches one at a time, and publishes their state as messages of a type of its own. Other frontends
ignore these, and they arrive even while a cell is running.
"""

import os
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from threading import RLock, Thread
from typing import Any, Literal

from ds101.checking.seed_search import SeedSearch
from ds101.introspection.needed_files import files_of_session
from ds101.labs.passed_tasks import PassedTask, is_seeded
from ds101.labs.saved_files import stamps_of

State = Literal["offered", "waiting", "running", "finished", "failed", "canceled"]


class Searches:
    """The searches of one kernel, by the extension's key for a task and its code.

    Args:
        publish: Sends the state of a search to the extension. Any thread may call it.
    """

    def __init__(self, publish: Callable[[dict[str, Any]], None]) -> None:
        self._publish = publish
        self._lock = RLock()
        self._searches: dict[str, SeedSearch] = {}
        self._states: dict[str, State] = {}
        self._waiting: deque[str] = deque()
        self._running: SeedSearch | None = None
        self._has_thread = False
        self._is_paused = False

    def add(self, key: str, task: PassedTask, mode: str) -> None:
        """Take a task that has passed. Another pass of the same code leaves its search as it is.

        Args:
            key: The extension's key.
            task: The task.
            mode: The extension's setting, which is "default", "automatic" or "button".
        """
        is_automatic = "JUPYTERHUB_USER" not in os.environ if mode == "default" else mode == "automatic"
        with self._lock:
            search = self._searches.get(key)
            if search is None or search.is_canceled:
                self._searches[key] = SeedSearch(task, _watching_files())
                self._states[key] = "offered"
            elif search.failing_seed is not None:
                search.withdraw_failure()
                self._states[key] = "offered"
            self._searches[key].task = task
            if is_automatic and self._states[key] == "offered":
                self.start(key)
            else:
                self._enter(key, self._states[key])

    def start(self, *keys: str) -> None:
        """Put searches that were offered into the queue."""
        with self._lock:
            for key in keys:
                if self._states.get(key) == "offered":
                    self._waiting.append(key)
                    self._enter(key, "waiting")
            if self._waiting and not self._has_thread:
                self._has_thread = True
                Thread(target=self._run_all, name="ds101 seed searches", daemon=True).start()

    def cancel(self, *keys: str) -> None:
        """End these searches, and forget them."""
        with self._lock:
            for key in self._searches.keys() & keys:
                self._searches.pop(key).cancel()
                del self._states[key]

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Leave the machine to a check for which the student is waiting."""
        self._set_paused(True)
        try:
            yield
        finally:
            self._set_paused(False)

    def _set_paused(self, is_paused: bool) -> None:
        with self._lock:
            self._is_paused = is_paused
            if self._running is not None:
                self._running.set_paused(is_paused)

    def _run_all(self) -> None:
        while claim := self._claim():
            self._run(*claim)

    def _claim(self) -> tuple[str, SeedSearch] | None:
        with self._lock:
            while self._waiting:
                key = self._waiting.popleft()
                if self._states.get(key) == "waiting":
                    self._running = self._searches[key]
                    self._running.set_paused(self._is_paused)
                    return key, self._running
            self._running = None
            self._has_thread = False
            return None

    def _run(self, key: str, search: SeedSearch) -> None:
        def report(state: State) -> None:
            with self._lock:
                if self._searches.get(key) is search:
                    self._enter(key, state)

        search.run(lambda: report("running"))
        if search.is_canceled:
            report("canceled")
        else:
            report("finished" if search.failing_seed is None else "failed")

    def _enter(self, key: str, state: State) -> None:
        self._states[key] = state
        search = self._searches[key]
        lab = search.task.lab
        seeded = {lab.task_number(lab.last_part_of(prop)) for prop in lab.properties if is_seeded(prop)}
        self._publish(
            {
                "key": key,
                "state": state,
                "text": search.progress if state == "running" else search.summary,
                "seed": search.failing_seed,
                "tasks": search.numbers,
                "seededTasks": sorted(seeded),
                "completesLab": search.task.completes_lab,
                "hasGaps": search.has_gaps,
            }
        )


def _watching_files() -> Callable[[], bool]:
    """Return a function that says whether the student's own modules are still unchanged."""
    files = [Path(name).absolute() for name in files_of_session() if name.endswith(".py")]
    stamps = stamps_of(files)
    return lambda: stamps_of(files) == stamps
