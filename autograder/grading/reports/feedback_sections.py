"""Divide a graded notebook into the sections of its feedback page: one for each task, with the student's work."""

from dataclasses import dataclass, field

from nbformat import NotebookNode

from autograder.grading.assignments.edits import compare, name_of
from autograder.grading.assignments.questions import is_autograded
from autograder.notebooks.sanitize import as_typed


@dataclass
class Section:
    """Consecutive cells, with the lab's text above them and the one among them that has points."""

    question: NotebookNode | None = None
    cells: list[NotebookNode] = field(default_factory=list)
    graded: NotebookNode | None = None
    check: NotebookNode | None = None


def sections_of(notebook: NotebookNode, released: NotebookNode) -> tuple[list[Section], list[NotebookNode]]:
    """Return the sections, and the lab's own code cells. Only the lab's unchanged text is left out."""
    originals = {as_typed(cell.source): cell for cell in released.cells}
    sections, provided = [Section()], []
    for cell in notebook.cells:
        settings, current = cell.metadata.get("nbgrader", {}), sections[-1]
        if settings.get("task"):
            sections.append(Section(question=cell, graded=cell))
        elif settings.get("solution") or settings.get("grade"):
            if current.graded:
                sections.append(current := Section())
            if settings.get("grade"):
                current.graded = cell
            if is_autograded(cell):
                current.check = cell
            else:
                current.cells.append(cell)
        else:
            original, is_edited = originals.get(as_typed(cell.source)), False
            if original is None:
                edit = compare(cell, released)  # The student may have typed in it, or the lab may have been reworded.
                original = None if edit.position is None else released.cells[edit.position]
                is_edited = bool(edit.added)
            # Text may also separate a solution from its test.
            is_complete = current.graded or not any(map(name_of, current.cells))
            if original and original.cell_type == "markdown" and is_complete:
                sections.append(current := Section(question=original))
            if is_edited:
                current.cells.append(cell)
            elif cell.cell_type == "code":
                provided.append(cell)
    return [section for section in sections if section.cells or section.graded], provided
