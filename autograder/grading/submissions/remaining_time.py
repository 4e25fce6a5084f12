"""Find out who can still submit a lab without a penalty, and until when."""

from dataclasses import replace
from datetime import UTC, datetime

from nbgrader.api import Assignment
from sqlalchemy import select

from autograder.grading.gradebook.database import now
from autograder.grading.gradebook.deadlines import DeadlineRule, Deadlines
from autograder.grading.gradebook.extensions import moodle_extensions
from autograder.grading.gradebook.identity import Directory, ListEntry
from autograder.grading.gradebook.late_penalty import DAY
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.submissions.late_days import all_excused


def remaining_time(directory: Directory, deadlines: Deadlines, lab: str) -> dict[str, datetime]:
    """Return the last moment of everyone who still has time. Those who have submitted count, as they may resubmit."""
    students = {*directory.students, *deadlines.accounts, *(name for key, name in deadlines.rules if key == lab)}
    entries = directory.session.scalars(select(ListEntry).order_by(ListEntry.list_number))
    has_dropped = {directory.current_id(entry.student): entry.is_missing for entry in entries}
    students = {student for student in map(directory.current_id, students) if student and not has_dropped.get(student)}
    students -= all_excused(directory, deadlines, lab)
    for_all = last_moments(directory, deadlines, lab, "")
    ends = [("the class", end) for end in for_all]
    for student in sorted(students):
        ends += [(student, end) for end in last_moments(directory, deadlines, lab, student) if end not in for_all]
    ends += [(name, _end(rule, rule.max_late_days)) for name, rule in _unmatched_rules(directory, deadlines, lab)]
    present = now().replace(tzinfo=UTC)
    return {name: end for name, end in sorted(ends, key=lambda pair: pair[1]) if end >= present}


def last_moments(directory: Directory, deadlines: Deadlines, lab: str, student: str) -> list[datetime]:
    """Return the end of the grace period and the free late days, under each rule that may be a student's."""
    if deadlines.leaves_to_nbgrader(lab, student):
        dates = [directory.session.scalar(select(Assignment.duedate).where(Assignment.name == lab))]
        if student and dates[0]:
            dates += [submission.duedate for submission in submissions_of(directory.session, lab, student)]
        return [due.replace(tzinfo=UTC) for due in dates if due]
    unclear = (row.rule for row in deadlines.unclear if row.lab == lab and student in row.candidates)
    rules = filter(None, [deadlines.rule(lab, student), *unclear])
    return [_end(rule, max(deadlines.account(student).balances)) for rule in rules]


def _unmatched_rules(directory: Directory, deadlines: Deadlines, lab: str) -> list[tuple[str, DeadlineRule]]:
    """Return the extensions that belong to no known student, such as one who has never submitted anything."""
    rules = [(row.student, row.rule) for row in deadlines.unclear if row.lab == lab and not row.candidates]
    base = deadlines.rule(lab, "") or DeadlineRule(datetime.min)
    for row, until in moodle_extensions(directory.session).items():
        if row.lab == lab and not (row.student and deadlines.rule(lab, row.student)):
            name = row.student or row.name or f"participant {row.number}"
            rules.append((name, replace(base, due=until.replace(tzinfo=base.local_zone))))
    return rules


def _end(rule: DeadlineRule, balance: int) -> datetime:
    return (rule.due + rule.grace + min(balance, rule.max_late_days) * DAY).astimezone(rule.local_zone)
