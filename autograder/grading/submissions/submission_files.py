"""Find the submissions in `submitted/`, and read their notebooks, files and submission times."""

import os
import posixpath
import stat
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from hashlib import sha256
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

from autograder.grading.course import CourseError
from autograder.grading.parsing.names import is_notebook, mentions_lab
from autograder.grading.parsing.spreadsheet import decode_text
from autograder.grading.submissions import work
from autograder.grading.submissions.repository_files import lab_files
from autograder.grading.submissions.safe_files import (
    MAX_ENTRIES,
    Unreadable,
    file_mode,
    is_text,
    open_folder,
    read_file,
    visible_names,
    walk,
)
from autograder.notebooks.parse import outline, without_outputs

MAX_NOTEBOOK_BYTES = 16 << 20  # bytes in a notebook without its outputs
MAX_RAW_NOTEBOOK_BYTES = 256 << 20
MAX_NOTEBOOKS = 20  # per submission
MAX_FILE_BYTES = 10 << 20  # bytes in any other file
MAX_FILES = 200
MAX_TOTAL_BYTES = 20 << 20  # bytes in all other files together
TIMESTAMP = "timestamp.txt"
TIME_RECORD = ".ds101-time.json"  # In a submission: what is known about its time in the exchange.
SKIPPED = ".ds101-skipped.txt"  # In a submission: why `collect` could not extract a notebook.
REPLACED = ".replaced"  # In submitted/: the versions that `collect` has replaced.
SAVED_COUNTEREXAMPLES = ".ds101-counterexamples"  # `check` creates this folder next to the notebook.
NOTEBOOK = "notebook.ipynb"  # In a digest, this replaces the name of the notebook, which does not matter.
STAGING = ".collecting"
NOT_STUDENTS = (REPLACED, STAGING, ".git", ".ipynb_checkpoints")
ZIP_ERRORS = work.ZIP_ERRORS


@dataclass
class Submitted:
    """The contents of a submission.

    Attributes:
        notebook: The notebook to grade, if there is one.
        notebooks: All candidate notebooks, by path.
        files: The other files, by path.
        timestamp: The text of the `timestamp.txt` that applies to the notebook.
        timestamps: The text of every `timestamp.txt`, by folder. The student's own folder is "".
        notes: Notes for the instructor.
        reason: A message that explains why the notebook is missing or unreadable. It is part of the digest, so
            rewording it makes the affected submissions look changed in existing gradebooks.
        grader_fault: Whether the problem lies with the grading machine rather than the submission.
        outlines: The metadata of each notebook that was too large to keep its outputs, by the content that was kept.
    """

    notebook: bytes | None = None
    notebooks: dict[str, bytes] = field(default_factory=dict)
    files: dict[str, bytes] = field(default_factory=dict)
    timestamp: str = ""
    notes: list[str] = field(default_factory=list)
    reason: str = ""
    grader_fault: bool = False
    timestamps: dict[str, str] = field(default_factory=dict)
    outlines: dict[bytes, bytes] = field(default_factory=dict)
    _last_digest: tuple[dict[str, bytes], str] | None = field(default=None, init=False, repr=False, compare=False)

    @property
    def digest(self) -> str:
        """A hash of the work, which shows whether it has been graded already."""
        contents = {**self.files, NOTEBOOK: self.notebook or self.reason.encode()}
        # Hashing parses the notebook. A `cached_property` would go stale when another notebook is chosen.
        if self._last_digest is None or self._last_digest[0] != contents:
            self._last_digest = contents, work.work_digest(contents)
        return self._last_digest[1]

    def has_digest(self, recorded: str) -> bool:
        """Return whether a recorded digest is that of this submission."""
        return recorded in (self.digest, self.exact_digest)

    @property
    def exact_digest(self) -> str:
        """A hash of every byte, which is what releases up to 0.18.0 recorded."""
        total = sha256()
        for name, content in sorted({**self.files, "": self.notebook or self.reason.encode()}.items()):
            total.update(sha256(name.encode()).digest() + sha256(content).digest())
        return total.hexdigest()

    def choose(self, path: str) -> None:
        """Select the notebook at this path, if there is one, and the timestamp that applies to it.

        Timestamps at the top of the submission take precedence, because that is where the exchange and the instructor
        put them. One in a subfolder may be the student's own.
        """
        self.notebook = self.notebooks.get(path)
        top_level = sorted(folder for folder in self.timestamps if "/" not in folder)
        folders = [path.partition("/")[0], *top_level, posixpath.dirname(path)]
        self.timestamp = next((self.timestamps[folder] for folder in folders if folder in self.timestamps), "")


