"""The decision whether a notebook can keep its saved outputs, and the records on which it is based."""

import copy
from pathlib import Path

import nbformat
from nbformat import NotebookNode

from autograder.builder.inputs import file_digest, input_files
from autograder.builder.run import execute
from autograder.builder.saved_widgets import label_widgets, update_widgets
from autograder.builder.sources import Source
from ds101.course_map import needs_servers

# This is not part of the "ds101" metadata, because a change there makes an upgrade replace a student's notebook.
INPUTS = "ds101_inputs"


def with_new_outputs(source: Source, expected: NotebookNode) -> NotebookNode:
    """Run a copy of a notebook, and record what its outputs depend on."""
    before = {name: path.stat().st_mtime_ns for name, path in _inputs(source, expected).items()}
    notebook = execute(expected, source.notebook, source.root)
    for cell in _executed_cells(notebook):
        for output in cell.outputs:
            label_widgets(output)
    # A file that the notebook writes is not an input, so it gets no digest.
    files = _inputs(source, expected)
    digests: dict[str, str | None] = dict.fromkeys([*before, *files])
    digests |= {name: file_digest(path) for name, path in files.items() if path.stat().st_mtime_ns == before.get(name)}
    if digests or not source.is_lab:  # Formgrader would copy even an empty record into a lab's student version.
        notebook.metadata[INPUTS] = digests
    return notebook


def with_saved_outputs(source: Source, expected: NotebookNode) -> tuple[str, NotebookNode | None]:
    """Compare the built notebook with the expected one, and update a copy of it without running it.

    Returns:
        How the built notebook is out of date, or "" if it is not, and the updated notebook, or None if it must be run.
    """
    if not source.notebook.is_file():
        return "it has not been built", None
    try:
        built = nbformat.reader.reads(source.notebook.read_text(encoding="utf-8"))
        nbformat.validate(built, version=4)
    except ValueError, AttributeError, LookupError, TypeError, nbformat.ValidationError:
        return "it is damaged", None  # For example, a merge left conflict markers in it.
    return _update(source, built, copy.deepcopy(expected))


def _update(source: Source, built: NotebookNode, notebook: NotebookNode) -> tuple[str, NotebookNode | None]:
    recorded = built.metadata.pop(INPUTS, None)
    difference = _difference(built, notebook)
    if _code(built) != _code(notebook):
        return difference, None
    if built.metadata.get("language_info") != notebook.metadata.language_info:
        # Outputs from an interactive session may contain local paths, the author's answers or errors.
        return "it was saved by another program", None

    for saved, cell in zip(_executed_cells(built), _executed_cells(notebook), strict=True):
        number = built.cells.index(saved) + 1
        cell.execution_count = saved.execution_count
        cell.outputs = copy.deepcopy(saved.outputs)
        if cell.execution_count is None:
            return f"cell {number} has not been run", None
        if not all(map(update_widgets, cell.outputs)):
            return f"cell {number} has a widget in an older format", None
        if [output.get("data") for output in cell.outputs] != [output.get("data") for output in saved.outputs]:
            difference = difference or f"cell {number} shows an older version of the widgets"

    files = _inputs(source, notebook)
    digests = {name: file_digest(path) for name, path in files.items()}
    if not isinstance(recorded, dict):
        # Releases up to 1.1.1 recorded no inputs. A checkout also changes times, so they alone make nothing outdated.
        if difference and any(path.stat().st_mtime > source.notebook.stat().st_mtime for path in files.values()):
            return difference, None
        recorded = digests
    for name in sorted({*digests, *recorded}):
        if recorded.get(name, "") not in (None, digests.get(name)):
            return f"{name} has changed", None
    if recorded or not source.is_lab:
        notebook.metadata[INPUTS] = recorded
    return difference, notebook


def _difference(built: NotebookNode, expected: NotebookNode) -> str:
    if len(built.cells) != len(expected.cells):
        return f"{len(built.cells)} cells instead of {len(expected.cells)}"
    for number, (actual_cell, expected_cell) in enumerate(zip(built.cells, expected.cells, strict=True), start=1):
        if any(actual_cell.get(key) != expected_cell.get(key) for key in ("cell_type", "id", "source", "metadata")):
            return f"cell {number} differs"
    return "its metadata differs" if built.metadata != expected.metadata else ""


def _executed_cells(notebook: NotebookNode) -> list[NotebookNode]:
    cells = [cell for cell in notebook.cells if cell.cell_type == "code" and cell.source.strip()]
    return [cell for cell in cells if not needs_servers(cell) and "skip-execution" not in cell.metadata.get("tags", ())]


def _code(notebook: NotebookNode) -> list[tuple[str, bool]]:
    return [(cell.source, "raises-exception" in cell.metadata.get("tags", ())) for cell in _executed_cells(notebook)]


def _inputs(source: Source, notebook: NotebookNode) -> dict[str, Path]:
    return input_files(source, "\n".join(cell.source for cell in _executed_cells(notebook)))
