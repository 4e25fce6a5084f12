"""Extract one submission from an archive, within limits and without trusting the names of its files."""

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import datetime
from hashlib import sha256
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple
from zipfile import ZipFile, ZipInfo

from autograder.grading.parsing.archive_names import EntryName
from autograder.grading.parsing.names import is_notebook, mentions_lab, named_notebook
from autograder.grading.submissions.safe_files import MAX_DEPTH
from autograder.grading.submissions.submission_files import (
    MAX_FILE_BYTES,
    MAX_RAW_NOTEBOOK_BYTES,
    SKIPPED,
    TIME_RECORD,
    TIMESTAMP,
    ZIP_ERRORS,
)

MAX_FILES = 1000
MAX_BYTES = 2 * MAX_RAW_NOTEBOOK_BYTES
MAX_NAME_BYTES = 120
UTF8_FLAG = 0x800

Files = dict[str, ZipInfo]  # The files of an archive, by path.


class Entry(NamedTuple):
    """A file in an archive, with its parsed name."""

    info: ZipInfo
    name: EntryName


@dataclass(eq=False)
class Submission:
    """The files of one student or group in an archive, and what else the archive states about them."""

    entries: list[Entry]
    submitters: list[list[str]] = field(default_factory=list)  # The name, email address and ID of each.
    submitted: datetime | None = None
    notes: list[str] = field(default_factory=list)
    zone: str = ""  # The abbreviation of the time zone of `submitted`, if it is ambiguous.
    earlier: list[Submission] = field(default_factory=list)  # The earlier attempts in the archive, oldest first.

    @property
    def name(self) -> EntryName:
        """The parsed name of one file, which has the system, number and name of the submitter."""
        return self.entries[0].name

    @property
    def attachment(self) -> int:
        """A number that is larger for a later upload, or 0 if the archive does not give an order."""
        return max(name.attachment for _, name in self.entries)


class Unpacked(NamedTuple):
    """The paths of the files that were extracted, and a message about each file that was not."""

    files: list[str]
    skipped: list[str]


def entry_path(info: ZipInfo) -> str:
    """Return the path of an entry. Many programs write UTF-8 names without setting the flag that says so."""
    if not info.flag_bits & UTF8_FLAG:
        with suppress(UnicodeError):
            return info.filename.encode("cp437").decode("utf-8")
    return info.filename


def printable(text: str) -> str:
    """Replace the characters that would control a terminal."""
    return "".join(character if character.isprintable() else "_" for character in text)


def fingerprint(entries: Sequence[Entry]) -> str:
    """Summarize the names and contents of a submission's files without extracting them."""
    return sha256(ascii(sorted((name.path, info.file_size, info.CRC) for info, name in entries)).encode()).hexdigest()


def unpack(
    archive: ZipFile, entries: Sequence[Entry], folder: Path, lab: str, notebooks: Sequence[str] = ()
) -> Unpacked:
    """Extract a submission into an empty folder.

    If a file that may contain the student's work is skipped, the reason is saved in the folder, so that grading holds
    the submission for review. `notebooks` has the names of the lab's notebooks if there are several.

    Raises:
        OSError: The folder cannot be written.
    """
    result, reasons, remaining_bytes = Unpacked([], []), [], MAX_BYTES
    excess: list[str] = []
    by_age = sorted(entries, key=lambda entry: entry.name.attachment)
    newest = {_upload_name(name.path, notebooks): name for _, name in by_age}
    for info, name in sorted(
        entries, key=lambda entry: (not is_notebook(entry.name.path), not _may_be_work(entry.name.path))
    ):
        parts = _safe_parts(name.path)
        shown, latest = "/".join(parts), newest[_upload_name(name.path, notebooks)]
        if {TIMESTAMP, TIME_RECORD, SKIPPED} & {part.casefold() for part in parts}:
            result.skipped.append(f"{shown} was ignored, because students cannot set their submission time or status.")
            continue
        is_for_lab = named_notebook(shown, notebooks) if notebooks else mentions_lab(shown, lab)
        if latest.attachment > name.attachment and is_notebook(shown) and is_for_lab:
            result.skipped.append(f"{shown} was ignored, because {printable(latest.path)} was uploaded later.")
            continue
        if len(result.files) >= MAX_FILES:
            excess.append(shown)
            continue
        limit = min(remaining_bytes, MAX_RAW_NOTEBOOK_BYTES if is_notebook(shown) else MAX_FILE_BYTES)
        if info.file_size > limit:
            problem = f"is too large ({info.file_size:,} bytes, and the limit is {limit:,})"
        else:
            problem = _extract(archive, info, folder, parts, result.files)
            remaining_bytes -= info.file_size
        if problem:
            result.skipped.append(f"{shown} {problem} and was not collected.")
            if _may_be_work(shown):
                reasons.append(result.skipped[-1])
    if excess:
        others = f" and {len(excess) - 1:,} more" if len(excess) > 1 else ""
        result.skipped.append(f"Not collected, because of the limit of {MAX_FILES:,} files: {excess[0]}{others}.")
        if _may_be_work(excess[0]):
            reasons.append(result.skipped[-1])
    if reasons:
        (folder / SKIPPED).write_text(" ".join(reasons[:5]), encoding="utf-8")
    return result


@contextmanager
def temporary_copy(
    archive: ZipFile, entries: Sequence[Entry], lab: str, notebooks: Sequence[str] = ()
) -> Iterator[Path]:
    """Extract a submission into a temporary folder that is named after the lab."""
    with TemporaryDirectory(prefix="ds101-") as student:
        folder = Path(student, lab)
        folder.mkdir()
        unpack(archive, entries, folder, lab, notebooks)
        yield folder


def _may_be_work(path: str) -> bool:
    return is_notebook(path) or path.casefold().endswith(".zip")


def _upload_name(path: str, notebooks: Sequence[str]) -> str:
    """Remove the ``-1`` that Canvas adds when a student uploads a file name for the second time.

    >>> [_upload_name(path, ["part-1", "part-2"]) for path in ("part-1.ipynb", "part-2.ipynb", "part-1-2.ipynb")]
    ['part-1.ipynb', 'part-2.ipynb', 'part-1.ipynb']
    """
    stripped = re.sub(r"(?<!lab)-\d+(?=\.ipynb$)", "", path.casefold())
    return stripped if named_notebook(stripped, notebooks) == named_notebook(path, notebooks) else path.casefold()


def _safe_parts(path: str) -> list[str]:
    """Split a path into names that stay inside the submission's folder and that grading will read."""
    parts = [printable(part) for part in path.split("/") if part not in ("", ".", "..")] or ["file"]
    return [part.encode()[-MAX_NAME_BYTES:].decode(errors="ignore") for part in parts[-MAX_DEPTH:]]


def _extract(archive: ZipFile, info: ZipInfo, folder: Path, parts: list[str], files: list[str]) -> str:
    """Write a file and add its path to `files`, or return what is wrong with it."""
    try:
        with archive.open(info) as file:
            content = file.read(info.file_size + 1)  # Unlike `archive.read`, this bounds what is decompressed.
    except ZIP_ERRORS:
        return "is damaged or encrypted"
    path = folder.joinpath(*parts)
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
    except FileExistsError, NotADirectoryError:
        path = folder / path.name  # Another file of the submission has the name of this file's folder.
    if path.exists():
        path = next(copy for number in count(2) if not (copy := path.with_name(f"({number}) {path.name}")).exists())
    path.write_bytes(content)
    files.append(path.relative_to(folder).as_posix())
    return ""
