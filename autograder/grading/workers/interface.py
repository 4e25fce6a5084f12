"""The interface of the workers that turn jobs into results, whether they run locally or on a cluster.

Workers never retry on their own. If a worker dies or a job times out, the outcome is a `NoResult`, and the
caller decides what to do. At most one job per worker is in flight, so memory use does not grow with the class size.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Protocol

import ds101
from autograder.jobs import Job, Limits, Result
from autograder.sandbox.errors import NoSandbox
from ds101.errors import Ds101Error
lazy from autograder.grading.submissions.prepare import Prepared

MARGIN = 120.0  # seconds for everything other than running the notebook and the judge

WORKER_DIED = "the worker process died"
RESUME_HINT = "The grades recorded so far are safe. Run the same command again to resume."

Execute = Callable[[Job], Result]


class ClusterError(Ds101Error, RuntimeError):
    """A failure of the workers or the network that stops the run."""


@dataclass(frozen=True)
class NoResult:
    """The outcome of a job that produced no result, with the reason.

    Attributes:
        reason: What happened, as a clause.
        cluster_fault: True if a remote machine or the network failed, which says nothing about the submission.
    """

    reason: str
    cluster_fault: bool = False

    @classmethod
    def of(cls, error: Exception) -> NoResult:
        """Describe an exception in the grader, which is never blamed on the submission."""
        return cls(f"the grader failed ({type(error).__name__}: {error})"[:300])

    @classmethod
    def overdue(cls, time_limit: float) -> NoResult:
        return cls(f"it timed out after {time_limit:.0f} s")


class Workers(Protocol):
    """A pool whose `run` takes a job whenever a worker is idle, and yields each outcome as soon as it is known.

    Each job has a worker to itself, so a worker that dies affects only that job.
    """

    def run(self, jobs: Iterator[Prepared]) -> Iterator[tuple[Prepared, Result | NoResult]]: ...


def total_time_limit(limits: Limits) -> float:
    """Return the total time limit for one submission, in seconds."""
    return limits.notebook + limits.judging + MARGIN


def execute_with_version(version: str, execute: Execute, job: Job) -> Result | NoSandbox:
    """Run a job on a remote worker, unless that worker's checks may differ from those of the coordinator."""
    if ds101.__version__ != version:
        raise ClusterError(f"It has ds101 {ds101.__version__}, but this course uses {version}.")
    try:
        return execute(job)
    except NoSandbox as error:  # Dask would log a traceback.
        return error


def check_result(result: object, job: Job) -> Result | NoResult:
    """Return a worker's reply if it is the result of this job, and otherwise a `NoResult`."""
    if not isinstance(result, Result) or (result.student, result.lab) != (job.student, job.lab):
        return NoResult("the worker returned the result of another submission")
    return result
