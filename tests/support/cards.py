"""Reading the card of a check as text."""

from ds101.labs.reports.card.composition import card_of
from ds101.labs.reports.card.text_layout import card_text, points_text


def unwrapped(text):
    """Return text on one line, so that a test does not depend on where its lines end."""
    return " ".join(text.split())


def terminal_text(report):
    """Return the card and the points of a finished report on one line."""
    card = card_of(report)
    return unwrapped(f"{card_text(card)} {points_text(report, card)}")
