"""Run several trials on real processes at the same time. They spend most of their time waiting, so this is faster."""

from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace
from queue import SimpleQueue
from threading import Lock
from typing import Any

from ds101.cluster.cluster import Cluster
from ds101.errors import LaunchError, Mistake, Timeout
from ds101.model.mode import CHECK_MODE
from ds101.model.node import Node
from ds101.output.capture import Tail, diverted_to
from ds101.processes.interrupts import done_event
from ds101.trials import Run, Trial
from ds101.trials.trial import Classes, Nodes

MAX_PARALLEL_TRIALS = 2  # More parallel trials would save little time, and would make small machines miss deadlines.


def run_in_parallel(nodes: Callable[[], Nodes], trials: Sequence[Trial]) -> list[Future[Run]]:
    """Run each trial in its own cluster, `MAX_PARALLEL_TRIALS` at a time, and return their completed futures.

    An interrupt closes all clusters.
    """
    clusters, free_slots = _OpenClusters(), SimpleQueue[int]()
    for slot in range(MAX_PARALLEL_TRIALS):
        free_slots.put(slot)

    @CHECK_MODE.applied()  # A thread does not inherit the lab's mode.
    def run(trial: Trial) -> Run:
        slot = free_slots.get()  # This never blocks, because there is one slot per thread.
        try:
            return clusters.run(trial, _prepare(nodes, trial, slot))
        finally:
            free_slots.put(slot)

    with ThreadPoolExecutor(MAX_PARALLEL_TRIALS, "trial") as threads:
        try:
            # Preparing a slot for the first time loads the machine, so no trial starts until all slots are ready.
            first_trials = trials[:MAX_PARALLEL_TRIALS]
            _wait_for([threads.submit(_prepare, nodes, trial, slot) for slot, trial in enumerate(first_trials)])
            runs = [threads.submit(run, trial) for trial in trials]
            _wait_for(runs)
        except BaseException:
            threads.shutdown(wait=False, cancel_futures=True)
            clusters.close()
            raise
    return runs


def run_on_cluster(trial: Trial, nodes: Nodes, start: Callable[..., Cluster] = Cluster) -> Run:
    """Run a trial on real processes, in the cluster that `start` creates.

    Raises:
        LaunchError: A problem on the machine affected the run, so its result is unreliable.
    """
    clusters: list[Cluster] = []

    def start_and_register(*arguments: Any, **options: Any) -> Cluster:
        clusters.append(start(*arguments, **options))
        return clusters[0]

    output = Tail()
    try:
        with diverted_to(output.write):
            run = trial.run_unchecked(nodes, start_and_register)
    except Timeout as error:
        raise LaunchError("The node processes took too long to respond.") from error
    if run.error is None and (lost := clusters[0]._engine.reports.unexpected_exits):
        raise LaunchError(f"The process of {lost[0]} was ended by something other than the check.")
    if run.error is None and run.trace.cut:
        raise LaunchError(f"{run.trace.cut:,} events of the run could not be recorded.")
    return replace(run, printed=output.printed)


def _wait_for(futures: Iterable[Future[Any]]) -> None:
    for future in futures:
        done_event(future).wait()


def _prepare(nodes: Callable[[], Nodes], trial: Trial, slot: int) -> dict[str, type[Node]]:
    """Return a trial's node classes by name, assigning a sandbox to each stub of a sandboxed node."""
    classes = trial.classes(nodes())
    prepared = dict(classes)
    for name, cls in classes.items():
        if hasattr(cls, "_in_world"):
            prepared[name] = cls._in_world(slot, name, classes)
    return prepared


class _OpenClusters:
    """The clusters that have been started, which an interrupt must close."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._clusters: list[Cluster] = []
        self._closed = False

    def run(self, trial: Trial, nodes: dict[str, type[Node]]) -> Run:
        return run_on_cluster(replace(trial, n=None), nodes, self._start)

    def _start(self, nodes: Classes, n: int | None, seed: int) -> Cluster:
        cluster = Cluster(nodes, n, seed=seed)
        with self._lock:
            if not self._closed:
                self._clusters.append(cluster)
                return cluster
        cluster.close()
        raise Mistake("The trials were interrupted.")

    def close(self) -> None:
        with self._lock:
            self._closed = True
        for cluster in self._clusters:
            cluster.close()
