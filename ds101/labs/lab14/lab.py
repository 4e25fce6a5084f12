"""The lab's parts and properties."""

from ds101.labs.lab14.properties.task1_store import availability, bounded_state, linearizability
from ds101.labs.lab14.properties.task2_fast_store import (
    cheap_reads,
    fast_availability,
    fast_bounded_state,
    fast_linearizability,
    few_messages,
    quick_recovery,
)
from ds101.labs.lab14.properties.task3_sharded_store import deletion, independent_groups, sharded_linearizability
from ds101.labs.specification import Lab
from ds101.labs.stages import judge_in_stages

LAB = Lab(
    "lab14",
    "A store of your own design",
    ("Store", "FastStore", "ShardedStore"),
    judge_in_stages,
    builds_on={"FastStore": ("Store",), "ShardedStore": ("Store",)},
    checks=(
        *(linearizability, availability, bounded_state),
        *(fast_linearizability, fast_availability, fast_bounded_state, cheap_reads, few_messages, quick_recovery),
        *(sharded_linearizability, independent_groups, deletion),
    ),
)
