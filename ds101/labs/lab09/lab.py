"""The lab's parts and properties."""

from ds101.labs.lab09 import properties
from ds101.labs.specification import Lab
from ds101.labs.stages import judge_in_stages

LAB = Lab(
    "lab09",
    "Primary-backup replication",
    ("Store", "Replica", "RecoveringReplica"),
    judge_in_stages,
    builds_on={"Replica": ("Store",), "RecoveringReplica": ("Store", "Replica")},
    checks=(
        *(properties.exactly_once, properties.primary_replies),
        *(properties.durability, properties.no_split_brain, properties.linearizability, properties.availability),
        *(properties.recovery, properties.deduplication, properties.linearizability_across_views),
    ),
)
