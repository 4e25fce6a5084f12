"""`Aim`, the situation that a stage's trials are scripted to produce."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from ds101.trials import Run


@dataclass(frozen=True)
class Aim:
    """The situation that the trials of an aimed stage are meant to reach, and how to recognize it in a run.

    A script that suits one design can miss its situation in another, and the properties then hold without having been
    tested. If most of a stage's trials miss it, the report says so. This never costs points.

    Attributes:
        situation: A clause that completes "Only 3 of 25 trials reached their situation: ...".
        is_reached: Returns whether a run reached the situation. It should look only at what every design shows, such
            as the trace, the history and the faults.
    """

    situation: str
    is_reached: Callable[[Run], bool]
