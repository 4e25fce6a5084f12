r"""Read the code of a notebook or a Python file, and parse it as a kernel would.

>>> statements, skipped = parse(Cell("%matplotlib inline\n%time x = (size\n    % 4)", "example"))
>>> [ast.unparse(statement) for statement in statements], skipped
(['pass', 'x = size % 4'], [1])
"""

import ast
from pathlib import Path
from typing import Any, NamedTuple

from ds101.checking.damaged_files import read_intact
from ds101.checking.loading.released_cells import is_unedited
from ds101.errors import Mistake
from ds101.introspection.cell_syntax import parse_source
from ds101.introspection.needed_files import needed_files


class Cell(NamedTuple):
    """A code cell of a notebook, or a whole Python file.

    Attributes:
        source: The code.
        name: The file name that tracebacks and messages show.
        in_notebook: Whether the code is from a notebook.
        is_graded: Whether nbgrader's metadata marks it as a graded cell.
        is_unedited: Whether it is still as the lab provides it.
        listing: The text of the Python file `name`, if the cell was copied from there to a notebook.
    """

    source: str
    name: str
    in_notebook: bool = False
    is_graded: bool = False
    is_unedited: bool = False
    listing: str = ""


def read_cells(path: Path) -> list[Cell]:
    """Return the code cells of a notebook, or a Python file as one cell.

    Raises:
        Mistake: If the file cannot be read, or is not a valid notebook.
    """
    _, content = read_intact(path)
    if isinstance(content, str):
        return [Cell(content, str(path))]
    cells = enumerate(content["cells"], start=1)
    return [code_cell(cell, f"{path} (cell {number})") for number, cell in cells if cell["cell_type"] == "code"]


def code_cell(cell: dict[str, Any], name: str) -> Cell:
    """Convert a code cell from a notebook's JSON."""
    is_graded = bool(cell.get("metadata", {}).get("nbgrader", {}).get("grade"))
    return Cell("".join(cell["source"]), name, in_notebook=True, is_graded=is_graded, is_unedited=is_unedited(cell))


def parse(cell: Cell) -> tuple[list[ast.stmt], list[int]]:
    """Return a cell's statements, and the numbers of the lines with IPython commands. See `parse_source`."""
    return parse_source(cell.source, cell.name, in_notebook=cell.in_notebook)


def files_needed_by(path: Path) -> list[str]:
    """Return the student's files that must be submitted with a notebook, or none if it cannot be read."""
    try:
        return needed_files((cell.source for cell in read_cells(path)), path.parent)
    except Mistake:
        return []