def submissions(submitted: Path, lab: str, labs: Collection[str] = (), skip: Collection[str] = ()) -> list[str]:
    """Return the sorted IDs of the students who have submitted a lab. See also `invalid_folders`.

    A folder that is named after another of the course's `labs` does not count, however similar the names are.
    The folders of the students in `skip` are not read.
    """
    return sorted(name for name in _folders_with(submitted, lab, labs, skip) if _is_student_id(name))


def invalid_folders(submitted: Path, lab: str) -> list[str]:
    """Return, in printable form, the folders that contain a lab but whose names cannot be student IDs."""
    names = (name for name in _folders_with(submitted, lab) if not _is_student_id(name))
    return sorted(name.encode("utf-8", "backslashreplace").decode() for name in names)


def unknown_entries(submitted: Path, labs: list[str]) -> Iterator[tuple[str, list[str]]]:
    """Yield each student whose folder has entries but no lab, with the first few of those entries."""
    if not submitted.is_dir():
        return
    for folder in sorted(submitted.iterdir()):
        if not _is_student_id(folder.name):
            continue
        try:
            names = sorted(name for name in os.listdir(folder) if is_text(name) and name[0] != ".")
        except OSError:  # The entry is a file, or it is not readable.
            names = []
        if names and not any(mentions_lab(name, lab) for name in names for lab in labs):
            yield folder.name, names[:3]


def read_submission(
    submitted: Path, student: str, lab: str, ignore: list[str], labs: Collection[str] = ()
) -> Submitted:
    """Read a student's submission. Whatever is wrong with it is reported in the result, not raised.

    Args:
        submitted: The folder that contains all submissions.
        student: The name of the student's folder.
        lab: The full name of the lab.
        ignore: Patterns for the names of files that are not part of a submission.
        labs: The names of all labs in the course.
    """
    result, skipped = Submitted(), list[str]()
    try:
        with open_folder(submitted) as top, open_folder(student, top) as student_folder:
            names = visible_names(student_folder)
            entries = sorted(_entries(names, lab, labs), key=lambda name: (name != lab, name))
            loose = [name for name in entries if is_notebook(name) or _is_regular(student_folder, name)]
            places = [name for name in entries if name not in loose] if names else [lab]
            for place in places:
                with open_folder(place, student_folder) as folder:
                    _read_notebooks(result, _walk_work(folder, ignore, skipped, f"{place}/"))
                    _read_timestamp(result, folder, place)
                    with suppress(FileNotFoundError, Unreadable):
                        result.reason = read_file(folder, SKIPPED, 10_000).decode("utf-8", "replace")
                    if not result.files:
                        _read_other_files(result, folder, [*ignore, SKIPPED], [])
            _read_notebooks(result, ((name, student_folder, name) for name in loose))
            if not result.notebooks:
                _read_files(result, ((name, student_folder, name) for name in loose if not is_notebook(name)), [])
            # Next to the notebook of another lab, a timestamp says nothing about this lab's folder.
            if loose or not any(map(is_notebook, names)):
                _read_timestamp(result, student_folder, "")
        _read_zipped(result, lab, labs)
        usual = f"{lab}/{lab}.ipynb"
        result.choose(usual if usual in result.notebooks else next(iter(result.notebooks), usual))
        if list(result.timestamps) == [""] and set(names) - {*entries, TIMESTAMP}:
            result.notes.append(f"The submission time is from {student}/{TIMESTAMP}. Check that it is for this lab.")
        if result.notebook is None:
            result.reason = result.reason or next(iter(skipped), _no_notebook(result, lab))
    except Unreadable as reason:
        result.reason = str(reason)
    except OSError as error:
        return unread_because(error)
    return result


