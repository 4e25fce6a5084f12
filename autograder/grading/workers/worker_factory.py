"""Choose between local processes and a Dask cluster for grading."""

from contextlib import AbstractContextManager

from autograder.grading.workers.interface import Execute, Workers, total_time_limit
from autograder.jobs import Limits
lazy from autograder.grading.workers.dask_workers import dask_workers
lazy from autograder.grading.workers.local_workers import LocalWorkers


def open_workers(
    execute: Execute, *, count: int, scheduler: str = "", time_limit: float | None = None
) -> AbstractContextManager[Workers]:
    """Return a context manager for the workers that grade submissions.

    Args:
        execute: The function that a worker calls for each job.
        count: The maximum number of local processes. It is ignored if there is a scheduler.
        scheduler: The address of a Dask scheduler whose workers are used instead of local processes.
        time_limit: The time limit for one job, in seconds. The default is derived from the default `Limits`.

    Returns:
        A context manager that yields the workers and releases them on exit.
    """
    time_limit = time_limit or total_time_limit(Limits())
    if not scheduler:
        return LocalWorkers(execute, count, time_limit)
    return dask_workers(execute, scheduler, time_limit)
