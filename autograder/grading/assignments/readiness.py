"""Refuse to grade a lab whose notebook would give other grades than its author intends."""

from autograder.grading.assignments.check_coverage import require_coverage
from autograder.grading.assignments.edited_sources import unbuilt_edit
from autograder.grading.course import Course, CourseError


def require_ready(course: Course, lab: str) -> None:
    """Require a lab's notebook to match its text source, and to check each property once.

    Raises:
        CourseError: It does not.
    """
    if problem := unbuilt_edit(course, lab):
        raise CourseError(problem)
    require_coverage([course.folder("source") / lab])
