"""Find the grades whose late penalty is in doubt, because of the submission's time or of an unclear extension."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

from nbgrader.api import SubmittedAssignment

from autograder.grading.course import Course, lab_argument
from autograder.grading.gradebook.deadlines import FILE, Deadlines
from autograder.grading.gradebook.identity import Directory
from autograder.grading.gradebook.late_penalty import lateness
from autograder.grading.gradebook.nbgrader_penalties import has_penalty_plugin
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.gradebook.submission_times import current_time, first_graded
from autograder.grading.parsing.archive_names import MOODLE
from autograder.grading.submissions.all_late import all_late_holds
from autograder.grading.submissions.attempts import UNKNOWN
from autograder.grading.submissions.best_version import version_doubt
from autograder.grading.submissions.group_times import unshared_times
from autograder.grading.submissions.history import read_history, version_folder
from autograder.grading.submissions.late_days import all_excused
from autograder.grading.submissions.late_uploads import time_range, time_request
from autograder.grading.submissions.lms_times import Change, pending_changes
from autograder.grading.submissions.submission_files import TIMESTAMP, read_submission
from autograder.grading.submissions.time_record import TimeRecord, is_overridden, read_record, sole_time, stated_time
from autograder.grading.submissions.time_table import entered_times


def doubtful_times(directory: Directory, deadlines: Deadlines, lab: str, students: set[str]) -> dict[str, str]:
    """Return the reason for each of these students' grades that is held because of its time or its version."""
    changes = defaultdict(list)
    for change in pending_changes(directory, deadlines, lab, students):
        changes[change.student].append(change)
    doubts, excused = all_late_holds(directory, deadlines, lab), all_excused(directory, deadlines, lab)
    new_times = [*unshared_times(directory, lab, students), *entered_times(directory, deadlines, lab)]
    unwritten = {student for time in new_times for student in time.outdated.values()}
    for submission in submissions_of(directory.session, lab, students):
        student = submission.student_id
        # An excused student has no penalty, whatever the time.
        time_doubt = "" if student in excused else _time_doubt(directory, deadlines, submission, changes[student])
        if student in unwritten:
            doubts[student] = f"The submission time has changed. Run `ds101 grade {lab_argument(lab)}`."
        elif reason := version_doubt(directory, deadlines, submission) or time_doubt:
            doubts[student] = reason
    return doubts


def penalty_holds(directory: Directory, deadlines: Deadlines, lab: str, students: set[str]) -> dict[str, str]:
    """Return the reason for each of these students' grades that cannot be final until its penalty is settled."""
    holds, times = {}, doubtful_times(directory, deadlines, lab, students)
    for submission in submissions_of(directory.session, lab, students):
        student = submission.student_id
        if reasons := list(filter(None, [times.get(student), *_extension_doubts(deadlines, submission)])):
            holds[student] = " ".join(reasons)
    return holds


def for_any_student(reason: str, student: str) -> str:
    """Remove a student's ID from the paths in a reason, so that one message can list everyone who shares it."""
    return reason.replace(f"/{student}/", "/STUDENT/")


def _time_doubt(
    directory: Directory, deadlines: Deadlines, submission: SubmittedAssignment, changes: list[Change]
) -> str:
    course, lab, student = directory.course, submission.assignment.name, submission.student_id
    rule = deadlines.rule(lab, student)
    due = submission.duedate if deadlines.leaves_to_nbgrader(lab, student) else None

    def cost(moment: datetime | None) -> object:
        """Return a value that is equal for times with the same penalty and the same free late days."""
        if rule:
            return lateness(rule, moment)
        return max(0.0, (moment - due).total_seconds()) if moment and due else 0.0

    def effect(record: TimeRecord) -> tuple[object, object, bool]:
        return cost(record.time), cost(record.latest), record.is_draft

    def fits(text: str) -> bool:
        moment = current_time(directory.session, submission, rule, text)
        return cost(moment) == cost(submission.timestamp)

    history, command = read_history(course, student, lab), f"`ds101 grade {lab_argument(lab)}`"
    folder = version_folder(course, student, history.counted) / lab
    path = f"{course.folder('submitted').name}/{history.counted or student}/{lab}/{TIMESTAMP}"
    write = f"Write the time to {path}, and run {command}."
    changed = f"The submission time or its time zone has changed since grading. Run {command}."
    record = read_record(folder)
    if any(effect(change.old) != effect(change.new) for change in changes):
        return changed
    if record and record.is_draft and not stated_time(folder):
        return f"Moodle lists the work as a draft. Use `ds101 collect --discard` unless it should count. {write}"
    if rule:
        write = time_request(course, lab)
    if record and record.claimed and not is_overridden(folder, record):
        if cost(record.claimed) == cost(record.time):
            return ""
        claim = "an invalid time" if record.claimed == UNKNOWN else f"{record.claimed:%Y-%m-%d %H:%M:%S} UTC"
        return (
            f"The exchange states {claim}, but the submission was changed there at "
            f"{record.time:%Y-%m-%d %H:%M:%S} UTC. {write}"
        )
    if not (rule or (due and has_penalty_plugin(course))):
        return ""
    stated = _stated_times(course, lab, folder.parent)
    if stated and not any(map(fits, stated)):
        return changed
    if submission.timestamp and not stated:
        return ""  # The recorded time stays if its file is gone, as when submitted/ has been archived.
    text = next(filter(fits, stated), "")
    earliest, latest = time_range(directory, rule, lab, student, history.counted, submission, text)
    if history.counted or cost(earliest) == cost(latest):
        return ""  # `version_doubt` decides whether an earlier version needs a time.
    upload = directory.upload_of(lab, student)
    if upload and upload.late:
        return f"Canvas marked the submission late, but its time is unknown. {write}"
    if upload and upload.is_on_time and not stated:
        return (
            "The work was missing from a download after the deadline, but Canvas did not mark it late. Check that "
            f"Canvas and {FILE} have the same due date and extensions. {write}"
        )
    if first_graded(directory.session, submission) is None:
        return ""  # A grade from before 2.0 keeps its time, even an unknown one.
    if earliest:
        return f"The submission's time may be in several time zones, and that affects the penalty. {write}"
    problem = f"The submission may be late, and its time is {'unclear' if stated else 'unknown'}. {write}"
    if upload and upload.system == MOODLE and not stated:
        return (
            f"{problem} Or download the submissions and Moodle's grading worksheet again, and run "
            f"`ds101 collect {lab_argument(lab)} ARCHIVE WORKSHEET`."
        )
    return problem


def _stated_times(course: Course, lab: str, folder: Path) -> list[str]:
    """Return the text of each `timestamp.txt` that may apply to a submission."""
    if text := sole_time(folder / lab):
        return [text]
    return list(filter(None, read_submission(folder.parent, folder.name, lab, [], course.labs()).timestamps.values()))


def _extension_doubts(deadlines: Deadlines, submission: SubmittedAssignment) -> Iterator[str]:
    """Yield the problem with each unclear extension that would change the penalty if it were this student's."""
    lab, student, moment = submission.assignment.name, submission.student_id, submission.timestamp
    rule = deadlines.rule(lab, student)
    for extension in deadlines.unclear:
        if rule is None or extension.lab != lab:
            continue
        costs = zip(lateness(rule, moment), lateness(extension.rule, moment), strict=True)
        if student in extension.candidates and any(own > extended for own, extended in costs):
            yield f"{extension.problem} The penalty is not final until that row is corrected."
