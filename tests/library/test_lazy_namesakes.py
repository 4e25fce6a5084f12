"""A lazy package can export a function that has the same name as its submodule."""

import subprocess
import sys

import pytest

PROGRAM = """
import pickle, sys
from ds101 import checks, draw, trials
assert not {"ds101.draw.spacetime", "ds101.checks.weak_consistency.staleness", "ds101.simulation"} & set(sys.modules)
import ds101.checks.weak_consistency.staleness, ds101.draw.spacetime
assert callable(draw.spacetime) and callable(checks.staleness)
for package in (checks, draw, trials):
    assert not any(isinstance(getattr(package, name), type(sys)) for name in package.__all__)
assert pickle.loads(pickle.dumps(draw)) is draw
"""


@pytest.mark.subprocess
def test_importing_a_submodule_first_does_not_hide_the_function_of_the_same_name():
    subprocess.run([sys.executable, "-c", PROGRAM], check=True, timeout=120)
