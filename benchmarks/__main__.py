"""Run every benchmark, as `make bench` does. The exit status is 1 if a target is missed."""

from __future__ import annotations

from benchmarks import (
    draw,
    explorer,
    grading,
    grading_cost,
    lab_checks,
    linearizability,
    long_traces,
    round_trip,
    simulation,
    startup,
    throughput,
)
from benchmarks.comparison import show

MODULES = (
    startup,
    throughput,
    round_trip,
    draw,
    long_traces,
    simulation,
    explorer,
    linearizability,
    lab_checks,
    grading_cost,
)

if __name__ == "__main__":
    library_passed = show([comparison for module in MODULES for comparison in module.compare()])
    raise SystemExit(0 if grading.main() and library_passed else 1)
