"""The trials, the benchmarks and the adversary that moves shards."""
