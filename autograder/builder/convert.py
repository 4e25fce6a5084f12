"""Conversion of a text source to a notebook without outputs. The same text gives the same bytes on any machine.

Two things would otherwise differ between builds. Jupytext's random cell IDs are replaced with hashes of the cells, and
the metadata about tool versions is replaced with a constant.
"""

import hashlib
from collections import Counter
from pathlib import Path

import jupytext
import nbformat
from jupytext.myst import MystMetadataParsingError
from nbformat import NotebookNode

from autograder.builder.bibliography import bibliography
from autograder.builder.citations import cite
from autograder.builder.glossary import add_glossary
from autograder.builder.ladder_steps import add_ladder_steps
from autograder.builder.navigation import add_navigation
from autograder.builder.sources import Source
from ds101.course_map import course_map
from ds101.errors import NotebookError
from ds101.labs.checks_version import checks_version

FORMATS = {".md": "md:myst", ".py": "py:percent"}
# Jupytext records the spacing of the text in order to convert back, which we never do.
SPACING = ("lines_to_next_cell", "lines_to_end_of_cell_marker")
FOLDED_TAG = "hide-input"  # MyST's tag for code that is folded. JupyterLab has a setting of its own.
METADATA = {
    "kernelspec": {"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"},
    "language_info": {
        "file_extension": ".py",
        "mimetype": "text/x-python",
        "name": "python",
        "pygments_lexer": "ipython3",
    },
}


def convert(text: Path) -> NotebookNode:
    """Convert a text source to a notebook without outputs.

    Raises:
        NotebookError: If the text, the course map or the glossary is invalid, or a citation cannot be resolved.
    """
    try:
        notebook: NotebookNode = jupytext.read(text, fmt=FORMATS[text.suffix])
    except UnicodeDecodeError:
        raise NotebookError(f"{text} is not UTF-8 text. Save it with that encoding.") from None
    except MystMetadataParsingError as error:
        raise NotebookError(f"{text} has a cell with invalid options. {error}") from None
    notebook.metadata = nbformat.from_dict(METADATA)
    notebook.nbformat, notebook.nbformat_minor = 4, 5  # This is the first version with cell IDs.
    for cell in notebook.cells:
        for key in SPACING:
            cell.metadata.pop(key, None)
        if FOLDED_TAG in cell.metadata.get("tags", ()):
            cell.metadata["jupyter"] = {"source_hidden": True}
    if text.suffix == ".md":
        cite(notebook, bibliography(text.parent.parent))
        add_glossary(notebook, text.parent.parent)
    source = Source(text)
    if source.is_lab:
        notebook.metadata["ds101"] = {"checks_version": checks_version(source.name)}
        add_ladder_steps(notebook, source.name)
    add_navigation(notebook, source.name, course_map(source.root))
    name_cells(notebook)
    return notebook


def name_cells(notebook: NotebookNode) -> None:
    """Derive each cell's ID from its content, so that editing other cells does not change it."""
    seen: Counter[str] = Counter()
    for cell in notebook.cells:
        digest = hashlib.sha256(f"{cell.cell_type}\n{cell.source}".encode()).hexdigest()[:12]
        seen[digest] += 1
        cell.id = digest if seen[digest] == 1 else f"{digest}-{seen[digest]}"


def as_text(notebook: NotebookNode) -> str:
    """Validate a notebook, and serialize it in the canonical form that this project commits."""
    nbformat.validate(notebook)
    return str(nbformat.writes(notebook, version=nbformat.NO_CONVERT)) + "\n"
