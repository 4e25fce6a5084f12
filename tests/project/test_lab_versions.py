"""A built-in lab's trials and points change only together with its version."""

import json
import os
import subprocess
import sys
from dataclasses import replace

import pytest
from lab_digests import (
    RECORD,
    RELEASED,
    TASK_POINTS,
    conflicts,
    current_digests,
    current_task_points,
    digest,
    is_release,
    record_versions,
)
from paths import ROOT

from ds101 import __version__
from ds101.labs.checks_version import VERSIONS
from ds101.labs.specification import Lab, find_lab
from ds101.labs.stages import ModelCheckStage, SimulationStage
from ds101.labs.stages.student_nodes import nodes_by_name
from ds101.trials import Trial


def test_every_built_in_lab_with_graded_checks_has_a_version():
    labs = sorted(path.parent.name for path in ROOT.glob("ds101/labs/lab[0-4][0-9]/lab.py"))
    assert sorted(VERSIONS) == [lab for lab in labs if find_lab(lab).graded]


@pytest.mark.slow
def test_each_lab_has_the_trials_and_points_of_its_version():
    record = json.loads(RECORD.read_text(encoding="utf-8"))
    released = json.loads(RELEASED.read_text(encoding="utf-8"))
    assert list(conflicts(record, VERSIONS, current_digests(), released)) == []
    assert [lab for lab in VERSIONS if str(VERSIONS[lab]) not in record.get(lab, {})] == [], "Run `make versions`."


def test_the_stored_points_of_each_task_are_those_of_its_specification():
    assert json.loads(TASK_POINTS.read_bytes()) == json.loads(current_task_points()), "Run `make versions`."


def test_a_release_marks_the_versions_of_its_checks_as_released():
    assert [is_release(version) for version in ("0.18.0", "1.0.0.dev0", "1.0.0")] == [True, False, True]
    if is_release(__version__):
        assert json.loads(RELEASED.read_text(encoding="utf-8")) == VERSIONS, "Run `make versions`."


@pytest.mark.extended
@pytest.mark.subprocess
@pytest.mark.parametrize("hash_seed", ["11", "15"])
def test_the_digests_do_not_depend_on_the_hash_seed(hash_seed: str, count):
    labs = ["lab01", "lab03", "lab12", *VERSIONS][: count(3, 3 + len(VERSIONS))]
    script = f"from lab_digests import *; print(*(digest(find_lab(lab), []) for lab in {labs}))"
    settings = {"PYTHONPATH": f"{ROOT}{os.pathsep}{ROOT / 'tests/support'}", "PYTHONHASHSEED": hash_seed}
    output = subprocess.run([sys.executable, "-Bc", script], env=os.environ | settings, capture_output=True, text=True)
    assert output.stdout.split() == [digest(find_lab(lab), []) for lab in labs], output.stderr


def small_lab(points=1, case=b"a", seconds=1.0, timeout=0.1, states=10, crashes=1, prune=lambda view: False):
    nodes = nodes_by_name({"n1": "Part"}, TIMEOUT=timeout)
    stages = (
        SimulationStage("simulation", nodes, lambda random, size: iter([Trial(None, random.randrange(9), seconds)])),
        ModelCheckStage("orders", nodes, states=states, options={"crashes": crashes, "prunes": prune}),
    )
    options = {"stages": stages, "cases": lambda random, size: iter([case])}
    checked = replace(find_lab("lab01").properties[0], needs=("Part",), points=points, data=options)
    return Lab("lab49", "A small lab", ("Part",), print, checks=(checked,))


def test_a_digest_covers_points_cases_trials_settings_and_sizes_but_not_function_names():
    changes = {"points": 2, "case": b"b", "seconds": 2.0, "timeout": 0.2, "states": 11, "crashes": 2}
    digests = [digest(small_lab(**{name: value}), [2]) for name, value in changes.items()]
    digests += [digest(small_lab(), [2]), digest(small_lab(), [3])]
    assert len(set(digests)) == len(digests)
    assert digest(small_lab(prune=bool.__and__), [2]) == digest(small_lab(), [2])


def test_only_a_new_version_can_be_recorded(tmp_path):
    path = tmp_path / "digests.json"
    path.write_text('{"lab01": {"2": "old"}}', encoding="utf-8")
    released = {"lab01": 2}
    for version, message in ((2, "Raise its version"), (1, "can only increase"), (4, "Set it to 3")):
        with pytest.raises(SystemExit, match=message):
            record_versions(path, {"lab02": 1, "lab01": version}, {"lab02": "first", "lab01": "new"}, released)
        assert path.read_text(encoding="utf-8") == '{"lab01": {"2": "old"}}'
    record_versions(path, {"lab01": 3}, {"lab01": "new"}, released)
    assert json.loads(path.read_text(encoding="utf-8")) == {"lab01": {"2": "old", "3": "new"}}


def test_a_version_can_be_recorded_again_or_withdrawn_until_it_is_released(tmp_path):
    path = tmp_path / "digests.json"
    path.write_text('{"lab01": {"2": "old", "3": "new"}, "lab14": {"1": "first"}}', encoding="utf-8")
    record_versions(path, {"lab01": 3, "lab14": 1}, {"lab01": "newer", "lab14": "second"}, {"lab01": 2})
    assert json.loads(path.read_text(encoding="utf-8")) == {
        "lab01": {"2": "old", "3": "newer"},
        "lab14": {"1": "second"},
    }
    with pytest.raises(SystemExit, match="Raise its version"):
        record_versions(path, {"lab01": 3}, {"lab01": "newest"}, {"lab01": 3})
    record_versions(path, {"lab01": 2}, {"lab01": "old"}, {"lab01": 2})
    assert json.loads(path.read_text(encoding="utf-8"))["lab01"] == {"2": "old"}
