"""Find the uploads that are late although Canvas did not mark them.

Canvas compares an upload only with its own due date, which may be unset, and its archives have no times. But its
attachment IDs increase, so an upload that is newer than everything in an archive was made after that download.
"""

from collections.abc import Mapping
from datetime import datetime

from sqlalchemy import func, select

from autograder.grading.gradebook.database import now
from autograder.grading.gradebook.deadlines import DeadlineRule
from autograder.grading.gradebook.identity import CanvasDownload, CollectionTime, Directory
from autograder.grading.gradebook.late_penalty import days_late


def record_download(directory: Directory, lab: str, attachments: Mapping[str, int], saved: datetime) -> None:
    """Record an archive that has been collected, given the attachment ID of each submitter and the file's date."""
    if not attachments:
        return
    oldest, newest = min(attachments.values()), max(attachments.values())
    for earlier in directory.session.scalars(select(CanvasDownload).filter_by(lab=lab)):
        if attachments.keys().isdisjoint(earlier.submitters):
            if oldest < earlier.newest:  # This is another section's download, which completes the earlier one.
                earlier.newest = max(earlier.newest, newest)
        elif newest < earlier.newest:
            return  # This archive is outdated, so its date is probably that of a copy.
    directory.session.add(CanvasDownload(lab, now(), saved, newest, sorted(attachments)))


def is_known_late(directory: Directory, rule: DeadlineRule | None, lab: str, attachment: int) -> bool:
    """Return whether an upload's work was still missing from an archive that was downloaded after the deadline."""
    if rule is None:
        return False
    # Work that is uploaded again gets a new attachment ID, but keeps the time at which it was first collected.
    collected = select(func.min(CollectionTime.time)).filter_by(lab=lab, attachment=attachment).scalar_subquery()
    last_missing = select(func.max(CanvasDownload.saved)).where(
        CanvasDownload.lab == lab,
        CanvasDownload.newest < attachment,
        CanvasDownload.read < func.coalesce(collected, now()),
    )
    return days_late(rule, directory.session.scalar(last_missing)) > 0
