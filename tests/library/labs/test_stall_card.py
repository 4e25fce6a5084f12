"""The card of a run that makes no progress."""

import pytest

from autograder.mutants.lab08.targeted import TARGETED
from ds101.labs import judge
from ds101.labs.stages import investigation
from ds101.reports.card.composition import card_of
from ds101.reports.card.html_layout import card_html
from ds101.reports.card.text_layout import card_text

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def report():
    (mutant,) = (mutant for mutant in TARGETED if mutant.name == "endless handover")
    return judge("lab08", *mutant.parts(), only="migration completion")


def test_the_explanation_replaces_the_hint_and_the_guesses(report):
    report = report.investigated(leads=False)
    card = card_of(report)
    text = card_text(card)
    assert "× InstallShard" in text
    assert "× InstallShard" in card_html(card)
    assert "× InstallShard" in report.text()
    assert "Hint" not in text + report.text()
    assert "guess" not in text.lower()
    assert any(line.fact.startswith("always") for line in card.evidence.code.lines)


def test_the_card_is_no_longer_than_the_one_that_it_replaces(report, monkeypatch):
    explained = card_text(card_of(report.investigated(leads=False)))
    monkeypatch.setattr(investigation, "explain_stall", lambda *_: None)
    assert explained.count("\n") <= card_text(card_of(report.investigated(leads=False))).count("\n")


def test_the_hint_remains_if_the_stall_cannot_be_explained(report, monkeypatch):
    monkeypatch.setattr(investigation, "explain_stall", lambda *_: None)
    text = card_text(card_of(report.investigated(leads=False)))
    assert "Hint: " in text
    assert "Stall" not in text
