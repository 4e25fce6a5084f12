"""Compute a lab's grades and their holds. Every route that publishes grades or feedback takes them from here."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping
from itertools import takewhile
from typing import NamedTuple

from nbgrader.api import Grade, SubmittedAssignment, SubmittedNotebook

from autograder.grading.assignments.edited_sources import unbuilt_edit
from autograder.grading.assignments.source import Source, open_sources
from autograder.grading.course import Course, CourseError, lab_argument
from autograder.grading.gradebook.database import Gradebook, RecordedSubmission, open_gradebook
from autograder.grading.gradebook.deadlines import WITHHELD, Account, Deadlines
from autograder.grading.gradebook.extensions import matched_deadlines
from autograder.grading.gradebook.identity import Directory, open_directory
from autograder.grading.gradebook.late_penalty import charge, days_late, raw_score, set_penalty
from autograder.grading.gradebook.nbgrader_penalties import refresh_plugin_penalty
from autograder.grading.gradebook.nbgrader_scores import submissions_with_grades
from autograder.grading.gradebook.reviews import reviewed_grades
from autograder.grading.submissions.group_copies import outdated_copies
from autograder.grading.submissions.group_grades import share_among
from autograder.grading.submissions.history import read_history
from autograder.grading.submissions.late_days import (
    Lateness,
    Usage,
    all_excused,
    doubtful_lateness,
    everyone,
    punctual_students,
    spend,
    spending_order,
    submitters_of,
    unsettled_reason,
    usage_of,
    with_accounts,
    with_related,
)
from autograder.grading.submissions.remaining_time import remaining_time
from autograder.grading.submissions.staleness import Causes, Stale, stale_students, stale_warnings, warnings_for
from autograder.grading.submissions.submission_files import submissions
from autograder.grading.submissions.time_holds import penalty_holds
from ds101 import __version__

UNGRADED = "The current submission has not been graded. Run ds101 grade."
NOT_REVIEWED = "Manual grading is not finished. Finish it on the grading page."


class Standing(NamedTuple):
    """A student's grade for a lab, and whether it may be published.

    Attributes:
        is_final: False if the grade is held.
        reason: What is in doubt, and how to settle it. This is empty if only written answers wait for a grader.
        raw: The points before the penalty, or None if no submission has been graded.
        late_days: The free late days, or None if the course has none.
        is_withheld: Whether the instructor keeps the grade and the feedback from the student, even if they are final.
        doubts: The parts of the `reason` that no grader can settle, which are all but the held checks.
    """

    is_final: bool
    reason: str = ""
    raw: float | None = None
    penalty: float = 0.0
    maximum: float = 0.0
    late_days: Usage | None = None
    is_withheld: bool = False
    doubts: tuple[str, ...] = ()

    @property
    def final(self) -> float:
        return max(0.0, (self.raw or 0.0) - self.penalty)

    @property
    def explanation(self) -> str:
        """Why a held grade is not final."""
        return self.reason or NOT_REVIEWED


class LabResults(NamedTuple):
    """Everything that is computed for some students in one lab."""

    students: set[str]
    standings: dict[str, Standing]
    lateness: Lateness
    problems: list[str]  # about each group whose members' grades cannot be made equal
    stale: list[tuple[Source, Causes]]  # for each notebook, unless the lab cannot be loaded


class Term:
    """The grades of a course at one moment, for all students or only for some.

    A grade depends on the student's partners and on the late days that the earlier labs have left. So the earlier labs
    are computed too, but only for the work that may be late. Results are remembered only for the life of the object.

    nbgrader's rows receive the resulting penalties and each group's entries, because its pages show them. No recorded
    fact changes. The methods open the gradebook, so they cannot be called during a transaction.
    """

    def __init__(self, course: Course, students: Collection[str] = ()) -> None:
        self.course = course
        wanted = {student.casefold() for student in students}
        with open_directory(course) as directory:
            self.rules = matched_deadlines(course, directory.session)
            self.students = {name for name in everyone(directory) if not wanted or name.casefold() in wanted}
        self._results: dict[str, LabResults] = {}
        self._deadlines: dict[str, tuple[set[str], Deadlines]] = {}  # with the students whose accounts are exact

    def grades(
        self, lab: str, report: Callable[[str], object] = lambda _: None, students: Collection[str] = ()
    ) -> dict[str, Standing]:
        """Return the standing of each student who has a submission, graded or not, and `report` the problems.

        The result covers at least the term's students, or else these `students`, and their partners.
        """
        if not self._has(lab, wanted := set(students) or self.students):
            with open_directory(self.course) as directory:
                self._compute(directory, lab, wanted)
        results = self._results[lab]
        for problem in results.problems:
            report(problem)
        return results.standings

    def prepare(self, labs: Collection[str]) -> None:
        """Compute several labs in the order of their deadlines, so that no late work is computed twice."""
        for lab in spending_order(self.rules) if self.rules.most_late_days else ():
            if lab in labs:
                self.grades(lab)

    def deadlines(self, lab: str) -> Deadlines:
        """Return the deadlines, with the free late days that the earlier labs have left for this one.

        The accounts are exact for the term's students and for all who can still submit. Others may be too generous.
        """
        known, deadlines = self._deadlines.get(lab, (set(), None))
        if deadlines and known >= deadlines.accounts.keys():
            return deadlines
        with open_directory(self.course) as directory:
            deadlines = self._deadlines_for(directory, lab, self.students)
            unknown = deadlines.accounts.keys() - self.students
            waiting = unknown and unknown.intersection(remaining_time(directory, deadlines, lab))
            return self._deadlines_for(directory, lab, self.students | waiting)

    def warnings(self, lab: str, *, about_holds: bool = False) -> list[str]:
        """Return a lab's `stale_warnings`. Those that a held grade's reason repeats are left out by default."""
        held = [student for student, standing in self.grades(lab).items() if not standing.is_final]
        if not (notebooks := self._results[lab].stale):
            return stale_warnings(self.course, lab)
        warnings: list[str] = []
        with open_gradebook(self.course) as book:
            for source, causes in notebooks:
                waiting = set() if about_holds else set(held) - set(causes.get(Stale.UPGRADE, ()))
                warnings += warnings_for(source, book, waiting, causes)
        return warnings

    def _has(self, lab: str, students: set[str]) -> bool:
        return lab in self._results and students <= self._results[lab].students

    def _compute(self, directory: Directory, lab: str, students: set[str]) -> LabResults:
        if not self._has(lab, students):
            students = with_related(directory, lab, students)
            self._results[lab] = _lab_results(directory, self._deadlines_for(directory, lab, students), lab, students)
        return self._results[lab]

    def _deadlines_for(self, directory: Directory, lab: str, students: set[str]) -> Deadlines:
        self.rules.rule(lab, "")  # An unclear row is refused even if it concerns no submission.
        if not self.rules.most_late_days:
            return self.rules
        if lab not in self._deadlines or not students <= self._deadlines[lab][0]:
            students = with_related(directory, lab, students)
            earlier = list(takewhile(lambda name: name != lab, spending_order(self.rules)))
            left = self._left_after(directory, earlier[-1], students) if earlier else {}
            self._deadlines[lab] = students, with_accounts(directory, self.rules, lab, left)
        return self._deadlines[lab][1]

    def _left_after(self, directory: Directory, lab: str, students: set[str]) -> Mapping[str, Account]:
        students = with_related(directory, lab, students)
        deadlines = self._deadlines_for(directory, lab, students)
        punctual = set() if self._has(lab, students) else punctual_students(directory, deadlines, lab, students)
        others = (students & submitters_of(directory, lab)) - punctual
        lateness = self._compute(directory, lab, others).lateness if others else {}
        directory.session.commit()  # Another command may be waiting for the gradebook.
        return spend(directory, deadlines, lab, {**dict.fromkeys(punctual, (0,)), **lateness})


def _lab_results(directory: Directory, deadlines: Deadlines, lab: str, students: set[str]) -> LabResults:
    course, problems = directory.course, share_among(directory, lab, students)
    directory.session.commit()  # The gradebook stays unlocked while the notebooks are read.
    doubts: dict[str, list[str]] = defaultdict(list)
    notebook_causes: list[tuple[Source, Causes]] = []
    with open_gradebook(course) as book:
        recorded = book.graded(lab, students)
        for student, doubt in _stale_work(book, lab, recorded, notebook_causes):
            doubts[student].append(doubt)
    stale = set(doubts)
    submitters = students.intersection(submissions(course.folder("submitted"), lab, course.labs()))
    standings = dict.fromkeys(sorted(submitters), Standing(False, UNGRADED, doubts=(UNGRADED,)))
    unsettled: dict[str, SubmittedAssignment | None] = dict.fromkeys(standings)
    lateness: dict[str, Collection[int]] = {}
    graded, excused = submissions_with_grades(directory.session, lab, students), all_excused(directory, deadlines, lab)
    for student, doubt in penalty_holds(directory, deadlines, lab, students).items():
        doubts[student].append(doubt)
    for student in outdated_copies(directory, lab, students):
        doubts[student].append(UNGRADED)
        stale.add(student)
    for submission in graded:
        student, notebooks = submission.student_id, submission.notebooks
        grades = [grade for notebook in notebooks for grade in notebook.grades]
        checks = _held_checks(submission, recorded[student]) if student in recorded else []
        raw, rule = sum(map(raw_score, notebooks)), deadlines.rule(lab, student)
        days = days_late(rule, submission.timestamp) if rule else 0
        automatic = [grade for grade in grades if student in recorded and grade.name in recorded[student].grades]
        is_in_doubt = doubts[student] or _may_switch(course, submission, automatic, checks)
        if is_in_doubt and (student in stale or not _is_certain_zero(course, submission, raw, grades)):
            unsettled[student] = None if student in stale else submission
        else:
            unsettled.pop(student, None)
            lateness[student] = _days_that_count(days, raw, grades)
        if rule and raw > 0 and len({charge(rule, days, each) for each in deadlines.account(student).balances}) > 1:
            doubts[student].append(unsettled_reason(deadlines, [student]))
        standings[student] = Standing(
            is_final=not (doubts[student] or any(grade.needs_manual_grade for grade in grades)),
            reason=" ".join(dict.fromkeys([*doubts[student], *checks])),
            raw=raw,
            penalty=sum(_penalty(directory, deadlines, lab, notebook, excused) for notebook in notebooks),
            maximum=float(submission.assignment.max_score or 0.0),
            doubts=tuple(dict.fromkeys(doubts[student])),
        )
    left = {}
    if deadlines.most_late_days:
        lateness |= doubtful_lateness(directory, deadlines, lab, unsettled)
        left = spend(directory, deadlines, lab, lateness)
    withheld = deadlines.students_with(WITHHELD, lab)
    for student, standing in standings.items():
        usage = usage_of(deadlines, lab, student, lateness.get(student, {0}), left[student]) if left else None
        standings[student] = standing._replace(late_days=usage, is_withheld=student in withheld)
    return LabResults(students, standings, lateness, problems, notebook_causes)


def _may_switch(course: Course, submission: SubmittedAssignment, checks: list[Grade], held_checks: list[str]) -> bool:
    """Return whether a grader's next decision could make another version count. Written answers never do."""
    is_reconsidered = any(grade.needs_manual_grade and grade.manual_score is not None for grade in checks)
    return course.counts_best and bool(held_checks or is_reconsidered) and _has_versions(course, submission)


