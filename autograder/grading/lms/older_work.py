"""Decide whether a submission may be older than the collected one, which it then must not replace unasked.

Most systems give each upload a key that orders it. Moodle and folders do not, so the order of collection counts, unless
the work was collected before or its download has an earlier date. Neither proves that it is older: a student may return
to earlier work, and copying a file changes its date.
"""

from typing import NamedTuple
from zipfile import ZipFile

from sqlalchemy import select

from autograder.grading.gradebook.identity import CollectionTime, Directory, Observation, Upload
from autograder.grading.lms.archive_files import Download
from autograder.grading.lms.unpacking import Submission, fingerprint, temporary_copy
from autograder.grading.parsing.archive_names import MOODLE
from autograder.grading.submissions.lms_times import inherited_time
from autograder.grading.submissions.moving import version_like, work_in


class Doubt(NamedTuple):
    """Why a submission does not become the latest version."""

    reason: str  # It is empty if the latest version has the same work, so that there is nothing to ask.
    is_older: bool  # False if only its content is old. Its date then says nothing about when it was submitted.


def doubt_about(
    directory: Directory, upload: Upload, archive: ZipFile, download: Download, submission: Submission
) -> Doubt | None:
    """Return why a submission may be older than the upload's collected work, or None if nothing suggests that."""
    course, lab, digest = directory.course, upload.lab, fingerprint(submission.entries)
    if not upload.owners or submission.attachment > upload.attachment > 0:
        return None
    has_older_key = 0 < submission.attachment < upload.attachment
    is_older = has_older_key or _has_later_download(directory, upload, download)
    latest = course.folder("submitted") / upload.owners[0] / lab
    unchanged = Doubt("", is_older) if is_older and latest.exists() else None
    if digest == upload.fingerprint:
        return unchanged
    with temporary_copy(archive, submission.entries, lab, course.notebook_names(lab)) as folder:
        if (work := work_in(course, lab, folder)) and work == work_in(course, lab, latest):
            return unchanged
        if has_older_key:
            return Doubt("is only an earlier version, because a newer upload has been collected", is_older)
        collected = select(CollectionTime).filter_by(lab=lab, number=upload.number, fingerprint=digest)
        if directory.session.scalar(collected) or version_like(course, upload.owners[0], lab, folder):
            return Doubt("was collected before, and other work has replaced it since", is_older)
    if is_older:
        return Doubt("may be outdated, because a download with a later date has been collected", is_older)
    return None


def _has_later_download(directory: Directory, upload: Upload, download: Download) -> bool:
    query = select(Observation.saved).filter_by(lab=upload.lab, system=upload.system, number=upload.number)
    dates = list(directory.session.scalars(query.where(Observation.work != "")))
    if upload.system == MOODLE and upload.timestamp:  # Releases up to 2.0 kept no dates of downloads.
        dates.append(inherited_time(upload))
    return any(date > download.saved for date in dates)
