"""The three outcomes of a replay. One run proves little, so none of them says that a property holds."""

from enum import Enum

from ds101.checks.result import CheckResult, inconclusive
from ds101.verdict import Verdict


class ReplayOutcome(Enum):
    """What a replay showed. Only `STILL_BROKEN` is a failure."""

    STILL_BROKEN = "still broken"
    NOT_BROKEN = "not broken in this run"
    NOT_APPLICABLE = "no longer applicable"


def not_applicable(reason: str) -> CheckResult:
    """Create the result for a run that cannot be repeated with this solution, or on this machine."""
    return inconclusive(reason, evidence=ReplayOutcome.NOT_APPLICABLE)


def outcome_of(result: CheckResult) -> ReplayOutcome:
    """Return the outcome of the replay that had this result."""
    if result.verdict is Verdict.BROKEN:
        return ReplayOutcome.STILL_BROKEN
    return result.evidence if isinstance(result.evidence, ReplayOutcome) else ReplayOutcome.NOT_BROKEN
