"""Find the cells that make up a written answer, which are what a grader's points belong to."""

import json
from hashlib import sha256
from itertools import takewhile

from nbformat import NotebookNode

from autograder.grading.assignments.edits import compare, is_written, name_of
from autograder.grading.assignments.source import Source
from autograder.grading.gradebook.judgments import Work
from autograder.grading.submissions.prepare import EDITED_LOCKED_CELL


def answer_cells(notebook: NotebookNode, name: str, released: NotebookNode, *, is_task: bool) -> list[NotebookNode]:
    """Return a written answer cell, or what a student typed into a task cell and added directly below it."""
    index = next((index for index, cell in enumerate(notebook.cells) if name_of(cell) == name), None)
    if index is None:
        return []
    if not is_task:
        placeholder = next((cell for cell in released.cells if name_of(cell) == name), None)
        cell = notebook.cells[index]
        return [cell] if placeholder is None or is_written(cell, placeholder) else []
    typed = [cell for cell in notebook.cells[:index][-1:] if cell.source.startswith(EDITED_LOCKED_CELL)]
    added = takewhile(lambda cell: not compare(cell, released).from_lab, notebook.cells[index + 1 :])
    return [*typed, *(cell for cell in added if cell.source.strip() and not cell.source.startswith(EDITED_LOCKED_CELL))]


def answer_content(cells: list[NotebookNode]) -> list[list[object]]:
    return [[cell.source, cell.get("attachments", {})] for cell in cells]


def work_in(notebook: NotebookNode | None, source: Source, digest: str) -> Work:
    """Return the hashes of a submission. An answer without cells may be anywhere, so it has that of the whole."""
    checks = {question.grade_id for question in source.questions}
    answers = {}
    for name in source.released_cells.keys() - checks:
        settings = source.released_cells[name].metadata.nbgrader
        is_task = bool(settings.get("task"))
        if is_task or settings.get("grade"):
            cells = answer_cells(notebook, name, source.released, is_task=is_task) if notebook else []
            text = json.dumps(answer_content(cells), sort_keys=True)
            answers[name] = sha256(text.encode()).hexdigest() if cells else digest
    return Work(digest, answers)
