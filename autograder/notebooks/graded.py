"""Assembling the notebook that is stored in autograded/ from the submission and its results.

Only outputs are taken from the executed notebook, and only for cells whose source is unchanged. The outputs of a graded
cell are replaced by the judge's report. Instructors and students read this notebook in formgrader and in the feedback,
so the student's text must not contain active content.
"""

from collections.abc import Iterable
from html import escape

import nbformat
from nbformat import NotebookNode, v4

from autograder.jobs import QuestionGrade
from autograder.notebooks.outputs import well_formed
from autograder.notebooks.sanitize import sanitize_text_cells
from ds101 import __version__


def graded_notebook(sent: bytes, returned: bytes, grades: Iterable[QuestionGrade], reason: str = "") -> NotebookNode:
    """Build the graded notebook.

    Args:
        sent: The notebook that was sent for execution.
        returned: The executed notebook, which supplies the outputs.
        grades: The grades whose reports are inserted.
        reason: If the notebook was not run, an explanation to show at the top.

    Returns:
        The notebook with outputs, reports and sanitized text cells.
    """
    notebook = nbformat.reads(sent.decode(), as_version=4)
    _take_outputs(notebook, returned)
    insert_reports(notebook, grades)
    sanitize_text_cells(notebook)
    if reason:
        notice = f"**This submission was not run.** {escape(reason, quote=False)}"
        notebook.cells.insert(0, v4.new_markdown_cell(notice))
    return notebook


def insert_reports(notebook: NotebookNode, grades: Iterable[QuestionGrade]) -> None:
    """Replace the outputs of each graded cell with the judge's report."""
    by_name = {grade.grade_id: grade for grade in grades}
    for cell in notebook.cells:
        grade = by_name.get(cell.metadata.get("nbgrader", {}).get("grade_id", ""))
        if grade and cell.cell_type == "code":
            bundle = {"text/plain": grade.text} | ({"text/html": grade.html} if grade.html else {})
            cell.outputs = [v4.new_output("display_data", bundle)]


def note_version(notebook: NotebookNode, grades: Iterable[QuestionGrade], checks_version: int) -> None:
    """Add the version of the checks below each new report. The other reports may come from an earlier version."""
    names = {grade.grade_id for grade in grades}
    note = f"Graded with version {checks_version} of the checks (ds101 {__version__})."
    for cell in notebook.cells:
        if cell.cell_type == "code" and cell.metadata.get("nbgrader", {}).get("grade_id") in names:
            cell.outputs.append(v4.new_output("display_data", {"text/plain": note}))


def _take_outputs(notebook: NotebookNode, returned: bytes) -> None:
    try:
        executed_cells = nbformat.reads(returned.decode(), as_version=4).cells
    except Exception:  # An unreadable notebook contributes no outputs.
        return
    for cell, executed in zip(notebook.cells, executed_cells, strict=False):
        if cell.cell_type == "code" == executed.cell_type and cell.source == executed.source:
            cell.outputs = list(well_formed(executed.get("outputs")))
            count = executed.get("execution_count")
            cell.execution_count = count if isinstance(count, int) else None
