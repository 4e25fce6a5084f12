"""The situations that the scripted trials aim at."""

from __future__ import annotations

from ds101.history import Operation
from ds101.labs.lab11.analysis.reads import period_of
from ds101.labs.lab11.given import Done
from ds101.labs.stages import Aim
from ds101.trials import Run

HUNDREDS = 200


def _updates(run: Run) -> list[Operation]:
    return [operation for operation in run.history if isinstance(operation.reply, Done)]


def _rounds_held_back(run: Run) -> list[float]:
    """Return, for each update during the partition, the number of rounds until it healed."""
    begin = min((event.at for event in run.trace if event.kind == "partition"), default=0.0)
    end = max((event.at for event in run.trace if event.kind == "heal"), default=0.0)
    return [
        (end - update.ended) / period_of(run)
        for update in _updates(run)
        if update.ended and begin <= update.ended < end
    ]


def _has_long_history(run: Run) -> bool:
    crashes = [event for event in run.trace if event.kind == "crash"]
    return any(sum(update.began < crash.at for update in _updates(run)) >= HUNDREDS for crash in crashes)


ALL_WRITERS = Aim(
    "every node acknowledged an update", lambda run: {update.node for update in _updates(run)} == set(run.classes)
)
LONG_PARTITION = Aim(
    "a partition held an update back for hundreds of rounds",
    lambda run: max(_rounds_held_back(run), default=0) >= HUNDREDS,
)
BACKLOG = Aim("a partition held hundreds of updates back", lambda run: len(_rounds_held_back(run)) >= HUNDREDS)
LONG_HISTORY = Aim("a node crashed after hundreds of updates", _has_long_history)
