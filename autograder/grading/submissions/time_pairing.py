"""Decide which of the times that an LMS has stated belongs to which of a submitter's files.

Moodle's archives have no times, and its worksheet has only that of the latest upload. That time belongs to the
archive that was collected together with it, unless something shows that the student uploaded between the two downloads.
Of files that were imported separately, a worksheet after an archive only limits the time, and one before says nothing.
"""

from collections.abc import Collection, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from autograder.grading.submissions.attempts import MAX_OFFSET, ZONE_STEP

ONE_DOWNLOAD = timedelta(minutes=5)  # Two files that were saved this close together show the same uploads.
MINUTE = timedelta(minutes=1)  # Moodle's times have no seconds.


class Timing(NamedTuple):
    """When some work was submitted, and the latest that this may have been. Both are in UTC, or None if unknown."""

    time: datetime | None = None
    latest: datetime | None = None


class Archive(NamedTuple):
    """A submitter's work in one archive, with the time that the archive itself states."""

    work: str
    saved: datetime
    read: datetime
    stated: Timing = Timing()
    partners: Collection[datetime] = ()  # The `saved` of each worksheet that one command received with it.


class Sheet(NamedTuple):
    """A submitter's time in one worksheet."""

    time: datetime
    saved: datetime
    read: datetime


def pair(archives: Sequence[Archive], sheets: Sequence[Sheet]) -> dict[str, Timing]:
    """Return the timing of each work, which is that of its earliest copy. Both lists are in the order of download."""
    copies: list[tuple[str, Timing]] = []
    for archive in archives:
        others = [(work, timing) for work, timing in copies if work != archive.work]
        copies.append((archive.work, archive.stated if archive.stated.time else _infer(archive, sheets, others)))
    timings = {}
    for first in reversed(archives):
        earliest = _earliest(copies, first.work)
        explained = {timing.time for work, timing in copies if work != first.work}
        explained |= {sheet.time for sheet in sheets if sheet.saved < first.saved}
        timings[first.work] = _with_doubts(earliest, [sheet.time for sheet in sheets if sheet.time not in explained])
    for last in archives[-1:]:
        if missed := [sheet.time for sheet in sheets if sheet.saved in last.partners and _is_too_new(sheet, last)]:
            timings[last.work] = Timing(None, max(missed))  # The upload that counts has not been collected.
    return timings


def _earliest(copies: list[tuple[str, Timing]], work: str) -> Timing:
    own = [timing for name, timing in copies if name == work]
    return min(own, key=lambda timing: (timing.latest or datetime.max, timing.time is None))


def _infer(archive: Archive, sheets: Sequence[Sheet], others: list[tuple[str, Timing]]) -> Timing:
    """Return what the worksheets say about the upload in one archive, given the timings of earlier, different work."""
    floor = max((sheet.time for sheet in sheets if sheet.saved < archive.saved), default=datetime.min)
    current = [sheet for sheet in sheets if sheet.time >= floor]
    taken = {_earliest(others, work).time for work, _ in others}
    for joint in current:
        if joint.saved in archive.partners and joint.time not in taken and not _is_split(archive, joint, sheets):
            return Timing(joint.time, joint.time)
    partners = [sheet for sheet in current if _is_one_download(archive, sheet, sheets)]
    sheet = next(iter(partners or [sheet for sheet in current if sheet.saved >= archive.saved]), None)
    if sheet is None or any(other.time == sheet.time for _, other in others):
        return Timing()
    if partners:
        return Timing(sheet.time, sheet.time)
    is_repeated = sheet.time == floor
    if is_repeated and any(other.latest == sheet.time for _, other in others):
        return Timing()  # This may be a copy of the worksheet that came with the previous work.
    # Finding the same work in the next archive proves nothing, because the worksheet may have seen other work.
    return Timing(sheet.time if is_repeated else None, sheet.time)


def _is_split(archive: Archive, sheet: Sheet, sheets: Sequence[Sheet]) -> bool:
    """Return whether an upload is known to have come between the downloads of two files, in either order."""
    later = (each.time for each in sheets if each.time > sheet.time)
    return _is_too_new(sheet, archive) or any(sheet.saved - MINUTE < time <= archive.saved for time in later)


def _is_too_new(sheet: Sheet, archive: Archive) -> bool:
    return archive.saved - MINUTE < sheet.time <= sheet.saved


def _is_one_download(archive: Archive, sheet: Sheet, sheets: Sequence[Sheet]) -> bool:
    """Return whether two files were saved together, before either was used, and with no known upload in between."""
    start, end = sorted([archive.saved, sheet.saved])
    has_upload = any(start - MINUTE < each.time <= end for each in sheets)
    return end - start <= ONE_DOWNLOAD and end <= min(archive.read, sheet.read) and not has_upload


def _with_doubts(timing: Timing, unexplained: list[datetime]) -> Timing:
    """Weaken a timing if later worksheets have times that belong to no other work, and that contradict it."""
    if timing.latest is None:
        return timing
    shifts = [time - timing.latest for time in unexplained]
    is_out_of_order = any(shift < timedelta() for shift in shifts)
    # The same upload gets another time if the instructor changes the zone of their Moodle profile.
    zone_shifts = [shift for shift in shifts if shift <= MAX_OFFSET and not shift % ZONE_STEP]
    return Timing(None if is_out_of_order else timing.time, timing.latest + max([timedelta(), *zone_shifts]))
