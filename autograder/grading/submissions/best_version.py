"""Decide which version counts: the latest that its penalty does not reduce to zero, or the best after its penalty.

A version is ranked by the most that it can earn. If an undecided check or an unknown time could make it the best, the
grade is therefore held until the instructor has settled that.
"""

from collections.abc import Callable, Mapping
from datetime import datetime
from functools import partial
from typing import NamedTuple

from msgspec.structs import replace
from nbgrader.api import SubmittedAssignment, SubmittedNotebook
from sqlalchemy.orm import object_session

from autograder.grading.course import Course, lab_argument
from autograder.grading.gradebook.database import graded_before, read_results
from autograder.grading.gradebook.deadlines import Deadlines
from autograder.grading.gradebook.identity import Directory
from autograder.grading.gradebook.judgments import Judgment, judgment_of
from autograder.grading.gradebook.late_penalty import Charge, charge, days_late
from autograder.grading.gradebook.nbgrader_penalties import plugin_penalty
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.submissions.history import LATEST, History, Score, read_history, version_folder
from autograder.grading.submissions.late_days import all_excused, unsettled_reason
from autograder.grading.submissions.late_uploads import time_range, time_request
from autograder.grading.submissions.submission_files import TIMESTAMP, read_submission


class Value(NamedTuple):
    """What a version is worth to a student or a group. The fields are compared in order."""

    points: float  # the most that it can earn after its penalty
    days: int  # the free late days that it spends, as a negative number
    kept_share: float  # The penalty also applies to written answers, which are not in `points`.


class Rank(NamedTuple):
    """The standing of a version. The fields are compared in order, so the later ones break ties."""

    value: Value  # with the earliest time that it may have, and the most free late days that may be left
    earned: float
    last_copy: int  # the position of the latest version that has the same work
    has_time: bool  # whether its penalty is certain, which only decides between copies of the same work
    position: int
    least_value: Value  # with the fewest free late days instead; this never decides


def rank_by_date(
    directory: Directory, deadlines: Deadlines, lab: str, student: str, history: History, *, regrade: bool = False
) -> dict[str, Rank]:
    """Return the rank of each version if the latest counts. This needs no scores, so no version has to run.

    Each member of a group is ranked alone, so that one member's extension neither is lost nor costs another the grade.
    """
    ranks, submission = {}, next(iter(submissions_of(directory.session, lab, student)), None)
    value = partial(_value, directory.course, deadlines, lab, submission, [student], {})
    for position, name in enumerate(history.versions):
        earliest, latest = time_range(directory, deadlines.rule(lab, student), lab, student, name, submission)
        shares = [value(earliest, choose_balance).kept_share for choose_balance in (max, min)]
        is_excused = min(shares) <= 0 and student in all_excused(directory, deadlines, lab)
        most, least = (Value(points=share > 0 or is_excused, days=0, kept_share=0) for share in shares)
        ranks[name] = Rank(most, 0, position, value(earliest, max) == value(latest, max), position, least)
    counts_zero = submission and history.counted == LATEST and value(submission.timestamp, min).kept_share <= 0
    if counts_zero and not regrade and graded_before(directory.session, lab, (2, 2, 0), student):
        return {LATEST: ranks[LATEST]}  # An upgrade must not change a recorded grade.
    return ranks


def rank_by_score(
    directory: Directory, deadlines: Deadlines, submission: SubmittedAssignment, history: History
) -> dict[str, Rank]:
    """Return the rank of each version if the best counts. All but the one that counts must have been scored."""
    course, lab, student = directory.course, submission.assignment.name, submission.student_id
    ranks = {}
    shown = recorded_scores(directory, submission)
    works = {name: work_of(course, student, lab, name) for name in history.versions}
    last_copies = {work: position for position, work in enumerate(works.values())}
    # Members who submitted different files each keep their own.
    members = [name for name in deadlines.account(student).group if work_of(course, name, lab, LATEST) == works[LATEST]]
    for position, (name, version) in enumerate(history.versions.items()):
        scores = shown if name == history.counted else version.scores
        scores = {
            notebook.name: _with_decisions(directory, notebook, scores[notebook.name], shown[notebook.name])
            for notebook in submission.notebooks
            if notebook.name in scores
        }
        possible = {notebook: score.earned + score.undecided for notebook, score in scores.items()}
        earliest, latest = time_range(directory, deadlines.rule(lab, student), lab, student, name, submission)
        value = partial(_value, course, deadlines, lab, submission, members or [student], possible)
        most = value(earliest, max)
        earned = sum(score.earned for score in scores.values())
        has_time = most == value(latest, max)
        ranks[name] = Rank(most, earned, last_copies[works[name]], has_time, position, value(earliest, min))
    return ranks


