"""The search for false positives. A correct solution must never break a property, however busy the machine is."""

import multiprocessing
from collections.abc import Iterator
from contextlib import contextmanager

from autograder.mutants import correct_solutions
from autograder.mutants.runner import CORES, Outcome, Task, run_in_workers
from autograder.mutants.score import SIMULATION
from ds101.labs.specification import display_name_of, find_lab
from ds101.labs.stages import judge_in_stages

SOAK = (1000, 50)  # The numbers of trials in simulation and on real processes.


def false_positives(lab: str, seeds: int, real: int, first_seed: int = 100) -> Iterator[str]:
    """Yield a description of each false positive.

    Each correct solution runs at least `seeds` simulated trials. The solutions then take turns at a total of `real`
    trials on real processes, while all cores are kept busy. In a lab without nodes, `real` counts complete checks.
    """
    has_stages, names = find_lab(lab).judging is judge_in_stages, list(correct_solutions(lab))
    for name in names if has_stages else ():
        yield from _search(lab, [name], seeds, SIMULATION, first_seed, at_once=CORES)
    with busy_cores():
        yield from _search(lab, names, real, frozenset({"processes"} if has_stages else ()), first_seed, at_once=1)


def _search(
    lab: str, names: list[str], min_runs: int, worlds: frozenset[str], first_seed: int, at_once: int
) -> Iterator[str]:
    runs = 0
    while runs < min_runs:
        seeds = range(first_seed, first_seed + at_once)
        tasks = [Task(lab, names[seed % len(names)], seed, size=2, worlds=worlds) for seed in seeds]
        for outcome in run_in_workers(tasks, at_once):
            runs += outcome.runs or 1
            yield from _describe(outcome)
        first_seed += at_once


def _describe(outcome: Outcome) -> Iterator[str]:
    task = outcome.task
    for title in sorted(outcome.broken):
        name = display_name_of(task.lab, title)
        yield f"{task.lab}: {task.solution} was reported to break {name!r} with seed {task.seed}\n{outcome.text}"


@contextmanager
def busy_cores() -> Iterator[None]:
    """Keep every core busy with a process that spins."""
    context = multiprocessing.get_context("spawn")
    spinners = [context.Process(target=_spin, daemon=True) for _ in range(CORES)]
    for process in spinners:
        process.start()
    try:
        yield
    finally:
        for process in spinners:
            process.kill()
            process.join()


def _spin() -> None:
    while True:
        pass
