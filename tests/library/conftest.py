"""Fixtures for the tests of the library."""

import sys

import pytest


@pytest.fixture
def own_supervisor(monkeypatch):
    """Give the test a new supervisor, which has none of the processes that earlier tests left running."""
    from ds101.processes.launcher import Launcher

    monkeypatch.setattr(Launcher, "_current", None)
    yield
    if Launcher._current is not None:
        Launcher._current.close()


@pytest.fixture
def unhurried_analysis(monkeypatch):
    """Lift the time limit on the search for leads, so that its result does not depend on the machine's speed."""
    monkeypatch.setattr("ds101.debugger.analysis.SECONDS", 1e6)


@pytest.fixture
def brief_analysis(monkeypatch, unhurried_analysis):
    """Let a failing check skip its comparison runs, so that its leads are simply the last steps."""
    monkeypatch.setattr("ds101.debugger.analysis._compare", lambda *_: None)


@pytest.fixture
def gauge(monkeypatch, unhurried_analysis):
    """Register the lab of `gauge_lab` for one test."""
    import gauge_lab

    monkeypatch.setattr("ds101.checking.checker.preload", lambda _: None)
    monkeypatch.setattr("ds101.reports.display._broken", {})
    monkeypatch.setattr("ds101.labs.stages.explanations.explain_failure.MAX_SHRINK_RUNS", 2)
    gauge_lab.register()
    yield
    del sys.modules["ds101.labs.lab96"]
