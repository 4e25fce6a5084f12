"""Find out when each attempt in nbgrader's exchange was really made, and which attempt and time count.

A student owns their attempts, so they can change the folder's name, `timestamp.txt`, the modification times and the
notebook. Each such change sets an inode's change time (ctime) to the present, and no user can set that time back.
"""

import os
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

from autograder.grading.gradebook.late_penalty import parse_timestamp
from autograder.grading.submissions.safe_files import open_folder, walk
from autograder.grading.submissions.submission_files import TIMESTAMP, read_work
from autograder.grading.submissions.time_record import TimeRecord, stated_time
from autograder.jobs import SUBMISSION_SECRET

COPY_TIME = timedelta(seconds=30)  # nbgrader notes the time first, and a busy server may then take this long to copy.
FINISH_NANOSECONDS = 3 * 10**9  # the most time between writing `timestamp.txt` and setting the last permissions
RANDOM_SUFFIX = re.compile(r"\+[\w-]{12}$")
ZONE_STEP = timedelta(minutes=15)  # Every UTC offset is a multiple of this.
MAX_OFFSET = timedelta(hours=14)
UNKNOWN = datetime.min  # An invalid time may stand for any earlier one.


@dataclass(frozen=True)
class Attempt:
    """One folder in the exchange. The times are in UTC.

    Attributes:
        path: The folder.
        work: The digest of the work in it.
        stated: The text of its `timestamp.txt`.
        claimed: The earlier of the times in its name and in `timestamp.txt`.
        changed: The time of the last change to the folder or to any file in it.
        is_confirmed: Whether the folder is as `nbgrader submit` left it at the claimed time.
        is_forged: Whether the name and `timestamp.txt` disagree, which only an edit can cause.
    """

    path: Path
    work: str
    stated: str
    claimed: datetime
    changed: datetime
    is_confirmed: bool
    is_forged: bool

    @property
    def time(self) -> datetime:
        """The earliest time at which the work was certainly there."""
        return self.claimed if self.is_confirmed else self.changed


def read_attempt(path: Path, lab: str, ignore: list[str]) -> Attempt:
    """Examine a folder in the exchange.

    Raises:
        Unreadable: The folder is a link, or its permissions do not allow reading it.
        OSError: The folder has disappeared, or the machine is at fault.
    """
    work, stated = read_work(path, lab, ignore), stated_time(path)
    changed, is_untouched = last_change(path)  # This comes last, so that it covers everything that was read.
    named = RANDOM_SUFFIX.sub("", path.name.partition(f"+{lab}+")[2]).strip()
    claimed = min(_parse(text, changed) for text in (named, stated or named))
    return Attempt(
        path,
        work or path.name,  # Work that cannot be read is not identical to any other.
        stated,
        claimed,
        changed,
        is_confirmed=is_untouched and stated == named and abs(changed - claimed) <= COPY_TIME,
        is_forged=stated not in ("", named),
    )


def last_change(path: Path) -> tuple[datetime, bool]:
    """Return when a folder last changed, and whether its changes are in the order of `nbgrader submit`.

    That command ends by writing `timestamp.txt` and then its secret, and at once sets the permissions of all files and
    of the folder. An edit breaks this pattern, and so is usually noticed even if it comes within `COPY_TIME`.
    """
    changes: dict[str, int] = {}
    written: dict[str, int] = {}
    with open_folder(path.parent) as inbound, open_folder(path.name, inbound) as folder:
        for relative, parent, name in walk(folder, [], []):
            status = os.stat(name, dir_fd=parent, follow_symlinks=False)
            if relative in (TIMESTAMP, SUBMISSION_SECRET):
                written[relative] = status.st_mtime_ns
            changes[relative] = status.st_ctime_ns
            changes[os.path.dirname(relative)] = os.fstat(parent).st_ctime_ns
        top = os.fstat(folder)
    latest = max([top.st_ctime_ns, *changes.values()])
    is_in_order = latest == top.st_ctime_ns and top.st_mtime_ns <= changes.get(TIMESTAMP, 0)
    is_secret_last = SUBMISSION_SECRET not in written or written.get(TIMESTAMP, 0) <= written[SUBMISSION_SECRET]
    is_prompt = latest - min(written.values(), default=0) <= FINISH_NANOSECONDS
    is_untouched = is_in_order and is_secret_last and is_prompt
    return datetime.fromtimestamp(latest / 1e9, UTC).replace(tzinfo=None), is_untouched


def latest_attempt(attempts: Sequence[Attempt]) -> Attempt:
    """Return the attempt that was made last, whatever time it claims."""
    last_confirmed = max((attempt.time for attempt in attempts if attempt.is_confirmed), default=UNKNOWN)
    candidates = [attempt for attempt in attempts if attempt.time >= last_confirmed]
    changed_later = [attempt for attempt in candidates if not attempt.is_confirmed]
    # Copying the exchange or running `chmod -R` changes all attempts in an arbitrary order, so their names decide.
    return max(changed_later or candidates, key=lambda attempt: min(attempt.claimed, attempt.changed))


def first_attempt(latest: Attempt, attempts: Sequence[Attempt]) -> Attempt:
    """Return the first attempt that has the work of the latest one.

    Both its time and its files count. A later attempt could hide new code in a file that is not compared.
    """
    if latest.is_forged:  # The instructor should see a forged time even if an earlier attempt has the same work.
        return latest
    return min((attempt for attempt in attempts if attempt.work == latest.work), key=lambda attempt: attempt.time)


def time_record(latest: Attempt, attempts: Sequence[Attempt]) -> TimeRecord:
    """Return the time that counts for the latest attempt, which is that of the first one with the same work."""
    time = first_attempt(latest, attempts).time
    claimed = min(attempt.claimed for attempt in attempts if attempt.work == latest.work)
    seen = tuple(sorted({attempt.work for attempt in attempts}))
    return TimeRecord(
        latest.path.name, latest.work, time, claimed if claimed < time else None, seen, bool(latest.stated)
    )


def _parse(text: str, changed: datetime) -> datetime:
    """Parse a time. For an abbreviation such as CST, use the UTC offset that best fits the last change."""
    if moment := parse_timestamp(text):
        return moment
    local = parse_timestamp(text.rpartition(" ")[0])
    with suppress(OverflowError):
        if local and abs(offset := round((local - changed) / ZONE_STEP) * ZONE_STEP) <= MAX_OFFSET:
            # If no offset fits, the attempt may be as old as the easternmost zone allows.
            return local - (offset if abs(local - offset - changed) <= COPY_TIME else MAX_OFFSET)
    return UNKNOWN
