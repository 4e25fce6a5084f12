"""A small sample of the benchmark of cards, which notices when a card shows less of the faulty code."""

import pytest

from autograder.mutants import mutant_named
from benchmarks import cards

pytestmark = pytest.mark.extended


def contains_fault(lab, name):
    mutant = mutant_named(lab, name)
    bug = cards.edited_bug(lab, name, mutant.original(), mutant.source())
    return cards.measure_step(bug).contains_fault


@pytest.mark.parametrize(
    ("lab", "name"),
    [
        ("lab02", "Failed without confirmation"),
        ("lab09", "single Ack"),
        ("lab11", "fixed peer"),
        ("lab12", "leads in the next term"),
    ],
)
def test_a_steps_card_contains_the_faulty_line(lab, name):
    assert contains_fault(lab, name)


def test_most_cards_of_learners_designs_contain_the_faulty_line():
    bugs = [bug for bug in cards.learners_bugs() if bug.lab in ("lab02", "lab05", "lab10", "lab12")]
    assert sum(cards.measure_step(bug).contains_fault for bug in bugs) >= 3


def test_a_graded_card_contains_the_write_before_a_crash():
    (bug,) = (bug for bug in cards.learners_bugs() if bug.name == "two_writes")
    assert cards.measure_graded(bug).contains_fault


@pytest.mark.parametrize(
    ("name", "task", "fault", "event", "rows"),
    [
        ("lab04_one_missed_ping", "Balancer", "if backend in self.answered", "`Request`", ["Pong()", "Probe fires"]),
        ("lab10_numbers_begin_again", "ConsistentStore", "self.number = 0", "`Kept`", ["answers a call from before"]),
        ("lab12_early_retry", "Candidate", "after=0.01", "`Vote`", ["sets ElectionTimeout"]),
        ("lab12_heartbeat_clears_vote", "Raft", "self.vote = None", "`RequestVote`", [": Heartbeat("]),
    ],
)
def test_a_graded_card_shows_the_earlier_event_that_caused_its_failure(name, task, fault, event, rows, tmp_path):
    source = (cards.ROOT / f"tests/samples/cards/{name}.py").read_text(encoding="utf-8")
    bug = cards.Bug(name.partition("_")[0], name, source, (task,), frozenset({cards.line_with(fault, source)}))
    card, _ = cards.graded_card(bug, bug.parts(), tmp_path)
    assert cards.Measurement(bug, card).contains_fault
    assert event in card.evidence.code.event
    for row in rows:
        assert row in "\n".join(card.evidence.run)
