"""Write the graded folders and the output files of commands, and explain a failure to the instructor."""

import errno
import mimetypes
import os
import shutil
import tempfile
from collections.abc import Container, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

from autograder.grading.files.written_files import WrittenFiles
from ds101.atomic_write import atomic_write
from ds101.errors import Ds101Error

# The temporary file is next to the lab's folder, where students cannot choose names. If a killed run leaves it behind,
# the next run removes it.
TEMPORARY_NAME = ".ds101-part"
COURSE_FILES = ("deadlines.csv", "ds101-course.json", "gradebook.db", "grading_secret", "my_course.py")


class FolderError(Ds101Error, OSError):
    """A failure to write a folder of the course."""


def write_folder(folder: Path, files: dict[str, bytes], permissions: int, keep: Iterable[str] = ()) -> None:
    """Make a folder contain exactly these files, and those in `keep` that it already has.

    Raises:
        FolderError: The folder cannot be written.
    """
    try:
        folder.mkdir(parents=True, exist_ok=True)
        _remove_stale_entries(folder, {*files, *keep})
        for name, content in files.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            with atomic_write(folder / name, temporary=folder.with_name(TEMPORARY_NAME)) as temporary:
                temporary.write_bytes(content)
                temporary.chmod(permissions)
    except OSError as error:
        raise FolderError(
            f"Cannot write {error.filename or folder} ({error.strerror}). Free up disk space or check the permissions. "
            "The grades recorded so far are safe. Run the same command again to resume."
        ) from error


@contextmanager
def replacing(path: Path) -> Iterator[Path]:
    """Yield a temporary file for the block to create, which then replaces the output file of a command.

    Raises:
        FolderError: The file cannot be written.
    """
    try:
        if path.exists() and not path.is_file():  # A device or a pipe, such as /dev/stdout, must not be replaced.
            with tempfile.TemporaryDirectory() as folder:
                yield Path(folder, path.name)
                path.write_bytes(Path(folder, path.name).read_bytes())
            return
        target = Path(os.path.realpath(path))
        if target.name in COURSE_FILES and target.exists():  # Renaming it would leave the course without it.
            raise FileExistsError(errno.EEXIST, "it is one of the course's own files")
        with WrittenFiles(target.parent).replacing(target) as temporary:
            yield temporary
            if target.exists():
                temporary.chmod(target.stat().st_mode & temporary.stat().st_mode)  # A private file stays private.
    except OSError as error:
        raise FolderError(f"Cannot write {path} ({error.strerror}). Choose another file with --output.") from error


def neutralize_markup(folder: Path, lab_files: Container[str]) -> None:
    """Append .txt to the name of every HTML, SVG or XML file that is not one of `lab_files`.

    Formgrader serves these files from its own origin, so a script in one of them could change grades.
    """
    for path in sorted(folder.rglob("*")):
        kind = mimetypes.guess_type(path)[0] or ""
        is_markup = "html" in kind or "xml" in kind
        if is_markup and path.is_file() and path.relative_to(folder).as_posix() not in lab_files:
            path.replace(_unused_text_path(path))


def _unused_text_path(path: Path) -> Path:
    """Append .txt to a path as often as necessary to get one that does not exist."""
    candidate = path.with_name(f"{path.name}.txt")
    return _unused_text_path(candidate) if os.path.lexists(candidate) else candidate


def _remove_stale_entries(folder: Path, wanted: set[str]) -> None:
    """Remove what an earlier submission left, including a file where a folder is needed, and vice versa."""
    folders = {os.path.dirname(name) for name in wanted}
    folders |= {"/".join(name.split("/")[:end]) for name in folders for end in range(1, name.count("/") + 1)}
    for path in sorted(folder.rglob("*"), reverse=True):
        name = path.relative_to(folder).as_posix()
        if path.is_dir() and not path.is_symlink():
            if name not in folders:
                shutil.rmtree(path)
        elif name not in wanted:
            path.unlink()
