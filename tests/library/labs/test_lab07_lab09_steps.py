"""The steps of lab07 and lab09 reject the mistakes that their descriptions forbid."""

import pytest

from autograder.mutants import listed, mutant_named
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict


def verdict_of(mutant, name):
    lab = find_lab(mutant.lab)
    (step,) = (step for ladder in lab.ladders for step in ladder.steps if step.play.__name__ == name)
    return step.run(lab.parts_among(mutant.parts())).verdict


@pytest.mark.parametrize(
    ("lab", "step", "name"),
    [
        ("lab07", "renames", "no partitioning"),
        ("lab07", "reduces", "no temporary file"),
        ("lab07", "reduces", "sorted values"),
        ("lab07", "assigns", "single worker"),
        ("lab07", "completes_reduces", "credits the latest assignment"),
        ("lab09", "ignores_late_copies", "any acknowledgment"),
        ("lab09", "installs", "early ready"),
        ("lab09", "installs", "nothing to transfer"),
        ("lab09", "refreshes", "leftover keys"),
        ("lab09", "ignores_old_transfer", "old Transfer"),
        ("lab09", "ignores_old_transfer", "old Installed"),
        ("lab09", "abandons_transfer", "endless transfer"),
    ],
)
def test_a_step_rejects_a_listed_mutant(lab, step, name):
    assert verdict_of(mutant_named(lab, name), step) is Verdict.BROKEN


@pytest.mark.parametrize(
    ("lab", "step", "old", "new"),
    [
        ("lab07", "spreads", "sum(key.encode()) % parts", "sum(key.encode()) % 4"),
        ("lab07", "maps", "in pairs for new", "in pairs[:1] for new"),
        ("lab07", "reports", "Done(renamed.task)", "Done(Task('map', 0))"),
        ("lab07", "completes_maps", "if done.task in self.left:", "if True:"),
        (
            "lab07",
            "retries",
            "self.hand_out(overdue.name)",
            "if self.given[overdue.name] in self.left: self.hand_out(overdue.name)",
        ),
        ("lab09", "executes", 'self.data.get(request.key, "")', 'self.data.get("seat", "")'),
        ("lab09", "answers_retry", "request.seq > seq:", "request.seq > seq or request.value != 'Ada':"),
        ("lab09", "ignores_superseded", "request.seq > seq:", "request.seq > seq or request.value != 'Ada':"),
        ("lab09", "follows", "self.execute(forward.request)", "self.send('n2', self.execute(forward.request))"),
        ("lab09", "follows", "self.send(primary, Ack(forward.view, forward.index))", "pass"),
        ("lab09", "commits", "self.finish_first()\n            self.tick()", "self.finish_first()"),
    ],
)
def test_a_step_rejects_the_mistake_that_it_forbids(lab, step, old, new):
    assert verdict_of(listed(lab, "mistake", {old: new}), step) is Verdict.BROKEN
