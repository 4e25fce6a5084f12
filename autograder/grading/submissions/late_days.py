"""Keep each student's account of free late days from one lab to the next.

Nothing is stored: a balance follows from the earlier labs, so a changed extension or a late arrival changes it at once.
If an earlier lab is not settled, the account has every balance that is still possible.
"""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from typing import NamedTuple

from nbgrader.api import SubmittedAssignment

from autograder.grading.course import short_name
from autograder.grading.gradebook.database import now
from autograder.grading.gradebook.deadlines import EXCUSED, Account, Deadlines
from autograder.grading.gradebook.groups import partners_in, with_partners
from autograder.grading.gradebook.identity import Directory
from autograder.grading.gradebook.late_penalty import charge, days_late
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.submissions.history import LATEST, read_history
from autograder.grading.submissions.late_uploads import time_range
from autograder.grading.submissions.lms_times import pending_changes
from autograder.grading.submissions.submission_files import submissions

Lateness = Mapping[str, Collection[int]]  # By student, each number of days that a lab's work may turn out to be late.


class Usage(NamedTuple):
    """The free late days of one submission. A number that is not known yet is None."""

    available: list[int]  # the fewest that were left to each member of the group, whose version depends on them all
    used: int | None
    left: int | None


def spending_order(deadlines: Deadlines) -> list[str]:
    """Return the labs that have rules, in the order of the class's deadlines. Those without one come last."""
    rules = {lab: deadlines.rule(lab, "") for lab, _ in sorted(deadlines.rules)}
    dates = {lab: rule.due for lab, rule in rules.items() if rule}
    return [*sorted(dates, key=dates.__getitem__), *(lab for lab in rules if lab not in dates)]


def with_accounts(directory: Directory, deadlines: Deadlines, lab: str, left: Mapping[str, Account]) -> Deadlines:
    """Return the deadlines with the accounts for a lab, given what the earlier labs have `left`."""
    submitters = submitters_of(directory, lab)
    full = Account(frozenset({directory.course.late_days}))
    accounts = {student: left.get(student, full) for student in {*directory.students, *submitters, *left}}
    first_labs = {lab, ""} if spending_order(deadlines)[:1] == [lab] else {lab}
    for (first_lab, student), days in deadlines.extra_days.items():
        if first_lab in first_labs and (account := accounts.get(student)):
            accounts[student] = account._replace(balances=frozenset(balance + days for balance in account.balances))
    absent = [account for student, account in accounts.items() if student not in submitters]
    for student in _unidentified(directory, lab):
        balances = accounts[student].balances.union(*(account.balances for account in absent))
        accounts[student] = accounts[student]._replace(balances=balances)
    excused, partners = all_excused(directory, deadlines, lab), partners_in(directory, lab)
    for student, account in accounts.items():
        accounts[student] = account._replace(group=tuple(sorted(set(partners.get(student, ())) - excused)))
    rules = dict(deadlines.rules)
    for student in excused:
        if rule := deadlines.rule(lab, student):
            rules[lab, student] = replace(rule, max_late_days=0)
    return replace(deadlines, rules=rules, accounts=accounts)


def all_excused(directory: Directory, deadlines: Deadlines, lab: str) -> set[str]:
    """Return the students whom the LMS or `deadlines.csv` excuses from a lab."""
    return directory.excused(lab) | deadlines.students_with(EXCUSED, lab)


def submitters_of(directory: Directory, lab: str) -> set[str]:
    """Return the students who have files, a grade or an upload for a lab."""
    course = directory.course
    return {
        *submissions(course.folder("submitted"), lab, course.labs()),
        *(submission.student_id for submission in submissions_of(directory.session, lab)),
        *(owner for upload in directory.uploads if upload.lab == lab for owner in upload.owners),
    }


def spend(directory: Directory, deadlines: Deadlines, lab: str, lateness: Lateness) -> dict[str, Account]:
    """Return the accounts after a lab."""
    partners = partners_in(directory, lab)
    unowned = {days for student in _unidentified(directory, lab) for days in lateness.get(student, ())}
    left = {}
    for student, account in deadlines.accounts.items():
        rule, possible = deadlines.rule(lab, student), lateness.get(student)
        if possible is None:  # A partner's work may not have been copied yet, and unmatched work may be this student's.
            shared = (days for partner in partners.get(student, ()) for days in lateness.get(partner, ()))
            possible = range(max([0, *unowned, *shared]) + 1)
        if rule is None:
            left[student] = account
            continue
        outcomes = [{balance - charge(rule, days, balance).days for days in possible} for balance in account.balances]
        unsettled = account.unsettled | {lab} if any(len(each) > 1 for each in outcomes) else account.unsettled
        left[student] = Account(frozenset().union(*outcomes), unsettled)
    return left


