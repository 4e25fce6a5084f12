"""Fixtures for the tests of the library."""

import pytest


@pytest.fixture
def own_supervisor(monkeypatch):
    """Give the test a new supervisor, which has none of the processes that earlier tests left running."""
    from ds101.processes.launcher import Launcher

    monkeypatch.setattr(Launcher, "_current", None)
    yield
    if Launcher._current is not None:
        Launcher._current.close()
