"""Write a bundle as a folder and a zip file, without replacing anything but an earlier bundle."""

from __future__ import annotations

import shutil
import tempfile
import zipfile
from collections.abc import Iterable
from datetime import UTC, date, datetime, timedelta
from pathlib import Path

from autograder.bundle_folders import is_bundle
from autograder.grading.course import Course, CourseError
from autograder.installation import GRADER, IS_INSTALLED, LIBRARY

MARKER_TEXT = b"`ds101 release` wrote this folder, and replaces it when it runs again.\n"


def write_bundle(course: Course, folder: Path, files: dict[str, bytes], originals: Iterable[Path]) -> list[Path]:
    """Write a bundle, and return the paths of its folder and its zip file.

    Args:
        course: The course that is being released.
        folder: The folder to write. An earlier bundle is replaced only when the new one is complete.
        files: The content of each file, by path.
        originals: The files that the bundle was made from, which determine its date.

    Raises:
        CourseError: The folder is in use for something else, or it cannot be written.
    """
    try:
        folder = folder if folder.name not in ("", "..") else folder.resolve()
        _check_destination(course, folder)
        return _write(folder, files, _archive_date(originals))
    except OSError as error:
        raise CourseError(f"Cannot write the bundle to {folder} ({error.strerror}). Choose another folder.") from error


def _check_destination(course: Course, folder: Path) -> None:
    target = folder.resolve()
    material = [course.folder(step) for step in ("source", "release", "submitted", "autograded", "feedback")]
    material += [course.root / name for name in ("course", "ds101", "my-labs")]
    packages = [LIBRARY.parent, GRADER.parent] if IS_INSTALLED else [LIBRARY, GRADER]
    protected = [path.resolve() for path in (course.root, *material, *packages)]
    is_occupied = target.exists() and any(target.iterdir())
    if is_occupied and (not is_bundle(target) or any(path.is_relative_to(target) for path in protected)):
        raise CourseError(f"{folder} already contains other files. Choose an empty folder.")
    for path in protected:
        if path != course.root.resolve() and target.is_relative_to(path):
            raise CourseError(f"The bundle cannot be written inside {path}. Choose another folder.")


def _write(folder: Path, files: dict[str, bytes], day: date) -> list[Path]:
    archive, target = folder.with_name(f"{folder.name}.zip"), folder.resolve()
    target.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix=".ds101-", dir=target.parent) as scratch:
        for name, content in files.items():
            path = Path(scratch, "new", name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)
        _zip(Path(scratch, "new.zip"), folder.name, files, day)
        shutil.move(Path(scratch, "new.zip"), archive)
        if target.exists():
            target.rename(Path(scratch, "old"))
        Path(scratch, "new").rename(target)
    return [folder, archive]


def _archive_date(paths: Iterable[Path]) -> date:
    """Return the date for the zip entries: the day before the newest of these files was modified.

    Zip files have no time zones, so a later date could be in the future for some students. A fixed date would not work
    either: if a bundle is unpacked over an older one, its files must be newer, or Python uses its stale bytecode.
    """
    newest = max(path.stat().st_mtime for path in paths if path.is_file())
    return datetime.fromtimestamp(newest, UTC).date() - timedelta(days=1)


def _zip(path: Path, top: str, files: dict[str, bytes], day: date) -> None:
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=9) as archive:
        for name, content in sorted(files.items()):
            entry = zipfile.ZipInfo(f"{top}/{name}", (day.year, day.month, day.day, 0, 0, 0))
            entry.external_attr = 0o644 << 16
            entry.compress_type = zipfile.ZIP_DEFLATED
            archive.writestr(entry, content)
