"""Measure the speed and memory use of the model checker: `python -m benchmarks.explorer`.

The workload is single-decree Paxos with three nodes, two of which propose, on a network that loses, duplicates and
reorders messages. Agreement is checked in every state. It is compared with the search in `benchmarks.baseline`, which
runs no handlers and checks no invariant. Each measurement runs in a fresh process, so that its peak memory can be read.

Symmetry reduction is measured on Paxos with three interchangeable acceptors and three separate proposers, against the
same search without `symmetry=`.
"""

import json
import re
import resource
import subprocess
import sys
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from statistics import median
from time import process_time
from typing import Any

import psutil

from benchmarks import baseline, paxos_roles
from benchmarks.comparison import Comparison, measure_alternately, show
from ds101 import explore
from tests.support.gallery import paxos

REPEATS = 5
MODEL: dict[str, Any] = {"network": "set", "crashes": 0, "timeouts": 0}  # The baseline searches the same states.


def explore_paxos() -> int:
    """Check Paxos exhaustively, and return the number of states."""
    result = explore(paxos.ProposesOnce, 3, invariants=paxos.at_most_one_value_is_chosen, **MODEL)
    assert result.exhausted
    return result.states


SEARCHES: dict[str, Callable[[], int]] = {"paxos": explore_paxos, "baseline": baseline.search}


def measure(search: Callable[[], int]) -> tuple[float, float]:
    """Return the states per CPU-second of a search, and its peak memory in bytes per state."""
    before = psutil.Process().memory_info().rss
    begin = process_time()
    states = search()
    return states / (process_time() - begin), (peak_memory() - before) / states


def peak_memory() -> int:
    """Return the peak resident memory of this process, in bytes.

    On Linux, `getrusage` includes the peak of the parent process from before the exec, so /proc is used instead.
    """
    status = Path("/proc/self/status")
    if status.exists():
        return 1024 * int(re.findall(r"VmHWM:\s+(\d+) kB", status.read_text(encoding="utf-8"))[0])
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * (1 if sys.platform == "darwin" else 1024)


def milliseconds_to_search(symmetry: Sequence[str]) -> float:
    """Return the CPU time of an exhaustive search of Paxos with separate roles."""
    begin = process_time()
    result = explore(paxos_roles.NODES, invariants=paxos_roles.at_most_one_value_is_chosen, symmetry=symmetry, **MODEL)
    assert result.exhausted
    return 1000 * (process_time() - begin)


def compare_symmetry() -> Comparison:
    """Compare the time of one search with and without symmetry reduction."""
    searches = (partial(milliseconds_to_search, symmetry) for symmetry in (paxos_roles.ACCEPTORS, ()))
    reduced, plain = measure_alternately(*searches, repeats=3)
    return Comparison("model checker with symmetry, vs. without", "ms", reduced, plain, at_most=0.67)


def compare() -> list[Comparison]:
    """Measure both searches alternately and compare their medians, and then measure symmetry reduction."""
    results: dict[str, list[list[float]]] = {name: [] for name in SEARCHES}
    for _ in range(REPEATS):
        for name in SEARCHES:
            command = [sys.executable, "-m", "benchmarks.explorer", "--measure", name]
            results[name].append(json.loads(subprocess.run(command, capture_output=True, check=True).stdout))
    (rate, size), (peer_rate, peer_size) = (map(median, zip(*runs, strict=True)) for runs in results.values())
    return [
        Comparison("model checker speed, vs. baseline", "states/s", rate, peer_rate, at_least=0.17),
        Comparison("model checker memory, vs. baseline", "bytes/state", size, peer_size, at_most=1.4),
        compare_symmetry(),
    ]


if __name__ == "__main__":
    if sys.argv[1:2] == ["--measure"]:
        print(json.dumps(measure(SEARCHES[sys.argv[2]])))
    else:
        raise SystemExit(0 if show(compare()) else 1)
