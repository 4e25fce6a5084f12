"""Recognize the locked cells that differ from the lab only because they come from an earlier release of it."""

import json
from contextlib import suppress

from nbformat import NotebookNode, from_dict
from nbgrader.utils import compute_checksum

from autograder.grading.assignments.edits import name_of
from autograder.notebooks.parse import without_outputs


def update_unedited_cells(notebook: NotebookNode, content: bytes, released: dict[str, NotebookNode]) -> None:
    """Give each locked cell that the student has not edited its current text, so that it is not taken for an edit.

    A cell is unedited if it matches the checksum with which it was released. Forging one gains nothing, because every
    locked cell is restored anyway.

    Args:
        notebook: The submitted notebook, which is changed in place.
        content: Its file, which still has the checksums.
        released: The lab's current cells, by name.
    """
    unedited = _unedited_sources(content)
    for cell in notebook.cells:
        original = released.get(name_of(cell))
        if original and original.metadata.nbgrader.locked and (name_of(cell), cell.source) in unedited:
            cell.source = original.source


def _unedited_sources(content: bytes) -> set[tuple[str, str]]:
    """Return the name and the source of each cell that matches its own checksum."""
    unedited = set()
    with suppress(ValueError, LookupError, TypeError, RecursionError):
        for raw in json.loads(without_outputs(content))["cells"]:
            with suppress(ValueError, LookupError, TypeError, AttributeError, OverflowError):
                cell = from_dict({**raw, "source": "".join(raw["source"])})
                if cell.metadata.nbgrader.locked and cell.metadata.nbgrader.checksum == compute_checksum(cell):
                    unedited.add((name_of(cell), cell.source))
    return unedited
