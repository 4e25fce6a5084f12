"""Find out how late a version may be, if its time is unknown or unconfirmed.

Work cannot have been submitted after it was collected or graded, so those times can show that it is on time. They are
never used to compute a penalty.
"""

from collections.abc import Callable
from datetime import datetime

from nbgrader.api import SubmittedAssignment
from sqlalchemy import select

from autograder.grading.course import Course, CourseError, lab_argument
from autograder.grading.gradebook.database import SUBMISSIONS, now, of_lab
from autograder.grading.gradebook.deadlines import DeadlineRule, Deadlines
from autograder.grading.gradebook.identity import CollectionTime, Directory, Upload
from autograder.grading.gradebook.late_penalty import days_late
from autograder.grading.gradebook.submission_times import first_graded, time_under
from autograder.grading.submissions.canvas_downloads import is_known_late
from autograder.grading.submissions.history import LATEST, read_history, version_folder
from autograder.grading.submissions.submission_files import TIMESTAMP, read_submission
from autograder.grading.submissions.time_record import is_overridden, read_record, sole_time

TIME_TABLE = "submission-times.csv"


def time_range(
    directory: Directory,
    rule: DeadlineRule | None,
    lab: str,
    student: str,
    name: str,
    graded: SubmittedAssignment | None,
    text: str | None = None,
) -> tuple[datetime | None, datetime | None]:
    """Return the earliest and the latest time of the version that has this `name`. None is on time.

    `graded` is the student's row, if that is for the version that counts. `text` replaces that of `timestamp.txt`.
    """
    course = directory.course
    folder = version_folder(course, student, name) / lab
    if text is None and not (text := sole_time(folder)):
        text = read_submission(folder.parent.parent, folder.parent.name, lab, [], course.labs()).timestamp
    record = read_record(folder)
    if moment := time_under(rule, text):
        if record is None or is_overridden(folder, record):
            return moment, moment
        return record.claimed or moment, record.latest or moment
    history = read_history(course, student, lab)
    version = history.versions[name]
    upload = directory.upload_of(lab, student) if name == LATEST else None
    attachment = upload.attachment if upload else version.order
    if (upload or version).is_on_time and not text and not is_known_late(directory, rule, lab, attachment):
        return None, None
    graded_at = first_graded(directory.session, graded) if graded and name == history.counted else None
    collected = collection_time(directory, upload) if upload else None
    return None, min(filter(None, [now(), version.seen, graded_at, collected, record.latest if record else None]))


def time_request(course: Course, lab: str) -> str:
    """Return the advice for a grade that is held because its time is not certain."""
    command = f"`ds101 grade {lab_argument(lab)}`"
    if (course.root / TIME_TABLE).exists():
        return f"Enter the time in {TIME_TABLE}, and run {command}."
    return f"Run {command}, which lists it in {TIME_TABLE}."


def record_collection(directory: Directory, upload: Upload, earlier: datetime | None = None) -> datetime:
    """Record that an upload's files were collected now or at an earlier time, and return the first time on record."""
    key = (upload.lab, upload.number, upload.attachment, upload.fingerprint)
    row = directory.session.get(CollectionTime, key) or directory.session.merge(CollectionTime(*key, earlier or now()))
    return row.time


def collection_time(directory: Directory, upload: Upload) -> datetime:
    """Return a time by which an upload's work had been collected.

    Releases up to 1.1.0 did not record it, so the time of grading is used and saved before a regrade can change it.
    """
    query = select(SUBMISSIONS).where(of_lab(SUBMISSIONS, upload.lab), SUBMISSIONS.c.student.in_(upload.owners))
    # Without a digest, the grade is for files that have been replaced.
    graded = [row.recorded if row.digest else now() for row in directory.session.execute(query)]
    return record_collection(directory, upload, max(graded, default=None))


def has_timestamp(directory: Directory, upload: Upload) -> bool:
    """Return whether a submission time has been written beside an upload's files."""
    submitted = directory.course.folder("submitted")
    return all((submitted / owner / upload.lab / TIMESTAMP).exists() for owner in upload.owners)


def late_note(directory: Directory, upload: Upload, read_deadlines: Callable[[], Deadlines]) -> str:
    """Return what `ds101 collect` says about an upload that Canvas marked late."""
    if has_timestamp(directory, upload):  # Canvas shows the latest attempt's time, which must not replace this one.
        return "Canvas marked it LATE, and its time has been entered"
    request = "Canvas marked it LATE"
    try:
        rules = [read_deadlines().rule(upload.lab, owner) for owner in upload.owners]
    except CourseError:  # An invalid deadlines.csv must not stop the collection.
        return request
    collected = collection_time(directory, upload)
    if all(rule and not days_late(rule, collected) for rule in rules):
        return "Canvas marked it LATE, but it was collected by the student's own deadline, so it is on time"
    return request
