"""Keep the gradebook's description of a lab up to date without losing manual grades or comments.

nbgrader refuses to add or remove a cell once a lab has submissions, so those changes are made here. A renamed cell
keeps its grades. The manual grades of a removed cell are archived, and they return if the cell does.
"""

from collections.abc import Iterator
from typing import Any

from nbformat import NotebookNode
from nbgrader.api import Assignment, BaseCell, Notebook, SourceCell
from sqlalchemy import create_engine, select
from sqlalchemy.orm import Session

from autograder.grading.assignments.edits import MIN_OVERLAP, name_of, word_similarity
from autograder.grading.assignments.source import Source
from autograder.grading.gradebook.cell_archive import archive_cell, restore_cell
from autograder.grading.gradebook.database import (
    ARCHIVE,
    GRADES,
    Gradebook,
    database_errors,
)
from autograder.grading.gradebook.nbgrader_scores import has_manual_points, rescore_answers
from autograder.grading.gradebook.notebook_changes import former_notebooks, update_notebooks
from autograder.grading.graded_notebooks import graded_notebooks

# The columns of each cell, by its nbgrader class and its name. One notebook cell has up to three such rows.
Cells = dict[tuple[Any, str], dict[str, Any]]
COLUMNS = ("cell_type", "max_score", "locked", "source", "checksum")


def register(source: Source, book: Gradebook) -> list[str]:
    """Update the gradebook to the lab's current cells and points.

    Returns:
        A message for each change that affects existing grades.

    Raises:
        GradebookError: The gradebook cannot be read or written.
    """
    wanted, db_url = _current_cells(source), source.course.db_url
    with book.transaction() as session:
        messages = list(update_notebooks(session, source))
        notebook = _notebook(session, source)
        if notebook is not None and notebook.submissions:
            unscored = [cell for cell in _manual_questions(source, notebook) if not cell.max_score]
            if _describe(notebook) != wanted:
                messages += _update(session, source, notebook, wanted)
                session.flush()
                session.expire(notebook)
            # No submission runs again for an answer's points, and earlier releases held the answers worth none.
            for cell in _manual_questions(source, notebook):
                if cell in unscored or not cell.max_score:
                    rescore_answers(cell)
            return messages
        if notebook is not None and _describe(notebook) == wanted:
            return messages
    with database_errors(db_url):
        source.register(db_url)
    return messages


def outdated_points(source: Source, book: Gradebook) -> dict[str, float] | None:
    """Return the points that the gradebook has for each graded cell, or None if it has the lab's cells and points."""
    with book.transaction() as session:
        if (notebook := _notebook(session, source)) is None:
            return {}
        has_other_notebooks = any(row is not notebook for row in former_notebooks(notebook.assignment, source))
        if has_other_notebooks or _points(_describe(notebook)) != _points(_current_cells(source)):
            return {cell.name: cell.max_score for cell in (*notebook.grade_cells, *notebook.task_cells)}
        return None


def _manual_questions(source: Source, notebook: Any) -> list[Any]:
    checks = {question.grade_id for question in source.questions}
    return [cell for cell in (*notebook.grade_cells, *notebook.task_cells) if cell.name not in checks]


def _points(cells: Cells) -> dict[tuple[Any, str], float | None]:
    return {key: columns.get("max_score") for key, columns in cells.items()}


def _notebook(session: Session, source: Source) -> Any:
    """Return the row of a lab's notebook. If the lab has only one, it may still have the notebook's former name."""
    rows = session.scalars(select(Notebook).join(Assignment).where(Assignment.name == source.lab)).all()
    is_only = len(rows) == len(source.notebook_names) == 1
    return next((row for row in rows if is_only or row.name == source.notebook_name), None)


def _rows(notebook: Any) -> dict[tuple[Any, str], Any]:
    rows = (*notebook.grade_cells, *notebook.solution_cells, *notebook.task_cells, *notebook.source_cells)
    return {(type(row), row.name): row for row in rows}


