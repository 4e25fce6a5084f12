"""Late penalties in an ordinary nbgrader course, which come from the gradebook's dates and the course's own plugin.

As in nbgrader, such a penalty is computed when a submission is graded, and a later manual grade does not change it.
It is computed again when the due date or an extension moves.
"""

import logging

from nbgrader.api import Gradebook, SubmittedNotebook
from nbgrader.preprocessors import AssignLatePenalties
from sqlalchemy import select
from sqlalchemy.orm import Session

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.database import PLUGIN_PENALTIES, upsert
from autograder.grading.gradebook.late_penalty import raw_score

log = logging.getLogger("ds101.grading")


def set_plugin_penalty(session: Session, course: Course, submitted: SubmittedNotebook) -> None:
    """Store the penalty that nbgrader's `AssignLatePenalties` would, within the caller's transaction.

    Raises:
        CourseError: The plugin cannot be loaded, or it fails.
    """
    submitted.late_submission_penalty = plugin_penalty(session, course, submitted, raw_score(submitted))
    _record_lateness(session, submitted)


def refresh_plugin_penalty(session: Session, course: Course, submitted: SubmittedNotebook) -> None:
    """Compute a penalty again if the submission is no longer as late as it was when the penalty was computed."""
    query = select(PLUGIN_PENALTIES.c.seconds_late).where(PLUGIN_PENALTIES.c.notebook == submitted.id)
    seconds_late = session.scalar(query)
    if seconds_late is None and _is_plausible(session, course, submitted):
        _record_lateness(session, submitted)
    elif seconds_late != submitted.assignment.total_seconds_late:
        set_plugin_penalty(session, course, submitted)


def has_penalty_plugin(course: Course) -> bool:
    """Return whether a course's configuration makes nbgrader deduct points for late work."""
    method = course.config.get("LateSubmissionPlugin", {}).get("penalty_method", "none")
    return method != "none" or "plugin_class" in course.config.get("AssignLatePenalties", {})


def _is_plausible(session: Session, course: Course, submitted: SubmittedNotebook) -> bool:
    """Return whether a penalty that nbgrader stored fits today's dates, whichever manual grades existed at the time."""
    scores = (sum(grade.auto_score or 0.0 for grade in submitted.grades), raw_score(submitted))
    low, high = sorted(round(plugin_penalty(session, course, submitted, score) or 0.0, 6) for score in scores)
    return bool(low <= round(submitted.late_submission_penalty or 0.0, 6) <= high)


def _record_lateness(session: Session, submitted: SubmittedNotebook) -> None:
    seconds_late = submitted.assignment.total_seconds_late
    upsert(session, PLUGIN_PENALTIES, {"notebook": submitted.id, "seconds_late": seconds_late})


def plugin_penalty(session: Session, course: Course, submitted: SubmittedNotebook, score: float) -> float | None:
    """Return what the course's plugin deducts from a score, without storing it."""
    submission = submitted.assignment
    if submission.total_seconds_late <= 0:
        return None
    try:
        caller = AssignLatePenalties(config=course.config, log=log)
        if not caller.enabled:
            return None
        # A plugin can read these through its parent. A connection of its own would not see the new scores.
        caller.gradebook = Gradebook.__new__(Gradebook)
        caller.gradebook.db, caller.gradebook.course_id = session, course.course_id
        caller.assignment_id, caller.notebook_id = submission.assignment.name, submitted.notebook.name
        caller.student_id, caller.db_url = submission.student_id, course.db_url
        caller.init_plugin()
        points = caller.plugin_inst.late_submission_penalty(submission.student_id, score, submission.total_seconds_late)
        return None if points is None else min(max(float(points), 0.0), score)
    except Exception as error:
        raise CourseError(
            f"The late-penalty plugin failed for {submission.student_id} ({type(error).__name__}: {error}). "
            "Fix c.AssignLatePenalties.plugin_class, and run the same command again."
        ) from error
