"""The step of `ds101 grade` that makes the right one of a student's submissions count.

If the best counts, the other versions are scored outside the gradebook, so one that loses never disturbs a grader.
"""

import shlex
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from hashlib import sha256

from msgspec.structs import replace

from autograder.grading.assignments.source import Source
from autograder.grading.course import lab_argument
from autograder.grading.gradebook.database import now
from autograder.grading.gradebook.deadlines import Deadlines
from autograder.grading.gradebook.identity import Directory, open_directory
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.gradebook.score_validation import question_key
from autograder.grading.gradebook.submission_times import first_graded
from autograder.grading.interrupts import raise_if_interrupted
from autograder.grading.lms.placement import folder_errors
from autograder.grading.submissions.best_version import (
    rank_by_date,
    rank_by_score,
    recorded_scores,
    version_doubt,
    work_of,
)
from autograder.grading.submissions.group_grades import share_grades
from autograder.grading.submissions.history import History, Score, read_history, version_folder, write_history
from autograder.grading.submissions.prepare import Prepared, Refused, prepare, submission_of
from autograder.grading.workers.interface import RESUME_HINT, ClusterError, NoResult, Workers
from autograder.jobs import Result

AFTER_CUTOFF = "The late penalty would reduce the latest one to zero, so that counts only if you grant an extension."


def choose_versions(
    sources: Sequence[Source],
    deadlines: Deadlines,
    students: Sequence[str],
    workers: Callable[[], Workers],
    confirm: Callable[[dict[str, str]], None] | None,
) -> tuple[list[str], set[str]]:
    """Record which version counts for each student.

    Args:
        sources: The notebooks of the lab.
        deadlines: The course's deadlines.
        students: The students. If the best counts, the versions that have counted so far must have been graded.
        workers: Starts the workers, if any version needs to run.
        confirm: Makes this a regrade, which also runs the versions that have a score. It receives the new choices by
            student, and raises an exception if nothing may be saved.

    Returns:
        The students for whom another version counts now, and those for whom any version ran.
    """
    course, lab, regrade = sources[0].course, sources[0].lab, confirm is not None
    histories = _resubmissions(sources[0], students)
    if histories and course.counts_best:
        share_grades(course, lab)  # A member who has just joined must be ranked with the group's decisions.
    with folder_errors():
        scored = _score_other_versions(sources, histories, workers, regrade) if course.counts_best else set()
        choose = _best if course.counts_best else partial(_latest, regrade=regrade)
        with open_directory(course) as directory:
            chosen = {name: choose(directory, sources, deadlines, name, history) for name, history in histories.items()}
        changes = {student: name for student, name in chosen.items() if name != histories[student].counted}
        if confirm:
            confirm(changes)
        for student in scored.union(changes):
            histories[student].counted = chosen[student]
            write_history(course, student, lab, histories[student])
    return list(changes), scored


def unchosen(source: Source, deadlines: Deadlines, students: Sequence[str]) -> list[str]:
    """Return the students whose versions would have to be compared."""
    with open_directory(source.course) as directory:
        rows = [row for row in submissions_of(directory.session, source.lab) if row.student_id in students]
        return [row.student_id for row in rows if version_doubt(directory, deadlines, row)]


def version_notes(source: Source, deadlines: Deadlines, students: Sequence[str]) -> Iterator[str]:
    """Yield a message about each student whose grade is not for the latest submission, or should not be."""
    course, lab = source.course, source.lab
    with open_directory(course) as directory:
        for student, history in _resubmissions(source, students).items():
            if history.counted:
                folder = version_folder(course, student, history.counted).relative_to(course.root)
                reason = "It has the best score after any late penalty." if course.counts_best else AFTER_CUTOFF
                yield f"{student}: an earlier submission counts, which is in {folder}. {reason}"
            elif not course.counts_best and _latest(directory, [source], deadlines, student, history, regrade=True):
                command = f"ds101 grade {lab_argument(lab)} --student {shlex.quote(student)}"
                yield f"{student}: the late penalty is 100%. To count an earlier submission instead, run `{command}`."


def _resubmissions(source: Source, students: Sequence[str]) -> dict[str, History]:
    histories = {student: read_history(source.course, student, source.lab) for student in students}
    return {student: history for student, history in histories.items() if len(history.versions) > 1}


def _latest(
    directory: Directory, sources: Sequence[Source], deadlines: Deadlines, student: str, history: History, regrade: bool
) -> str:
    """Return the latest version that may earn points, or else the latest."""
    ranks = rank_by_date(directory, deadlines, sources[0].lab, student, history, regrade=regrade)
    return max(ranks, key=ranks.__getitem__)


