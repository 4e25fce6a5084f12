"""Shorter checks of a lab, for tests whose subject is the report and not the search."""

from collections.abc import Iterator
from itertools import islice

import pytest

from ds101.checks.result import CheckResult
from ds101.labs.stages.trial_runner import TrialRunner


def limit_trials(monkeypatch: pytest.MonkeyPatch, count: int | None) -> None:
    """Make every stage stop after its first trials, unless `count` is None."""
    trials = TrialRunner._trials
    monkeypatch.setattr(TrialRunner, "_trials", lambda self, effort: islice(trials(self, effort), count))


def limit_shrinking(monkeypatch: pytest.MonkeyPatch) -> None:
    """Shrink a counterexample only a little, which still produces every part of its report."""
    monkeypatch.setattr("ds101.labs.stages.explanations.explain_failure.MAX_SHRINK_WORK", 2_000)


def final_result(steps: Iterator[str]) -> CheckResult:
    """Run an evaluator's `judge` to its end, and return the property's result."""
    while True:
        try:
            next(steps)
        except StopIteration as stop:
            return stop.value
