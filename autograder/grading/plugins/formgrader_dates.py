"""Make formgrader show the due dates from `deadlines.csv`, even for a lab that has not been generated or graded.

The gradebook receives a date only with a grade, and formgrader has no setting for another source of dates. So
`nbgrader_config.py` replaces the method that describes an assignment.
"""

from typing import Any

from nbgrader.apps.api import NbGraderAPI
from nbgrader.utils import as_timezone

from autograder.grading.course import Course
from autograder.grading.settings import is_configured
from ds101.errors import Ds101Error
lazy from autograder.grading.gradebook.database import open_gradebook
lazy from autograder.grading.gradebook.deadlines import read_deadlines
lazy from autograder.grading.gradebook.nbgrader_dates import due_date_to_show

_nbgrader_get_assignment = NbGraderAPI.get_assignment


def show_deadlines_in_formgrader() -> None:
    """Make formgrader describe assignments with `get_assignment` in this process."""
    NbGraderAPI.get_assignment = get_assignment


def get_assignment(api: Any, assignment_id: str, released: Any = None) -> dict[str, Any] | None:
    """Describe an assignment with its current deadline, unless the instructor has entered a date in formgrader."""
    assignment = _nbgrader_get_assignment(api, assignment_id, released)
    if assignment is None or not is_configured(api.config):
        return assignment
    try:
        course = Course.of(api.config)
        rule = read_deadlines(course).rule(assignment_id, "")
        if rule is None:
            return assignment
        with open_gradebook(course) as book, book.transaction() as session:
            due = due_date_to_show(session, assignment_id, rule)
    except Ds101Error as error:  # Formgrader must still open, and `ds101 grade` stops with the same message.
        api.log.warning("%s", error)
        return assignment
    if due is not None:
        local = as_timezone(due, api.timezone)
        assignment["duedate"] = due.isoformat()
        assignment["display_duedate"] = local.strftime(api.timestamp_format)
        assignment["duedate_notimezone"] = local.replace(tzinfo=None).isoformat()
    return assignment
