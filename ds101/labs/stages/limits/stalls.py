"""Decide whether the adversary may give up early on a solution that has already failed to make progress.

A full wait takes seconds, and a stage has hundreds of trials. However, a short wait would hide the wrong replies of a
solution that is merely slow. Some waits therefore remain full, and one late reply ends the shortening.
"""

from ds101.trials import Run
from ds101.trials.scripts.script import ABBREVIATION

CUT_SHORT = "The nodes stopped replying, so the trials ended before this property could be checked."


def is_stalled(run: Run) -> bool:
    """Return whether a run ended because the adversary had waited for a reply in vain."""
    return run.error is None and bool(run.audits) and run.audits[-1].unanswered is not None


class StallRecord:
    """What the adversary's waits in one stage have shown so far."""

    def __init__(self) -> None:
        self._stalls = 0
        self._longest_stall = 0.0
        self._slowest_reply = 0.0

    def add(self, run: Run) -> None:
        """Record the waits of a run."""
        self._stalls += is_stalled(run)
        for audit in run.audits:
            if audit.unanswered is None:
                self._slowest_reply = max(self._slowest_reply, audit.ended - audit.began)
            else:
                self._longest_stall = max(self._longest_stall, audit.ended - audit.began)

    @property
    def are_permanent(self) -> bool:
        """Whether to assume that the next stall never ends. The 1st, 2nd, 4th, 8th and so on test that assumption."""
        is_tested = (self._stalls + 1).bit_count() == 1
        return not is_tested and self._slowest_reply <= ABBREVIATION * self._longest_stall