def unread_because(fault: OSError) -> Submitted:
    """Return a submission that the grading machine failed to read, which the next run tries again."""
    message = f"The submission could not be read ({fault.strerror}), so it needs manual review."
    return Submitted(reason=message, grader_fault=True)


def read_work(path: Path, lab: str, ignore: list[str]) -> str:
    """Return a hash that is equal for folders with the same work, or "" if some of the work cannot be read.

    Raises:
        Unreadable: The folder cannot be opened.
    """
    result, skipped = Submitted(), list[str]()
    with open_folder(path.parent) as parent, open_folder(path.name, parent) as folder:
        _read_notebooks(result, _walk_work(folder, ignore, skipped))
        _read_other_files(result, folder, ignore, skipped)
    _read_zipped(result, lab, ())
    if result.reason or SKIPPED in result.files:
        return ""
    notebooks = result.notebooks
    if len(notebooks) == 1:
        notebooks = {NOTEBOOK: next(iter(notebooks.values()))}
    omissions = {f"omitted/{number}": reason.encode(errors="replace") for number, reason in enumerate(skipped)}
    return work.work_digest(result.files | notebooks | omissions, ignore_copy_numbers=True)


def _walk_work(folder: int, ignore: list[str], skipped: list[str], prefix: str = "") -> Iterator[tuple[str, int, str]]:
    """Walk a submission's folder, without the files that ds101 itself puts there."""
    return walk(folder, [*ignore, SAVED_COUNTEREXAMPLES, TIME_RECORD], skipped, prefix)


def _read_other_files(result: Submitted, folder: int, ignore: list[str], skipped: list[str]) -> None:
    """Read everything in a submission's folder except its notebooks."""
    _read_files(result, _walk_work(folder, [*ignore, "*.ipynb"], skipped), skipped)


def _is_student_id(name: str) -> bool:
    return is_text(name) and not name.startswith(".")  # nbgrader does not see hidden folders.


def _is_regular(folder: int, name: str) -> bool:
    return stat.S_ISREG(file_mode(folder, name))


def _entries(names: Iterable[str], lab: str, labs: Collection[str]) -> list[str]:
    """Return the names that mention a lab, except those of other labs: quiz2 is not a submission for quiz."""
    others = set(labs) - {lab}
    return [
        name for name in names if (name == lab or mentions_lab(name, lab)) and name.removesuffix(".ipynb") not in others
    ]


def _folders_with(submitted: Path, lab: str, labs: Collection[str] = (), skip: Collection[str] = ()) -> Iterator[str]:
    try:
        names = os.listdir(submitted) if submitted.is_dir() else []
    except PermissionError:
        raise CourseError(f"You do not have permission to read {submitted}. Check its permissions.") from None
    return (name for name in set(names).difference(NOT_STUDENTS, skip) if _contains(submitted / name, lab, labs))


def _contains(folder: Path, lab: str, labs: Collection[str]) -> bool:
    """Return whether a student's folder contains a lab. An unreadable folder counts, so it is reported later."""
    try:
        return bool(_entries(os.listdir(folder), lab, labs))
    except PermissionError:
        return True
    except OSError:
        return False


def _read_timestamp(result: Submitted, folder: int, path: str) -> None:
    try:
        text, _ = decode_text(read_file(folder, TIMESTAMP, MAX_FILE_BYTES))
        result.timestamps[path] = text[:100].strip()
    except FileNotFoundError:
        pass
    except Unreadable as reason:
        result.timestamps[path] = str(reason)  # It is then reported like any other invalid timestamp.


