"""The card for an error of the library whose advice does not fit in a headline."""

from ds101 import Node, on
from ds101.labs import judge
from ds101.labs.lab02 import LAB, Cancel, Read, Request
from ds101.labs.ladders.climb import climb
from ds101.reports.card.composition import card_of, step_card


class Server(Node):
    @on(Request, Cancel, Read)
    def execute(self, request, sender):
        charges = self.storage.get("charges", {})
        charges["ada"] = 1


def test_the_headline_is_one_sentence_and_the_detail_has_the_remedies():
    report = judge("lab02", Server, only="request deduplication", worlds=frozenset({"orders"}))
    for card in (card_of(report), step_card(LAB, climb(LAB, LAB.ladders[0], report.parts))):
        assert card.headline.endswith("A change to the value from self.storage['charges'] would be lost.")
        assert "assign it back" in card.detail
        assert "copy.deepcopy" in card.detail
        assert 'charges = self.storage.get("charges", {})' in repr(card)
