"""A seed gives the same run as in earlier releases. The site's tests compare these runs with Pyodide's."""

import os
import subprocess
import sys

import pytest
from paths import ROOT

pytestmark = pytest.mark.subprocess
# The digest of an election with faults, for seed 7. If it changes, existing seeds produce different runs. Note that in
# the changelog, and commit the digest that this test prints.
DIGEST = "3d76b4251d333acc8ba492b73adb2a1e81f2b8dac3f179cff1aa3f2529f50d4c"
# The digest of the adversary's first trials in lab13. If it changes, so do the checks of every lab that uses it.
ADVERSARY_DIGEST = "dacd4c7d2fcddc6d"


def output_of(*arguments: str, **variables: str) -> str:
    command = [sys.executable, *arguments]
    process = subprocess.run(command, capture_output=True, text=True, cwd=ROOT, env=os.environ | variables)
    return process.stdout.strip() or process.stderr


@pytest.mark.parametrize("hash_seed", ["0", "1", "4242"])
def test_a_seed_gives_the_same_bytes_under_every_hash_seed(hash_seed):
    code = "from tests.support.election import *; print(election_digest())"
    assert output_of("-c", code, PYTHONHASHSEED=hash_seed) == DIGEST


def test_the_adversary_makes_the_same_decisions_as_before():
    assert output_of("-m", "tests.support.adversary_digest") == ADVERSARY_DIGEST
