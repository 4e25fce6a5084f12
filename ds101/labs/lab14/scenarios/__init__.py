"""The trials, the benchmarks and the lab's own adversaries."""
