"""Mutants of lab14: bugs in consensus, in optimizations and in the moves of shards.

The text before the colon in each description is the mutant's name.
"""

from __future__ import annotations

from autograder.mutants import Mutant

MUTANTS: list[Mutant] = []
