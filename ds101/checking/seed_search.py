"""Test a task that has passed with more seeds, in simulation, in one process of low priority.

Grading uses a seed that the student has not seen. If each seed catches a bug with probability p, the chance that k
seeds miss it and the grader's seed finds it is p(1 - p)^k. That is at most 25% for one seed, and 3.5% for ten.

A search explains nothing. It saves the seed and the run of a violation, and the next ordinary check shows the card.
"""

import base64
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import cache
from threading import Lock

import cloudpickle
import psutil

from ds101.checking.checker import Checker
from ds101.checking.saved_counterexamples import SavedCounterexamples
from ds101.checks.result import CheckResult
from ds101.errors import Crash, CrashKind, Ds101Error
from ds101.labs.functions.isolated_call import IsolatedWorker, Returned
from ds101.labs.passed_tasks import PassedTask, is_seeded
from ds101.labs.specification import Effort, Parts, find_lab
from ds101.labs.stages.crash_results import HANDLER_RETURNS, TRAFFIC_RULES
from ds101.output.capture import capturing
from ds101.processes.progress import redirect_progress
from ds101.text import join_names
from ds101.verdict import Verdict

SEEDS = 10  # This includes the seeds of the check that passed.
MAX_CPU_SECONDS = 300.0
POLL_INTERVAL = 0.25  # seconds
LOWEST_PRIORITY = getattr(psutil, "IDLE_PRIORITY_CLASS", 19)  # Only Windows has priority classes.


class SeedSearch:
    """The search of one task. `run` blocks, and other threads may pause or cancel it.

    Attributes:
        passed: The number of seeds with which the task has passed.
        unclear: The seeds that gave no verdict, for example because a handler timed out.
        failing_seed: The seed that found a violation, if one did.
    """

    def __init__(self, task: PassedTask, is_current: Callable[[], bool] = lambda: True) -> None:
        self.task = task
        self.passed = task.effort.seeds
        self.unclear: list[int] = []
        self.failing_seed: int | None = None
        self._is_current = is_current
        self._remaining = list(range(task.effort.seed + task.effort.seeds, task.effort.seed + SEEDS))
        self._properties = [prop for prop in task.properties if is_seeded(prop)]
        self._is_canceled = False
        self._is_out_of_time = False
        self._lock = Lock()
        self._is_paused = False
        self._is_suspended = False
        self._process: psutil.Process | None = None  # This is set once the worker has started.

    @property
    def numbers(self) -> list[int]:
        """The numbers of the tasks that the check covered, of which there is usually one."""
        lab = self.task.lab
        return sorted({lab.task_number(lab.last_part_of(prop)) for prop in self._properties})

    @property
    def name(self) -> str:
        """The task's name in a sentence."""
        return join_names([f"Task {number}" for number in self.numbers])

    @property
    def is_canceled(self) -> bool:
        """Whether the solution is no longer the student's current one."""
        return self._is_canceled or not self._is_current()

    @property
    def has_gaps(self) -> bool:
        """Whether some seed has not passed."""
        return self.passed < SEEDS

    @property
    def progress(self) -> str:
        """A sentence about a search that is running."""
        return f"Testing {self.name} with more seeds: {self.passed} of {SEEDS} have passed."

    @property
    def summary(self) -> str:
        """The outcome of a search that has ended."""
        if self.failing_seed is not None:
            return f"Seed {self.failing_seed} found a bug in {self.name}."
        if not self.has_gaps:
            return f"{self.name} passed with all {self.passed} seeds."
        sentences = [f"{self.name} passed with {self.passed} of {SEEDS} seeds."]
        if self.unclear:
            sentences.append(f"Seed {self.unclear[0]} gave no clear result, so check it yourself.")
        if self._is_out_of_time:
            sentences.append(f"The search stopped after {MAX_CPU_SECONDS / 60:g} minutes of CPU time.")
        elif self._remaining:
            sentences.append("The search's process ended early.")
        return " ".join(sentences)

    def run(self, on_progress: Callable[[], None]) -> None:
        """Try the remaining seeds until one finds a violation, and call `on_progress` before each."""
        if not self._remaining:
            return
        task = self.task
        titles = [prop.title for prop in self._properties]
        worker = _Worker(_try_seed, task.lab.name, task.solution, titles, task.effort, name="seed search")
        worker.should_stop = self._should_stop
        on_progress()
        with suppress(Ds101Error, OSError, psutil.Error), worker:
            self._adopt(worker.start_at_low_priority())
            while self._remaining and self.failing_seed is None and not self._should_stop():
                outcome = worker.ask(self._remaining[0], timeout=POLL_INTERVAL)
                if not isinstance(outcome, Returned) or self.is_canceled:
                    break
                self._record(self._remaining.pop(0), *outcome.value)
                if self._remaining and self.failing_seed is None:
                    on_progress()
        self._adopt(None)

    def cancel(self) -> None:
        """End the search within a moment, even if it is paused, and discard what it finds."""
        self._is_canceled = True

    def set_paused(self, is_paused: bool) -> None:
        """Stop or continue the process. A low priority alone would still delay a check that shares its core."""
        with self._lock:
            self._is_paused = is_paused
            self._signal()

    def withdraw_failure(self) -> None:
        """Let the search continue after an ordinary check of the same code has passed with the failing seed.

        The order of a set differs between processes, so such a failure is possible, but no card can show it.
        """
        if self.failing_seed is not None:
            self.unclear.append(self.failing_seed)
            self.failing_seed = None

    def _adopt(self, process: psutil.Process | None) -> None:
        with self._lock:
            self._process = process
            self._is_suspended = False
            self._signal()

    def _signal(self) -> None:
        # Windows counts suspensions, so each change must be signaled only once.
        if self._process is not None and self._is_paused != self._is_suspended:
            self._is_suspended = self._is_paused
            with suppress(psutil.Error):
                (self._process.suspend if self._is_paused else self._process.resume)()

    def _should_stop(self) -> bool:
        with suppress(psutil.Error):
            times = self._process.cpu_times() if self._process else None
            self._is_out_of_time = times is not None and times.user + times.system >= MAX_CPU_SECONDS
        return self._is_out_of_time or self.is_canceled

    def _record(self, seed: int, verdict: str, title: str, line: str) -> None:
        if Verdict(verdict) is Verdict.HOLDS:
            self.passed += 1
        elif Verdict(verdict) is Verdict.INCONCLUSIVE:
            self.unclear.append(seed)
        else:
            prop = self.task.lab.property(title)
            saved = SavedCounterexamples(self.task.lab, self.task.folder)
            saved.add(prop, line, line, explained=False)
            saved.add_seed(prop, seed)
            self.failing_seed = seed