def _is_certain_zero(course: Course, submission: SubmittedAssignment, raw: float, grades: list[Grade]) -> bool:
    """Return whether current work earns nothing, so that it uses no late days whatever its time."""
    return raw <= 0 and not any(grade.needs_manual_grade for grade in grades) and not _has_versions(course, submission)


def _has_versions(course: Course, submission: SubmittedAssignment) -> bool:
    return len(read_history(course, submission.student_id, submission.assignment.name).versions) > 1


def _days_that_count(days: int, raw: float, grades: list[Grade]) -> set[int]:
    """Return the lateness for which free days may be spent. Work that earns nothing has no penalty to lower."""
    decided = [grade for grade in grades if not grade.needs_manual_grade]
    if len(decided) == len(grades):
        return {days if raw > 0 else 0}
    return {days} if any(grade.score > 0 for grade in decided) else {0, days}


def _penalty(
    directory: Directory, deadlines: Deadlines, lab: str, notebook: SubmittedNotebook, excused: set[str]
) -> float:
    student = notebook.assignment.student_id
    if student in excused:
        notebook.late_submission_penalty = None
    elif deadlines.leaves_to_nbgrader(lab, student):
        refresh_plugin_penalty(directory.session, directory.course, notebook)
    else:
        set_penalty(notebook, deadlines.rule(lab, student), min(deadlines.account(student).balances))
    return notebook.late_submission_penalty or 0.0


