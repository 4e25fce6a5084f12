"""The baseline for benchmarks that have no natural peer.

The baseline is a breadth-first search in plain Python over the states of five counters. It spends its time as ds101
does, on small tuples, sets and function calls, so it gets faster or slower with the machine and the Python version.

The search visits 100,000 tuples, and comparisons with it use CPU time.
"""

import gc
from collections import deque
from collections.abc import Callable
from time import process_time

from benchmarks.comparison import REPEATS, Comparison, measure_alternately

COUNTERS = 5
MODULUS = 10
STATES = MODULUS**COUNTERS


def search() -> int:
    """Visit every state of the counters, and return the number of states."""
    initial = (0,) * COUNTERS
    seen, frontier = {initial}, deque([initial])
    while frontier:
        state = frontier.popleft()
        for index, value in enumerate(state):
            successor = (*state[:index], (value + 1) % MODULUS, *state[index + 1 :])
            if successor not in seen:
                seen.add(successor)
                frontier.append(successor)
    return len(seen)


def cpu_milliseconds(work: Callable[[], object]) -> float:
    """Return the CPU time that one call of `work` takes."""
    gc.collect()  # Otherwise, this call could pay for the garbage of the previous one.
    begin = process_time()
    work()
    return 1000 * (process_time() - begin)


def against_baseline(name: str, work: Callable[[], object], at_most: float, repeats: int = REPEATS) -> Comparison:
    """Compare the CPU time of `work` with that of the baseline search."""
    ours, baseline = measure_alternately(
        lambda: cpu_milliseconds(work), lambda: cpu_milliseconds(search), repeats=repeats
    )
    return Comparison(f"{name}, vs. baseline", "ms", ours, baseline, at_most=at_most)
