"""Update the gradebook when a notebook is added to a lab, renamed or removed, which nbgrader refuses after grading."""

import json
from collections.abc import Iterator
from glob import escape
from typing import Any

from nbformat import NotebookNode
from nbgrader.api import Assignment, Notebook
from sqlalchemy import select
from sqlalchemy.orm import Session

from autograder.grading.assignments.edits import MIN_OVERLAP, name_of, word_similarity
from autograder.grading.assignments.source import Source
from autograder.grading.gradebook.cell_archive import archive_cell
from autograder.grading.gradebook.database import ARCHIVE, QUESTION_TABLES, SHOWN_WORK, SUBMISSIONS
from autograder.grading.gradebook.nbgrader_scores import ensure_rows

RESULTS = (SUBMISSIONS, *QUESTION_TABLES, SHOWN_WORK)


def update_notebooks(session: Session, source: Source) -> Iterator[str]:
    """Match the gradebook's notebooks to the lab's, and yield a message about each change that affects grades."""
    lab = source.lab
    assignment = session.scalars(select(Assignment).where(Assignment.name == lab)).one_or_none()
    if assignment is None:
        return
    rows, former = list(assignment.notebooks), former_notebooks(assignment, source)
    # The results that are stored under the lab's own name are from the time when it had only this notebook.
    only = min(
        (row for row in rows if row.submissions), key=lambda row: (not _has_points(row), row in former), default=None
    )
    new_names = _new_names(rows, former, source)
    for row in sorted(rows, key=lambda row: row not in former):
        name, keys = new_names.get(row.name, row.name), {f"{lab}/{row.name}", *([lab] if row is only else [])}
        for key in keys:
            _move_results(session, key, source.key_of(name) if name in source.notebook_names else f"{lab}/{name}")
        if name != row.name:
            if row.submissions and source.parts:
                yield f"The notebook {row.name} is now called {name}. Its grades and comments were kept."
            row.name = name
        elif row in former:
            yield from _remove(session, source, row)
    session.flush()
    session.expire_all()
    if assignment.submissions:
        _add_to_submissions(session, assignment, source)


def former_notebooks(assignment: Any, source: Source) -> list[Any]:
    """Return the gradebook's rows for graded notebooks that the lab no longer has."""
    rows = assignment.notebooks
    return [row for row in rows if row.name not in source.notebook_names and (_has_points(row) or len(rows) == 1)]


def _has_points(row: Any) -> bool:
    return bool(row.grade_cells or row.task_cells)


def _new_names(rows: list[Any], former: list[Any], source: Source) -> dict[str, str]:
    """Return the new name of each renamed notebook, which is recognized by the names of its cells."""
    if len(rows) == len(source.notebook_names) == 1:
        return {rows[0].name: source.notebook_name}
    known, released = {row.name for row in rows}, source.parts or {source.notebook_name: source.released}
    pairs = [(_likeness(row, released[name]), row.name, name) for row in former for name in released.keys() - known]
    names: dict[str, str] = {}
    for (overlap, _), old, new in sorted(pairs, reverse=True):
        if overlap >= MIN_OVERLAP and old not in names and new not in names.values():
            names[old] = new
    return names


def _likeness(row: Any, released: NotebookNode) -> tuple[float, float]:
    """Return the similarity of the cells' names and, to break ties, that of their text."""
    old = {cell.name: cell.source or "" for cell in row.source_cells}
    new = {name_of(cell): cell.source for cell in released.cells if name_of(cell)}
    overlap = len(old.keys() & new.keys()) / max(1, len(old.keys() | new.keys()))
    return overlap, word_similarity(" ".join(old.values()), " ".join(new.values()))


def _move_results(session: Session, old: str, new: str) -> None:
    if old == new:
        return
    for table in (*RESULTS, ARCHIVE):
        if session.execute(select(table.c.lab).where(table.c.lab == old).limit(1)).first():
            session.execute(table.delete().where(table.c.lab == new))
            session.execute(table.update().where(table.c.lab == old).values(lab=new))


def _remove(session: Session, source: Source, row: Any) -> Iterator[str]:
    key, cells = f"{source.lab}/{row.name}", [*row.grade_cells, *row.solution_cells, *row.task_cells]
    if row.submissions:
        yield (
            f"The notebook {row.name} was removed, so its points no longer count. Any manual grades and comments are "
            "archived in the gradebook, and are restored if the lab has a notebook with this name again."
        )
    for cell in cells:
        archive_cell(session, key, cell)
    for entry in (*row.submissions, *cells, *row.source_cells, row):
        session.delete(entry)
    for table in RESULTS:
        session.execute(table.delete().where(table.c.lab == key))
    # nbgrader generates no feedback for a student who has a graded notebook that the gradebook does not know.
    for path in source.course.folder("autograded").glob("*/" + escape(f"{key}.ipynb")):
        path.unlink()


def _add_to_submissions(session: Session, assignment: Any, source: Source) -> None:
    """Give every submission a row for the source's notebook. The caller adds the cells of a new notebook."""
    row = next((row for row in assignment.notebooks if row.name == source.notebook_name), None)
    if row is None:
        kernel = json.dumps(source.notebook.metadata.get("kernelspec", {}))
        session.add(row := Notebook(name=source.notebook_name, assignment_id=assignment.id, kernelspec=kernel))
        session.flush()
    present = {submitted.assignment_id for submitted in row.submissions}
    for submission in assignment.submissions:
        if submission.id not in present:
            ensure_rows(session, submission, row)
    session.expire_all()
