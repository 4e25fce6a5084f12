"""Fixtures for the tests of the panel."""

from contextlib import ExitStack
from functools import partialmethod

import pytest
from survivors import wait_until

from ds101.panel.gateway import Gateway

POLL_INTERVAL = 0.03  # seconds


@pytest.fixture(autouse=True)
def frequent_polls(monkeypatch):
    """Shorten the waits for the next summary, and for a gateway to notice that it has been closed."""
    monkeypatch.setattr("ds101.panel.deployment.TICK", POLL_INTERVAL)
    monkeypatch.setattr(Gateway, "serve_forever", partialmethod(Gateway.serve_forever, POLL_INTERVAL))


@pytest.fixture
def start_panel():
    """Provide a function that starts a panel as its page would, and closes it after the test."""
    with ExitStack() as stack:

        def started(panel):
            stack.callback(panel.close, "The test has ended.")
            panel.handle({})
            wait_until(lambda: "nodes" in panel.summary() or panel.summary()["ended"])
            return panel

        yield started
