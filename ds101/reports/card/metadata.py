"""The data about a card that an editor reads from the metadata of its output."""

from typing import Any

from ds101.reports.card.model import Card, Status

CARD_KEY = "ds101_card"
VERSION = 1


def card_metadata(card: Card, *, is_final: bool) -> dict[str, Any]:
    """Return the metadata of a card's output. A final card will not change, although its points may be pending."""
    code = card.evidence.code
    marks_by_cell: dict[str, list[dict[str, object]]] = {}
    for mark in code.marks if code else ():
        marks_by_cell.setdefault(mark.cell, []).append({"line": mark.line, "kind": mark.kind, "fact": mark.fact})
    data = {
        "version": VERSION,
        "status": card.status.name.lower(),
        "final": is_final,
        "complete": card.covers_task and card.status is Status.WORKS,
        "headline": card.headline.encode(errors="backslashreplace").decode(),  # A lone surrogate cannot be saved.
        "sources": [{"text": text, "marks": marks} for text, marks in marks_by_cell.items()],
    }
    return {CARD_KEY: data}
