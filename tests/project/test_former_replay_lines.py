"""Replay lines that name a stage from version 1 of the checks still run.

`compatibility/former_stages.json` has one trial for each of those stages, with the properties that used the stage.
"""

import json
from hashlib import sha256

import pytest
from lab_digests import plain
from paths import ROOT

from autograder.mutants import reference
from ds101.labs import judge
from ds101.labs.replays import former_stages
from ds101.labs.replays.line import ReplayLine
from ds101.labs.specification import find_lab

FORMER_STAGES = json.loads((ROOT / "tests/project/compatibility/former_stages.json").read_text(encoding="utf-8"))


@pytest.mark.parametrize("lab", FORMER_STAGES)
def test_each_property_recognizes_its_former_stages(lab):
    for name, recorded in FORMER_STAGES[lab].items():
        for title in recorded["properties"]:
            line = f"{title} {name}: day {recorded['trial']}"
            assert str(ReplayLine.parse(find_lab(lab).property(title), line)) == line


def test_the_former_stages_keep_their_settings():
    # A replay line does not record these settings, so a change would silently alter its run.
    recorded = [
        [lab, name, settings]
        for lab, stages in former_stages.FORMER_STAGES.items()
        for former in stages.values()
        for name, settings in former.items()
        if name in FORMER_STAGES.get(lab, {})
    ]
    assert sha256(json.dumps(sorted(plain(recorded), key=json.dumps)).encode()).hexdigest()[:16] == "115b13c4b605fcd7"


@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize("lab", FORMER_STAGES)
def test_the_reference_solution_passes_a_replay_of_each_former_stage(lab, count):
    parts = reference(lab)
    shortest_first = sorted(FORMER_STAGES[lab].items(), key=lambda item: len(item[1]["trial"]))
    for name, recorded in shortest_first[: count(2, 100)]:
        for title in recorded["properties"][: count(1, 100)]:
            report = judge(lab, *parts, replay=f"{title} {name}: day {recorded['trial']}")
            assert report.findings[title].trace, f"{title}, {name}"
            assert not report.broken, report.text()
