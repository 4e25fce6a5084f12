"""Write a bundle as a folder and a zip file, without replacing anything but an unchanged earlier bundle."""

import fcntl
import os
import shutil
import zipfile
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from datetime import UTC, date, datetime, timedelta
from pathlib import Path

from autograder.bundle_folders import MARKER, is_bundle
from autograder.grading.course import Course, CourseError
from autograder.grading.files.written_files import WrittenFiles
from autograder.installation import GRADER, IS_INSTALLED, LIBRARY
from ds101.labs.own_labs import labs_called

MARKER_TEXT = b"`ds101 release` wrote this folder.\n"
SCRATCH = ".ds101-release"  # The name is always the same, so that the next run removes what a killed one has left.
FILE_ATTRIBUTES = 0o644 << 16


def write_bundle(course: Course, folder: Path, files: dict[str, bytes], originals: Iterable[Path]) -> list[Path]:
    """Write a bundle, and return the paths of its folder and its zip file.

    Args:
        course: The course that is being released.
        folder: The folder to write. An earlier bundle is replaced only when the new one is complete.
        files: The content of each file, by path.
        originals: The files that the bundle was made from, which determine its date.

    Raises:
        CourseError: The folder is in use for something else, or the bundle cannot be written.
    """
    try:
        folder = folder if folder.name not in ("", "..") else folder.resolve()
        archive = folder.with_name(f"{folder.name}.zip")
        _check_destination(course, folder)
        with _scratch_folder(folder.resolve().parent) as scratch:
            _write(folder, archive, scratch, files | {MARKER: MARKER_TEXT}, _archive_date(originals))
        return [folder, archive]
    except OSError as error:
        raise CourseError(f"Cannot write the bundle to {folder} ({error.strerror}). Choose another folder.") from error


def _check_destination(course: Course, folder: Path) -> None:
    if str(folder) in (labs := course.labs()) or labs_called(str(folder), labs):
        raise CourseError(
            f"{folder} is the name of a lab, but `ds101 release` takes the folder to write. "
            f"To release only some labs, set c.Ds101.labs in {course.settings_file}."
        )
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


@contextmanager
def _scratch_folder(parent: Path) -> Iterator[Path]:
    """Yield the path of a temporary folder, after waiting for any other release that is using it."""
    parent.mkdir(parents=True, exist_ok=True)
    descriptor = os.open(parent, os.O_RDONLY)
    with ExitStack() as cleanup:
        cleanup.callback(os.close, descriptor)
        with suppress(OSError):  # NFS cannot lock a folder.
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        with suppress(FileNotFoundError):
            shutil.rmtree(parent / SCRATCH)
        cleanup.callback(shutil.rmtree, parent / SCRATCH, ignore_errors=True)
        yield parent / SCRATCH


def _write(folder: Path, archive: Path, scratch: Path, files: dict[str, bytes], day: date) -> None:
    target = folder.resolve()
    written = WrittenFiles(target.parent)
    for name, content in files.items():
        path = scratch / "new" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        written.add(path)
    with written.replacing(archive) as temporary:
        _zip(temporary, folder.name, files, day)
        written.set_aside(target)
        if target.exists():
            target.rename(scratch / "old")
        (scratch / "new").rename(target)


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
            entry.external_attr = FILE_ATTRIBUTES
            entry.compress_type = zipfile.ZIP_DEFLATED
            archive.writestr(entry, content)
