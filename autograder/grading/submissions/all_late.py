"""Hold the penalties of a class in which every submission is late, because the deadline is probably mistyped."""

from collections.abc import Callable, Iterator
from datetime import datetime

from nbgrader.api import Assignment, SubmittedAssignment
from sqlalchemy import select

from autograder.grading.course import Course, lab_argument
from autograder.grading.gradebook.database import graded_before
from autograder.grading.gradebook.deadlines import FILE, DeadlineRule, Deadlines
from autograder.grading.gradebook.extensions import matched_deadlines
from autograder.grading.gradebook.groups import partners_in
from autograder.grading.gradebook.identity import ConfirmedDeadline, Directory, open_directory
from autograder.grading.gradebook.late_penalty import days_late, lateness
from autograder.grading.submissions.history import read_history
from autograder.grading.submissions.late_uploads import time_range


def all_late_holds(directory: Directory, deadlines: Deadlines, lab: str) -> dict[str, str]:
    """Return the reason for each of a lab's grades that waits until the instructor confirms the deadline."""
    advice = f"Correct {FILE}, or if that date is right, run `ds101 grade {lab_argument(lab)} --all-late`."
    return {
        student: f"{_observation(rule)} {advice}"
        for rule, students in _missed_deadlines(directory, deadlines, lab)
        for student in students
    }


def confirm_deadline(course: Course, lab: str, ask: Callable[[str], bool]) -> None:
    """Ask whether a deadline that every submission has missed is right, and remember a yes for that date."""
    with open_directory(course) as directory:
        missed = list(_missed_deadlines(directory, matched_deadlines(course, directory.session), lab))
    for rule, _ in missed:
        if ask(f"{_observation(rule)} Is that date right?"):
            with open_directory(course) as directory:
                directory.session.merge(ConfirmedDeadline(lab, _in_utc(rule)))


def _missed_deadlines(directory: Directory, deadlines: Deadlines, lab: str) -> Iterator[tuple[DeadlineRule, set[str]]]:
    """Yield each unconfirmed deadline of the class or a section that nobody has met, with the students to hold."""
    # The date of an extension is typed separately, so it says nothing about the others.
    shared = [deadlines.rule(lab, ""), *(rule for (name, _), rule in deadlines.sections.items() if name == lab)]
    for rule in {rule.due: rule for rule in shared if rule}.values():
        if directory.session.get(ConfirmedDeadline, (lab, _in_utc(rule))):
            continue
        late = _late_students(directory, deadlines, lab, rule)
        partners = partners_in(directory, lab) if late else {}
        if len({partners.get(student, student) for student in late}) > 1:
            late -= graded_before(directory.session, lab, (2, 2, 0))  # An upgrade must not hold a final grade.
            yield from [(rule, late)] if late else []


def _late_students(directory: Directory, deadlines: Deadlines, lab: str, rule: DeadlineRule) -> set[str]:
    """Return the students who pay for missing a deadline, or none at all if one student has met it."""
    query = select(SubmittedAssignment.student_id, SubmittedAssignment.timestamp).join(Assignment)
    times = {
        student: time
        for student, time in directory.session.execute(query.where(Assignment.name == lab))
        if (deadlines.rule(lab, student) or rule).due == rule.due
    }
    if any(time and not days_late(rule, time) for time in times.values()):
        return set()
    rules = {student: deadlines.rule(lab, student) or rule for student in times}
    late = {student for student, own in rules.items() if lateness(own, times[student]) != lateness(own, None)}
    is_met = len(late) > 1 and any(_has_punctual_version(directory, rule, lab, student) for student in times)
    return set() if is_met else late


def _has_punctual_version(directory: Directory, rule: DeadlineRule, lab: str, student: str) -> bool:
    versions = read_history(directory.course, student, lab).versions
    latest_times = (time_range(directory, rule, lab, student, name, None)[1] for name in versions)
    return not all(days_late(rule, time) for time in latest_times)


def _observation(rule: DeadlineRule) -> str:
    return f"Every submission is later than the deadline, {rule.due.astimezone(rule.local_zone):%Y-%m-%d %H:%M %Z}."


def _in_utc(rule: DeadlineRule) -> datetime:
    return rule.due.replace(tzinfo=None)
