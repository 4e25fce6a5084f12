"""A step's card shows the messages between nodes that led to its failure, and the lines that sent them."""

import sys

import pytest

from autograder.mutants import mutant_named, parts_of, reference_source
from ds101.labs.ladders import repetition
from ds101.labs.ladders.climb import climb
from ds101.labs.specification import find_lab
from ds101.reports.card.composition import step_card
from ds101.reports.card.html_layout import card_html
from ds101.reports.card.news import with_progress
from ds101.reports.card.text_layout import card_text
from ds101.reports.step_history import Progress

RELAY = """
from ds101 import Message, Timer, on
from ds101.labs.lab11 import Done, Look, Peer, Seen, Tell

class Item(Message):
    text: str

class Got(Message):
    text: str

class Again(Timer):
    node: str
    text: str

class Rumor(Peer):
    def start(self):
        self.items = set()

    @on(Tell)
    def hear(self, tell, client):
        self.items.add(tell.news)
        for node in self.peers:
            self.offer(Again(node, tell.news))
        self.send(client, Done())

    @on(Again)
    def offer(self, again):
        self.send(again.node, Item(again.text))
        self.set_timer(Again(again.node, again.text), after=%d * self.PERIOD)

    @on(Item)
    def take(self, item, peer):
        self.items.add(item.text)
        self.send(peer, Got(item.text))

    @on(Got)
    def stop(self, got, peer):
        self.cancel_timer(Again(peer, got.text))

    @on(Look)
    def show(self, look, client):
        self.send(client, Seen(sorted(self.items)))
"""
STORED = "        self.send(client, Stored())\n"
PUSH = "self.broadcast(Have(request.key, {dot: request.value}, dict([dot])))"


@pytest.fixture
def card_for(monkeypatch, request):
    """Provide a function that returns the card of a step that a student has just reached."""
    monkeypatch.setattr(sys, "gettrace", lambda: None)  # A step is not recorded under a coverage tool.
    monkeypatch.setattr(repetition, "MAX_SECONDS", 600)

    def card(name, part, source):
        lab = find_lab(name)
        parts = lab.parts_among(parts_of(name, source, f"{request.node.name}.py"))
        outcome = climb(lab, next(ladder for ladder in lab.ladders if ladder.part == part), parts)
        if outcome.is_complete:
            return None
        return with_progress(step_card(lab, outcome), outcome, Progress(outcome.next_index, 0, ""))

    return card


def facts(card):
    return {line.text.strip(): line.fact for line in card.evidence.code.lines if line.fact}


@pytest.mark.parametrize(("rounds", "outcome"), [(15, "fired 6.00 s later"), (20, "fired 8.00 s later")])
def test_late_gossip_is_explained_by_the_lost_messages_and_the_wait(card_for, rounds, outcome):
    card = card_for("lab11", "Rumor", RELAY % rounds)
    assert any("Item(" in row and ") lost" in row for row in card.evidence.messages)
    assert facts(card)["self.send(again.node, Item(again.text))"] == "sent the `Item`"
    assert f"set the timer `Again`, which {outcome}" in facts(card).values()
    assert "after one round" in card.hint


def test_following_the_advice_about_lost_gossip_completes_the_steps(card_for):
    assert card_for("lab11", "Rumor", RELAY % 1) is None


def test_gossip_that_arrived_in_vain_keeps_the_advice_to_merge(card_for):
    card = card_for("lab11", "Rumor", mutant_named("lab11", "no merge").source())
    assert any(row.endswith("→ n1: Gossip(state={'flood': True})") for row in card.evidence.messages)
    assert card.hint.startswith("When a `Gossip` arrives")


def test_a_sibling_that_was_sent_alone_is_shown_with_its_line(card_for):
    source = reference_source("lab10").replace(STORED, f"        {PUSH}\n{STORED}")
    card = card_for("lab10", "AvailableStore", source)
    (alone,) = (row for row in card.evidence.messages if "'bread'" in row and "'milk'" not in row)
    assert "n2" in alone
    assert "lost" not in alone
    assert facts(card)[PUSH] == "sent the `Have`"
    assert "whichever handler sends it" in card.hint


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lab", "part", "mutant", "message"),
    [
        ("lab02", "Client", "fixed deadline", "incarnation=0) lost"),
        ("lab08", "Bank", "finished requests matched exactly", "(duplicate)"),
        ("lab09", "RecoveringReplica", "data only", "n3 → n5: Transfer("),
        ("lab10", "ConsistentStore", "counts replies", "n2 → n1: Kept("),
    ],
)
def test_both_layouts_list_the_messages_that_a_run_of_calls_omits(card_for, lab, part, mutant, message):
    card = card_for(lab, part, mutant_named(lab, mutant).source())
    assert any(message in row for row in card.evidence.messages)
    assert card.evidence.messages[0] in card_text(card)
    assert card.evidence.messages[0] in card_html(card)


def test_a_run_that_lists_its_messages_does_not_repeat_them(card_for):
    card = card_for("lab12", "Voter", mutant_named("lab12", "compares only terms").source())
    assert card.evidence.messages == ()
