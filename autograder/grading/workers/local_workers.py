"""Run jobs in processes on this machine. Each worker runs one job at a time and has a pipe to the coordinator.

The standard library's pools are unsuitable: one dead process breaks the whole pool, and overdue jobs cannot be killed.
"""

import compileall
import multiprocessing
import os
import signal
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, suppress
from functools import cache
from multiprocessing import resource_tracker
from multiprocessing.connection import Connection, wait

from autograder.grading.interrupts import raise_if_interrupted
from autograder.grading.workers.interface import RESUME_HINT, WORKER_DIED, ClusterError, Execute, NoResult, check_result
from autograder.installation import GRADER, LIBRARY
from autograder.jobs import Job, Result
from autograder.sandbox.errors import NoSandbox
from ds101.processes.capacity import capacity
from ds101.processes.child import kill_on_parent_exit
from ds101.processes.interrupts import uninterrupted
lazy from autograder.grading.submissions.prepare import Prepared

SPAWN = multiprocessing.get_context("spawn")
POLL_INTERVAL = 0.1  # seconds between checks for an interrupt
# A job computes first and waits later. Workers that start together stay synchronized: they all compete for the CPU and
# then all leave it idle. Beyond the first few, new workers therefore start at intervals.
IMMEDIATE_WORKERS_PER_CORE = 2
STAGGER = 3.0  # seconds between new workers, divided by the number of cores


class LocalWorkers(AbstractContextManager["LocalWorkers"]):
    """A pool of at most `count` processes. A new one is started only when there is a job and none is idle."""

    def __init__(self, execute: Execute, count: int, time_limit: float) -> None:
        self.execute, self.count, self.time_limit = execute, count, time_limit
        self._idle: list[_Worker] = []
        self._busy: list[_Worker] = []  # in the order in which their jobs started
        self._cores = capacity().cores
        self._next_start = 0.0  # the earliest time for the next staggered worker

    def run(self, jobs: Iterator[Prepared]) -> Iterator[tuple[Prepared, Result | NoResult]]:
        try:
            for prepared in jobs:
                if len(self._busy) == self.count or self._answers_before_next_start():
                    yield self._next_outcome()
                worker = self._idle_worker()
                self._busy.append(worker)
                worker.start(prepared)
            while self._busy:
                yield self._next_outcome()
        finally:
            _kill(self._busy)

    def _answers_before_next_start(self) -> bool:
        """Wait until a job can be given to a new or idle worker, or return True as soon as a busy worker replies."""
        if self._idle or len(self._busy) < IMMEDIATE_WORKERS_PER_CORE * self._cores:
            return False
        while (remaining := self._next_start - time.monotonic()) > 0:
            if wait([busy.pipe for busy in self._busy], min(remaining, POLL_INTERVAL)):
                return True
            raise_if_interrupted()
        return False

    def _idle_worker(self) -> _Worker:
        while self._idle:
            if (worker := self._idle.pop()).process.is_alive():
                return worker
        refresh_bytecode()
        self._next_start = time.monotonic() + STAGGER / self._cores
        return _Worker(self.execute)

    def _next_outcome(self) -> tuple[Prepared, Result | NoResult]:
        """Wait until a worker replies, dies or exceeds the time limit."""
        oldest = self._busy[0]
        deadline = oldest.started_at + self.time_limit
        while True:
            remaining = max(0.0, deadline - time.monotonic())
            answered = wait([busy.pipe for busy in self._busy], min(remaining, POLL_INTERVAL))
            raise_if_interrupted()
            if answered or not remaining:
                break
        worker = next((busy for busy in self._busy if busy.pipe in answered), oldest)
        outcome = worker.outcome() if answered else NoResult.overdue(self.time_limit)
        self._busy.remove(worker)
        if answered and not worker.pipe.closed:
            self._idle.append(worker)
        else:
            _kill([worker])
        return worker.prepared, outcome

    def __exit__(self, *_: object) -> None:
        _kill(self._busy)
        _kill(self._idle)


@cache
def refresh_bytecode() -> None:
    """Compile the modules that have changed since installation. Sandboxes cannot save bytecode, so each would do it."""
    for folder in (LIBRARY, GRADER / "inside"):
        if os.access(folder, os.W_OK):
            compileall.compile_dir(folder, quiet=2)


class _Worker:
    """The coordinator's handle for one worker process."""

    prepared: Prepared
    started_at: float

    def __init__(self, execute: Execute) -> None:
        self.pipe, child_end = SPAWN.Pipe()
        self.process = SPAWN.Process(target=serve, args=(execute, child_end), daemon=True)
        resource_tracker.ensure_running()  # If it started with the first worker, it would unblock SIGINT.
        with uninterrupted, child_end:
            previous_mask = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT})  # `serve` unblocks it.
            try:
                self.process.start()
            finally:
                signal.pthread_sigmask(signal.SIG_SETMASK, previous_mask)

    def start(self, prepared: Prepared) -> None:
        self.prepared, self.started_at = prepared, time.monotonic()
        with suppress(OSError):  # If the process has died, `outcome` reports it.
            self.pipe.send(prepared.job)

    def outcome(self) -> Result | NoResult:
        """Receive the worker's reply.

        Raises:
            ClusterError: This machine cannot run any submission, because it has no sandbox.
        """
        try:
            answer = self.pipe.recv()
        except EOFError, OSError:
            self.pipe.close()
            return NoResult(WORKER_DIED)
        if isinstance(answer, NoSandbox):
            raise ClusterError(f"{answer} {RESUME_HINT}") from answer
        return answer if isinstance(answer, NoResult) else check_result(answer, self.prepared.job)


def _kill(workers: list[_Worker]) -> None:
    """Kill these workers, along with the sandboxes that they started."""
    for worker in workers:
        worker.process.kill()
    while workers:
        worker = workers.pop()
        worker.process.join()
        worker.pipe.close()


def serve(execute: Execute, pipe: Connection) -> None:
    """Run jobs in a worker process until the coordinator exits."""
    # The coordinator handles Ctrl-C. This is a no-op handler and not SIG_IGN, which the sandboxes would inherit.
    signal.signal(signal.SIGINT, lambda *_: None)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGINT})
    kill_on_parent_exit(multiprocessing.parent_process())
    with suppress(EOFError, OSError):  # The coordinator has closed the pipe.
        while True:
            pipe.send(_answer(execute, pipe.recv()))


def _answer(execute: Execute, job: Job) -> Result | NoResult | NoSandbox:
    try:
        return execute(job)
    except NoSandbox as error:  # The machine is at fault, not the submission.
        return error
    except Exception as error:
        return NoResult.of(error)
