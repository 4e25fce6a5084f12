"""A replay line for each stage of each lab, as an earlier release printed it, still gives the same verdict.

`compatibility/stage_lines.py` recorded the lines. Never edit them: a failure means that a student's line stops working.
"""

import json
from itertools import chain

import pytest

from ds101.labs.replays.former_stages import FORMER_STAGES
from ds101.labs.replays.outcome import ReplayOutcome, outcome_of
from ds101.labs.specification import find_lab
from tests.project.compatibility.archives import record_of, records
from tests.project.compatibility.stage_lines import replay, stage_names

FILES = [path for folder in records().values() for path in sorted(folder.glob("stages/lab*.json"))]
NEWEST = records()[max(records())].name
# The number of stages in each lab of release 0.18.0. For lab01, which has no stages, it is the number of properties.
STAGE_COUNTS = {
    "lab00": 1, "lab01": 16, "lab02": 14, "lab03": 25, "lab04": 22, "lab05": 17, "lab06": 7,
    "lab07": 11, "lab08": 15, "lab09": 10, "lab10": 12, "lab11": 18, "lab12": 13, "lab13": 17,
}  # fmt: skip
# These runs show only behavior that no longer breaks a rule. The comments say which.
NOW_HARMLESS = (
    "lab02 Client and Server, late messages",  # the sequence number 0, which the student's own server accepts
    "1.1.3 lab03 AdaptiveDetector, long silences",  # a timeout that has grown by one period per false suspicion
    "1.2.0 lab03 AdaptiveDetector, long silences",
    "0.18.0 lab04 Balancer, simulation",  # a timeout that is less than 1.5 periods late
    "1.1.3 lab04 Retrying, simulation",  # a backoff that is shorter than half of its limit
    "1.2.0 lab04 Retrying, simulation",
    "1.1.3 lab07 Worker, simulation",  # an empty file that was not created
    "1.2.0 lab07 Worker, simulation",
)


def for_each_line(*, real: bool) -> pytest.MarkDecorator:
    """Run a test on each line that runs nodes on real processes, or on each of the other lines."""
    lines = {}  # If releases have recorded the same line for the same solution, it runs once, as the newest one's.
    for path in FILES:
        source = solution_for(path)
        for stage, entry in json.loads(path.read_bytes()).items():
            if (": real " in entry["line"]) == real:
                name = f"{path.parents[1].name} {path.stem} {stage}"
                lines[source, stage, json.dumps(entry)] = pytest.param(path, entry, id=name)
    return pytest.mark.parametrize(("path", "entry"), list(lines.values()))


def solution_for(path):
    return (path.parents[1] / f"solutions/{path.stem}.py").read_text(encoding="utf-8")


def replayed(path, entry):
    return replay(path.stem, solution_for(path), entry["edits"], entry["line"])


def test_every_stage_of_every_lab_of_release_0_18_0_has_a_line():
    recorded = {path.stem: json.loads(path.read_bytes()) for path in record_of("0.18.0").glob("stages/*.json")}
    assert {lab: len(entries) for lab, entries in recorded.items()} == STAGE_COUNTS


@pytest.mark.parametrize("path", FILES, ids=lambda path: f"{path.parents[1].name} {path.stem}")
def test_every_recorded_stage_is_still_known(path):
    lab, entries = find_lab(path.stem), json.loads(path.read_bytes())
    stages = [stage for prop in lab.properties for stage in prop.data.get("stages", ())]
    known = {*stage_names(lab), *chain.from_iterable(FORMER_STAGES.get(lab.name, {}).values())}
    assert set(entries) <= known, "If a stage was replaced, add its key to ds101/labs/replays/former_stages.py."
    for name, entry in entries.items():
        assert f" {name}: " in entry["line"] if stages else entry["line"].startswith(f"{name} ")


@pytest.mark.in_make_test(f"{NEWEST} lab05", f"{NEWEST} lab09")
@pytest.mark.in_ci(
    *(f"{NEWEST} {lab}" for lab in ("lab01", "lab05", "lab09")),  # Inputs, interleavings and fault schedules.
    "0.18.0 lab05",  # The oldest lines.
    "0.18.0 lab10",
    "lab06 whole system",  # Drifting clocks.
    "lab12 Raft among",  # Scripted peers.
    "lab12 three nodes and a crash",
    f"{NEWEST} lab13 CompactStore, adversary",  # An adversary's script.
    "lab14 Store, adversary",
)
@pytest.mark.sample(10)
@pytest.mark.cluster
@for_each_line(real=False)
def test_a_line_still_gives_its_verdict(path, entry, request):
    finding = replayed(path, entry)
    assert outcome_of(finding) is not ReplayOutcome.NOT_APPLICABLE, finding.headline
    is_corrected = any(name in request.node.name for name in NOW_HARMLESS)
    assert finding.verdict.name == ("HOLDS" if is_corrected else entry["verdict"]), finding.headline


@pytest.mark.in_ci("lab05 CausalBroadcast", f"{NEWEST} lab12")  # The other tasks of lab05 use the same kind of stage.
@pytest.mark.sample(3)
@pytest.mark.extended
@pytest.mark.cluster
@for_each_line(real=True)
def test_a_line_on_real_processes_still_runs_and_passes(path, entry):
    # Timing decides whether such a run exercises its property, so it may either hold or be inconclusive.
    finding = replayed(path, entry)
    assert outcome_of(finding) is ReplayOutcome.NOT_BROKEN, finding.headline
    assert finding.trace