def usage_of(deadlines: Deadlines, lab: str, student: str, lateness: Collection[int], after: Account) -> Usage:
    """Return what is known about the free late days of one submission."""
    rule, balances = deadlines.rule(lab, student), deadlines.account(student).balances
    spent = {charge(rule, days, balance).days if rule else 0 for days in lateness for balance in balances}
    used, left = (min(numbers) if len(numbers) == 1 else None for numbers in (spent, after.balances))
    return Usage(available_days(deadlines, student), used, left)


def available_days(deadlines: Deadlines, student: str) -> list[int]:
    """Return the fewest days that may be left to each member of a student's group, if the course has any."""
    members = sorted({student, *deadlines.account(student).group}) if deadlines.most_late_days else []
    return [min(deadlines.account(member).balances) for member in members]


def doubtful_lateness(
    directory: Directory, deadlines: Deadlines, lab: str, rows: Mapping[str, SubmittedAssignment | None]
) -> dict[str, range]:
    """Return how late these students' work may be, if its time, version, extension or score may still change.

    Each range starts at 0, because work that earns nothing uses no days. A student's row is None unless it is current.
    """
    course, ranges = directory.course, {}
    changing = {change.student for change in pending_changes(directory, deadlines, lab, rows.keys())} if rows else ()
    for student, row in rows.items():
        if rule := deadlines.rule(lab, student):
            names = read_history(course, student, lab).versions if course.counts_best else [LATEST]
            times = [time_range(directory, rule, lab, student, name, row)[1] for name in names]
            times += [row and row.timestamp, now() if student in changing else None]
            # Later work spends no more days than work that is late by exactly the most that the lab can use.
            ranges[student] = range(min(max(days_late(rule, time) for time in times), rule.max_late_days) + 1)
    return ranges


def punctual_students(directory: Directory, deadlines: Deadlines, lab: str, students: set[str]) -> set[str]:
    """Return those whose work spends no days whatever holds it, so that later labs do not need its grade."""
    times = {row.student_id: row.timestamp for row in submissions_of(directory.session, lab)}
    rules = {student: deadlines.rule(lab, student) for student in students & times.keys()}
    on_time = {student for student, rule in rules.items() if not (rule and days_late(rule, times[student]))}
    ranges = doubtful_lateness(directory, deadlines, lab, dict.fromkeys(on_time))
    return on_time - {student for student, days in ranges.items() if max(days)}


def with_related(directory: Directory, lab: str, students: set[str]) -> set[str]:
    """Return these students and everyone on whom their grades in a lab, or the days left after it, may depend."""
    if placeholders := _unidentified(directory, lab):
        students = students | placeholders | (everyone(directory) - submitters_of(directory, lab))
    return with_partners(students, partners_in(directory, lab))


def everyone(directory: Directory) -> set[str]:
    """Return the students who have a row, a folder or an upload."""
    folders = (folder.name for folder in directory.course.folder("submitted").glob("[!.]*"))
    return {*directory.students, *folders, *(owner for upload in directory.uploads for owner in upload.owners)}


def unsettled_reason(deadlines: Deadlines, students: Iterable[str]) -> str:
    """Return the reason for holding a grade that depends on these students' uncertain balances."""
    labs = sorted({short_name(lab) for student in students for lab in deadlines.account(student).unsettled})
    if not labs:
        return "The free late days depend on whose work this is. Match it to the class list."
    return f"The free late days depend on {', '.join(labs)}. Grade that work, and settle its holds and unmatched names."


def _unidentified(directory: Directory, lab: str) -> set[str]:
    """Return the placeholders whose work for a lab may belong to any student who seems to have none."""
    has_list = bool(directory.listed())
    uploads = (upload for upload in directory.uploads if upload.lab == lab and (has_list or upload.is_anonymous))
    uploads = (upload for upload in uploads if not upload.is_from_test_account)
    return {owner for upload in uploads for owner in upload.owners if not directory.is_listed(owner)}
