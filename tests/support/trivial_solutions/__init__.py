"""Solutions that do almost nothing. They must earn no points.

Most safety properties hold for a node that is silent, rejects every request, or always gives the same reply. Each task
must therefore also require evidence that only a working node can show. Every lab about replication has one solution
called "constant reply" and one called "replicates nothing".
"""

from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from typing import Any

from autograder.mutants import parts_of


@dataclass(frozen=True)
class TrivialSolution:
    """The source of all parts of a lab, without its imports."""

    lab: str
    name: str
    source: str

    def parts(self) -> tuple[Any, ...]:
        return parts_of(
            self.lab, f"from ds101 import Node, on\nfrom ds101.labs.{self.lab} import *\n{self.source}", self.name
        )

    def __repr__(self) -> str:
        return f"{self.lab}: {self.name}"


def trivial_solutions() -> list[TrivialSolution]:
    """Return the solutions in the table `TRIVIAL` of each lab's file."""
    labs = sorted(path.stem for path in Path(__file__).parent.glob("lab*.py"))
    tables = {lab: import_module(f"trivial_solutions.{lab}").TRIVIAL for lab in labs}
    return [TrivialSolution(lab, name, source) for lab in labs for name, source in tables[lab].items()]