class _Worker(IsolatedWorker):
    """A worker whose calls have no deadline, because it may be paused, or get no core for a long time."""

    should_stop: Callable[[], bool]

    def start_at_low_priority(self) -> psutil.Process:
        self._start()
        assert self.process is not None
        process = psutil.Process(self.process.pid)
        with suppress(psutil.AccessDenied):
            process.nice(LOWEST_PRIORITY)
        return process

    def _has_reply(self, timeout: float) -> bool:
        while not super()._has_reply(timeout):
            if self.should_stop():
                return False
        return True


def _try_seed(lab: str, solution: str, titles: list[str], effort: Effort, seed: int) -> tuple[str, str, str]:
    """Run in the worker. Return one seed's verdict, and for a violation, the property's title and the run to retry."""
    specification = find_lab(lab)
    asked = tuple(map(specification.property, titles))
    effort = replace(effort, seed=seed, seeds=1, worlds=frozenset({"simulation"}))
    with capturing(), redirect_progress(lambda _: None):
        checker = Checker(specification, _unpickled(solution), asked, effort, explain=False)
        for report, _ in checker.reports():
            for title, result in report.findings.items():
                if result.verdict is Verdict.BROKEN and not _is_timeout(result):
                    is_quick_to_retry = not result.to_do and result.rule not in TRAFFIC_RULES
                    return Verdict.BROKEN.value, title, result.replay if is_quick_to_retry else ""
    # A property may depend on the stages that this search leaves out for its evidence.
    has_passed = all(result.verdict is Verdict.HOLDS or result.unseen for result in report.findings.values())
    return (Verdict.HOLDS if has_passed else Verdict.INCONCLUSIVE).value, "", ""


@cache
def _unpickled(solution: str) -> Parts:
    parts: Parts = cloudpickle.loads(base64.b64decode(solution))
    return parts


def _is_timeout(result: CheckResult) -> bool:
    """Return whether a handler took too long, which a correct one can do in a process that rarely gets a core."""
    is_stuck = isinstance(result.evidence, Crash) and result.evidence.kind is CrashKind.STUCK
    return is_stuck or result.rule == HANDLER_RETURNS
