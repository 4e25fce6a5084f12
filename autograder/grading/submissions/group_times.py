"""Give every owner of an upload the submission time that the instructor wrote for one of them."""

from collections import defaultdict
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from autograder.grading.gradebook.database import graded_before
from autograder.grading.gradebook.identity import Directory, SharedEntry, Upload
from autograder.grading.gradebook.late_penalty import is_time
from autograder.grading.submissions.history import read_history, version_folder
from autograder.grading.submissions.moving import work_in
from autograder.grading.submissions.submission_files import TIMESTAMP
from autograder.grading.submissions.time_record import is_overridden, read_record, replace_file, stated_time


class GroupTime(NamedTuple):
    """The time that the instructor has written for one version of a group's work."""

    key: str  # the ID of the `SharedEntry` that has the time that was shared last
    text: str
    outdated: dict[Path, str]  # the folders that do not have this time yet, and their students


def share_times(directory: Directory, lab: str) -> None:
    """Write each new or corrected time into the folders of the group's other members."""
    for time in unshared_times(directory, lab):
        write_time(directory, time)


def write_time(directory: Directory, time: GroupTime) -> None:
    """Write a time into the folders that lack it, and remember that this has been done."""
    for folder in time.outdated:
        folder.mkdir(exist_ok=True)
        replace_file(folder / TIMESTAMP, f"{time.text}\n".encode())
    directory.session.merge(SharedEntry(time.key, time.text))


def unshared_times(directory: Directory, lab: str, only: set[str] | None = None) -> Iterator[GroupTime]:
    """Yield the times that are new since the last sharing. Members who were given different times keep them."""
    uploads = [upload for upload in directory.uploads_in(lab, only) if len(upload.owners) > 1]
    published = graded_before(directory.session, lab, (2, 2, 0), only) if uploads else set()
    for upload in uploads:
        for work, students in _copies(directory, upload).items():
            key = sha256(f"{lab} {upload.number} {work}".encode()).hexdigest()[:32]
            shared = directory.session.get(SharedEntry, key)
            written = {_written_time(folder) for folder in students} - {"", shared and shared.value}
            if len(written) != 1:
                continue
            (text,) = written
            outdated = {
                folder: student
                for folder, student in students.items()
                # An upgrade must not change a final grade.
                if stated_time(folder) != text and not (stated_time(folder) and student in published and not shared)
            }
            yield GroupTime(key, text, outdated)


def _copies(directory: Directory, upload: Upload) -> dict[str, dict[Path, str]]:
    """Return the folders that hold each version of an upload, with their students."""
    course, lab = directory.course, upload.lab
    folders = {
        version_folder(course, owner, name) / lab: owner
        for owner in upload.owners
        for name in read_history(course, owner, lab).versions
    }
    copies: dict[str, dict[Path, str]] = defaultdict(dict)
    if any(map(_written_time, folders)):  # Reading the notebooks is slow, and most groups have no such time.
        for folder, owner in folders.items():
            if work := work_in(course, lab, folder):
                copies[work][folder] = owner
    return copies


def _written_time(folder: Path) -> str:
    """Return the time in a folder if it is the instructor's, and not the one from the LMS."""
    text, record = stated_time(folder), read_record(folder)
    return text if is_time(text) and (record is None or is_overridden(folder, record)) else ""
