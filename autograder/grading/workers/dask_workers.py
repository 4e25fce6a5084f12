"""Run jobs on an existing Dask cluster. This is the only module that needs Dask.

A failure of the cluster is retried, and is never recorded as a grade.
"""

import logging
import os
import queue
import textwrap
import time
import warnings
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field
from typing import Any

import dask
from distributed import Client, Future, KilledWorker, Security

import ds101
from autograder import dask_tls
from autograder.grading.interrupts import raise_if_interrupted
from autograder.grading.package_files import own_specifications
from autograder.grading.submissions.prepare import Prepared
from autograder.grading.workers.interface import (
    RESUME_HINT,
    ClusterError,
    Execute,
    NoResult,
    check_result,
    execute_with_version,
)
from autograder.grading.workers.remote_course import ExecuteInCourse
from autograder.jobs import Result
from autograder.sandbox.errors import NoSandbox
from ds101.labs import own_labs
from ds101.labs.checks_version import VERSIONS

POLL_INTERVAL = 1.0  # seconds between checks for overdue jobs and interrupts
SCHEDULER_TIMEOUT = 30  # seconds to wait for the scheduler to respond
CLOSE_TIMEOUT = 5  # seconds; an unreachable scheduler never confirms that the client has left
LOST = "The connection to the Dask scheduler was lost"
RESTART = "Check the network, and restart the scheduler if it has stopped."
DISCONNECTED = "died or became unreachable"
TLS_HELP = "Check the address and the certificates as described in docs/instructors/clusters.md."
# This is sent as text, because a worker must import the grader to unpickle any of its functions. If ds101 and
# ds101-instructor do not match, that raises SystemExit, which would end the worker without telling us why.
IMPORT_GRADER = f"""
try:
    import {ExecuteInCourse.__module__}
except SystemExit as refusal:
    raise ImportError(str(refusal)) from None
"""

SETTINGS = {
    "distributed.comm.timeouts.connect": "30s",
    "distributed.admin.large-graph-warning-threshold": "1GB",
    "distributed.admin.low-level-log-length": 10,  # By default, Dask keeps 1,000 messages, each with its submission.
}


class _Client(Client):
    def __del__(self) -> None:
        """Do nothing. After a failed connection, Dask's finalizer blocks for a minute and prints a traceback."""


@dataclass(frozen=True)
class InFlightJob:
    """A running job, with its worker and its start time."""

    prepared: Prepared
    worker: str
    started_at: float


