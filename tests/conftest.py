"""Configuration and fixtures for all tests. The plugins are in `tests/support/`."""

import os
import shutil
import signal
import sys
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings
from without_unix import GRADING

from ds101.labs import own_labs

pytest_plugins = [
    "tiers",
    "areas",
    "requirements",
    "failure_list",
    "slowest_first",
    "full_stack",
    "database_leaks",
    "browser_fixtures",
    "installed",
]
collect_ignore = ["samples"]
collect_ignore_glob = [] if sys.platform == "linux" else list(GRADING)
# The machine may be busy, so Hypothesis must not fail a test for being slow.
no_time_limits = settings(deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.register_profile("randomized", no_time_limits)
settings.register_profile("deterministic", no_time_limits, derandomize=True)


def pytest_configure(config: pytest.Config) -> None:
    settings.load_profile("randomized" if config.getoption("--soak") else "deterministic")
    _restore_signal_handlers()
    os.environ["DS101_IGNORE_SAVED_COUNTEREXAMPLES"] = "1"  # Kernels and other child processes inherit this too.


def _restore_signal_handlers() -> None:
    """Stop ignoring the signals that a shell ignores in background jobs, since child processes would inherit that."""
    for name, handler in (("SIGINT", signal.default_int_handler), ("SIGHUP", signal.SIG_DFL)):
        number = getattr(signal, name, None)  # Windows has no SIGHUP
        if number is not None and signal.getsignal(number) is signal.SIG_IGN:
            signal.signal(number, handler)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    if collect_ignore_glob:
        terminalreporter.write_line("The tests of the autograder were left out, because grading needs Linux.")


@pytest.fixture(scope="session", autouse=True)
def cached_command_parameters() -> Iterator[None]:
    """Read each command's annotations once. `CliRunner` would evaluate those of all commands for every invocation."""
    with pytest.MonkeyPatch.context() as patch:
        if typer := sys.modules.get("typer.main"):
            patch.setattr(typer, "get_params_from_function", cache(typer.get_params_from_function))
        yield


@pytest.fixture(scope="session")
def count(request: pytest.FixtureRequest) -> Callable[[int, int], int]:
    """Return a function that picks a repetition count: `count(1, 20)` is 1 in `make test` and 20 in `make soak`."""
    soaking = request.config.getoption("--soak")

    def repetitions(quick: int, full: int) -> int:
        return full if soaking else quick

    return repetitions


@pytest.fixture(scope="session")
def soak_seed(request: pytest.FixtureRequest) -> int:
    """Return the first of 1,000 seeds for trials that no other value of --seed uses, and that no notebook uses."""
    return 1000 * request.config.getoption("--seed") + 1001


@pytest.fixture(scope="session")
def built_once(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Callable[[str, Callable[[Path], object]], Path]:
    """Return a function that calls `build(folder)` once for all workers, and returns the folder."""
    import locket

    base = tmp_path_factory.getbasetemp()
    shared = base.parent if hasattr(request.config, "workerinput") else base

    def folder_of(name: str, build: Callable[[Path], object]) -> Path:
        folder, complete = shared / name, shared / f"{name}.complete"
        with locket.lock_file(shared / f"{name}.lock"):
            if not complete.exists():
                shutil.rmtree(folder, ignore_errors=True)  # An earlier attempt may have failed.
                folder.mkdir()
                build(folder)
                complete.touch()
        return folder

    return folder_of


def restore_import_path() -> Iterator[None]:
    """Restore `sys.path`, to which nbgrader prepends the folder of every course that it opens.

    Workers and nodes inherit the path, so they would import a stub of `ds101` from the course of an earlier test.
    Opening a course folder also changes where the instructor's own labs are imported from.
    """
    before, course = list(sys.path), own_labs.ROOT
    yield
    sys.path[:] = before
    if course != own_labs.ROOT:
        os.environ.pop(own_labs.VARIABLE, None)
        own_labs.use_course(course)


import_path_of_module = pytest.fixture(restore_import_path, scope="module", autouse=True, name="import_path_of_module")
import_path_of_test = pytest.fixture(restore_import_path, autouse=True, name="import_path_of_test")