def recorded_scores(directory: Directory, submission: SubmittedAssignment) -> dict[str, Score]:
    """Return the automatic scores of the version in the gradebook, by notebook."""
    lab, student, connection = submission.assignment.name, submission.student_id, directory.session.connection()
    scores = {}
    for notebook in submission.notebooks:
        results = read_results(connection, f"{lab}/{notebook.name}", student) or read_results(connection, lab, student)
        digest, checks = (results[student].digest, results[student].grades) if results else ("", {})
        automatic = {grade.name: grade.auto_score for grade in notebook.grades if grade.name in checks}
        scores[notebook.name] = Score("", digest, automatic)
    return scores


def _with_decisions(directory: Directory, notebook: SubmittedNotebook, score: Score, shown: Score) -> Score:
    """Add up a version's checks, with what people have decided about that very version."""
    if not score.checks:
        return score
    is_shown = score.digest == shown.digest  # Two versions can be the same work.
    earned = undecided = 0.0
    for grade in (grade for grade in notebook.grades if grade.name in score.checks):
        judgment = Judgment.shown(grade) if is_shown else judgment_of(directory.session, grade, score.digest)
        points = judgment.score(score.checks[grade.name], grade.max_score)
        if points is None:
            undecided += grade.max_score
        else:
            earned += points
    return replace(score, earned=earned, undecided=undecided)


def work_of(course: Course, student: str, lab: str, name: str) -> str:
    """Return the digest of a version, with all of its notebooks."""
    folder = version_folder(course, student, name)
    submitted = read_submission(folder.parent, folder.name, lab, list(course.directory.ignore), course.labs())
    submitted.files |= submitted.notebooks
    return submitted.digest


def version_doubt(directory: Directory, deadlines: Deadlines, submission: SubmittedAssignment) -> str:
    """Return why a grade may be for the wrong version, or an empty string."""
    course, lab, student = directory.course, submission.assignment.name, submission.student_id
    history, command = read_history(course, student, lab), f"`ds101 grade {lab_argument(lab)}`"
    outdated = f"Another of this student's submissions may count. Run {command}."
    if len(history.versions) == 1:
        return ""
    if course.counts_best:
        others = {name: version for name, version in history.versions.items() if name != history.counted}
        if not all(each.scores and each.work == work_of(course, student, lab, name) for name, each in others.items()):
            return outdated
        ranks = rank_by_score(directory, deadlines, submission, history)
    else:
        ranks = rank_by_date(directory, deadlines, lab, student, history)
        for extension in deadlines.unclear if history.counted else ():
            if extension.lab == lab and student in extension.candidates:
                return f"{extension.problem} A later submission may count when that row is corrected."
    best = max(ranks, key=ranks.__getitem__)
    if not ranks[best].has_time and (course.counts_best or best != LATEST):  # `time_holds` explains the other case.
        path = (version_folder(course, student, best) / lab / TIMESTAMP).relative_to(course.root)
        subject = "The best submission" if course.counts_best else "An earlier submission may count, but it"
        is_listed = deadlines.rule(lab, student) and best in (LATEST, history.counted)
        request = time_request(course, lab) if is_listed else f"Write the time to {path}, and run {command}."
        return f"{subject} has no certain time. {request}"
    at_least = ranks[best]._replace(value=ranks[best].least_value)
    if any(rank > at_least and rank.last_copy != at_least.last_copy for rank in ranks.values()):
        return unsettled_reason(deadlines, deadlines.account(student).group or [student])
    return "" if best == history.counted else outdated


def _value(
    course: Course,
    deadlines: Deadlines,
    lab: str,
    submission: SubmittedAssignment | None,
    members: list[str],
    points: Mapping[str, float],
    moment: datetime | None,
    choose_balance: Callable[[frozenset[int]], int],
) -> Value:
    """Return the total value of these points by notebook, for a submission at this time."""
    if submission and deadlines.leaves_to_nbgrader(lab, submission.student_id):
        return _value_under_plugin(course, submission, points, moment)
    charges = []
    for member in members:
        rule, balance = deadlines.rule(lab, member), choose_balance(deadlines.account(member).balances)
        charges.append(charge(rule, days_late(rule, moment), balance) if rule else Charge())
    share = sum(1 - each.percent / 100 for each in charges)
    return Value(round(sum(points.values()) * share, 2), -sum(each.days for each in charges), round(share, 9))


def _value_under_plugin(
    course: Course, submission: SubmittedAssignment, points: Mapping[str, float], moment: datetime | None
) -> Value:
    session = object_session(submission)
    assert session is not None

    def deducted(scores: Mapping[str, float]) -> float:
        penalties = (plugin_penalty(session, course, row, scores.get(row.name, 0.0)) for row in submission.notebooks)
        return sum(penalty or 0.0 for penalty in penalties)

    maximum = {notebook.name: notebook.max_score for notebook in submission.notebooks}
    trial = session.begin_nested()  # A plugin reads the time from the gradebook.
    try:
        submission.timestamp = moment
        share = 1 - deducted(maximum) / (sum(maximum.values()) or 1)
        return Value(round(sum(points.values()) - deducted(points), 2), 0, share)
    finally:
        trial.rollback()
