"""The situation that the long run of a ticket reader is meant to reach."""

from __future__ import annotations

from ds101.labs.lab02.given import Done, Failed
from ds101.labs.stages import Aim
from ds101.trials import Run

MANY_CHARGES = 256  # A sequence number that has only one byte wraps around after this many.


def _served_many_and_canceled(run: Run) -> bool:
    replies = [call.reply for call in run.history]
    charges = sum(isinstance(reply, Done) for reply in replies)
    return charges > MANY_CHARGES and any(isinstance(reply, Failed) for reply in replies)


LONG_SERVICE = Aim(f"more than {MANY_CHARGES} charges succeeded, and one was canceled", _served_many_and_canceled)