def _read_zipped(result: Submitted, lab: str, labs: Collection[str]) -> None:
    """Read the notebooks inside the submission's zip files, except the course material in a copy of the bundle."""
    damaged = []
    for name, content in result.files.items():
        if not name.casefold().endswith(".zip"):
            continue
        try:
            with ZipFile(BytesIO(content)) as archive:
                wanted = lab_files(archive.namelist(), lab, labs)
                for entry in [entry for entry in archive.infolist() if entry.filename in wanted][:MAX_ENTRIES]:
                    is_copy = {"__MACOSX", ".ipynb_checkpoints"} & set(entry.filename.split("/"))
                    if not is_notebook(entry.filename) or is_copy or len(result.notebooks) >= MAX_NOTEBOOKS:
                        continue
                    if entry.file_size > MAX_NOTEBOOK_BYTES:
                        result.reason = f"A notebook in {name} is too large: the limit is {MAX_NOTEBOOK_BYTES:,} bytes."
                        continue
                    with archive.open(entry) as file:
                        result.notebooks[f"{name}/{entry.filename}"] = file.read(MAX_NOTEBOOK_BYTES)
        except ZIP_ERRORS:
            damaged.append(f"{name} is damaged or encrypted.")
    if result.notebooks:
        result.notes += damaged
    elif damaged:
        result.reason = result.reason or damaged[0]


def _read_notebooks(result: Submitted, files: Iterable[tuple[str, int, str]]) -> None:
    """Read every notebook, because the choice among them depends on their contents."""
    for path, folder, name in files:
        if not is_notebook(name) or name.startswith("._"):  # macOS keeps a file's metadata in ._NAME.
            continue
        try:
            if len(result.notebooks) >= MAX_NOTEBOOKS:
                raise Unreadable(f"The submission has more than {MAX_NOTEBOOKS} notebooks.")
            content = original = read_file(folder, name, MAX_RAW_NOTEBOOK_BYTES)
            if len(content) > MAX_NOTEBOOK_BYTES and len(content := without_outputs(content)) > MAX_NOTEBOOK_BYTES:
                raise Unreadable(f"{name} is too large: the limit is {MAX_NOTEBOOK_BYTES:,} bytes.")
        except FileNotFoundError:
            continue
        except Unreadable as reason:
            result.reason = result.reason or str(reason)
        else:
            result.notebooks[path] = content
            if content is not original:
                result.outlines[content] = outline(original)
            if path.count("/") > 1:
                _read_timestamp(result, folder, posixpath.dirname(path))


def _no_notebook(result: Submitted, lab: str) -> str:
    others = ", ".join(sorted(result.files)[:3])
    reason = f"The submission has no notebook for {lab}.{f' It contains {others}.' if others else ''}"
    if any(name.endswith(".py") for name in result.files):
        reason += " A Python file is not graded by itself, so the lab's .ipynb file must be submitted."
    return reason


def _read_files(result: Submitted, files: Iterable[tuple[str, int, str]], skipped: list[str]) -> None:
    """Read files other than notebooks until a limit is reached, and add a note about each one that is skipped."""
    remaining_bytes = MAX_TOTAL_BYTES
    for seen, (path, folder, name) in enumerate(file for file in files if file[0] != TIMESTAMP):
        if seen >= MAX_ENTRIES or len(result.files) >= MAX_FILES:
            skipped.append(f"everything from {path} on: the limit is {MAX_FILES} files")
            break
        try:
            result.files[path] = read_file(folder, name, min(MAX_FILE_BYTES, remaining_bytes))
        except FileNotFoundError:
            continue
        except Unreadable as reason:
            skipped.append(str(reason))
        else:
            remaining_bytes -= len(result.files[path])
    result.notes += [f"Left out: {reason.rstrip('.')}." for reason in skipped[:10]]
    if len(skipped) > 10:
        result.notes.append(f"Left out: {len(skipped) - 10} more.")
