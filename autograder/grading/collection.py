"""`nbgrader collect`, without trusting anything in the exchange that a student can edit."""

import os
import pwd
import shutil
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from nbgrader.exchange.default import ExchangeCollect
from nbgrader.utils import ignore_patterns

from autograder.grading.course import Course
from autograder.grading.files.privacy import make_course_private
from autograder.grading.gradebook.late_penalty import parse_timestamp
from autograder.grading.submissions.attempts import (
    UNKNOWN,
    Attempt,
    first_attempt,
    last_change,
    latest_attempt,
    read_attempt,
    time_record,
)
from autograder.grading.submissions.moving import add_earlier_version, supersede
from autograder.grading.submissions.safe_files import Unreadable, is_text
from autograder.grading.submissions.submission_files import STAGING, TIME_RECORD, TIMESTAMP, read_work
from autograder.grading.submissions.time_record import TimeRecord, is_overridden, read_record, stated_time, write_record


class Collect(ExchangeCollect):
    """A collector that confirms each submission's time, and ignores a resubmission of the same work.

    The default implementation orders attempts by their names, copies `timestamp.txt` as it is, and follows links.
    """

    def _path_to_record(self, path: str) -> dict[str, Any]:
        """Take only the student from a folder's name, so that an invalid time cannot stop the collection."""
        student = Path(path).name.partition(f"+{self.coursedir.assignment_id}+")[0]
        return {"username": student, "timestamp": UNKNOWN}

    def copy_files(self) -> None:
        make_course_private(Path(self.coursedir.root), self.config)
        lab, course_id = self.coursedir.assignment_id, self.coursedir.course_id
        students = sorted(record["username"] for record in self.src_records)
        if students:
            self.log.info("Processing %d submissions of '%s' for course '%s'", len(students), lab, course_id)
        else:
            self.log.warning("No submissions of '%s' for course '%s' to collect", lab, course_id)
        names = sorted(os.listdir(self.inbound_path))
        for student in students:
            paths = [Path(self.inbound_path, name) for name in names if name.startswith(f"{student}+{lab}+")]
            try:
                if attempts := self._read_attempts(student, paths):
                    self._collect(student, attempts)
                    self._collect_earlier(student, attempts)
            except (OSError, Unreadable) as error:  # One submission must never stop the others.
                self.log.error("The submission of %r was not collected: %s", student, error)

    def _read_attempts(self, student: str, paths: list[Path]) -> list[Attempt]:
        if not student or not is_text(student):
            raise Unreadable("That is not a valid student ID.")
        attempts = []
        for path in self._without_impostors(student, paths):
            try:
                attempts.append(read_attempt(path, self.coursedir.assignment_id, self.coursedir.ignore))
            except (OSError, Unreadable) as error:
                self.log.error("An attempt of %s was not collected: %r", student, str(error))
        if self.before_duedate and self.duedate:
            return [attempt for attempt in attempts if attempt.time <= self.duedate] or attempts
        return attempts

    def _without_impostors(self, student: str, paths: list[Path]) -> list[Path]:
        """Warn about attempts that another account made, and leave them out if the student has made any."""
        owners = {path: _owner(path) for path in paths} if self.check_owner else {}
        for path, owner in owners.items():
            if owner != student:
                self.log.warning("%r claims to be submitted by %s but is owned by %s.", path.name, student, owner)
        # The instructor may submit for a student.
        trusted = (student, _owner(Path(self.inbound_path)))
        return [path for path in paths if owners[path] in trusted] if student in owners.values() else paths

    def _collect(self, student: str, attempts: list[Attempt]) -> None:
        lab, latest = self.coursedir.assignment_id, latest_attempt(attempts)
        folder = Path(self.coursedir.format_path(self.coursedir.submitted_directory, student, lab))
        first, record = first_attempt(latest, attempts), time_record(latest, attempts)
        if not folder.is_dir():
            self.log.info("Collecting submission: %s %s", student, lab)
            self._copy(first, record, folder)
            return
        if not (self.update or self.before_duedate):
            self.log.info("Submission already exists, use --update to update: %s %s", student, lab)
            return
        earlier = read_record(folder)
        # The instructor may have repaired the files since they were collected.
        if latest.work in (earlier and earlier.work, read_work(folder, lab, self.coursedir.ignore)):
            self.log.info("No newer submission to collect: %s %s", student, lab)
            if _corrects_time(folder, record, latest, attempts):
                self._write_time(folder, record)
            elif earlier and not stated_time(folder):  # Writing it was interrupted.
                write_record(folder, earlier)
        elif self._replaces(folder, latest):
            self.log.info("Updating submission: %s %s", student, lab)
            self._copy(first, record, folder)
        else:
            self.log.info("No newer submission to collect: %s %s", student, lab)

    def _replaces(self, folder: Path, attempt: Attempt) -> bool:
        """Return whether an attempt replaces different work. It may be older if the student has deleted a later one."""
        earlier = read_record(folder)
        if earlier and earlier.attempt == attempt.path.name:  # It was edited, or collected while it was incomplete.
            return True
        if earlier and attempt.work in earlier.seen and not attempt.is_confirmed:  # An old attempt was only touched.
            return False
        earlier_time = earlier.time if earlier else parse_timestamp(stated_time(folder))
        if earlier_time is None:
            return True
        return attempt.time != earlier_time if self.before_duedate else attempt.time > earlier_time

    def _collect_earlier(self, student: str, attempts: list[Attempt]) -> None:
        """Keep the attempts before the latest one, which count if the latest is past the cutoff or not the best."""
        course, lab = Course.of(self.config), self.coursedir.assignment_id
        latest = latest_attempt(attempts)
        for attempt in {attempt.work: attempt for attempt in attempts if attempt.time < latest.time}.values():
            if attempt.work != latest.work:
                first, record = first_attempt(attempt, attempts), time_record(attempt, attempts)
                with self._staged(first, record, course.folder("submitted")) as staging:
                    add_earlier_version(course, student, lab, staging, order=_order(min(attempt.claimed, attempt.time)))

    def _copy(self, attempt: Attempt, record: TimeRecord, folder: Path) -> None:
        """Copy an attempt into a student's folder, and set aside any earlier submission."""
        with self._staged(attempt, record, folder.parent.parent) as staging:
            if folder.is_dir():
                earlier = read_record(folder)
                order = _order(earlier.claimed or earlier.time) if earlier else 0
                supersede(Course.of(self.config), folder.parent.name, folder.name, order=order)
            folder.parent.mkdir(exist_ok=True)
            staging.rename(folder)

    @contextmanager
    def _staged(self, attempt: Attempt, record: TimeRecord, submitted: Path) -> Iterator[Path]:
        """Yield a temporary copy of an attempt, with its time."""
        settings, staging = self.coursedir, submitted / STAGING / self.coursedir.assignment_id
        if self.get_size(attempt.path) > 1000 * settings.max_dir_size:
            raise Unreadable("It is larger than c.CourseDirectory.max_dir_size.")
        ignored = ignore_patterns([*settings.ignore, TIME_RECORD], settings.include, settings.max_file_size, self.log)
        shutil.rmtree(staging, ignore_errors=True)
        try:
            # A link could lead to a file that the student edits later, or to the solutions. Grading refuses links.
            shutil.copytree(attempt.path, staging, symlinks=True, ignore=ignored)
            _grant_access(staging, is_shared=settings.groupshared)
            if last_change(attempt.path)[0] != attempt.changed:
                raise Unreadable("It changed while it was being copied. Collect it again.")
            shutil.rmtree(staging / TIMESTAMP, ignore_errors=True)  # The student may have made it a folder.
            self._write_time(staging, record)
            yield staging
        finally:
            shutil.rmtree(staging.parent, ignore_errors=True)

    def _write_time(self, folder: Path, record: TimeRecord) -> None:
        write_record(folder, record)
        if record.claimed:
            self.log.warning(
                "The time of %r cannot be confirmed. If that affects the late penalty, the grade will be held.",
                record.attempt,
            )


