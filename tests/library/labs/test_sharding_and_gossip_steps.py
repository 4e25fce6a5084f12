"""In lab08 and lab11, a mistake fails the step whose description forbids it."""

import pytest

from autograder.mutants import lab08, lab11, listed, mutant_named
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict

ACKNOWLEDGE = "self.send(server, ShardInstalled("
IS_LOCKED = "if self.has(number) and self.lock_on(number):"
HAS_NEXT_SHARD = "len(self.lock_on(number)[1]) < len(self.lock_on(number)[0].amounts)"

CASES = [
    ("reports_configuration", listed("lab08", "eight shards", {"[FIRST] * self.SHARDS)": "[FIRST] * 8)"})),
    ("keeps_configuration", mutant_named("lab08", "number stored last")),
    (
        "keeps_configuration",
        listed("lab08", "idle members lost", {"1, servers, owners)": "1, sorted({*owners}), owners)"}),
    ),
    ("executes", listed("lab08", "one account suffices", {"min(balances.values())": "max(balances.values())"})),
    ("keeps_shards", mutant_named("lab08", "reply stored first")),
    ("resends", listed("lab08", "one acknowledgment", {ACKNOWLEDGE: f"    {ACKNOWLEDGE}"})),
    ("ignores_old_messages", mutant_named("lab08", "configuration number ignored")),
    ("follows_reassignments", mutant_named("lab08", "configuration number as version")),
    (
        "repeats_result",
        listed("lab08", "Lock executed again", {lab08.IS_DONE: "if request.number <= done and not found:"}),
    ),
    ("isolates", mutant_named("lab08", "reads bypass locks")),
    (
        "survives_loss",
        listed("lab08", "absent shard locked", {"self.has(self.next_shard(lock.request, lock.found))": "True"}),
    ),
    (
        "survives_crash_in_handler",
        listed("lab08", "last shard not resumed", {IS_LOCKED: IS_LOCKED.replace(":", f" and {HAS_NEXT_SHARD}:")}),
    ),
    ("gossips", mutant_named("lab11", "broadcast")),
    ("gossips", mutant_named("lab11", "hard-coded period")),
    (
        "spreads_news",
        listed(
            "lab11",
            "only its own news",
            {
                "{tell.news: True}": "{tell.news: self.id}",
                "Gossip(self.state)": "Gossip({news: node for news, node in self.state.items() if node == self.id})",
            },
        ),
    ),
    (
        "keeps_counts",
        listed("lab11", "start erases storage", {lab11.START: f'{lab11.START}        self.storage["state"] = {{}}\n'}),
    ),
    (
        "keeps_basket",
        listed("lab11", "additions not stored", {lab11.ADD: 'self.state[f"{self.id}/{number}"] = add.item'}),
    ),
]


@pytest.mark.parametrize(("step_name", "mutant"), CASES, ids=[mutant.name for _, mutant in CASES])
def test_a_step_rejects_the_mistake_that_it_forbids(step_name, mutant):
    lab = find_lab(mutant.lab)
    (step,) = (step for ladder in lab.ladders for step in ladder.steps if step.play.__name__ == step_name)
    assert step.run(lab.parts_among(mutant.parts())).verdict is Verdict.BROKEN


def test_a_step_accepts_a_subclass_of_a_reply():
    edits = {
        "class ShardServer(": "class Receipt(Balances):\n    pass\n\n\nclass ShardServer(",
        "Balances(dict(": "Receipt(dict(",
    }
    lab = find_lab("lab08")
    parts = lab.parts_among(listed("lab08", "receipts", edits).parts())
    assert lab.ladders[1].steps[0].run(parts).verdict is Verdict.HOLDS
