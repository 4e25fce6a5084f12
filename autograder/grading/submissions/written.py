"""Gather each written answer into its answer cell, wherever the student typed it.

An empty answer cell scores zero without manual review only if the submission has no text that could be the answer.
"""

import ast
import re
from collections.abc import Iterable
from functools import cache
from itertools import pairwise
from pathlib import Path

from nbformat import NotebookNode

from autograder.grading.assignments.edits import MIN_OVERLAP, WORD, Edit, compare, is_written, name_of, word_similarity
from autograder.grading.submissions.recovery import remove
from autograder.notebooks.parse import NEW_CELL

MIN_PROSE = 5  # the minimum number of words for comments and strings in code to count as a possible answer
PROSE_IN_CODE = re.compile(r"#.*|\"\"\"[^\"]*\"\"\"|'''[^']*'''|\"[^\"\n]*\"|'[^'\n]*'")
DOCUMENT = re.compile(r"\.(pdf|docx?|odt|rtf|pages|md|png|jpe?g)$|(answer|reflection|readme)[^/]*$", re.IGNORECASE)
NUMBERED = r"(?im)(?<![\w.]){0}[.):](?!\d)|(?:^#+ *|\bQ|question |answer ){0}\b"  # a label such as "2." or "Q2"
MOVED = "This answer was not in its own cell. It was moved here from the question or the cells around it."
COPIED = "The answer cell was empty. The text shown here was found elsewhere in the notebook and may be the answer."
COMBINED = "The answer cell is empty, but another answer may cover this question too."
MISSING = "The submitted notebook has no cell for this answer. The student may have an earlier version of the lab."
IN_FILE = "The answer cell is empty, but the answer may be in {}."


def gather_answers(notebook: NotebookNode, released: NotebookNode, files: Iterable[str]) -> dict[str, str]:
    """Move all text that belongs to a question into its answer cell.

    Args:
        notebook: The submitted notebook, which is changed in place.
        released: The lab as students receive it.
        files: The names of the student's other files.

    Returns:
        The reason for manual review of each answer whose own cell was empty or missing, by cell name.
    """
    answers = {index: cell for index, cell in enumerate(released.cells) if _is_answer(cell)}
    _name_earlier_answers(notebook, {name_of(cell) for cell in answers.values()})
    edits = [compare(cell, released) for cell in notebook.cells]
    passages, stray = _assign(edits, released, answers)
    reasons, empty = {}, []
    for index, original in answers.items():
        name = name_of(original)
        if not any(edit.added for edit in passages[index]):
            empty.append(index)
            continue
        if not any(edit.added and edit.position == index for edit in passages[index]):
            reasons[name] = MOVED
        _fill(notebook, original, passages[index], move=True)
    # Text at the top of a question cell may answer the question before it.
    stray += [edit for index in answers for edit in passages[index] if edit.added and edit.position == index - 1]
    scattered = bool(reasons) or any(sum(bool(edit.added) for edit in cells) > 1 for cells in passages.values())
    written = "\n".join(edit.added for index in answers for edit in passages[index])
    documents = sorted(filter(DOCUMENT.search, files))
    for index in empty:
        name, number = name_of(answers[index]), list(answers).index(index) + 1
        above = [
            edit for edit, below in pairwise(edits) if below.position == index and not edit.from_lab and edit.added
        ]
        if candidates := stray or above:  # the cell above may be a question that was overwritten
            reasons[name] = COPIED
            _fill(notebook, answers[index], [*passages[index], *candidates], move=False)
        elif scattered or re.search(NUMBERED.format(number), written):
            reasons[name] = COMBINED
        elif documents:
            reasons[name] = IN_FILE.format(", ".join(documents[:3]))
        elif not passages[index]:
            reasons[name] = MISSING
    return reasons


def as_markdown(cell_type: str, text: str) -> str:
    """Return the text of a cell as Markdown: code goes into a fenced block."""
    return f"````\n{text}\n````" if cell_type == "code" else text


