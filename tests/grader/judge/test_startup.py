"""The modules that a sandbox imports at startup. Each submission starts a dozen sandboxes, and forks them often."""

import subprocess
import sys

import pytest
from paths import ROOT

from autograder.mutants import labs, reference
from ds101.labs.checking.export_solution import serialize_solution

pytestmark = pytest.mark.subprocess
SANDBOX = """
import base64, sys
import autograder.inside.__main__ as inside
inside.import_for(sys.argv[1])
before = {name for name in sys.modules if name.startswith("ds101")}
inside.Solution(base64.b64decode(sys.stdin.read()), {}).describe()
print(len(before), *sorted(name for name in sys.modules if name.startswith("ds101") and name not in before))
"""


@pytest.mark.parametrize("lab", labs())
def test_a_sandbox_preloads_what_solutions_need_and_little_else(lab: str) -> None:
    parts = {part.__name__: part for part in reference(lab)}
    done = subprocess.run(
        [sys.executable, "-c", SANDBOX, lab],
        cwd=ROOT,
        input=serialize_solution(parts)["parts"],
        capture_output=True,
        text=True,
        check=True,
    )
    loaded, *later = done.stdout.split()
    assert later == []
    assert int(loaded) < 70
