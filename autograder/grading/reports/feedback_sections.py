"""Divide a graded notebook into the sections of its feedback page: one for each task, with the student's work."""

from dataclasses import dataclass, field

from nbformat import NotebookNode

from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.questions import is_autograded
from autograder.notebooks.sanitize import as_typed


@dataclass
class Section:
    """Consecutive cells, with the lab's text above them and the one among them that has points."""

    question: NotebookNode | None = None
    cells: list[NotebookNode] = field(default_factory=list)
    graded: NotebookNode | None = None
    check: NotebookNode | None = None


def sections_of(notebook: NotebookNode, released: NotebookNode | None) -> tuple[list[Section], list[NotebookNode]]:
    """Return the sections, and the lab's own code cells. Only the lab's unchanged text is left out."""
    originals = {as_typed(cell.source): cell for cell in released.cells} if released else {}
    sections, provided = [Section()], []
    for cell in notebook.cells:
        settings, current = cell.metadata.get("nbgrader", {}), sections[-1]
        original = originals.get(as_typed(cell.source))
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
        elif original is None or original.cell_type != cell.cell_type:
            current.cells.append(cell)
        elif cell.cell_type == "code":
            provided.append(cell)
        elif current.graded or not any(map(name_of, current.cells)):  # Text may separate a solution from its test.
            sections.append(Section(question=original))
    return [section for section in sections if section.cells or section.graded], provided
