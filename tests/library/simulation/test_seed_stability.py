"""A seed gives the same run on Python 3.11 to 3.15, and a sample of the tests passes on each version."""

import os
import re
import subprocess
import sys

import pytest
from inner_pytest import run_pytest
from paths import ROOT
from requirements import require

RUNNING = f"{sys.version_info[0]}.{sys.version_info[1]}"
VERSIONS = ["3.11", "3.12", "3.13", "3.14", "3.15"]
OTHERS = [pytest.param(version, marks=pytest.mark.extended) for version in VERSIONS if version != RUNNING]

# The digest of an election with faults, for seed 7. If it changes, existing seeds produce different runs. Note that in
# the changelog, and commit the digest that this test prints.
DIGEST = "3d76b4251d333acc8ba492b73adb2a1e81f2b8dac3f179cff1aa3f2529f50d4c"
# The digest of the adversary's first trials in lab13. If it changes, so do the checks of every lab that uses it.
ADVERSARY_DIGEST = "dacd4c7d2fcddc6d"

# These tests depend most on the Python version. Some of them use features that Python 3.11 does not have.
SAMPLE = [
    "introspection/test_annotations.py", "model/test_messages.py", "model/test_node.py",
    "introspection/test_pickler.py",
    "model/test_message_round_trip.py::test_a_recursive_type_alias_can_be_a_field",
    "world/test_three_runtimes.py::test_each_process_has_its_own_copy_of_every_variable_until_it_crashes",
]  # fmt: skip
SOAK_SAMPLE = [
    "model/test_storage.py", "world", "checks", "cluster/test_calls.py", "cluster/test_crashes.py", "explorer",
    "labs/test_stages.py", "processes", "proxy", "simulation/test_simulation.py", "trials",
]  # fmt: skip


def interpreter(version: str) -> str:
    """Return the path of a Python interpreter of this version that can import the library."""
    if version == RUNNING:
        return sys.executable
    require(f".venv-{version}")
    return str(ROOT / f".venv-{version}" / "bin" / "python")


# CI has the oldest and the newest version.
@pytest.mark.in_ci("3.11", "3.15")
@pytest.mark.subprocess
@pytest.mark.parametrize("version", [RUNNING, *OTHERS])
def test_a_seed_gives_the_same_bytes_in_every_python_under_every_hash_seed(version):
    python, outputs = interpreter(version), {}
    for hash_seed in ("0", "1", "4242"):
        command = (
            "import sys; from tests.support.election import *; print('%d.%d' % sys.version_info[:2], election_digest())"
        )
        environment = {**os.environ, "PYTHONHASHSEED": hash_seed}
        process = subprocess.run([python, "-c", command], capture_output=True, text=True, cwd=ROOT, env=environment)
        outputs[hash_seed] = process.stdout.strip() or process.stderr
    assert outputs == dict.fromkeys(outputs, f"{version} {DIGEST}")


@pytest.mark.in_ci("3.11", "3.15")
@pytest.mark.subprocess
@pytest.mark.parametrize("version", [RUNNING, *OTHERS])
def test_the_adversary_makes_the_same_decisions_in_every_python(version):
    command = [interpreter(version), "-m", "tests.support.adversary_digest"]
    process = subprocess.run(command, capture_output=True, text=True, cwd=ROOT)
    assert (process.stdout.strip() or process.stderr) == ADVERSARY_DIGEST


@pytest.mark.in_ci(OTHERS[-1].values[0])
@pytest.mark.cluster
@pytest.mark.sample(1)
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("version", OTHERS)
def test_a_sample_of_the_tests_passes_in_every_python(version, count):
    chosen = [f"tests/library/{name}" for name in SAMPLE + [[], SOAK_SAMPLE][count(0, 1)]]
    output = run_pytest(*chosen, python=interpreter(version), PYTHONPATH=str(ROOT))
    # Version numbers of this form can be compared as strings.
    assert [needed for needed in re.findall(r"needs Python (3\.\d\d)", output) if needed <= version] == []
