"""`ds101 export --by-question`: add a column with the points for each question."""

from __future__ import annotations

from collections.abc import Mapping

from nbgrader.api import Assignment, Grade
from sqlalchemy import select

from autograder.grading.course import short_name
from autograder.grading.gradebook import RecordedSubmission
from autograder.grading.identity import Directory
from autograder.grading.lms_tables import Table
from autograder.grading.nbgrader_scores import submissions_of
from autograder.grading.source import open_source


def with_questions(table: Table, directory: Directory, lab: str, recorded: Mapping[str, RecordedSubmission]) -> Table:
    """Append a column for each of a lab's graded cells to a table whose first column is the student ID."""
    header, rows = table
    maximums = _maximums(directory, lab)
    points = {
        submission.student_id: {
            grade.name: _format_grade(grade) for notebook in submission.notebooks for grade in notebook.grades
        }
        for submission in submissions_of(directory.session, lab)
        # `collect` clears the digest when it replaces the submission that was graded.
        if submission.student_id not in recorded or recorded[submission.student_id].digest
    }
    titles = [f"{short_name(lab)}:{name} (max {maximum:g})" for name, maximum in maximums.items()]
    return header + titles, [row + [points.get(row[0], {}).get(name, "") for name in maximums] for row in rows]


def _maximums(directory: Directory, lab: str) -> dict[str, float]:
    """Return the points of each question in the gradebook, in the order of the notebook, which it does not store."""
    assignment = directory.session.scalars(select(Assignment).where(Assignment.name == lab)).one()
    cells = [cell for notebook in assignment.notebooks for cell in (*notebook.grade_cells, *notebook.task_cells)]
    with open_source(directory.course, lab) as source:
        positions = {name: position for position, name in enumerate(source.released_cells)}
    cells.sort(key=lambda cell: (positions.get(cell.name, len(positions)), cell.name))
    return {cell.name: cell.max_score for cell in cells}


def _format_grade(grade: Grade) -> str:
    """Format the points, including extra credit. They keep more digits than the totals so that they add up."""
    if grade.needs_manual_grade or (grade.manual_score is None and grade.auto_score is None):
        return ""
    return f"{round(grade.score, 6):.12g}"
