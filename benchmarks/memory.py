"""Compare the memory needed to grade a small and a large class: `python -m benchmarks.memory [--submissions 500]`.

Both classes go through the whole pipeline. Every student submits the unchanged lab, which is quick to grade. The target
is that neither the coordinator nor all processes together need noticeably more memory for the large class.

By default, the classes have 20 and 500 students. The run fails if the larger one needs over 10% more memory.
"""

import argparse
import subprocess
from contextlib import suppress

import psutil

from benchmarks.comparison import Comparison, show
from benchmarks.grading import GRADE, LABS, course, ds101_config, start

SMALL_CLASS = 20
MAX_GROWTH = 1.1  # relative to the small class
POLL_INTERVAL = 0.5  # seconds
MIB = 1 << 20


def peaks(submissions: int) -> tuple[float, float]:
    """Grade a class, and return the peak memory of the coordinator and of all processes together, in MiB."""
    lab, coordinator_peak, total_peak = LABS["lab01"], 0, 0
    with course(lab, submissions, ds101_config("bubblewrap"), "labs") as root:
        grading = start(root, *GRADE, lab)
        coordinator = psutil.Process(grading.pid)
        while True:
            coordinator_peak = max(coordinator_peak, unique_memory(coordinator))
            total_peak = max(total_peak, unique_memory(coordinator) + sum(map(unique_memory, children(coordinator))))
            with suppress(subprocess.TimeoutExpired):
                if status := grading.wait(POLL_INTERVAL):
                    raise RuntimeError(f"grading {submissions} submissions failed with exit status {status}")
                return coordinator_peak / MIB, total_peak / MIB


def children(process: psutil.Process) -> list[psutil.Process]:
    try:
        return process.children(recursive=True)
    except psutil.NoSuchProcess:
        return []


def unique_memory(process: psutil.Process) -> int:
    """Return the bytes that a process shares with no other, or 0 if it has exited."""
    try:
        return int(process.memory_full_info().uss)
    except psutil.Error:
        return 0


def main(submissions: int = 2 * SMALL_CLASS) -> bool:
    """Print the comparisons, and return True if both limits are met."""
    (small, small_total), (large, large_total) = peaks(SMALL_CLASS), peaks(submissions)
    return show(
        [
            Comparison(
                f"coordinator, {submissions} vs. {SMALL_CLASS} submissions", "MiB", large, small, at_most=MAX_GROWTH
            ),
            Comparison(
                f"all processes, {submissions} vs. {SMALL_CLASS} submissions",
                "MiB",
                large_total,
                small_total,
                at_most=MAX_GROWTH,
            ),
        ]
    )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python -m benchmarks.memory", description="Grade a small and a large class.")
    parser.add_argument("--submissions", type=int, default=500)
    raise SystemExit(0 if main(parser.parse_args().submissions) else 1)
