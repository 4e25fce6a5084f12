"""The file that marks a course folder. It is kept under version control, together with the instructor's files.

It records the release, the versions of the checks and the originals of the copies, from which an upgrade is reported.
"""

import re
from codecs import BOM_UTF8
from pathlib import Path

import msgspec

from autograder.course_folder.last_used import Release, write_json
from autograder.grading.course import CourseError
from ds101.labs.own_labs import COURSE_RECORD as FILE


class CourseRecord(msgspec.Struct, omit_defaults=True):
    """What ds101 must remember about a course in order to report on an upgrade.

    Attributes:
        version: The newest release of ds101 that the course has been used with.
        checks: The version of each built-in lab's checks in that release.
        copies: For each chapter, lab or deck that was copied into the course, the digest of its original at that time.
    """

    version: str
    checks: dict[str, int]
    copies: dict[str, str] = {}

    @property
    def release(self) -> Release:
        return Release(self.version, self.checks)


def is_course_folder(root: Path) -> bool:
    """Return whether `ds101 init` created a course, as opposed to a clone or an ordinary nbgrader course."""
    return (root / FILE).is_file()


def read_record(root: Path) -> CourseRecord:
    """Read the record of a course folder.

    Raises:
        CourseError: The file is missing or damaged.
    """
    try:
        return msgspec.convert(_read_fields(root), type=CourseRecord)
    except msgspec.ValidationError as error:
        raise _unreadable(root, str(error)) from error


def write_record(root: Path, record: CourseRecord) -> None:
    """Replace the record of a course folder atomically, keeping the fields that a newer release has added.

    Raises:
        CourseError: The existing file is damaged.
    """
    existing = _read_fields(root) if is_course_folder(root) else {}
    unknown = {name: value for name, value in existing.items() if name not in CourseRecord.__struct_fields__}
    write_json(root / FILE, msgspec.to_builtins(record) | unknown)


def _read_fields(root: Path) -> dict[str, object]:
    try:
        content = (root / FILE).read_bytes().removeprefix(BOM_UTF8)
    except OSError as error:
        raise _unreadable(root, str(error.strerror)) from error
    if re.search(rb"^<{7}", content, re.MULTILINE):
        raise CourseError(
            f"{root / FILE} has an unresolved merge conflict. "
            'Edit it to keep the newer "version" and "checks", and the "copies" of both sides.'
        )
    try:
        return msgspec.json.decode(content, type=dict[str, object])
    except (ValueError, msgspec.DecodeError) as error:
        raise _unreadable(root, str(error)) from error


def _unreadable(root: Path, reason: str) -> CourseError:
    return CourseError(f"Cannot read {root / FILE} ({reason}). Restore it from git or from a backup.")
