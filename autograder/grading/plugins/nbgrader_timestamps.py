"""Make nbgrader's commands and formgrader read `timestamp.txt` as `ds101 grade` does.

nbgrader fails on many times that an instructor types, and it has no setting for another reader. So
`nbgrader_config.py` replaces the two methods that read the file.
"""

from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import Any

from nbgrader.apps.api import NbGraderAPI
from nbgrader.coursedir import CourseDirectory
from nbgrader.utils import parse_utc

lazy from autograder.grading.gradebook.late_penalty import parse_timestamp
lazy from autograder.grading.submissions.time_record import stated_time


def read_typed_timestamps() -> None:
    """Make nbgrader read submission times with ds101's reader in this process."""
    CourseDirectory.get_existing_timestamp = _existing_timestamp
    NbGraderAPI.get_submission_timestamp = _submission_timestamp


def _existing_timestamp(_directory: Any, dest_path: str) -> datetime | None:
    text = stated_time(Path(dest_path))
    with suppress(ValueError, OverflowError):
        # nbgrader's guess still lets it notice a resubmission, but a penalty never depends on it.
        return parse_timestamp(text) or parse_utc(text)
    return None


def _submission_timestamp(api: Any, assignment_id: str, student_id: str) -> datetime | None:
    folder = api.coursedir.format_path(api.coursedir.submitted_directory, student_id, assignment_id)
    return _existing_timestamp(api.coursedir, folder)
