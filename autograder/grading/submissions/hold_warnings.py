"""Warn about the grades whose time or version is in doubt, after a command that does not list each held grade."""

from collections import defaultdict
from collections.abc import Iterator

from sqlalchemy import select

from autograder.grading.course import Course
from autograder.grading.gradebook.identity import Directory, Observation, open_directory
from autograder.grading.parsing.archive_names import BLACKBOARD, BRIGHTSPACE
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.history import read_history
from autograder.grading.submissions.lms_times import INHERITED
from autograder.grading.submissions.submission_files import submissions
from autograder.grading.submissions.time_holds import doubtful_times, for_any_student
from autograder.grading.submissions.time_record import read_record


def hold_warnings(course: Course, lab: str = "") -> list[str]:
    """Return the warnings about doubtful times and missing attempts, for one lab or for all labs."""
    held: dict[tuple[str, str], list[str]] = defaultdict(list)
    warnings = []
    term = Term(course)
    for name in [lab] if lab else course.labs():
        deadlines = term.deadlines(name)
        with open_directory(course) as directory:
            for student, reason in doubtful_times(directory, deadlines, name, term.students).items():
                held[name, for_any_student(reason, student)].append(student)
            if course.counts_best and (students := list(_without_earlier_attempts(directory, name))):
                warnings.append(
                    f"Warning: a better attempt of {', '.join(students)} in {name} may be missing, because releases "
                    "up to 2.0 stored earlier attempts only if the best one counted. Collect the submissions again."
                )
    return warnings + [
        f"Warning: the grade of {', '.join(students)} in {name} is held. {reason}"
        for (name, reason), students in held.items()
    ]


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
