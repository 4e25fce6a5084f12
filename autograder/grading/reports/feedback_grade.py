"""Work out a final grade step by step, so that a student can check it."""

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from nbgrader.api import SubmittedAssignment

from autograder.grading.course import Course
from autograder.grading.gradebook.database import open_gradebook
from autograder.grading.gradebook.deadlines import DeadlineRule, Deadlines
from autograder.grading.gradebook.late_penalty import days_late
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.submissions.finality import Standing
from autograder.grading.submissions.history import read_history

Titles = Mapping[str, Mapping[str, str]]  # by notebook and cell, in the order of the cells


def worked_grade(
    course: Course, deadlines: Deadlines, lab: str, readers: Sequence[str], standing: Standing, titles: Titles
) -> dict[str, Any]:
    """Return the template's values for the grade of the first of the students who receive a page.

    The members of a group must not learn each other's extensions or free late days, so their page leaves those out.
    """
    student = readers[0]
    with open_gradebook(course) as book, book.transaction() as session:
        submissions = [submissions_of(session, lab, reader)[0] for reader in readers]
        rule, *other_rules = (_rule(deadlines, submission) for submission in submissions)
        time, rows = submissions[0].timestamp, _rows(submissions[0], titles)
    values = {
        "standing": standing,
        "rows": rows,
        "is_shared": bool(other_rules),
        "late_days": None if other_rules else standing.late_days,
        "submitted": time and _local_time(time.replace(tzinfo=UTC), rule),
        "version": _counted_version(course, lab, student, standing),
    }
    if rule is None or any(other != rule for other in other_rules):
        return values
    days = days_late(rule, time)
    free = (standing.late_days and standing.late_days.used) or 0
    return values | {
        "rule": rule,
        "due": _local_time(rule.due, rule),
        "late_by": days and time.replace(tzinfo=UTC) - rule.due - rule.grace,
        "days": days,
        "charged": days - free,
        "has_sections": any(name == lab for name, _ in deadlines.sections),
        "has_plugin": deadlines.leaves_to_nbgrader(lab, student),
    }


def _rule(deadlines: Deadlines, submission: SubmittedAssignment) -> DeadlineRule | None:
    """Return a student's deadline, which in an ordinary nbgrader course may come from the gradebook."""
    lab, student = submission.assignment.name, submission.student_id
    if not (deadlines.leaves_to_nbgrader(lab, student) and submission.duedate):
        return deadlines.rule(lab, student)
    return DeadlineRule(submission.duedate.replace(tzinfo=UTC), extension=submission.extension or timedelta())


def _rows(submission: SubmittedAssignment, titles: Titles) -> list[dict[str, Any]]:
    """Return the points of every task in the lab, whichever notebook it is in."""
    rows = []
    for notebook in sorted(submission.notebooks, key=lambda notebook: notebook.name):
        grades = {grade.name: grade for grade in notebook.grades}
        known = titles.get(notebook.name, {})
        for name in dict.fromkeys([*known, *sorted(grades)]):
            if grade := grades.get(name):
                points = (grade.auto_score or 0) if grade.manual_score is None else grade.manual_score
                rows.append({
                    "notebook": notebook.name, "name": name, "title": known.get(name, name), "points": points,
                    "maximum": grade.max_score, "automatic": grade.auto_score, "extra": grade.extra_credit,
                })  # fmt: skip
    return rows


def _local_time(moment: datetime, rule: DeadlineRule | None) -> str:
    local = moment.astimezone(rule.local_zone if rule else UTC)
    clock = f"{local:%H:%M:%S}" if local.second else f"{local:%H:%M}"
    return f"{local:%A, %B} {local.day}, {local.year}, at {clock} {local:%Z}"


def _counted_version(course: Course, lab: str, student: str, standing: Standing) -> str:
    """Say which of a student's submissions a page shows and why, if there are several."""
    history = read_history(course, student, lab)
    if len(history.versions) == 1:
        return ""
    number = list(history.versions).index(history.counted) + 1
    reason = "has the highest automatic score after any late penalty" if course.counts_best else "is the latest"
    if history.counted and not course.counts_best:
        reason += " one that the late penalty does not reduce to zero"
    if course.counts_best and standing.late_days and len(standing.late_days.available) > 1:
        reason += ", in total over the members of your group"
    return (
        f"This is number {number} of your {len(history.versions)} collected submissions. It counts because it {reason}."
    )
