"""Keep the manual grades and comments of a removed cell, so that they return if the cell does."""

from typing import Any

from nbgrader.api import Comment, Grade, SubmittedNotebook
from sqlalchemy import select
from sqlalchemy.orm import Session

from autograder.grading.gradebook.database import ARCHIVE, upsert

MANUAL = {Grade: ("manual_score", "extra_credit"), Comment: ("manual_comment",)}


def archive_cell(session: Session, key: str, cell: Any) -> bool:
    """Delete a cell's grades and comments, after saving the manual ones. Return whether there were any."""
    saved = False
    for entry in (*cell.grades, *cell.comments):
        manual = {column: getattr(entry, column) for column in MANUAL[type(entry)]}
        if any(value is not None for value in manual.values()):
            row = {"lab": key, "student": entry.student.id, "cell": cell.name, "kind": type(entry).__name__}
            upsert(session, ARCHIVE, {**row, "manual": manual})
            saved = True
        session.delete(entry)
    return saved


def restore_cell(session: Session, key: str, cell: Any, submitted: list[SubmittedNotebook]) -> None:
    """Give each submission a grade or comment for a new cell, with the archived values if there are any."""
    for kind in {"GradeCell": [Grade], "SolutionCell": [Comment], "TaskCell": [Grade, Comment]}[cell.type]:
        where = (ARCHIVE.c.lab == key, ARCHIVE.c.cell == cell.name, ARCHIVE.c.kind == kind.__name__)
        archived = {row.student: row.manual for row in session.execute(select(ARCHIVE).where(*where))}
        for notebook in submitted:
            session.add(kind(cell_id=cell.id, notebook_id=notebook.id, **archived.get(notebook.student.id, {})))
        session.execute(ARCHIVE.delete().where(*where))
