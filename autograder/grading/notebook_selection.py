"""Choose the notebook to grade when a submission has several, such as copies made by a browser or by Jupyter."""

from __future__ import annotations

from pathlib import PurePosixPath

from autograder.grading.names import mentions_lab
from autograder.grading.recovery import collapse_whitespace
from autograder.grading.source import Source
from autograder.grading.submission_files import Submitted
from autograder.notebooks.parse import UnreadableNotebook, read_notebook


def choose_notebook(submitted: Submitted, source: Source) -> None:
    """Set `submitted.notebook` and its timestamp, and add notes about the notebooks that were not chosen.

    Among the notebooks that contain work, the one with the lab's exact name is preferred, then those outside zip
    files, then those whose name mentions the lab, then the one with the most edited cells. If the work may be in a
    notebook that cannot be read, the submission is held for review, because an untouched copy would simply score zero.
    """
    usual = f"{source.lab}/{source.notebook_name}.ipynb"
    if not submitted.notebooks or (list(submitted.notebooks) == [usual] and not submitted.reason):
        return
    counts = {path: _count_edited_cells(content, source) for path, content in submitted.notebooks.items()}
    damaged = [path for path, count in counts.items() if count is None]
    edited = {path: count or 0 for path, count in counts.items()}

    def names_lab(path: str) -> bool:
        return mentions_lab(PurePosixPath(path).name, source.lab)

    def preference(path: str) -> tuple[int, ...]:
        return edited[path] > 0, path == usual, ".zip/" not in path.casefold(), names_lab(path), edited[path]

    chosen = max(edited, key=preference)
    if submitted.reason and not (edited[chosen] and chosen == usual):
        submitted.notebook = None
        return
    if damaged and not (edited[chosen] and names_lab(chosen)):
        chosen = next(filter(names_lab, damaged), chosen if edited[chosen] else damaged[0])
    submitted.choose(chosen)
    if chosen != usual and chosen not in damaged:
        why = f": nothing was written in {source.notebook_name}.ipynb" if counts.get(usual) == 0 else ""
        submitted.notes.append(f"{_display_path(chosen, source)} was graded{why}.")
    for path in sorted(edited):
        if path != chosen and (edited[path] or path in damaged):
            state = "cannot be read" if path in damaged else "also contains work"
            submitted.notes.append(f"{_display_path(path, source)} {state} and was not graded.")
    if submitted.reason:
        submitted.notes.append(f"Not graded: {submitted.reason}")


def _count_edited_cells(content: bytes, source: Source) -> int | None:
    """Count the cells that differ from the released notebook, or return None if the notebook is damaged."""
    try:
        cells = read_notebook(content).cells
    except UnreadableNotebook:
        return None
    released = {"", *(collapse_whitespace(cell.source) for cell in source.released.cells)}
    return sum(collapse_whitespace(cell.source) not in released for cell in cells)


def _display_path(path: str, source: Source) -> str:
    return path.removeprefix(f"{source.lab}/")
