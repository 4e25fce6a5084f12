"""Read which parts of a submission a grader has decided, and which still wait for one."""

from dataclasses import replace

from nbgrader.api import Grade, SubmittedAssignment
from sqlalchemy.orm import Session

from autograder.grading.gradebook.database import RecordedGrade, RecordedSubmission, select_grades

Review = dict[str, float | None]  # By cell: the points that a grader has decided, or None if it waits for a grader.


def read_reviews(session: Session, lab: str, notebook_name: str) -> dict[str, Review]:
    """Return the state of manual grading in one notebook of a lab, by student."""
    query = select_grades(lab, Grade.manual_score, Grade.needs_manual_grade)
    reviews: dict[str, Review] = {}
    for student, notebook, cell, points, is_waiting in session.execute(query):
        if notebook == notebook_name and (is_waiting or points is not None):
            reviews.setdefault(student, {})[cell] = None if is_waiting else points
    return reviews


def reviewed_grades(submission: SubmittedAssignment, recorded: RecordedSubmission) -> list[RecordedGrade]:
    """Return a submission's automatic grades, with the points that a grader has entered for this version of it."""
    grades = dict(recorded.grades)
    for notebook in submission.notebooks:
        for row in notebook.grades:
            is_undecided = row.manual_score is None and row.needs_manual_grade  # as when its graders disagree
            is_decided = row.manual_score is not None and not row.needs_manual_grade
            if is_undecided or is_decided:
                for name in grades.keys() & {row.name, f"{notebook.name}/{row.name}"}:
                    grades[name] = replace(grades[name], points=row.manual_score)
    return list(grades.values())