def _name_earlier_answers(notebook: NotebookNode, names: set[str]) -> None:
    """Restore the nbgrader IDs of answer cells from an earlier release, if they have lost their metadata.

    Such cells are normally found below their questions, but the questions were rewritten in version 0.4.0.
    """
    missing = names - {name_of(cell) for cell in notebook.cells}
    for cell in notebook.cells:
        name = _earlier_answer_cells().get(cell.get("id", ""), "")
        if name in missing and not name_of(cell):
            cell.metadata["nbgrader"] = NotebookNode(grade_id=name)
            missing.remove(name)


@cache
def _earlier_answer_cells() -> dict[str, str]:
    lines = Path(__file__).with_name("earlier_answer_cells.txt").read_text(encoding="utf-8").splitlines()
    return dict(line.split() for line in lines if not line.startswith("#"))


def _is_answer(cell: NotebookNode) -> bool:
    return bool(cell.cell_type == "markdown" and cell.metadata.get("nbgrader", {}).get("solution"))


def _assign(
    edits: list[Edit], released: NotebookNode, answers: dict[int, NotebookNode]
) -> tuple[dict[int, list[Edit]], list[Edit]]:
    """Assign the submitted cells to the questions that they may answer.

    A question gets its own cell, its answer cell, and the cells that the student inserted after either of them.

    Returns:
        The cells of each question, keyed by the index of its answer cell, and the student's prose in all other cells.
    """
    passages: dict[int, list[Edit]] = {index: [] for index in answers}
    stray = []
    current: int | None = None
    for edit in edits:
        if edit.position is not None:
            current = next((index for index in (edit.position, edit.position + 1) if index in answers), None)
        elif edit.from_lab:
            current = None
        if current is None:
            original = released.cells[edit.position] if edit.position is not None else None
            is_task = original is not None and original.metadata.get("nbgrader", {}).get("solution")
            if not is_task and _is_prose(edit, original.source if original else ""):
                stray.append(edit)
        elif edit.position == current:  # keep the cell's full text, even if part of the placeholder is left
            text = edit.cell.source if is_written(edit.cell, answers[current]) else ""
            passages[current].append(Edit(edit.cell, True, current, text))
        elif edit.from_lab or is_written(edit.cell, answers[current]):
            passages[current].append(edit)
        else:  # an untouched answer cell that has lost its metadata
            passages[current].append(Edit(edit.cell, False, None, ""))
    return passages, stray


def _is_prose(edit: Edit, provided: str) -> bool:
    if edit.cell.cell_type != "code":
        return bool(WORD.search(edit.added)) and word_similarity(edit.added, "YOUR ANSWER HERE") < MIN_OVERLAP
    if len(WORD.findall(edit.added)) < MIN_PROSE:
        return False
    try:
        ast.parse(re.sub(r"(?m)^[%!].*", "", edit.cell.source))
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return True
    # Another release may have arranged the cell's own strings and comments differently.
    known = set(WORD.findall(provided))
    passages = map(WORD.findall, PROSE_IN_CODE.findall(edit.added))
    return sum(len(words) for words in passages if not known.issuperset(words)) >= MIN_PROSE


def _fill(notebook: NotebookNode, original: NotebookNode, edits: list[Edit], *, move: bool) -> None:
    """Put the text of `edits` into the answer cell. With `move`, remove the text cells that it came from."""
    name = name_of(original)
    own = [edit.cell for edit in edits if name_of(edit.cell) == name]
    answer = own[0] if own else NEW_CELL["markdown"]("")
    if not own:
        answer.metadata["nbgrader"] = NotebookNode(grade_id=name)
        anchor = edits[-1].cell if move else notebook.cells[-1]
        notebook.cells.insert(next(index for index, cell in enumerate(notebook.cells) if cell is anchor) + 1, answer)
    images = {key: image for edit in edits for key, image in edit.cell.get("attachments", {}).items()}
    answer.source = "\n\n".join(
        edit.added if name_of(edit.cell) == name else as_markdown(edit.cell.cell_type, edit.added)
        for edit in edits
        if edit.added
    )
    if images:
        answer["attachments"] = NotebookNode(images)
    # Code cells stay because they still have to run.
    moved = [edit.cell for edit in edits if move and not edit.from_lab and edit.cell.cell_type != "code"]
    remove(notebook, [*own[1:], *moved])
