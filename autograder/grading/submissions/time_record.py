"""Record where the time of a collected submission comes from.

The record is a file next to `timestamp.txt`, so that it follows the submission to another student or to a group.
"""

import os
from datetime import datetime
from pathlib import Path

import msgspec

from autograder.grading.files.folders import TEMPORARY_NAME
from autograder.grading.gradebook.late_penalty import is_time, parse_timestamp
from autograder.grading.parsing.names import mentions_lab
from autograder.grading.parsing.spreadsheet import decode_text
from autograder.grading.submissions.safe_files import Unreadable, open_folder, read_file
from autograder.grading.submissions.submission_files import TIME_RECORD, TIMESTAMP
from ds101.atomic_write import atomic_write

MAX_BYTES = 1 << 20


class TimeRecord(msgspec.Struct, frozen=True):
    """What was known about a submission when it was collected. The times are in UTC.

    Attributes:
        attempt: The name of the student's latest attempt in the exchange, or "" for work from an LMS.
        work: The digest of the work in that attempt, or the name under which an LMS's work is observed.
        time: The time that was written to `timestamp.txt`, if any. In the exchange, the work was certainly there.
        claimed: An earlier time that the exchange states and that cannot be confirmed, if there is one.
        seen: The digests of the work in all of the student's attempts.
        is_complete: False if the attempt had no `timestamp.txt`, as when it is still being submitted.
        latest: The time by which, according to the LMS, the work had been submitted.
        is_draft: Whether Moodle's newest worksheet says that it has not been submitted.
    """

    attempt: str
    work: str
    time: datetime | None = None
    claimed: datetime | None = None
    seen: tuple[str, ...] = ()
    is_complete: bool = True
    latest: datetime | None = None
    is_draft: bool = False

    @property
    def text(self) -> str:
        """The line in `timestamp.txt`, unless the instructor has replaced it."""
        return f"{self.time} UTC" if self.time else ""


def read_record(folder: Path) -> TimeRecord | None:
    """Return the record in a submission's folder, or None if it has no valid one."""
    try:
        record = msgspec.json.decode(_read_text(folder, TIME_RECORD), type=TimeRecord)
    except msgspec.DecodeError:
        return None
    has_zone = any(time and time.tzinfo for time in (record.time, record.claimed, record.latest))
    return None if has_zone else record


def write_record(folder: Path, record: TimeRecord) -> None:
    """Write a record and its time into a submission's folder."""
    if stated_time(folder) != record.text:  # After an interruption, the old time would pass for the instructor's.
        (folder / TIMESTAMP).unlink(missing_ok=True)
    save_record(folder, record)
    if record.time:
        replace_file(folder / TIMESTAMP, f"{record.text}\n".encode())


def save_record(folder: Path, record: TimeRecord) -> None:
    """Write a record, and leave `timestamp.txt` as it is."""
    replace_file(folder / TIME_RECORD, msgspec.json.encode(record))


def replace_file(path: Path, content: bytes) -> None:
    """Replace a file of a submission in one step. The temporary file is outside its folder, so it is never graded."""
    with atomic_write(path, temporary=path.parent.with_name(TEMPORARY_NAME)) as temporary:
        temporary.write_bytes(content)


def stated_time(folder: Path) -> str:
    """Return the text of a folder's `timestamp.txt`, or "" if there is none."""
    return _read_text(folder, TIMESTAMP)


def sole_time(folder: Path) -> str:
    """Return a lab folder's time if nothing beside it can have another, so that no notebook has to be read."""
    text = stated_time(folder)
    return text if text and sum(mentions_lab(name, folder.name) for name in os.listdir(folder.parent)) == 1 else ""


def is_overridden(folder: Path, record: TimeRecord) -> bool:
    """Return whether the instructor has replaced the recorded time with a valid one of their own."""
    text = stated_time(folder)
    return is_time(text) and parse_timestamp(text) != record.time


def _read_text(folder: Path, name: str) -> str:
    try:
        with open_folder(folder) as descriptor:
            text, _ = decode_text(read_file(descriptor, name, MAX_BYTES))
            return text.strip()
    except FileNotFoundError, Unreadable:
        return ""
