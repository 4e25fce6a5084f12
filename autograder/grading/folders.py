"""Write files atomically, so that each is either the old or the new version."""

from __future__ import annotations

import mimetypes
import os
import shutil
from collections.abc import Container, Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from ds101.errors import Ds101Error

# The temporary file is next to the lab's folder, where students cannot choose names. If a killed run leaves it behind,
# the next run reuses it.
TEMPORARY_NAME = ".ds101-part"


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
            _write(folder / name, content, permissions, folder.with_name(TEMPORARY_NAME))
    except OSError as error:
        raise FolderError(
            f"Cannot write {error.filename or folder} ({error.strerror}). Free up disk space or check the permissions. "
            "The grades recorded so far are safe. Run the same command again to resume."
        ) from error


@contextmanager
def replacing(path: Path) -> Iterator[Path]:
    """Yield a temporary path to write to, which replaces `path` if the block succeeds.

    Raises:
        FolderError: The file cannot be written.
    """
    temporary = path.with_name(f".{path.name}.part")
    try:
        yield temporary
        temporary.replace(path)
    except OSError as error:
        raise FolderError(f"Cannot write {path} ({error.strerror}). Choose another file with --output.") from error
    finally:
        with suppress(OSError):
            temporary.unlink()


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


def _write(path: Path, content: bytes, permissions: int, temporary: Path) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary.unlink(missing_ok=True)
    try:
        temporary.write_bytes(content)
        temporary.chmod(permissions)
        temporary.replace(path)
    except OSError:
        with suppress(OSError):
            temporary.unlink(missing_ok=True)
        raise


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
