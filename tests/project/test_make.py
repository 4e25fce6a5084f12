"""The Makefile's targets run the right commands, and report a missing tool in one line."""

import os
import re
import shlex
import shutil
import subprocess
from itertools import pairwise, product
from pathlib import Path

import pytest
from paths import ROOT
from tiers import DEFAULT_TIERS

pytestmark = [pytest.mark.subprocess, pytest.mark.needs("posix", "make")]


def make(*arguments: str) -> subprocess.CompletedProcess[str]:
    # If this test itself runs under make, the inner make must not inherit its variables.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("MAKE")}
    return subprocess.run(["make", *arguments], cwd=ROOT, env=environment, capture_output=True, text=True, check=False)


def test_the_default_target_prints_the_help():
    default, explicit = make(), make("help")
    assert default.stdout == explicit.stdout
    assert "make start            open the course in JupyterLab" in explicit.stdout
    assert "make soak             run a seeded sample" in explicit.stdout
    assert "make coverage         list the syllabus topics" in explicit.stdout


def test_make_start_uses_the_given_python():
    assert make("--dry-run", "start", "PYTHON=python3.15").stdout == "python3.15 start.py\n"


@pytest.mark.parametrize("target", ["install", "test", "test-all", "soak", "notebooks", "browser"])
def test_the_main_targets_install_the_environment_first(target):
    assert make("--dry-run", target).stdout.startswith("python3 start.py --install\n")


def pytest_selections(*arguments: str) -> list[tuple[set[str], str]]:
    """Return the tiers and the marker expression of each pytest command that a target runs."""
    commands = [shlex.split(line) for line in make("--dry-run", *arguments).stdout.splitlines() if "/pytest " in line]
    return [(set(values_of("--tier", command)), *values_of("-m", command)) for command in commands]


def values_of(option: str, command: list[str]) -> list[str]:
    return [value for name, value in pairwise(command) if name == option]


def test_make_test_all_runs_each_tier_once_with_and_once_without_the_realtime_tests():
    selections = pytest_selections("test-all")
    selected = sorted((tier, markers) for tiers, markers in selections for tier in tiers)
    assert selected == sorted(product(DEFAULT_TIERS, ["realtime", "not realtime"]))


@pytest.mark.parametrize(("variable", "option"), [("AREA=explorer", "--area=explorer"), ("LAB=lab09", "--lab=lab09")])
def test_an_area_or_a_lab_is_tested_without_the_linters(variable, option):
    lines = make("--dry-run", "test-all", variable).stdout.splitlines()
    commands = [shlex.split(line) for line in lines if "/pytest " in line]
    assert [option in command for command in commands] == [True] * 4
    assert not [line for line in lines if "mypy" in line]


def test_ci_runs_all_of_make_test_all():
    targets = re.findall(r"^sh .* make (\S+)$", (ROOT / ".ci/run").read_text(encoding="utf-8"), re.MULTILINE)
    assert targets[0] == "test"
    assert pytest_selections(*targets) == pytest_selections("test-all")


@pytest.mark.parametrize("target", ["test-all", "soak", "soak-all"])
def test_the_realtime_tests_never_run_in_parallel(target):
    commands = [line for line in make("--dry-run", target).stdout.splitlines() if "-m realtime" in line]
    assert commands
    assert not [command for command in commands if "--numprocesses" in command]


@pytest.mark.parametrize(("target", "is_sampled"), [("soak", True), ("soak-all", False)])
def test_a_soak_passes_its_seed_to_the_tests(target, is_sampled):
    lines = make("--dry-run", target, "SEED=42").stdout.splitlines()
    parallel, realtime = (shlex.split(line) for line in lines if "/pytest " in line)
    for command in (parallel, realtime):
        assert values_of("--seed", command) == values_of("--hypothesis-seed", command) == ["42"]
        assert ("--sample" in command) == is_sampled


def run_with_stubs(folder: Path, command: str, failing: str) -> subprocess.CompletedProcess[str]:
    """Run a command in a copy of the build files. Every tool is a stub that fails if it matches a shell pattern."""
    shutil.copytree(ROOT / ".ci", folder / ".ci")
    for name in ("Makefile", "maintain.mk"):
        shutil.copy(ROOT / name, folder)
    (folder / ".venv/bin").mkdir(parents=True)
    tools = ("python", "pytest", "mypy", "ruff", "lint-imports", "check-jsonschema", "ds101", "configurable-http-proxy")
    for name in (".ci/programs", ".ci/javascript", *(f".venv/bin/{tool}" for tool in tools)):
        (folder / name).write_text(f'#!/bin/sh\ncase "$0 $*" in {failing}) exit 1;; esac\n', encoding="utf-8")
        (folder / name).chmod(0o755)
    environment = {"PATH": os.environ["PATH"], "PYTHON": "true"}
    return subprocess.run(command.split(), cwd=folder, env=environment, capture_output=True, text=True)


def failed_phases(result: subprocess.CompletedProcess[str]) -> list[str]:
    return re.findall(r"  (.*) \(exit status", result.stdout.rpartition("Failures in ")[2])


@pytest.mark.parametrize("command", ["sh .ci/run", "make test-all"])
def test_every_phase_runs_after_a_failure_and_all_failures_are_listed_last(tmp_path, command):
    result = run_with_stubs(tmp_path, command, "*")
    tests = {f"{tier} {kind}" for tier in DEFAULT_TIERS for kind in ("tests", "real-time tests")}
    assert {"mypy", "ruff check", "ds101 notebooks --check", "installing programs", *tests} <= set(
        failed_phases(result)
    )
    assert result.returncode != 0


@pytest.mark.parametrize("command", ["sh .ci/run", "make test", "make lint", "make lint-types"])
@pytest.mark.parametrize(("failing", "listed"), [("nothing", []), ("*/mypy*", ["mypy"])])
def test_a_run_fails_exactly_if_one_of_its_phases_does(tmp_path, command, failing, listed):
    result = run_with_stubs(tmp_path, command, failing)
    assert failed_phases(result) == listed
    assert bool(result.returncode) == bool(listed)


@pytest.fixture
def ordinary_user(tmp_path: Path) -> str:
    """Return a PATH that has no browser, and on which `id` reports a user other than root."""
    for name in ("sh", "apt-get"):
        if path := shutil.which(name):
            (tmp_path / name).symlink_to(path)
    (tmp_path / "id").write_text("#!/bin/sh\necho 1000\n", encoding="utf-8")
    (tmp_path / "id").chmod(0o755)
    return str(tmp_path)


@pytest.mark.parametrize(("ci", "status"), [("", 0), ("true", 1)])
def test_a_missing_browser_is_reported_in_one_line_and_fails_only_in_ci(ordinary_user, ci, status):
    result = subprocess.run(
        ["sh", str(ROOT / ".ci/programs"), "no-such-shell,sh:dash", "chromium,google-chrome:chromium"],
        env={"PATH": ordinary_user, "CI": ci},
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.stdout == (
        "Skipping the checks that need chromium. To install it, run: sudo apt-get install chromium\n"
    )
    assert result.returncode == status
