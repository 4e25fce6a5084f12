"""In lab05, lab06 and lab10, a step fails if a solution breaks the rule that the step states."""

import pytest

from autograder.mutants import REFERENCE, designs, mutant_named, parts_of
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict

SEND = 'will carry."""\n        ### BEGIN SOLUTION\n        return self.tick()'
SECOND_COUNTER = '"""\n        self.sends = getattr(self, "sends", 0) + 1\n        return '
REFUSE = "self.send(holder, Refused(request.client))"
FORWARD = "self.send(STORE, Write(request.text, self.token, client))"
REPLIES_IN_ORDER = {
    FORWARD: f'{FORWARD}; self.clients = [*getattr(self, "clients", []), client]',
    "self.send(answer.client,": "self.send(self.clients.pop(0),",
}


def assert_fails(name, step_name, parts):
    lab = find_lab(name)
    (step,) = (step for ladder in lab.ladders for step in ladder.steps if step.play.__name__ == step_name)
    result = step.run(lab.parts_among(parts))
    assert result.verdict is Verdict.BROKEN
    assert "raised" not in result.headline


@pytest.mark.parametrize(
    ("name", "step", "bug"),
    [
        ("lab06", "reads", "refused text stored"),
        ("lab06", "queues", "first request answered"),
        ("lab10", "copies_writes", "last arrival wins"),
        ("lab10", "stores_tag_with_value", "tag stored first"),
        ("lab10", "survives_crash_in_handler", "context stored first"),
        ("lab10", "survives_lost_message", "one sibling at a time"),
    ],
)
def test_a_step_shows_a_listed_bug(name, step, bug):
    assert_fails(name, step, mutant_named(name, bug).parts())


@pytest.mark.parametrize(
    ("name", "step", "edits"),
    [
        ("lab05", "counts_sends", {SEND: SECOND_COUNTER + "self.sends"}),
        ("lab05", "counts_sends_in_own_entry", {SEND: SECOND_COUNTER + "{**self.counts, self.me: self.sends}"}),
        ("lab06", "compares_tokens", {REFUSE: f'{REFUSE}; self.storage["token"] = request.token'}),
        ("lab06", "relays", REPLIES_IN_ORDER),
        ("lab06", "ignores_overtaken_grant", {"if until > self.until:": "if granted.token >= self.token:"}),
        ("lab10", "orders_writes", {"(tag[0] + 1, op)": "(int(1000 * self.now()), op)"}),
        ("lab10", "keeps_siblings", {"self.known(request.key)": 'self.known("list")'}),
        ("lab10", "adds_remote_siblings", {"for key in self.storage:": "for key in sorted(self.storage)[-1:]:"}),
    ],
)
def test_a_step_shows_the_mistake_that_it_forbids(name, step, edits):
    source = designs(name)[REFERENCE]
    for old, new in edits.items():
        assert old in source
        source = source.replace(old, new)
    assert_fails(name, step, parts_of(name, source, "changed"))
