"""Separate a student's own text from the lab's text, cell by cell."""

import re
from dataclasses import dataclass
from difflib import SequenceMatcher
from functools import cache, lru_cache
from hashlib import sha256
from pathlib import Path

from nbformat import NotebookNode

MIN_OVERLAP = 0.6  # the fraction of a lab cell's words that an edited copy of it still contains
MIN_WORDS = 8  # shorter lab cells are only recognized by their ID or their exact text
MIN_MATCH = 3  # shorter runs of equal words are a coincidence, and stay part of the student's text
MAX_COMPARED = 5_000  # in words; a longer cell counts as the student's own, because a diff takes quadratic time
WORD = re.compile(r"\w+")
TOKEN = re.compile(r"\S+\s*")
RELEASED_TEXT = Path(__file__).with_name("released_text.txt")  # `make record` extends it.


@dataclass(frozen=True)
class Edit:
    """A submitted cell, compared with the released lab."""

    cell: NotebookNode
    from_lab: bool  # whether it is a cell of the lab, from this release or an earlier one
    position: int | None  # the index of its original in the released lab
    added: str  # the text that the student added to the cell


def name_of(cell: NotebookNode) -> str:
    """Return the cell's nbgrader ID, or an empty string."""
    return str(cell["metadata"].get("nbgrader", {}).get("grade_id", ""))


def cells_by_name(notebook: NotebookNode) -> dict[str, NotebookNode]:
    """Return the cells that have an nbgrader ID, by that ID and in notebook order."""
    return {name: cell for cell in notebook.cells if (name := cell.metadata.get("nbgrader", {}).get("grade_id"))}


def collapse_whitespace(source: str) -> str:
    """Collapse all whitespace."""
    return " ".join(source.split())


def is_written(cell: NotebookNode, original: NotebookNode) -> bool:
    """Return whether a cell is neither empty nor as it was released, in this release or another."""
    if is_released_cell(cell.source, name_of(original)):
        return False
    return collapse_whitespace(cell.source) not in ("", collapse_whitespace(original.source))


def is_released_cell(source: str, name: str = "") -> bool:
    """Return whether some release of a built-in lab had a cell with this text and this nbgrader ID."""
    return text_digest(source, name) in _released_text()


def is_pristine(cell: NotebookNode) -> bool:
    """Return whether a cell is unedited text from any release: the build derives a cell's ID from its content."""
    if str(cell.get("id", ""))[:12] == _digest(f"{cell.cell_type}\n{cell.source}"):
        return True
    # Some editors replace the IDs. Text that has since been reworded would then look like the student's own.
    return is_released_cell(cell.source)


def text_digest(source: str, name: str = "") -> str:
    """Return the digest that stands for a cell in `released_text.txt`, given its text and its nbgrader ID."""
    return _digest(collapse_whitespace(f"{name} {source}"))


def word_similarity(first: str, second: str) -> float:
    """Return the Jaccard similarity of the words of two strings."""
    either = _words(first) | _words(second)
    return len(_words(first) & _words(second)) / len(either) if either else 0.0


def compare(cell: NotebookNode, released: NotebookNode) -> Edit:
    """Find the original of a submitted cell, and what the student added to it."""
    position = _position(cell, released)
    # The ID of a task or an answer is derived from the reference solution, which a submission may contain.
    named_ids = (other.get("id") for other in released.cells if name_of(other))
    if is_pristine(cell) and cell.get("id", "") not in named_ids:
        return Edit(cell, True, position, "")
    if position is None:
        return Edit(cell, False, None, cell.source.strip())
    original = released.cells[position]
    added = added_text(original.source, cell.source) if is_written(cell, original) else ""
    return Edit(cell, True, position, added)


def added_text(original: str, edited: str) -> str:
    """Return the passages that were inserted into a text.

    >>> added_text("Why is that?", "Why is that? Because it is.")
    'Because it is.'
    """
    if collapse_whitespace(original) == collapse_whitespace(edited):
        return ""
    if original.strip() and original.strip() in edited:
        return edited.replace(original.strip(), "", 1).strip()
    tokens = TOKEN.findall(edited)
    if len(tokens) > MAX_COMPARED:
        return edited.strip()
    passages, start = [], 0
    for block in SequenceMatcher(None, original.split(), edited.split(), autojunk=False).get_matching_blocks():
        if block.size >= MIN_MATCH or block.b + block.size == len(tokens):
            passages.append("".join(tokens[start : block.b]).strip())
            start = block.b + block.size
    return "\n\n".join(filter(None, passages))


def _digest(text: str) -> str:
    return sha256(text.encode()).hexdigest()[:12]


@cache
def _released_text() -> frozenset[str]:
    lines = RELEASED_TEXT.read_text(encoding="utf-8").splitlines()
    return frozenset(digest for line in lines if not line.startswith("#") for digest in line.split())


def _position(cell: NotebookNode, released: NotebookNode) -> int | None:
    if name := name_of(cell):
        return next((index for index, original in enumerate(released.cells) if name_of(original) == name), None)
    identifier, text, overlaps = cell.get("id"), cell.source.strip(), {}
    for index, original in enumerate(released.cells):
        if (original.get("id") == identifier or original["source"].strip() == text) and not name_of(original):
            return index
    for index, original in enumerate(released.cells):
        words = frozenset() if name_of(original) else _words(original.source)
        if len(words) >= MIN_WORDS and len(words & _words(cell.source)) >= MIN_OVERLAP * len(words):
            overlaps[index] = word_similarity(original.source, cell.source)
    return max(overlaps, key=overlaps.__getitem__, default=None)


@lru_cache(256)  # each submitted cell is compared with every cell of the lab
def _words(text: str) -> frozenset[str]:
    return frozenset(WORD.findall(text.casefold()))