@dataclass
class DaskWorkers:
    """The workers of a Dask scheduler, including those that join later."""

    client: Any
    execute: Execute
    time_limit: float
    _in_flight: dict[Future[Any], InFlightJob] = field(default_factory=dict)
    _finished: queue.SimpleQueue[Future[Any]] = field(default_factory=queue.SimpleQueue)
    _suspects: set[str] = field(default_factory=set)  # the workers whose last job ended in a cluster fault
    _checked_at: float = 0.0

    def run(self, jobs: Iterator[Prepared]) -> Iterator[tuple[Prepared, Result | NoResult]]:
        """Run the jobs, and yield each outcome when it is known.

        Raises:
            ClusterError: The scheduler is unreachable, or has no workers left.
        """
        idle_since = time.monotonic()
        try:
            next_job = next(jobs, None)
            while next_job or self._in_flight:
                raise_if_interrupted()
                while next_job and (worker := self._idle_worker()):
                    self._start(next_job, worker)
                    next_job = next(jobs, None)
                if self._in_flight:
                    idle_since = time.monotonic()
                elif time.monotonic() - idle_since > 4 * SCHEDULER_TIMEOUT:
                    raise ClusterError(f"There are no workers left. {RESUME_HINT}")
                with suppress(queue.Empty):
                    future = self._finished.get(timeout=POLL_INTERVAL)
                    if running := self._in_flight.pop(future, None):
                        yield running.prepared, self._outcome(future, running)
                yield from self._overdue()
        finally:
            with suppress(ClusterError), self._scheduler_call():
                self.client.cancel(list(self._in_flight), force=True)
            self._in_flight.clear()

    def _idle_worker(self) -> str:
        """Return the address of an idle worker, or an empty string if all are busy.

        A broken worker fails quickly and is therefore always idle, so suspects are used only if no other is connected.
        """
        connected = self._workers()
        self._suspects &= connected
        usable = connected - self._suspects or connected
        return min(usable - {running.worker for running in self._in_flight.values()}, default="")

    def _workers(self) -> set[str]:
        with self._scheduler_call():
            return set(self.client.nthreads(callback_timeout=SCHEDULER_TIMEOUT))

    @contextmanager
    def _scheduler_call(self) -> Iterator[None]:
        """Turn the failure of a request into `ClusterError`. Dask raises many types, including bare `Exception`."""
        self._check_cluster()
        try:
            yield
        except Exception as error:
            raise ClusterError(f"{LOST} ({_summary(error)}). {RESTART} {RESUME_HINT}") from error

    def _check_cluster(self) -> None:
        if self.client.status != "running":
            raise ClusterError(f"{LOST}. {RESTART} {RESUME_HINT}")

    def _start(self, prepared: Prepared, worker: str) -> None:
        task = (execute_with_version, ds101.__version__, self.execute, prepared.job)
        with self._scheduler_call():
            future = self.client.submit(*task, pure=False, retries=0, workers=[worker], allow_other_workers=False)
        self._in_flight[future] = InFlightJob(prepared, worker, time.monotonic())
        future.add_done_callback(self._finished.put)

    def _outcome(self, future: Future[Any], running: InFlightJob) -> Result | NoResult:
        self._check_cluster()
        try:
            result = future.result(timeout=2 * SCHEDULER_TIMEOUT)  # The worker can still vanish with the result.
        except Exception as error:  # A submission cannot make `execute` raise, so the worker is at fault.
            self._check_cluster()
            if future.status == "error" and not isinstance(error, KilledWorker):
                return self._fault(running.worker, f"failed ({_summary(error)})")
            return self._fault(running.worker, DISCONNECTED)
        finally:
            future.release()
        if isinstance(result, NoSandbox):
            raise ClusterError(f"The worker at {running.worker} has no sandbox. {result} {RESUME_HINT}") from result
        self._suspects.discard(running.worker)
        return check_result(result, running.prepared.job)

    def _fault(self, worker: str, problem: str) -> NoResult:
        self._suspects.add(worker)
        return NoResult(f"the worker at {worker} {problem}", cluster_fault=True)

    def _overdue(self) -> Iterator[tuple[Prepared, NoResult]]:
        """Cancel and yield the jobs that are overdue or have lost their worker. Restart each overdue worker."""
        now = time.monotonic()
        if now - self._checked_at < POLL_INTERVAL:
            return
        self._checked_at = now
        connected = self._workers()
        for future, running in list(self._in_flight.items()):
            late = now - running.started_at > self.time_limit
            if future.done() or not (late or running.worker not in connected):
                continue
            del self._in_flight[future]
            with self._scheduler_call():
                future.cancel(force=True)
            if running.worker in connected and self._call_worker(running.worker, os.getpid):
                # The nanny takes minutes to restart a worker that is running a task, or fails to. So the worker is
                # made to exit immediately, without replying, and the nanny then starts a new one.
                self._call_worker(running.worker, os._exit, 1)
                yield running.prepared, NoResult.overdue(self.time_limit)
            else:
                yield running.prepared, self._fault(running.worker, DISCONNECTED)

    def _call_worker(self, worker: str, function: Callable[..., object], *arguments: object) -> bool:
        """Call a function in a worker's process, even if it is running a job, and return whether it replied."""
        try:
            return bool(self.client.run(function, *arguments, workers=[worker], callback_timeout=SCHEDULER_TIMEOUT))
        except Exception:
            return False


