"""The practice check of lab00 behaves as the lab's text says, with the `Door` that students receive."""

import runpy

import pytest
from lab_notebooks import released

from ds101.labs import judge
from ds101.labs.lab00.properties import ANSWERED, NOT_OVERFULL, NOT_TURNED_AWAY

FAULTY_LINE = "self.capacity += ROOM_SIZE"
TEMPTING_FIX = (FAULTY_LINE, "self.capacity = ROOM_SIZE")
FIX = (FAULTY_LINE, f"    {FAULTY_LINE}")

pytestmark = pytest.mark.slow


@pytest.fixture
def door(tmp_path_factory):
    """Return a function that loads the released `Door`, optionally with one replacement in its source."""
    (source,) = [cell.source for cell in released("lab00").cells if "class Door" in cell.source]

    def load(old="", new=""):
        assert old in source
        path = tmp_path_factory.mktemp("door") / "door.py"
        path.write_text(f"from ds101 import Node, on\n{source.replace(old, new)}\n", encoding="utf-8")
        return runpy.run_path(str(path), run_name="__main__")["Door"]

    return load


@pytest.mark.extended
def test_the_repeated_open_is_the_first_lead_and_is_far_from_the_violation(door, count):
    for seed in range(1, 1 + count(1, 20)):
        report = judge("lab00", door(), seed=seed)
        assert report.findings["admission"].rule == NOT_OVERFULL
        debugger = report.debug()
        steps = debugger.recording.steps
        _, repeated = [step for step in steps if step.event.type == "Open"]
        assert debugger.leads[0].step is repeated
        assert len(debugger.leads) == 3
        assert steps[-1].number - repeated.number >= 9


def test_the_tempting_fix_passes_the_replay_but_only_the_real_fix_passes_the_whole_check(door, count):
    line = judge("lab00", door()).findings["admission"].replay
    assert not judge("lab00", door(), replay=line)
    assert judge("lab00", door(*TEMPTING_FIX), replay=line).outcome.value == "not broken in this run"
    second = judge("lab00", door(*TEMPTING_FIX)).findings["admission"]
    assert second.rule == NOT_TURNED_AWAY
    assert judge("lab00", door(*FIX), replay=second.replay)
    assert judge("lab00", door(*FIX), seeds=count(1, 20))


def test_a_missing_reply_breaks_its_own_rule(door):
    report = judge("lab00", door("self.send(sender, Opened())", "pass"))
    assert report.findings["admission"].rule == ANSWERED
