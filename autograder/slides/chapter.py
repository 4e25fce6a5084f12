"""A chapter's built notebook, in which a deck's directives look for cells."""

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ds101.errors import NotebookError


@dataclass(frozen=True)
class Cell:
    """A code cell, with its saved outputs in the notebook's format."""

    source: str
    outputs: list[dict[str, Any]]


class Chapter:
    """The contents of a notebook.

    Attributes:
        folder: The folder with the notebook's images, quizzes and recordings.
        cells: The code cells.

    Raises:
        NotebookError: If the notebook is missing or damaged.
    """

    def __init__(self, notebook: Path) -> None:
        self.folder = notebook.parent
        try:
            cells = json.loads(notebook.read_text(encoding="utf-8-sig"))["cells"]
            self._text = "\n".join("".join(cell["source"]) for cell in cells)
            code = [cell for cell in cells if cell["cell_type"] == "code"]
            self.cells = [Cell("".join(cell["source"]), cell["outputs"]) for cell in code]
        except OSError, ValueError, KeyError, TypeError:
            raise NotebookError(f"{notebook.name} is missing or damaged. Run `ds101 notebooks` to build it.") from None

    def index_of(self, text: str) -> int:
        """Return the position of the only code cell that contains this text.

        Raises:
            LookupError: If no cell contains it, or several do.
        """
        matches = [index for index, cell in enumerate(self.cells) if text in cell.source]
        if len(matches) != 1:
            raise LookupError(f"{text!r} must occur in exactly one code cell, but it occurs in {len(matches)}.")
        return matches[0]

    def is_older_than(self, source: Path) -> bool:
        """Report whether the source has a line that the notebook lacks.

        The exact check, `ds101 notebooks --check`, needs the development tools. This one skips the lines that the
        build rewrites, such as citations and the options of cells.
        """
        rewritten = re.compile(r"^(```|\+\+\+|:\w+: )|@[A-Z]")
        lines = source.read_text(encoding="utf-8-sig").splitlines()
        return any(line.strip() not in self._text for line in lines if not rewritten.search(line))
