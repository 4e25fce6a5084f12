"""In lab08 and lab10, a common bug fails the step whose description explains it."""

import pytest

from autograder.mutants import REFERENCE, designs, mutant_named, parts_of
from ds101.labs.ladders.climb import climb
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict


def result_of(name, step_name, parts):
    lab = find_lab(name)
    (step,) = (step for ladder in lab.ladders for step in ladder.steps if step.play.__name__ == step_name)
    return step.run(lab.parts_among(parts))


def changed(name, old, new):
    source = designs(name)[REFERENCE]
    assert old in source
    return parts_of(name, source.replace(old, new), "changed")


@pytest.mark.parametrize(
    ("name", "bug", "step"),
    [
        ("lab08", "table left behind", "hands_over"),
        ("lab08", "any acknowledgment counts", "ignores_old_messages"),
        ("lab08", "redirected retransmission", "remembers_handovers"),
        ("lab08", "unordered locking", "isolates"),
        ("lab10", "half as a quorum", "counts_different_nodes"),
        ("lab10", "counts replies", "counts_different_nodes"),
        ("lab10", "node name as tiebreaker", "orders_concurrent_operations"),
        ("lab10", "volatile counter", "keeps_siblings_across_restart"),
        ("lab10", "client's context not stored", "joins_contexts"),
    ],
)
def test_a_step_shows_its_bug(name, bug, step):
    assert result_of(name, step, mutant_named(name, bug).parts()).verdict is Verdict.BROKEN


@pytest.mark.parametrize(("old", "new"), [("version + 1", "configuration.number"), ("< self.latest", "<= self.latest")])
def test_a_step_shows_a_shard_that_never_reaches_its_owner(old, new):
    assert "still NotMine()" in result_of("lab08", "follows_reassignments", changed("lab08", old, new)).steps[-1]


def test_a_refused_request_names_the_message_that_was_not_answered():
    parts = changed("lab10", "self.send(node, Kept(", "(node, Kept(")
    assert "n2, n3, n4 and n5 received Keep from n1" in result_of("lab10", "serves_locally", parts).headline


def test_a_negative_balance_is_reported_where_it_was_sent():
    lab = find_lab("lab08")
    parts = lab.parts_among(changed("lab08", "min(balances.values()) >= 0", "True"))
    assert "with balances={'ada': -1}" in climb(lab, lab.ladders[1], parts).results[0].headline


def test_a_step_shows_a_write_that_is_tagged_twice():
    parts = changed("lab10", "self.found.pop(op).values()", "self.found[op].values()")
    expected = "n4 sent Value with value='valid'. It should have had value='withdrawn'."
    assert result_of("lab10", "tags_once", parts).headline == expected


def test_a_step_shows_siblings_that_are_stored_before_their_context():
    save = "self.storage[key] = (siblings, seen)"
    parts = changed("lab10", save, f"self.storage[key] = (siblings, self.known(key)[1]); {save}")
    assert result_of("lab10", "survives_crash_in_handler", parts).headline.endswith("['oat milk'].")


def test_a_step_shows_a_decision_that_is_applied_to_a_later_transfer():
    parts = changed("lab08", "lock and lock[0] == decision.request", "lock")
    assert "{'ada': 65, 'bo': 135}" in result_of("lab08", "ignores_earlier_transfers", parts).headline


def test_a_step_shows_a_lock_that_expires():
    locked = "if self.has(number) and self.lock_on(number):"
    expiry = """
                self.age = getattr(self, "age", 0) + 1
                if self.age == 10:
                    return self.finish(number, None)"""
    parts = changed("lab08", locked, locked + expiry)
    assert "{'ada': 100, 'bo': 130}" in result_of("lab08", "waits_for_decision", parts).steps[-1]
