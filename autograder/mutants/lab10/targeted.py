"""Mutants of lab10 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed
from autograder.mutants.lab10 import (
    CONVERGENCE,
    MAJORITY_AVAILABILITY,
    NO_LOST_WRITES,
    NO_OBSOLETE_SIBLINGS,
    RESPONSE_TIME,
)

mutant = partial(listed, "lab10")

SIBLINGS = "[siblings[dot] for dot in sorted(siblings)]"

TARGETED = [
    mutant(
        "invented value: every read returns it",
        {"else Value(value)": "else Value('invented')"},
        RESPONSE_TIME,
        MAJORITY_AVAILABILITY,
    ),
    mutant(
        "invented sibling: every read adds it",
        {SIBLINGS: f"{SIBLINGS} + ['invented']"},
        NO_LOST_WRITES,
        NO_OBSOLETE_SIBLINGS,
    ),
    mutant("repeated siblings: each one is listed twice", {SIBLINGS: f"2 * {SIBLINGS}"}, CONVERGENCE),
]
