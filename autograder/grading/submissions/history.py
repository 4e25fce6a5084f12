"""Record the earlier versions of a student's submission, and which version counts.

`submitted/STUDENT/LAB` always has the latest version, and the earlier ones are in `submitted/.replaced/`. The record is
kept there too, where students cannot write. It leaves out what was discarded or belonged to another student.
"""

from datetime import datetime
from pathlib import Path

import msgspec

from autograder.grading.course import Course, CourseError
from autograder.grading.submissions.submission_files import REPLACED
from ds101.atomic_write import write_file

LATEST = ""  # The name of the latest version. An earlier one is named by its folder, relative to submitted/.


class Score(msgspec.Struct, frozen=True):
    """The autograded points of one notebook of a version, before any penalty.

    Attributes:
        basis: A hash of the checks that were run.
        digest: The digest of the submission, under which people's decisions about it are stored.
        checks: The automatic score of each check, or None if it is undecided.
        earned: The points of the checks that are decided. Releases before 2.1 stored this total instead.
        undecided: Likewise, the points that the other checks are worth.
    """

    basis: str
    digest: str = ""
    checks: dict[str, float | None] = {}
    earned: float = 0.0
    undecided: float = 0.0


class Version(msgspec.Struct):
    """What is known about one version.

    Attributes:
        is_on_time: Whether Canvas, which gives no times, did not mark this earlier version late.
        seen: A time (UTC) by which it had been submitted, which matters if its own time is unknown.
        work: The digest of the work that was scored.
        scores: The scores, by notebook.
        order: A number that is larger for a later upload to the LMS, or 0 if that is unknown.
    """

    is_on_time: bool = False
    seen: datetime | None = None
    work: str = ""
    scores: dict[str, Score] = {}
    order: int = 0


class History(msgspec.Struct):
    """The versions of a submission by name, oldest first, and the name of the one that counts."""

    versions: dict[str, Version] = msgspec.field(default_factory=lambda: {LATEST: Version()})
    counted: str = LATEST

    def add(self, name: str, version: Version) -> None:
        """Add an earlier version, which may be older than those that were collected before it."""
        versions = {name: version} | self.versions  # In a tie, the stored version is later, because it may be repaired.
        self.versions = dict(sorted(versions.items(), key=lambda item: item[1].order))
        self.versions[LATEST] = self.versions.pop(LATEST)


def history_path(course: Course, student: str, lab: str) -> Path:
    """Return the file that holds a student's history for a lab."""
    return course.folder("submitted") / REPLACED / student / f"{lab}.json"


class UnreadableHistory(CourseError):
    """The grading machine could not read a history, which may well be intact."""

    def __init__(self, message: str, fault: OSError) -> None:
        super().__init__(message)
        self.fault = fault


def read_history(course: Course, student: str, lab: str) -> History:
    """Return a student's history, without the versions whose folders the instructor has removed.

    Raises:
        CourseError: The record is damaged or cannot be read.
    """
    path = history_path(course, student, lab)
    try:
        history = msgspec.json.decode(path.read_bytes(), type=History)
    except FileNotFoundError, NotADirectoryError:
        return History()
    except OSError as error:
        raise UnreadableHistory(f"Cannot read {path} ({error.strerror}).", error) from error
    except msgspec.DecodeError as error:
        raise CourseError(
            f"Cannot read {path} ({error}). Restore it, or delete it to count only the latest submission."
        ) from error
    submitted = course.folder("submitted")
    versions = {
        name: version for name, version in history.versions.items() if name and any((submitted / name).glob("*"))
    }
    versions[LATEST] = history.versions.get(LATEST, Version())
    return History(versions, history.counted if history.counted in versions else LATEST)


def write_history(course: Course, student: str, lab: str, history: History) -> None:
    """Save a student's history. One without earlier versions needs no file."""
    path = history_path(course, student, lab)
    if len(history.versions) > 1:
        write_file(path, msgspec.json.encode(history))
    else:
        path.unlink(missing_ok=True)


def forget_scores(course: Course, student: str, lab: str) -> None:
    """Discard the scores of a student's versions, which holds the grade until they have been compared again."""
    history = read_history(course, student, lab)
    for version in history.versions.values():
        version.scores = {}
    write_history(course, student, lab, history)


def version_folder(course: Course, student: str, name: str) -> Path:
    """Return the folder that takes the place of `submitted/STUDENT` for a version."""
    return course.folder("submitted") / (name or student)


def counted_folder(course: Course, student: str, lab: str) -> Path:
    """Return the folder that takes the place of `submitted/STUDENT` for the version that counts."""
    return version_folder(course, student, read_history(course, student, lab).counted)
