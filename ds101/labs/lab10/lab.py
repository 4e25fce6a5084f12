"""The lab's parts and properties."""

from ds101.labs.lab10 import properties
from ds101.labs.specification import Lab
from ds101.labs.stages import judge_in_stages

LAB = Lab(
    "lab10",
    "CAP: one store in two modes",
    ("ConsistentStore", "AvailableStore"),
    judge_in_stages,
    checks=(
        properties.linearizability,
        properties.bounded_response_time,
        properties.majority_availability,
        properties.availability,
        properties.convergence,
        properties.no_lost_writes,
        properties.no_obsolete_siblings,
    ),
)