def _describe(notebook: Any) -> Cells:
    return {
        key: {column: getattr(row, column) for column in COLUMNS if column in type(row).__table__.columns}
        for key, row in _rows(notebook).items()
    }


def _current_cells(source: Source) -> Cells:
    engine = create_engine(source.db_url)
    try:
        with Session(engine) as session:
            return _describe(session.scalars(select(Notebook)).one())
    finally:
        engine.dispose()


def _update(session: Session, source: Source, notebook: Any, wanted: Cells) -> Iterator[str]:
    """Change the cells of a lab that has submissions, within the caller's transaction."""
    key, rows = source.key, _rows(notebook)
    if rows.keys() != wanted.keys():
        # The graded notebooks contain the old cells. Clearing the stored question forces a regrade.
        session.execute(GRADES.update().where(GRADES.c.lab == key).values(question=[]))
    before, after = {name for _, name in rows}, {name for _, name in wanted}
    returning = set(session.scalars(select(ARCHIVE.c.cell).where(ARCHIVE.c.lab == key)))
    for old, new in _renamed(source, before - after, after - before - returning).items():
        for kind, name in [cell for cell in rows if cell[1] == old]:
            rows[kind, new] = rows.pop((kind, name))
            rows[kind, new].name = new
        yield f"The cell {source.label(old)} is now called {new}. Its grades and comments were kept."
    archived: dict[str, None] = {}
    for (kind, name), row in rows.items():
        if (kind, name) not in wanted:
            if isinstance(row, BaseCell) and archive_cell(session, key, row):
                archived[name] = None
            session.delete(row)
    session.flush()
    for name in archived:
        yield (
            f"The cell {source.label(name)} was removed. Its manual grades and comments no longer count. They are "
            "archived in the gradebook, and are restored if the lab has a cell with this name again."
        )
    for (kind, name), columns in wanted.items():
        row = rows.get((kind, name))
        if row is None:
            session.add(row := kind(name=name, notebook_id=notebook.id, **columns))
            session.flush()
            if kind is not SourceCell:
                restore_cell(session, key, row, notebook.submissions)
        elif "max_score" in columns and row.max_score != columns["max_score"]:
            manual = [grade for grade in row.grades if grade.manual_score is not None]
            if not columns["max_score"]:
                manual = list(filter(has_manual_points, manual))
            for grade in manual:
                grade.needs_manual_grade = True
            review = f" Its manual grades ({len(manual)}) were kept and need review." if manual else ""
            change = f"from {row.max_score:g} to {columns['max_score']:g}"
            yield f"The points of {source.label(name)} changed {change}.{review}"
        for column, value in columns.items():
            setattr(row, column, value)


def _renamed(source: Source, removed: set[str], added: set[str]) -> dict[str, str]:
    """Match removed cells to added cells by their content, which is taken from the notebooks graded earlier."""
    if not (removed and added):
        return {}
    current = {name: content for name, content in _contents(source.released) if name in added}
    scores: dict[tuple[str, str], float] = {}
    for _, notebook in graded_notebooks(source.course, source.lab, source.notebook_name):
        for old, (role, text) in _contents(notebook):
            for new, (new_role, new_text) in current.items():
                if old in removed and role == new_role:
                    scores[old, new] = max(scores.get((old, new), 0.0), word_similarity(text, new_text))
    names: dict[str, str] = {}
    for (old, new), score in sorted(scores.items(), key=lambda item: -item[1]):
        if score >= MIN_OVERLAP and old not in names and new not in names.values():
            names[old] = new
    return names


def _contents(notebook: NotebookNode) -> Iterator[tuple[str, tuple[tuple[str, bool], str]]]:
    """Yield each named cell's role and identifying text: the arguments of a check, or else the text above the cell."""
    above = ""
    for cell in notebook.cells:
        if name := name_of(cell):
            call = cell.source.rpartition("check(")[2].partition("seed=")[0]
            is_check = cell.cell_type == "code" and 'check("' in cell.source and "seed=seed" in cell.source
            yield name, ((cell.cell_type, is_check), call if is_check else above)
        elif cell.cell_type == "markdown":
            above = cell.source
