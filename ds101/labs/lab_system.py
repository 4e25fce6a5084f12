"""`LabSystem`, the part of the system model that all built-in labs have in common."""

from collections.abc import Sequence
from dataclasses import dataclass

from ds101.trials.system import System
from ds101.units import Seconds


@dataclass(frozen=True, kw_only=True)
class LabSystem(System):
    """A system that has only the settling time, crashable nodes and bans on restarts that its scenario states.

    A lab's deadlines are part of its text, and each scenario aims at one situation, so none of them is inferred.
    """

    crashable: Sequence[str] = ()
    settle: Seconds = 0.0

    _infers_lasting_crashes = False
