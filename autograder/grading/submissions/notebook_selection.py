"""Choose the notebook to grade when a submission has several, such as copies made by a browser or by Jupyter."""

from datetime import UTC, datetime
from pathlib import PurePosixPath

from autograder.grading.assignments.edits import collapse_whitespace, is_released_cell
from autograder.grading.assignments.source import Source
from autograder.grading.gradebook.late_penalty import parse_timestamp
from autograder.grading.parsing.names import mentions_lab, named_notebook
from autograder.grading.submissions.notebook_matching import match_notebooks
from autograder.grading.submissions.submission_files import Submitted
from autograder.notebooks.parse import UnreadableNotebook, read_notebook


def choose_notebook(submitted: Submitted, source: Source) -> None:
    """Set `submitted.notebook` and its timestamp, and add notes about the notebooks that were not chosen."""
    if source.parts and submitted.notebooks:
        _choose_part(submitted, source)
    else:
        _choose_copy(submitted, source)


def _choose_part(submitted: Submitted, source: Source) -> None:
    """Choose the file for one of a lab's several notebooks. They share one timestamp, which is the latest."""
    name, timestamps = source.notebook_name, []
    for path in submitted.notebooks:
        submitted.choose(path)
        timestamps.append(submitted.timestamp)
    matches = match_notebooks(submitted.notebooks, source)
    unknown = ", ".join([_display_path(path, source) for path in sorted(matches) if not matches[path]][:3])
    submitted.notebooks = {path: submitted.notebooks[path] for path in matches if name in matches[path]}
    submitted.choose(next(iter(submitted.notebooks), ""))
    _choose_copy(submitted, source)
    submitted.timestamp = max(timestamps, key=lambda text: parse_timestamp(text, UTC) or datetime.min)
    hint = f" The work may be in {unknown}." if unknown else ""
    if not submitted.notebooks:
        submitted.reason = submitted.reason or f"The submission has no {name}.ipynb.{hint}"
    elif unknown and submitted.notebook and _count_edited_cells(submitted.notebook, source) == 0:
        submitted.notebook, submitted.reason = None, f"Nothing was written in {name}.ipynb.{hint}"
    elif unknown:
        submitted.notes.append(f"Not graded, because it matches no notebook of the lab: {unknown}.")


def _choose_copy(submitted: Submitted, source: Source) -> None:
    """Choose among the copies of one notebook.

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
        if source.parts:
            return named_notebook(path, source.parts) == source.notebook_name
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
    """Count the cells that differ from every release of the lab, or return None if the notebook is damaged."""
    try:
        cells = read_notebook(content).cells
    except UnreadableNotebook:
        return None
    released = {"", *(collapse_whitespace(cell.source) for cell in source.released.cells)}
    changed = (cell.source for cell in cells if collapse_whitespace(cell.source) not in released)
    names = ("", *source.released_cells)  # A cell may have lost its nbgrader ID.
    return sum(not any(is_released_cell(text, name) for name in names) for text in changed)


def _display_path(path: str, source: Source) -> str:
    return path.removeprefix(f"{source.lab}/")