def _corrects_time(folder: Path, record: TimeRecord, latest: Attempt, attempts: list[Attempt]) -> bool:
    """Return whether a new record should replace the time of work that has been collected already."""
    earlier = read_record(folder)
    if earlier is None or earlier.time is None:
        # Unless the instructor wrote the time, nbgrader's own collector copied it from an attempt.
        return stated_time(folder) in ("", *(attempt.stated for attempt in attempts))
    if is_overridden(folder, earlier):
        return False
    is_new_forgery = latest.is_forged and record.attempt != earlier.attempt
    is_now_confirmed = not earlier.is_complete and latest.is_confirmed and record.attempt == earlier.attempt
    is_earlier = first_attempt(latest, attempts).time < earlier.time and record.attempt != earlier.attempt
    return is_new_forgery or is_now_confirmed or is_earlier


def _order(time: datetime | None) -> int:
    return ((time or UNKNOWN) - UNKNOWN) // timedelta(microseconds=1)


def _owner(path: Path) -> str:
    with suppress(KeyError):
        return pwd.getpwuid(path.lstat().st_uid).pw_name
    return "an unknown user"


def _grant_access(folder: Path, *, is_shared: bool) -> None:
    """Make the copies writable for the instructor, or for all instructors, whatever permissions the student chose."""
    file_bits, folder_bits = (0o660, 0o2770) if is_shared else (0o600, 0o700)
    for path in (folder, *folder.rglob("*")):
        mode = path.lstat().st_mode
        if not stat.S_ISLNK(mode):
            path.chmod(mode & 0o777 | (folder_bits if stat.S_ISDIR(mode) else file_bits))
