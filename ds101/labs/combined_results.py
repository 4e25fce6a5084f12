"""The combination of the checks that make up one property of a lab."""

from ds101.checks.result import CheckResult
from ds101.verdict import Verdict


def broken_or_last(*results: CheckResult) -> CheckResult:
    """Return the first result that is broken, or else the last, which alone says whether a run tested the property."""
    return next((result for result in results if result.verdict is Verdict.BROKEN), results[-1])
