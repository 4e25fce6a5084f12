"""Measure the time and peak memory of grading lab01 for classes of given sizes: `python -m benchmarks.class_size`.

Every submission is correct, so all checks run. Memory is the proportional set size, which counts shared pages once,
summed over all processes including the sandboxes, and sampled every two seconds.
"""

import argparse
import subprocess
import time
from contextlib import suppress

import psutil

from benchmarks.grading import GRADE, LABS, course, ds101_config, require_full_points, start
from benchmarks.memory import MIB, children
from ds101.processes.capacity import capacity

POLL_INTERVAL = 2.0  # In seconds. Reading the memory maps of a hundred processes takes CPU time away from grading.


def measure(submissions: int) -> tuple[float, float]:
    """Grade a class, and return the time in seconds and the peak memory in MiB."""
    lab, peak = LABS["lab01"], 0
    with course(lab, submissions, ds101_config("bubblewrap")) as root:
        begin = time.perf_counter()
        grading = start(root, *GRADE, lab)
        coordinator = psutil.Process(grading.pid)
        while grading.returncode is None:
            peak = max(peak, sum(map(proportional_memory, (coordinator, *children(coordinator)))))
            with suppress(subprocess.TimeoutExpired):
                grading.wait(POLL_INTERVAL)
        seconds = time.perf_counter() - begin
        if grading.returncode:
            raise RuntimeError(f"Grading {submissions} submissions failed with exit status {grading.returncode}.")
        require_full_points(root, lab, submissions)
    return seconds, peak / MIB


def proportional_memory(process: psutil.Process) -> int:
    """Return a process's proportional set size in bytes, or 0 if it has exited."""
    try:
        return int(process.memory_full_info().pss)
    except psutil.Error:
        return 0


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python -m benchmarks.class_size", description="Grade classes of lab01.")
    parser.add_argument("sizes", type=int, nargs="*", default=[30, 300], help="numbers of submissions")
    for size in parser.parse_args().sizes:
        duration, memory = measure(size)
        print(f"{size} submissions on {capacity().cores:g} cores: {duration:.0f} s, peak memory {memory:,.0f} MiB.")
