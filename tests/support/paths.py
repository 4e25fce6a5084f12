"""Locations in the repository, for tests that read its files or start programs in it."""

from pathlib import Path

SUPPORT = Path(__file__).parent
TESTS = SUPPORT.parent
SAMPLES = TESTS / "samples"
ROOT = TESTS.parent
