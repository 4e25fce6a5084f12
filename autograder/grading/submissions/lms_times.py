"""Derive each version's `timestamp.txt` from the observations of archives and worksheets."""

from bisect import insort_left
from collections import defaultdict
from collections.abc import Iterator, Mapping, Set
from datetime import UTC, datetime, tzinfo
from operator import attrgetter
from pathlib import Path
from typing import NamedTuple

from sqlalchemy import String, select
from sqlalchemy.orm import Mapped, mapped_column

from autograder.grading.gradebook.deadlines import Deadlines
from autograder.grading.gradebook.extensions import matched_deadlines
from autograder.grading.gradebook.identity import Directory, Observation, Participant, Record, Upload
from autograder.grading.gradebook.late_penalty import parse_timestamp
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.parsing.archive_names import MOODLE
from autograder.grading.parsing.dates import possible_times
from autograder.grading.submissions.group_times import share_times
from autograder.grading.submissions.history import LATEST, read_history, version_folder
from autograder.grading.submissions.time_pairing import Archive, Sheet, Timing, pair
from autograder.grading.submissions.time_record import TimeRecord, read_record, stated_time, write_record

INHERITED = "inherited"  # The name of the work whose time a release up to 2.0 recorded.
LONG_AGO = datetime(2000, 1, 1)  # The `read` of an observation that restates such a time.


class JointDownload(Record, eq=False):
    """An archive and a worksheet that were collected together, each named by the `saved` of its observations."""

    __tablename__ = "ds101_joint_downloads"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    archive: Mapped[datetime] = mapped_column(primary_key=True)
    worksheet: Mapped[datetime] = mapped_column(primary_key=True)


class Change(NamedTuple):
    """A version whose folder does not show what the observations imply."""

    student: str
    folder: Path
    is_counted: bool
    old: TimeRecord
    new: TimeRecord


def apply_submission_times(directory: Directory, only_lab: str = "") -> None:
    """Write the times that the observations imply. A timestamp that the instructor wrote is never overwritten.

    Raises:
        CourseError: `deadlines.csv` is invalid.
        OSError: A timestamp cannot be written.
    """
    for lab in sorted({upload.lab for upload in directory.uploads if only_lab in ("", upload.lab)}):
        changes = list(pending_changes(directory, matched_deadlines(directory.course, directory.session), lab))
        for change in (change for change in changes if change.is_counted):
            for submission in submissions_of(directory.session, lab, change.student):
                submission.timestamp = change.new.time
        directory.session.commit()  # The files come last, because they show a repeated command what is left to do.
        for change in changes:
            write_record(change.folder, change.new)
        share_times(directory, lab)


def pending_changes(
    directory: Directory, deadlines: Deadlines, lab: str, only: Set[str] | None = None
) -> Iterator[Change]:
    """Yield each of a lab's versions whose time is out of date, such as after a change of the deadline's zone."""
    course, observed = directory.course, defaultdict(list)
    query = select(Observation).filter_by(lab=lab).order_by(Observation.saved, Observation.read)
    for row in directory.session.scalars(query):
        observed[row.system, row.number, bool(row.work)].append(row)
    partners = defaultdict[datetime, set[datetime]](set)
    for joint in directory.session.scalars(select(JointDownload).filter_by(lab=lab)):
        partners[joint.archive].add(joint.worksheet)
    participants = {row.number: row for row in directory.session.scalars(select(Participant).filter_by(lab=lab))}
    by_student = {row.student: row for row in participants.values()}
    for upload in directory.uploads_in(lab, only):
        participant = participants.get(upload.number)
        if participant is None or not participant.fits(upload):  # The members of a group all have the same time.
            participant = next((by_student[owner] for owner in upload.owners if owner in by_student), None)
        archives = observed[upload.system, upload.number, True]
        sheets = observed[upload.system, participant.number, False] if participant else []
        if not (archives or upload.timestamp):
            continue
        rule = deadlines.rule(lab, "") or deadlines.rule(lab, upload.owners[0])
        zone = rule.local_zone if rule else UTC
        if upload.timestamp and all(row.read != LONG_AGO for row in archives):
            for row in _inherit(directory, upload, participant, zone):
                insort_left(archives if row.work else sheets, directory.session.merge(row), key=attrgetter("saved"))
        timings = _timings(archives, sheets, partners, zone)
        for owner in upload.owners:
            history = read_history(course, owner, lab)
            for name in history.versions:
                folder = version_folder(course, owner, name) / lab
                old, text = record_of(upload, folder), stated_time(folder)
                if old is None or old.attempt or old.work not in timings or text not in ("", old.text):
                    continue
                time, latest = timings[old.work]
                is_draft = name == LATEST and bool(sheets) and sheets[-1].is_draft
                new = TimeRecord("", old.work, time, latest=latest, is_draft=is_draft)
                if (old, text) != (new, new.text):
                    yield Change(owner, folder, name == history.counted, old, new)


def record_of(upload: Upload, folder: Path) -> TimeRecord | None:
    """Return the record of a version of an upload. Releases up to 2.0 kept only the text that they wrote last."""
    record = read_record(folder)
    if record is None and upload.timestamp and stated_time(folder) == upload.timestamp.strip():
        time = parse_timestamp(upload.timestamp.strip())
        return TimeRecord("", INHERITED, time, latest=time)
    return record


def inherited_time(upload: Upload) -> datetime:
    """Return the time, in UTC, of an upload that has a `timestamp` from a release up to 2.0."""
    return datetime.fromisoformat(upload.timestamp.strip().removesuffix(" UTC"))


def _inherit(
    directory: Directory, upload: Upload, participant: Participant | None, zone: tzinfo
) -> Iterator[Observation]:
    """Restate a time that a release up to 2.0 recorded, as the LMS stated it, so that it follows a change of zone.

    Those releases did not record when a file was downloaded, but that cannot have been before the time that it states.
    """
    submitted = inherited_time(upload)
    stated = submitted.replace(tzinfo=UTC).astimezone(zone).replace(tzinfo=None)
    receipt = directory.receipt(upload)
    time = (receipt and receipt.submitted) or stated.isoformat()
    yield Observation(upload.lab, upload.system, upload.number, INHERITED, time, submitted, LONG_AGO)
    if upload.system == MOODLE and participant and participant.submitted:
        time = participant.submitted.isoformat()
        yield Observation(upload.lab, MOODLE, participant.number, "", time, submitted, LONG_AGO)


def _timings(
    archives: list[Observation], sheets: list[Observation], partners: Mapping[datetime, set[datetime]], zone: tzinfo
) -> dict[str, Timing]:
    # The time of a draft is that of its last edit. The student may submit the same files much later.
    times = [(_in_utc(row.time, zone).time, row) for row in sheets if not row.is_draft]
    return pair(
        [
            Archive(row.work, row.saved, row.read, _in_utc(row.time, zone), partners.get(row.saved, ()))
            for row in archives
        ],
        [Sheet(time, row.saved, row.read) for time, row in times if time],
    )


def _in_utc(stated: str, zone: tzinfo) -> Timing:
    """Return the first and the last reading of a time. The zone applies if it has none, or an ambiguous one."""
    if not stated:
        return Timing()
    text, _, abbreviation = stated.partition(" ")
    time = datetime.fromisoformat(text)
    readings = possible_times(time, abbreviation, zone) or [time.replace(tzinfo=time.tzinfo or zone)]
    in_utc = [reading.astimezone(UTC).replace(tzinfo=None) for reading in readings]
    return Timing(in_utc[0], in_utc[-1])
