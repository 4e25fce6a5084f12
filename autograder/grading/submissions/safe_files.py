"""Read untrusted folders without following links, opening devices or reading without a limit.

Every folder is opened relative to its parent and never through a symbolic link. Nothing outside a submission can be
reached that way, even if a folder is replaced while it is being read.
"""

import errno
import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager
from fnmatch import fnmatch
from pathlib import Path

MAX_DEPTH = 8  # levels of folders
MAX_ENTRIES = 5_000  # names per folder
MACHINE_FAULTS = (errno.EMFILE, errno.ENFILE, errno.ENOMEM, errno.EIO)


class Unreadable(Exception):
    """A part of a submission that was not read. The message says why."""


def is_text(name: str) -> bool:
    """Return whether a file name can be stored in the gradebook and printed."""
    return name.isprintable() and len(name.encode()) <= 128  # A surrogate, which has no encoding, is not printable.


@contextmanager
def open_folder(folder: Path | str, parent: int | None = None) -> Iterator[int]:
    """Open a folder and yield its descriptor. Only the outermost folder, which is the instructor's, may be a link."""
    flags = os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC | (0 if parent is None else os.O_NOFOLLOW)
    try:
        descriptor = os.open(folder, flags, dir_fd=parent)
    except OSError as error:
        message = f"{folder} is not a folder that can be read: links are not followed."
        raise _unreadable(error, folder, message) from error
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def visible_names(folder: int) -> list[str]:
    """Return the names in a folder that are not hidden, or none if listing it is not permitted."""
    try:
        return [name for name in os.listdir(folder)[:MAX_ENTRIES] if is_text(name) and name[0] != "."]
    except PermissionError:
        return []


def walk(folder: int, ignore: list[str], skipped: list[str], path: str = "") -> Iterator[tuple[str, int, str]]:
    """Yield the path, the open parent folder and the name of each file. Add the reasons for omissions to `skipped`."""
    for name in sorted(os.listdir(folder))[:MAX_ENTRIES]:
        if any(fnmatch(name, pattern) for pattern in ignore):
            continue
        relative = f"{path}{name}"
        if not is_text(name):
            skipped.append(f"a file whose name is not plain text ({ascii(name)[:60]})")
            continue
        try:
            if not stat.S_ISDIR(file_mode(folder, name)):
                yield relative, folder, name
            elif relative.count("/") >= MAX_DEPTH:
                skipped.append(f"{relative}: folders may be nested at most {MAX_DEPTH} levels deep")
            else:
                with open_folder(name, folder) as inner:
                    yield from walk(inner, ignore, skipped, f"{relative}/")
        except Unreadable as reason:
            skipped.append(str(reason))


def read_file(folder: int, name: str, limit: int) -> bytes:
    """Return the content of a regular file of at most `limit` bytes.

    Raises:
        FileNotFoundError: There is no such file.
        Unreadable: The file is too large, is not a regular file, or lacks read permission.
    """
    mode = file_mode(folder, name)
    if stat.S_ISLNK(mode):
        raise Unreadable(f"{name} is a symbolic link, and those are not followed.")
    if not stat.S_ISREG(mode):
        raise Unreadable(f"{name} is not a plain file.")
    try:
        descriptor = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC, dir_fd=folder)
        with os.fdopen(descriptor, "rb") as file:
            if not stat.S_ISREG(os.fstat(descriptor).st_mode):
                raise Unreadable(f"{name} is not a plain file.")
            content = file.read(limit + 1)
    except OSError as error:
        raise _unreadable(error, name, f"{name} can't be read ({error.strerror}).") from error
    if len(content) > limit:
        raise Unreadable(f"{name} is too large: the limit is {limit:,} bytes.")
    return content


def file_mode(folder: int, name: str) -> int:
    """Return the `st_mode` of an entry without following a link. Raise `FileNotFoundError` or `Unreadable`."""
    try:
        return os.stat(name, dir_fd=folder, follow_symlinks=False).st_mode
    except FileNotFoundError:
        raise
    except OSError as error:
        raise _unreadable(error, name, f"{name} can't be read ({error.strerror}).") from error


def _unreadable(error: OSError, name: Path | str, message: str) -> Unreadable:
    """Explain an error, or raise it if the machine is at fault and not the submission."""
    if error.errno in MACHINE_FAULTS:
        raise error
    if isinstance(error, PermissionError):
        return Unreadable(f"{name} cannot be read because of its permissions or those of its folder.")
    return Unreadable(message)
