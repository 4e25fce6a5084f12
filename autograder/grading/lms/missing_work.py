"""`ds101 zero-missing`: give a zero to the students who have not submitted a lab.

A zero is stored apart from the submissions, and every export checks again that the work is missing. Work that arrives
later, an extension and an excusal therefore all take its place.
"""

from datetime import UTC

from sqlalchemy import delete, select

from autograder.grading.course import Course, CourseError, lab_argument
from autograder.grading.gradebook.database import MISSING_WORK, now, upsert
from autograder.grading.gradebook.deadlines import Deadlines
from autograder.grading.gradebook.groups import partners_in
from autograder.grading.gradebook.identity import Directory, open_directory
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.lms.cell_history import SHOWN, CellEvent, CellHistory
from autograder.grading.lms.list_changes import missing_students
from autograder.grading.lms.placement import Outcome, reconcile_course
from autograder.grading.locking import lock_course
from autograder.grading.submissions.all_late import all_late_holds
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.late_days import all_excused, submitters_of
from autograder.grading.submissions.remaining_time import last_moments
from autograder.grading.submissions.submission_files import invalid_folders, unknown_entries
from autograder.grading.submissions.versions import listed

UNCOLLECTED = "Moodle's worksheet shows a submission. Download the submissions again, and collect them."


def give_zeros(course: Course, lab: str) -> Outcome:
    """Give a zero to each student whose work is certainly missing, and say why any other student gets none.

    Raises:
        CourseError: The lab has not been graded, there is no class list, or an owner or the deadline is in doubt.
    """
    with lock_course(course):
        outcome = reconcile_course(course)
        deadlines = Term(course).deadlines(lab)
        with open_directory(course) as directory:
            if not submissions_of(directory.session, lab):
                raise CourseError(f"{lab} has no grades. Collect it, and run `ds101 grade {lab_argument(lab)}` first.")
            if not directory.listed():
                raise CourseError(
                    f"There is no class list. Import one with `ds101 collect {lab_argument(lab)} GRADEBOOK.csv`."
                )
            doubts = all_late_holds(directory, deadlines, lab).values()
            if problem := _unmatched_work(directory, lab) or next(iter(doubts), ""):
                raise CourseError(f"No zero was given. {problem}")
            obstacles = _obstacles(directory, deadlines, lab)
            zeros = [student for student, obstacle in obstacles.items() if not obstacle]
            for student in zeros:
                upsert(directory.session, MISSING_WORK, {"lab": lab, "student": student})
    outcome += [f"No zero for {student}: {obstacle}" for student, obstacle in obstacles.items() if obstacle]
    if zeros:
        outcome.append(f"Zero for missing work in {lab}: {', '.join(zeros)}.")
    else:
        outcome.append(f"No zero was given in {lab}.")
    return outcome


def withdraw_zeros(course: Course, lab: str) -> Outcome:
    """Withdraw all of a lab's zeros for missing work."""
    with open_directory(course) as directory:
        students = ", ".join(sorted(_recorded_zeros(directory, lab)))
        directory.session.execute(delete(MISSING_WORK).where(MISSING_WORK.c.lab == lab))
    if not students:
        return Outcome([f"{lab} has no zeros for missing work."])
    return Outcome([f"Withdrew the zeros in {lab}: {students}. If you have uploaded them, remove them in the LMS."])


def current_zeros(directory: Directory, deadlines: Deadlines, lab: str, outcome: Outcome) -> list[str]:
    """Return the students whose zero still applies, and report those whose zero is left out for now."""
    recorded = _recorded_zeros(directory, lab)
    if not recorded:
        return []
    unmatched = _unmatched_work(directory, lab)
    absent = _obstacles(directory, deadlines, lab)
    obstacles = {name: why or unmatched for name, why in absent.items() if name in recorded}
    outcome += [f"The zero for {student} in {lab} is left out: {why}" for student, why in obstacles.items() if why]
    return [student for student, obstacle in obstacles.items() if not obstacle]


def zero_advice(term: Term, lab: str) -> list[str]:
    """Say who is due a zero. A student who still has time is not, and neither is one with a grade in the LMS."""
    deadlines = term.deadlines(lab)
    with open_directory(term.course) as directory:
        obstacles = _obstacles(directory, deadlines, lab)
        settled = _recorded_zeros(directory, lab)
        for system in set(directory.session.scalars(select(CellEvent.system).filter_by(lab=lab).distinct())):
            history = CellHistory(directory, lab, system)
            settled.update(student for student in obstacles if history.newest(student, SHOWN))
        due = [student for student, obstacle in obstacles.items() if not obstacle and student not in settled]
        has_deadline = bool(last_moments(directory, deadlines, lab, ""))
        unmatched = _unmatched_work(directory, lab) if due else ""
    advice = []
    if uncollected := [student for student, obstacle in obstacles.items() if obstacle == UNCOLLECTED]:
        advice.append(f"Nothing was collected from {listed(uncollected)}. {UNCOLLECTED}")
    if due:
        is_certain = has_deadline and not unmatched
        finding = "Zeros for missing work are due for {}." if is_certain else "Nothing was collected from {}."
        condition = "Once you have collected all late work" if has_deadline else "Once their time is up"
        action = unmatched or f"{condition}, run `ds101 zero-missing {lab_argument(lab)}`."
        advice.append(f"{finding.format(listed(due))} {action}")
    return advice


def _recorded_zeros(directory: Directory, lab: str) -> set[str]:
    stored = directory.session.scalars(select(MISSING_WORK.c.student).where(MISSING_WORK.c.lab == lab))
    return set(map(directory.current_id, stored))


def _unmatched_work(directory: Directory, lab: str) -> str:
    """Return a message about the submissions that may belong to any student, or "" if there are none."""
    testers = {owner for upload in directory.uploads if upload.is_from_test_account for owner in upload.owners}
    submitters = submitters_of(directory, lab) - testers
    unlisted = sorted(student for student in submitters if not directory.is_listed(student))
    names = ", ".join([*unlisted, *invalid_folders(directory.course.folder("submitted"), lab)])
    return names and (
        f"The work of {names} is not matched to the class list. Import a newer list, rename the folder, or run "
        f"`ds101 collect {lab_argument(lab)}` with --yes, --match or --discard."
    )


def _obstacles(directory: Directory, deadlines: Deadlines, lab: str) -> dict[str, str]:
    """Return, for each enrolled student without a submission, what rules out a zero, or "" if nothing does."""
    course = directory.course
    submitters, partners = submitters_of(directory, lab), partners_in(directory, lab)
    excused, dropped = all_excused(directory, deadlines, lab), missing_students(directory)
    stray_files = dict(unknown_entries(course.folder("submitted"), course.labs()))
    in_worksheet = {row.student for row in directory.participants().values() if row.lab == lab and row.submitted}

    def obstacle(student: str) -> str:
        group = partners.get(student, (student,))
        if student in excused:
            return "The student is excused."
        if authors := sorted(submitters.intersection(group)):
            return f"The student is in a group with {', '.join(authors)}, whose work may count for both."
        if student in stray_files:
            return f"The student's folder contains {', '.join(stray_files[student])}, which may be the work."
        if in_worksheet.intersection(group):
            return UNCOLLECTED
        ends = (moment for member in group for moment in last_moments(directory, deadlines, lab, member))
        end = max(ends, default=None)
        if end and end >= now().replace(tzinfo=UTC):
            return f"The student has until {end:%Y-%m-%d %H:%M %Z}."
        return ""

    absent = (student.id for student in directory.listed() if student.id not in submitters | dropped)
    return {student: obstacle(student) for student in absent}