def _best(directory: Directory, sources: Sequence[Source], deadlines: Deadlines, student: str, history: History) -> str:
    """Return the version that should count, and remember the score of the one that it replaces."""
    course, lab = sources[0].course, sources[0].lab
    submissions = submissions_of(directory.session, lab, student)
    if not submissions:
        return history.counted
    ranks = rank_by_score(directory, deadlines, submissions[0], history)
    best = max(ranks, key=ranks.__getitem__)
    # A switch gives the graders other answers to read, so it waits until the time shows that it is needed.
    if best == history.counted or not ranks[best].has_time:
        return history.counted
    version, scores = history.versions[history.counted], recorded_scores(directory, submissions[0])
    version.seen = min(filter(None, [version.seen, first_graded(directory.session, submissions[0]), now()]))
    version.work = work_of(course, student, lab, history.counted)
    version.scores = {
        source.notebook_name: replace(scores[source.notebook_name], basis=_basis(source)) for source in sources
    }
    return best


def _score_other_versions(
    sources: Sequence[Source], histories: dict[str, History], workers: Callable[[], Workers], rescore: bool
) -> set[str]:
    """Score the versions that do not count, and return their students. Only a regrade waits to save them."""
    course, lab = sources[0].course, sources[0].lab
    bases = {source.notebook_name: _basis(source) for source in sources}

    def unscored(student: str, history: History) -> Iterator[str]:
        for name, version in history.versions.items():
            is_current = {notebook: score.basis for notebook, score in version.scores.items()} == bases
            if name != history.counted and (
                rescore or not is_current or version.work != work_of(course, student, lab, name)
            ):
                yield name

    pending = {student: list(unscored(student, history)) for student, history in histories.items()}
    students = {student for student, remaining in pending.items() if remaining}
    # Workers tell jobs apart by their students, so each round has one version per student.
    while names := {student: remaining.pop() for student, remaining in pending.items() if remaining}:
        scores = {source.notebook_name: dict(_run(source, names, workers)) for source in sources}
        for student, name in names.items():
            version = histories[student].versions[name]
            work = work_of(course, student, lab, name)
            if work != version.work:
                version.work, version.seen = work, now()
            version.scores = {notebook: by_student[student] for notebook, by_student in scores.items()}
            if not rescore:
                write_history(course, student, lab, histories[student])
    return students


def _run(source: Source, names: dict[str, str], workers: Callable[[], Workers]) -> Iterator[tuple[str, Score]]:
    """Yield the score of one notebook in each student's named version. Like a grade, it is retried alone if need be."""
    refused, retries = [], []

    def score(job: Prepared | Refused, result: Result | NoResult | None = None) -> Score:
        checks: dict[str, float | None] = dict.fromkeys(question.grade_id for question in source.questions)
        if isinstance(job, Prepared) and isinstance(result, Result):
            checks |= {grade.grade_id: grade.points for grade in job.grades(result)}
        return Score(_basis(source), job.digest, checks)

    def jobs(students: Sequence[str]) -> Iterator[Prepared]:
        for student in students:
            raise_if_interrupted()
            folder = version_folder(source.course, student, names[student])
            job = prepare(source, student, submission_of(source, student, folder))
            if isinstance(job, Refused):
                refused.append(job)
            else:
                yield job

    for job, outcome in workers().run(jobs(list(names))):
        if isinstance(outcome, NoResult) or _needs_retry(job, outcome):
            retries.append(job.student)
        else:
            yield job.student, score(job, outcome)
    for retry in jobs(retries):
        [(job, outcome)] = workers().run(iter([retry.with_questions(retry.job.questions, alone=True)]))
        if isinstance(outcome, NoResult) and outcome.cluster_fault:
            raise ClusterError(f"The cluster could not finish grading {job.student}: {outcome.reason}. {RESUME_HINT}")
        yield job.student, score(job, outcome)
    for refusal in refused:
        yield refusal.student, score(refusal)


def _needs_retry(job: Prepared, result: Result) -> bool:
    return result.overloaded or any(grade.points is None and grade.retryable for grade in job.grades(result))


def _basis(source: Source) -> str:
    """Return a hash of what the instructor decides about the checks. An upgrade of ds101 does not change it."""
    questions = [(each.grade_id, question_key(each), source.weights[each.grade_id]) for each in source.questions]
    code = {} if source.is_built_in else source.fingerprints
    return sha256(ascii((questions, sorted(code.items()))).encode()).hexdigest()
