"""Tell an instructor about a newer edition of the checks, and warn if other checks differ from the grader's."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import msgspec
from msgspec.structs import replace

from autograder.grading.course import Course
from ds101.labs.editions import FIRST, NEWEST, bundle_edition, course_edition

FILE = ".ds101-notices.json"
DEFAULT_BUNDLES = ("dist/ds101-*.zip", "dist/jupyterhub.zip", "dist/assignments.zip")


class _History(msgspec.Struct):
    bundle: str = ""  # the edition of the last bundle
    announced: str = ""  # the newest edition that has been announced


def edition_notices(course: Course, *, repeat: bool = False) -> Iterator[str]:
    """Yield the warnings about a course's edition, and announce a newer one once, or again if `repeat` is set."""
    if not uses_checks(course):
        return
    edition, history = course.edition, _read_history(course.root)
    if edition != NEWEST and (repeat or history.announced != NEWEST):
        _write_history(course, replace(history, announced=NEWEST))
        yield (
            f"Edition {NEWEST} of the checks is available. This course stays on {edition} until you set "
            f'c.Ds101.edition = "{NEWEST}" in {course.settings_file}, which can raise or lower scores. '
            'See "Change the edition" in docs/instructors/upgrading.md.'
        )
    if (bundled := last_bundle_edition(course.root)) not in ("", edition):
        yield (
            f"Warning: this course grades with edition {edition} of the checks, but its last bundle has edition "
            f"{bundled}, so students may see other points. Run `ds101 release` and give them the new bundle, or set "
            f'c.Ds101.edition = "{bundled}" in {course.settings_file}.'
        )
    if (local := course_edition(course.root)) not in ("", edition):
        yield (
            f"Warning: notebooks and `ds101 check` use edition {local} in this course, because they do not run its "
            f'settings. Add the unindented line c.Ds101.edition = "{edition}" to {course.root / course.settings_file}.'
        )


def remember_bundle(course: Course) -> None:
    """Record the edition of the bundle that was just written, which may be outside the course."""
    if uses_checks(course):
        _write_history(course, replace(_read_history(course.root), bundle=course.edition))


def uses_checks(course: Course) -> bool:
    """Return whether editions matter to a course. They do not if it has only ordinary nbgrader tests."""
    if not course.is_ordinary:
        return True
    with suppress(OSError):
        return any(b"ds101.labs" in path.read_bytes() for path in course.folder("source").glob("*/*.ipynb"))
    return False


def last_bundle_edition(root: Path) -> str:
    """Return the edition of a course's last bundle, or "" if there is none."""
    if recorded := _read_history(root).bundle:
        return recorded
    archives = [path for pattern in DEFAULT_BUNDLES for path in root.glob(pattern)]  # Earlier releases kept no history.
    if not archives:
        return ""
    newest = max(archives, key=lambda path: path.lstat().st_mtime)
    return bundle_edition(newest.with_suffix("")) or FIRST


def _read_history(root: Path) -> _History:
    with suppress(OSError, ValueError, msgspec.DecodeError):
        return msgspec.json.decode((root / FILE).read_bytes(), type=_History)
    return _History()


def _write_history(course: Course, history: _History) -> None:
    if history != _read_history(course.root):
        with suppress(OSError):  # In a read-only course, a notice merely appears again.
            (course.root / FILE).write_bytes(msgspec.json.encode(history))
