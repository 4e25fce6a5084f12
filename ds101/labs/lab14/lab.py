"""The lab's parts, its properties, and the evidence that each task requires."""

from ds101.labs.lab14.analysis import WORKING_STORE
from ds101.labs.lab14.ladder import FAST_LADDER, SHARDED_LADDER, STORE_LADDER
from ds101.labs.lab14.properties import (
    availability,
    bounded_state,
    cheap_reads,
    deletion,
    fast_availability,
    fast_bounded_state,
    fast_linearizability,
    few_messages,
    independent_groups,
    linearizability,
    quick_recovery,
    sharded_linearizability,
    small_messages,
)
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
        *(fast_linearizability, fast_availability, fast_bounded_state),
        *(cheap_reads, few_messages, quick_recovery, small_messages),
        *(sharded_linearizability, independent_groups, deletion),
    ),
    evidence=dict.fromkeys(("Store", "FastStore", "ShardedStore"), WORKING_STORE),
    ladders=(STORE_LADDER, FAST_LADDER, SHARDED_LADDER),
)
