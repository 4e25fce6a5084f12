"""The workflows use the required versions, run the soak tests, and work with Windows's modules."""

import os
import shlex
import subprocess
import sys
from typing import Any

import pytest
import yaml
from paths import ROOT

IMPORT_THE_LIBRARY = """
import importlib, pkgutil, without_unix
without_unix.pytest_configure()
import ds101
for module in pkgutil.walk_packages(ds101.__path__, "ds101."):
    importlib.import_module(module.name)
"""


def workflow(name: str) -> dict[Any, Any]:
    return yaml.safe_load((ROOT / f".github/workflows/{name}.yml").read_text(encoding="utf-8"))


def run_python(*arguments: str) -> subprocess.CompletedProcess[str]:
    environment = os.environ | {"PYTHONPATH": str(ROOT / "tests/support")}
    return subprocess.run([sys.executable, *arguments], cwd=ROOT, env=environment, capture_output=True, text=True)


@pytest.mark.parametrize("name", ["release", "site", "soak", "tests"])
def test_a_workflow_uses_the_required_python_and_node(name):
    required = {
        "actions/setup-python": ("python-version-file", ".python-version"),
        "actions/setup-node": ("node-version", 26),
    }
    for job in workflow(name)["jobs"].values():
        options = {step.get("uses", "").partition("@")[0]: step.get("with") for step in job["steps"]}
        assert "actions/setup-python" in options
        for action in required.keys() & options.keys():
            assert required[action] in options[action].items()


def test_the_soak_tests_run_on_a_schedule_with_a_new_seed_each_time():
    soak = workflow("soak")
    assert soak[True]["schedule"]  # YAML reads the key `on` as a Boolean.
    assert soak["jobs"]["soak"]["steps"][-1]["run"] == "make soak SEED=${{ github.run_number }}"


@pytest.mark.extended
def test_the_tests_can_be_collected_without_unix_only_modules():
    python, *arguments = shlex.split(workflow("tests")["jobs"]["library"]["steps"][-1]["run"])
    assert python == "python"
    collected = run_python(*arguments, "-p", "without_unix", "--collect-only", "-qq")
    assert collected.returncode == 0, collected.stdout[-5000:]


@pytest.mark.extended
@pytest.mark.subprocess
def test_the_library_can_be_imported_without_unix_only_modules():
    imported = run_python("-c", IMPORT_THE_LIBRARY)
    assert imported.returncode == 0, imported.stderr
