"""Decide which of the times that an LMS has stated belongs to which of a submitter's files.

Moodle's archives have no times, and its worksheet has only that of the latest upload. A student may upload again
between two downloads, so a worksheet after an archive only limits the time, and one before it says nothing.
"""

from collections.abc import Sequence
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


class Sheet(NamedTuple):
    """A submitter's time in one worksheet."""

    time: datetime
    saved: datetime
    read: datetime


def pair(archives: Sequence[Archive], sheets: Sequence[Sheet]) -> dict[str, Timing]:
    """Return the timing of each work, which is that of its earliest copy. Both lists are in the order of download."""
    copies: list[tuple[str, Timing]] = []
    for archive in archives:
        others = [timing for work, timing in copies if work != archive.work]
        copies.append((archive.work, archive.stated if archive.stated.time else _infer(archive, sheets, others)))
    timings = {}
    for first in reversed(archives):
        own = [timing for work, timing in copies if work == first.work]
        earliest = min(own, key=lambda timing: (timing.latest or datetime.max, timing.time is None))
        explained = {timing.time for work, timing in copies if work != first.work}
        explained |= {sheet.time for sheet in sheets if sheet.saved < first.saved}
        timings[first.work] = _with_doubts(earliest, [sheet.time for sheet in sheets if sheet.time not in explained])
    return timings


def _infer(archive: Archive, sheets: Sequence[Sheet], others: list[Timing]) -> Timing:
    """Return what the worksheets say about the upload in one archive, given the timings of earlier, different work."""
    floor = max((sheet.time for sheet in sheets if sheet.saved < archive.saved), default=datetime.min)
    current = [sheet for sheet in sheets if sheet.time >= floor]
    partners = [sheet for sheet in current if _is_one_download(archive, sheet, sheets)]
    sheet = next(iter(partners or [sheet for sheet in current if sheet.saved >= archive.saved]), None)
    if sheet is None or any(other.time == sheet.time for other in others):
        return Timing()
    if partners:
        return Timing(sheet.time, sheet.time)
    is_repeated = sheet.time == floor
    if is_repeated and any(other.latest == sheet.time for other in others):
        return Timing()  # This may be a copy of the worksheet that came with the previous work.
    # Finding the same work in the next archive proves nothing, because the worksheet may have seen other work.
    return Timing(sheet.time if is_repeated else None, sheet.time)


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