@contextmanager
def dask_workers(execute: Execute, scheduler: str, time_limit: float) -> Iterator[DaskWorkers]:
    """Connect to the scheduler at this address, and yield its workers.

    Raises:
        ClusterError: The connection fails, or the scheduler has no suitable workers.
    """
    with ExitStack() as stack:
        stack.enter_context(dask.config.set(SETTINGS))
        stack.enter_context(warnings.catch_warnings(action="ignore"))
        # Some of Dask's loggers have a level of their own, and log a traceback when the scheduler goes away.
        children = [name for name in logging.root.manager.loggerDict if name.startswith(("distributed.", "tornado."))]
        for logger in map(logging.getLogger, ("distributed", "tornado", "asyncio", *children)):
            stack.callback(logger.setLevel, logger.level)
            logger.setLevel(logging.CRITICAL + 1)
        client = stack.enter_context(_connect(scheduler))
        _check_installations(client)
        specifications = tuple(own_specifications(own_labs.ROOT).items())
        yield DaskWorkers(client, ExecuteInCourse(execute, VERSIONS, specifications), time_limit)


def _check_installations(client: Any) -> None:
    """Raise `ClusterError` if a worker cannot import the grader."""
    try:
        replies = client.run(exec, IMPORT_GRADER, {}, on_error="return", callback_timeout=SCHEDULER_TIMEOUT)
    except Exception:  # An unreachable worker or scheduler is dealt with when it gets a job.
        return
    for worker, reply in sorted(replies.items()):
        if isinstance(reply, ImportError):
            raise ClusterError(
                f"The worker at {worker} cannot load the grader ({_summary(reply)}). "
                f"Install version {ds101.__version__} of ds101 and ds101-instructor there, and restart it."
            )


@contextmanager
def _connect(scheduler: str) -> Iterator[Any]:
    if _needs_tls(scheduler):
        _check_certificates()
        dask_tls.dask_setup()
    try:
        client = _Client(scheduler, set_as_default=False, timeout=SCHEDULER_TIMEOUT)
    except Exception as error:  # A bad address or TLS setting can raise almost any type.
        raise ClusterError(_connection_problem(scheduler, error)) from error
    try:
        try:
            threads = client.nthreads(callback_timeout=SCHEDULER_TIMEOUT)
        except Exception as error:
            raise ClusterError(_connection_problem(scheduler, error)) from error
        if not threads or max(threads.values()) > 1:
            raise ClusterError(
                f"The scheduler at {scheduler} has {len(threads)} workers, but grading needs workers with one thread "
                "each. Start them with --nthreads 1, as described in docs/instructors/clusters.md."
            )
        yield client
    finally:
        with suppress(Exception):  # The scheduler may be gone, which must not hide the original error.
            client.close(timeout=CLOSE_TIMEOUT)


def _needs_tls(scheduler: str) -> bool:
    return scheduler.startswith(("tls://", "wss://")) or bool(dask.config.get("distributed.comm.require-encryption"))


def _check_certificates() -> None:
    """Load the client's TLS files, because Dask's own errors do not say which setting or file is wrong."""
    authority, certificate, key = (
        dask.config.get(f"distributed.comm.tls.{name}", None) for name in ("ca-file", "client.cert", "client.key")
    )
    if not (authority and certificate):
        raise ClusterError(
            "A TLS connection needs a CA certificate and a client certificate. "
            "Set DASK_DISTRIBUTED__COMM__TLS__CA_FILE and DASK_DISTRIBUTED__COMM__TLS__CLIENT__CERT "
            "as described in docs/instructors/clusters.md."
        )
    try:
        Security().get_connection_args("client")
    except (OSError, ValueError, TypeError) as error:
        settings = dict.fromkeys(str(setting) for setting in (authority, certificate, key) if setting)
        paths = ", ".join(setting for setting in settings if "\n" not in setting)  # A setting may be the key itself.
        raise ClusterError(f"Cannot load the TLS files {paths} ({_summary(error)}). {TLS_HELP}") from error


def _connection_problem(scheduler: str, error: Exception) -> str:
    if _needs_tls(scheduler):
        return f"Cannot connect to the Dask scheduler at {scheduler} ({_summary(error)}). {TLS_HELP}"
    return (
        f"There is no Dask scheduler at {scheduler} ({_summary(error)}). "
        "Check that it is running, and that the address has the form tcp://HOST:PORT or tls://HOST:PORT."
    )


def _summary(error: BaseException) -> str:
    """Return the error as one short line."""
    return textwrap.shorten(str(error), 200, placeholder=" ...").rstrip(".") or type(error).__name__
