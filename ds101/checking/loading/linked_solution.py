"""Check a linked Python file by way of its notebook, so that the score is that of the code that will be graded."""

from pathlib import Path
from typing import NamedTuple

from ds101.checking.editing.file_format import Section
from ds101.checking.editing.linked_file import copy_code, finish_starter, linked_notebook, outdated_warning, read_linked
from ds101.checking.loading.source_cells import Cell, code_cell
from ds101.errors import Mistake


class Solution(NamedTuple):
    """What to check. If the code is from a linked file, `cells` are the notebook's, with that file's line numbers."""

    path: Path
    cells: list[Cell] | None = None
    notes: tuple[str, ...] = ()


def prepare(lab: str, path: Path, *, force: bool = False) -> Solution:
    """Return what to check for a path. If it is a linked file, first copy its code to the notebook.

    Raises:
        Mistake: If the code cannot be copied. The notebook is then unchanged.
    """
    notebook = linked_notebook(path)
    if notebook is None:
        warning = outdated_warning(lab, path) if path.suffix.lower() == ".ipynb" else ""
        return Solution(path, notes=(f"Warning: {warning}",) if warning else ())
    if not notebook.exists():
        raise Mistake(
            f"{path} has the code for {notebook.name}, which is not in the same folder. "
            "Put them together, or correct the notebook's name at the top of the file."
        )
    try:
        finish_starter(path, notebook)
        text = read_linked(path, notebook)
        updated, notes = copy_code(lab, path, text, notebook, force=force)
    except Mistake as mistake:
        raise Mistake(f"{mistake}\nNothing was checked, and {notebook.name} was not updated.") from None
    located = [
        _located(code_cell(cell, f"{notebook} (cell {number})"), section, path, text)
        for number, (cell, section) in enumerate(updated, start=1)
        if cell["cell_type"] == "code"
    ]
    return Solution(notebook, located, tuple(notes))


def _located(cell: Cell, section: Section | None, file: Path, text: str) -> Cell:
    if section is None:
        return cell
    return cell._replace(source="\n" * section.offset + cell.source, name=str(file), listing=text)
