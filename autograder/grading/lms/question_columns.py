"""`ds101 export --by-question`: add a column with the points for each question."""

from collections.abc import Mapping
from contextlib import suppress

from nbgrader.api import Assignment, Grade
from sqlalchemy import select

from autograder.grading.assignments.source import open_sources
from autograder.grading.course import CourseError, short_name
from autograder.grading.gradebook.database import RecordedSubmission
from autograder.grading.gradebook.identity import Directory
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.lms.lms_tables import Table


def with_questions(table: Table, directory: Directory, lab: str, recorded: Mapping[str, RecordedSubmission]) -> Table:
    """Append a column for each of a lab's graded cells to a table whose first column is the student ID."""
    header, rows = table
    columns = _columns(directory, lab)
    points = {
        submission.student_id: {
            grade.cell_id: _format_grade(grade) for notebook in submission.notebooks for grade in notebook.grades
        }
        for submission in submissions_of(directory.session, lab)
        # `collect` clears the digest when it replaces the submission that was graded.
        if submission.student_id not in recorded or recorded[submission.student_id].digest
    }
    cells = [[points.get(row[0], {}).get(cell, "") for cell in columns] for row in rows]
    return [*header, *columns.values()], [row + more for row, more in zip(rows, cells, strict=True)]


def _columns(directory: Directory, lab: str) -> dict[str, str]:
    """Return the title of each question by its gradebook ID, in the order of the notebooks, which it does not store."""
    assignment = directory.session.scalars(select(Assignment).where(Assignment.name == lab)).one()
    cells = [cell for notebook in assignment.notebooks for cell in (*notebook.grade_cells, *notebook.task_cells)]
    several = len({cell.notebook_id for cell in cells}) > 1
    labels = {cell.id: f"{cell.notebook.name}/{cell.name}" if several else cell.name for cell in cells}
    ordered = []
    # The questions of a lab that no longer loads are sorted by name.
    with suppress(CourseError), open_sources(directory.course, lab) as sources:
        ordered = [source.label(name) for source in sources for name in source.released_cells]
    positions = {label: position for position, label in enumerate(ordered)}
    cells.sort(key=lambda cell: (positions.get(labels[cell.id], len(ordered)), labels[cell.id]))
    return {cell.id: f"{short_name(lab)}:{labels[cell.id]} (max {cell.max_score:g})" for cell in cells}


def _format_grade(grade: Grade) -> str:
    """Format the points, including extra credit. They keep more digits than the totals so that they add up."""
    if grade.needs_manual_grade or (grade.manual_score is None and grade.auto_score is None):
        return ""
    return f"{round(grade.score, 6):.12g}"
