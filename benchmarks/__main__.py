"""Run every benchmark, as `make bench` does. The exit status is 1 if a figure is outside its limit.

A goal is the speed that ds101 aims for, and missing one fails no run. A number without a unit is a ratio to the peer.

- Starting five nodes: at most 0.6 for the first time, and 0.2 afterward.
- Messages per second: at least 1.
- Round trips: at most 2, or 5 for `world.call`.
- Simulation: at most 1, or 10 for trials.
- A search with an invariant: at most 1.25.
- Model checking: at least 0.2 for speed, at most 3.5 for memory, and at most 0.67 with `symmetry=`.
- Drawing: at most 0.25.
- Reading the trace after each tick: at most 12.
- Linearizability: at most 5.
- All checks of a lab: at most 30 s, or 45 s in lab08, lab13 and lab14.
- Reporting a lab's median bug: at most 5 s.
- The card of a second check: at most 3 s. The first has no goal, because a subtle bug appears only after many trials.
- Submissions graded per minute: at least 5.
"""

from benchmarks import (
    draw,
    explorer,
    grading,
    grading_cost,
    invariants,
    lab_checks,
    large_term,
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
    invariants,
    explorer,
    linearizability,
    grading_cost,
    large_term,
)

if __name__ == "__main__":
    comparisons = [comparison for module in MODULES for comparison in module.compare()]
    comparisons += lab_checks.compare(sample=True)  # The limits were set for these bugs.
    library_passed = show(comparisons)
    raise SystemExit(0 if grading.main() and library_passed else 1)