def _stale_work(
    book: Gradebook, lab: str, recorded: Mapping[str, RecordedSubmission], notebook_causes: list[tuple[Source, Causes]]
) -> Iterator[tuple[str, str]]:
    """Yield each student whose grade is not for the current submission and tests, and why. Fill `notebook_causes`."""
    course = book.course
    ungraded = {student for student, result in recorded.items() if not result.digest}
    yield from ((student, UNGRADED) for student in ungraded)
    if not recorded or not any((course.folder("source") / lab).glob("[!.]*.ipynb")):
        return  # Either nbgrader computed the grades, or the lab has been retired.
    problem = unbuilt_edit(course, lab)
    try:
        with open_sources(course, lab) as sources:
            for source in sources:
                graded = recorded if source.key == lab else book.graded(source.key, list(recorded))
                yield from ((student, UNGRADED) for student in recorded.keys() - graded.keys())
                notebook_causes.append((source, causes := stale_students(source, book, graded)))
                for cause, students in causes.items():
                    if cause.holds:
                        reason = f"The grade is stale: {cause.advice(source)}"
                        yield from ((student, reason) for student in students if student not in ungraded)
    except CourseError as error:
        problem = str(error)
        notebook_causes.clear()
    if problem:
        reason = f"The lab has changed since grading. {problem} Then run `ds101 grade {lab_argument(lab)}`."
        for student, result in recorded.items():
            # Since an earlier release computed a grade, the upgrade may have broken the lab or required the edit.
            if all(grade.ds101_version == __version__ for grade in result.grades.values()):
                yield student, reason


def _held_checks(submission: SubmittedAssignment, recorded: RecordedSubmission) -> list[str]:
    """Return the reasons for the held checks that no grader has decided."""
    held = {name for name, grade in recorded.grades.items() if grade.points is None}
    reviewed = reviewed_grades(submission, recorded) if held else []
    return [grade.reason for grade in reviewed if grade.grade_id in held and grade.points is None]
