"""The modules that a sandbox imports at startup. Each submission starts a dozen sandboxes, and forks them often."""

import base64
import pickle
import subprocess
import sys

import pytest
from paths import ROOT

from autograder.mutants import labs, reference
from ds101.checking.export_solution import serialize_solution
from ds101.labs.lab07.given import JOBS

pytestmark = pytest.mark.subprocess
NOT_FOR_SOLUTIONS = (
    "ds101.cluster",
    "ds101.debugger",
    "ds101.draw",
    "ds101.explorer.driver",
    "ds101.labs.stages",
    "ds101.simulation",
)
SANDBOX = """
import base64, sys
import autograder.inside.__main__ as inside
inside.import_for(sys.argv[1])
before = {name for name in sys.modules if name.startswith("ds101")}
inside.Solution(base64.b64decode(sys.stdin.read()), {}).describe()
print(",".join(before), *sorted(name for name in sys.modules if name.startswith("ds101") and name not in before))
"""


def modules_for(lab: str, encoded_parts: str) -> tuple[set[str], list[str]]:
    """Return the modules that a sandbox preloads, and the modules that it then imports for these parts."""
    command = [sys.executable, "-c", SANDBOX, lab]
    done = subprocess.run(command, cwd=ROOT, input=encoded_parts, capture_output=True, text=True, check=True)
    loaded, *later = done.stdout.split()
    return set(loaded.split(",")), later


@pytest.mark.in_ci("lab01", "lab07", "lab13")
@pytest.mark.extended
@pytest.mark.parametrize("lab", labs())
def test_a_sandbox_preloads_what_solutions_need_but_not_the_checks(lab: str) -> None:
    parts = {part.__name__: part for part in reference(lab)}
    loaded, later = modules_for(lab, serialize_solution(parts)["parts"])
    assert later == []
    assert loaded & {*NOT_FOR_SOLUTIONS, f"ds101.labs.{lab}.lab"} == set()


def test_the_jobs_that_a_worker_receives_as_settings_do_not_import_the_harness() -> None:
    _, later = modules_for("lab07", base64.b64encode(pickle.dumps(JOBS)).decode())
    assert later == []


def test_loading_a_lab_without_nodes_imports_neither_the_stages_nor_the_simulation() -> None:
    code = "import sys, ds101.labs.lab01.lab; print(*sys.modules)"
    modules = subprocess.check_output([sys.executable, "-c", code], cwd=ROOT, text=True).split()
    assert "ds101.labs.stages" not in modules
    assert "ds101.simulation" not in modules
