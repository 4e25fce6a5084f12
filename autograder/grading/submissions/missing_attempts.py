"""Warn if the best attempt may be one that an earlier release never stored."""

from collections.abc import Iterator

from sqlalchemy import select

from autograder.grading.course import Course
from autograder.grading.gradebook.identity import Directory, Observation, open_directory
from autograder.grading.parsing.archive_names import BLACKBOARD, BRIGHTSPACE
from autograder.grading.submissions.history import read_history
from autograder.grading.submissions.lms_times import INHERITED
from autograder.grading.submissions.submission_files import submissions
from autograder.grading.submissions.time_record import read_record


def attempt_warnings(course: Course, lab: str) -> list[str]:
    """Return at most one warning, about the students whose best attempt at a lab may be missing."""
    if not course.counts_best:
        return []
    with open_directory(course) as directory:
        students = ", ".join(_without_earlier_attempts(directory, lab))
    warning = (
        f"Warning: a better attempt of {students} in {lab} may be missing, because releases up to 2.0 stored earlier "
        "attempts only if the best one counted. Collect the submissions again."
    )
    return [warning] if students else []


def _without_earlier_attempts(directory: Directory, lab: str) -> Iterator[str]:
    """Yield the students whose earlier attempts in an archive or in the exchange may never have been stored."""
    course = directory.course
    query = select(Observation.number).where(Observation.lab == lab, Observation.work != INHERITED)
    observed = set(directory.session.scalars(query))
    for student in submissions(course.folder("submitted"), lab, course.labs()):
        upload, record = directory.upload_of(lab, student), read_record(course.folder("submitted") / student / lab)
        is_old = upload and upload.system in (BLACKBOARD, BRIGHTSPACE) and upload.number not in observed
        if is_old or (record and len(record.seen) > len(read_history(course, student, lab).versions)):
            yield student
