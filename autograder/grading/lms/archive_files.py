"""Open a zip file, a tar file or a folder as a zip file, so that one implementation reads all three."""

import io
import os
import re
import shutil
import tarfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from tempfile import TemporaryFile
from typing import IO, NamedTuple
from zipfile import ZipFile, ZipInfo, is_zipfile

from autograder.grading.course import CourseError
from autograder.grading.gradebook.database import now
from autograder.grading.lms.brightspace_names import parse_path
from autograder.grading.lms.placement import Outcome
from autograder.grading.lms.unpacking import entry_path, printable
from autograder.grading.parsing.archive_names import parse_entry
from autograder.grading.parsing.names import is_notebook
from autograder.grading.submissions.repository_files import TOOL_FOLDERS
from autograder.grading.submissions.submission_files import ZIP_ERRORS

MAX_FILES = 100_000
MAX_BYTES = 4 << 30
TABLE_SUFFIXES = (".csv", ".tsv", ".txt", ".xls", ".xlsx", ".ods")  # The content cannot decide: .xlsx is a zip file.


class Download(NamedTuple):
    """When a file was saved, and when a command read it. Both are in UTC."""

    saved: datetime
    read: datetime


class _File(NamedTuple):
    path: str
    size: int
    open: Callable[[], IO[bytes] | None] | None  # None for anything but a regular file.


@contextmanager
def open_archive(path: Path, is_student: Callable[[str], bool], outcome: Outcome) -> Iterator[ZipFile]:
    """Open an archive or a folder, and report the links and special files in it, which are never followed.

    If it holds nothing but a zip file of several submissions, whose path names no student, that file is opened.

    Raises:
        CourseError: It cannot be read, or it is too large to convert.
    """
    with ExitStack() as stack:
        try:
            if path.is_dir():
                files = _folder_files(path)
            elif _is_tar(path):
                files = _tar_files(stack.enter_context(tarfile.open(path)))
            else:
                files = None
            source = path if files is None else _convert(path, files, stack.enter_context(TemporaryFile()), outcome)
            archive = _unwrap(stack.enter_context(ZipFile(source)), is_student, stack)
        except (*ZIP_ERRORS, tarfile.TarError) as error:
            if isinstance(error, CourseError):
                raise
            raise CourseError(
                f"{path} cannot be read as a zip file, a tar file or a folder ({error}). Download it again."
            ) from error
        yield archive


def download_of(path: Path) -> Download:
    """Date a file by its last change, and an extracted archive by that of any of its folders."""
    seconds = max(each.stat().st_mtime for each in [path, *(folder for folder, _, _ in path.walk())])
    read = now()
    return Download(min(datetime.fromtimestamp(seconds, UTC).replace(tzinfo=None), read), read)


def sort_files(paths: Sequence[Path]) -> tuple[Path | None, list[Path]]:
    """Return the archive among some files, if there is one, and the class lists."""
    lists = [path for path in paths if path.suffix.casefold() in TABLE_SUFFIXES and not path.is_dir()]
    archives = [path for path in paths if path not in lists]
    if len(archives) > 1:
        raise CourseError(f"Neither {archives[0]} nor {archives[1]} is a CSV file. Collect one archive at a time.")
    return next(iter(archives), None), lists


def archive_title(path: Path) -> str:
    """Return the name of an archive or a folder, without the archive's extension."""
    name = printable(os.path.basename(os.path.abspath(path)))
    return name if path.is_dir() else re.sub(r"(?i)(?<=.)\.(?:zip|tgz|tar(?:\.\w+)?)$", "", name)


def _unwrap(archive: ZipFile, is_student: Callable[[str], bool], stack: ExitStack) -> ZipFile:
    files = _visible_files(archive)
    if len(files) != 1 or files[0].file_size > MAX_BYTES or not (path := entry_path(files[0])).endswith(".zip"):
        return archive
    parts = path.removesuffix(".zip").split("/")
    if parse_entry(path) or parse_path(path) or any(map(is_student, parts)):
        return archive
    with suppress(*ZIP_ERRORS), archive.open(files[0]) as content:
        copy = stack.enter_context(TemporaryFile())
        shutil.copyfileobj(content, copy)
        inner = stack.enter_context(ZipFile(copy))
        names = [info.filename for info in _visible_files(inner)]
        is_bundle = any(name.startswith("labs/") for name in names) and "start.py" in names
        if sum(is_notebook(name) or name.endswith(".zip") for name in names) > 1 and not is_bundle:
            return inner
    return archive


def _visible_files(archive: ZipFile) -> list[ZipInfo]:
    hidden = {"__MACOSX", ".DS_Store", ".ipynb_checkpoints", ".ds101-counterexamples"}
    return [info for info in archive.infolist() if not info.is_dir() and hidden.isdisjoint(info.filename.split("/"))]


def _is_tar(path: Path) -> bool:
    # An uncompressed tar file that ends with a student's zip file also looks like a zip file.
    return (path.suffix.casefold() == ".tar" or not is_zipfile(path)) and tarfile.is_tarfile(path)


def _folder_files(folder: Path) -> Iterator[_File]:
    def fail(error: OSError) -> None:
        raise error

    for parent, folders, names in os.walk(folder, onerror=fail):
        folders[:] = sorted(set(folders) - TOOL_FOLDERS)
        # The library has most of the files in a student bundle, so a class of repositories would exceed the limit.
        if {"ds101", "labs"} <= set(folders) and Path(parent, "ds101", "__init__.py").is_file():
            folders.remove("ds101")
        for path in (Path(parent, name) for name in (*folders, *sorted(names))):
            relative = path.relative_to(folder).as_posix()
            if path.is_file() and not path.is_symlink():
                yield _File(relative, path.stat().st_size, partial(io.FileIO, path))
            elif path.is_symlink() or not path.is_dir():
                yield _File(relative, 0, None)


def _tar_files(archive: tarfile.TarFile) -> Iterator[_File]:
    for member in archive:
        if not member.isdir() and TOOL_FOLDERS.isdisjoint(member.name.split("/")):
            is_regular = member.isfile() or member.islnk()  # A hard link refers to another member of the archive.
            yield _File(member.name, member.size, partial(archive.extractfile, member) if is_regular else None)


def _convert(path: Path, files: Iterator[_File], target: IO[bytes], outcome: Outcome) -> IO[bytes]:
    total = 0
    with ZipFile(target, "w") as archive:
        for count, file in enumerate(files):
            if (total := total + file.size) > MAX_BYTES or count >= MAX_FILES:
                raise CourseError(
                    f"{path} exceeds the limit of {MAX_FILES:,} files or {MAX_BYTES >> 30} GB. Collect it in parts."
                )
            try:
                content = file.open() if file.open else None  # no encoding, because this is not a path
            except KeyError:  # The target of a hard link is missing.
                content = None
            if content is None:
                outcome.problem(f"{printable(file.path)}: not collected, because it is a link or a special file.")
                continue
            with content, archive.open(printable(file.path), "w", force_zip64=True) as copy:
                shutil.copyfileobj(content, copy)
    return target
