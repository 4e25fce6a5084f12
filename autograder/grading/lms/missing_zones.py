"""Warn about deadlines and submission times that have no time zone.

A better guess at the zone would move existing deadlines and change grades, so these times are only reported.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from zoneinfo import ZoneInfo

from autograder.grading.course import Course, short_name
from autograder.grading.dates import parse_submission_time
from autograder.grading.gradebook.deadlines import FILE, Deadlines
from autograder.grading.gradebook.extensions import matched_deadlines
from autograder.grading.gradebook.identity import Directory, open_directory
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.lms.unpacking import printable
from autograder.grading.lms.worksheets import stated_times
from autograder.grading.submissions.submission_files import TIMESTAMP
from autograder.grading.submissions.time_record import stated_time


def zone_warnings(course: Course, lab: str = "") -> list[str]:
    """Return the warnings for `deadlines.csv`, and for the submissions of one lab or of all labs.

    Raises:
        CourseError: `deadlines.csv` is invalid.
    """
    labs = [lab] if lab else course.labs()
    with open_directory(course) as directory:
        deadlines = matched_deadlines(course, directory.session)
        warnings = [*deadlines.zone_warnings, *_lms_warnings(directory, deadlines, labs)]
        for name in labs:
            if files := ", ".join(_timestamps_without_zone(directory, deadlines, name)):
                warnings.append(
                    f"Warning: the time in {files} has no time zone, so it is read as UTC. Add a zone, such as UTC, "
                    f"-0700 or America/Los_Angeles, and run `ds101 grade {short_name(name)}`."
                )
    return list(dict.fromkeys(warnings))


def _lms_warnings(directory: Directory, deadlines: Deadlines, labs: list[str]) -> Iterator[str]:
    """Yield a warning for each LMS time without a zone, unless the lab's rule names the zone to read it in."""
    for upload, (time, abbreviation) in stated_times(directory).items():
        if upload.lab not in labs or time.tzinfo or abbreviation:
            continue
        rule = deadlines.rule(upload.lab, upload.owners[0])
        if rule and not isinstance(rule.local_zone, ZoneInfo):
            yield (
                f"Warning: the submission times from {upload.system} for {upload.lab} have no time zone, so they are "
                f"read as {rule.local_zone}. Put their zone in the timezone column of the lab's row in {FILE}."
            )


def _timestamps_without_zone(directory: Directory, deadlines: Deadlines, lab: str) -> Iterator[str]:
    """Yield the path of each file without a zone that gives the time of a graded submission with a deadline."""
    submitted = directory.course.folder("submitted")
    other_labs = set(directory.course.labs()) - {lab}
    for submission in submissions_of(directory.session, lab):
        has_deadline = deadlines.rule(lab, submission.student_id) or (deadlines.is_optional and submission.duedate)
        if submission.timestamp is None or not has_deadline:
            continue
        # Matching the recorded time finds the file in any layout without reading the notebooks.
        for folder, subfolders, files in os.walk(submitted / submission.student_id):
            subfolders[:] = sorted(name for name in subfolders if name not in other_labs and not name.startswith("."))
            if TIMESTAMP in files and _time_without_zone(Path(folder)) == submission.timestamp:
                yield printable(Path(folder, TIMESTAMP).relative_to(submitted.parent).as_posix())


def _time_without_zone(folder: Path) -> datetime | None:
    try:
        moment = parse_submission_time(stated_time(folder))
    except (ValueError, OverflowError, OSError):
        return None
    return None if moment.tzinfo else moment
