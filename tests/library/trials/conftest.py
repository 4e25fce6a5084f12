"""Fixtures for the tests of trials."""

import pytest


@pytest.fixture(autouse=True)
def no_guessed_hash_seeds(monkeypatch):
    """Keep a passing replay from starting four interpreters. `test_hash_order.py` tests that in its own processes."""
    monkeypatch.setattr("ds101.trials.hash_order.GUESSED_SEEDS", ())
