"""Hold the penalties of a class in which every submission is late, because the deadline is probably mistyped."""

from collections.abc import Callable
from datetime import datetime

from autograder.grading.course import Course, short_name
from autograder.grading.gradebook.database import graded_before
from autograder.grading.gradebook.deadlines import FILE, DeadlineRule, Deadlines
from autograder.grading.gradebook.extensions import matched_deadlines
from autograder.grading.gradebook.groups import partners_in
from autograder.grading.gradebook.identity import ConfirmedDeadline, Directory, open_directory
from autograder.grading.gradebook.late_penalty import days_late, lateness
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.submissions.history import read_history
from autograder.grading.submissions.late_uploads import time_range


def all_late_holds(directory: Directory, deadlines: Deadlines, lab: str) -> dict[str, str]:
    """Return the reason for each of a lab's grades that waits until the instructor confirms the deadline."""
    rule = deadlines.rule(lab, "")
    if rule is None or directory.session.get(ConfirmedDeadline, (lab, _in_utc(rule))):
        return {}
    late = []
    for submission in submissions_of(directory.session, lab):
        student = submission.student_id
        own_rule = deadlines.rule(lab, student) or rule
        if own_rule.extension:
            continue  # The date of an extension is typed separately, so it says nothing about that of the class.
        if not days_late(own_rule, submission.timestamp):
            return {}
        if lateness(own_rule, submission.timestamp) != lateness(own_rule, None):
            late.append(student)
    partners = partners_in(directory, lab)
    if len({partners.get(student, student) for student in late}) < 2:
        return {}
    if any(_has_punctual_version(directory, rule, lab, student) for student in late):
        return {}
    reason = (
        f"{_observation(rule)} Correct {FILE}, or if that date is right, "
        f"run `ds101 grade {short_name(lab)} --all-late`."
    )
    published = graded_before(directory.session, lab, (2, 2, 0))  # An upgrade must not hold a final grade.
    return {student: reason for student in late if student not in published}


def confirm_deadline(course: Course, lab: str, ask: Callable[[str], bool]) -> None:
    """Ask whether a deadline that every submission has missed is right, and remember a yes for that date."""
    with open_directory(course) as directory:
        deadlines = matched_deadlines(course, directory.session)
        is_in_doubt = bool(all_late_holds(directory, deadlines, lab))
    rule = deadlines.rule(lab, "")
    if rule and is_in_doubt and ask(f"{_observation(rule)} Is that date right?"):
        with open_directory(course) as directory:
            directory.session.merge(ConfirmedDeadline(lab, _in_utc(rule)))


def _has_punctual_version(directory: Directory, rule: DeadlineRule, lab: str, student: str) -> bool:
    versions = read_history(directory.course, student, lab).versions
    latest_times = (time_range(directory, rule, lab, student, name, None)[1] for name in versions)
    return not all(days_late(rule, time) for time in latest_times)


def _observation(rule: DeadlineRule) -> str:
    return f"Every submission is later than the deadline, {rule.due.astimezone(rule.local_zone):%Y-%m-%d %H:%M %Z}."


def _in_utc(rule: DeadlineRule) -> datetime:
    return rule.due.replace(tzinfo=None)
