"""Run every benchmark, as `make bench` does. The exit status is 1 if a target is missed."""

from __future__ import annotations

from importlib import import_module

from benchmarks import grading
from benchmarks.comparison import show

NAMES = (
    "startup",
    "throughput",
    "round_trip",
    "draw",
    "long_traces",
    "simulation",
    "explorer",
    "linearizability",
    "lab_checks",
    "grading_cost",
)

if __name__ == "__main__":
    modules = [import_module(f"benchmarks.{name}") for name in NAMES]
    library_passed = show([comparison for module in modules for comparison in module.compare()])
    raise SystemExit(0 if grading.main() and library_passed else 1)
