"""Measure how long a five-node cluster takes to start: `python -m benchmarks.startup`.

A warm start happens in a program that has already run a cluster, and a cold start in one that has not. The peer is five
empty processes started with multiprocess's spawn method. They are started from a program with no other imports,
because spawn imports the main module again in each child.

A first start includes launching the supervisor process, which has to import the library.
"""

import subprocess
import sys
from time import perf_counter

from benchmarks.comparison import Comparison, measure_alternately, show
from ds101 import Cluster, Node

NODES = 5
COLD = "from benchmarks.startup import time_cluster; print(time_cluster())"


class IdleNode(Node):
    """A node that does nothing."""


def time_cluster() -> float:
    """Return the seconds until all nodes are connected to each other and have run `start`."""
    begin = perf_counter()
    world = Cluster(IdleNode, n=NODES)
    seconds = perf_counter() - begin
    world.close()
    return seconds


def time_cold_cluster() -> float:
    result = subprocess.run([sys.executable, "-c", COLD], capture_output=True, text=True, check=True)
    return float(result.stdout)


def time_spawn() -> float:
    result = subprocess.run(
        [sys.executable, "-m", "benchmarks.spawn_baseline", str(NODES)], capture_output=True, text=True, check=True
    )
    return float(result.stdout)


def compare() -> list[Comparison]:
    warm, cold, peer = measure_alternately(time_cluster, time_cold_cluster, time_spawn)
    return [
        Comparison(f"warm start of {NODES} nodes, vs. spawn", "ms", warm * 1e3, peer * 1e3, at_most=0.4),
        Comparison(f"cold start of {NODES} nodes, vs. spawn", "ms", cold * 1e3, peer * 1e3, at_most=1.0),
    ]


if __name__ == "__main__":
    raise SystemExit(0 if show(compare()) else 1)
