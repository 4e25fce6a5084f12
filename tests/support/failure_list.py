"""A pytest plugin that adds the failed tests to the list that `.ci/phase` prints at the end of a run."""

import os

import pytest

FILE = pytest.StashKey[str]()


def pytest_configure(config: pytest.Config) -> None:
    # Some tests start commands that are meant to fail, so no child process may inherit the list.
    config.stash[FILE] = os.environ.pop("DS101_FAILURES", "")


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if path := config.stash[FILE]:
        with open(path, "a", encoding="utf-8") as file:
            for outcome in ("failed", "error"):
                for report in terminalreporter.stats.get(outcome, ()):
                    print(outcome.upper(), report.nodeid, file=file)
