"""Shorter checks of a lab, for tests whose subject is the report and not the search."""

from itertools import islice

import pytest

from ds101.labs.stages.trial_runner import TrialRunner


def limit_trials(monkeypatch: pytest.MonkeyPatch, count: int) -> None:
    """Make every stage stop after its first trials."""
    trials = TrialRunner._trials
    monkeypatch.setattr(TrialRunner, "_trials", lambda self, effort: islice(trials(self, effort), count))
