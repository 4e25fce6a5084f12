"""Noticing that handlers read a file that handlers write. Reading a configuration or writing a log alone is harmless.

The order does not matter, because a file outlasts the trial that wrote it.
"""

import os
from stat import S_ISDIR
from typing import Any

LISTINGS = ("listdir", "scandir")
# These built-in functions read the path that is their first argument. Windows has its own tests for existence.
READERS = frozenset({*LISTINGS, "stat", "lstat", "access", "connect", "_path_exists", "_path_lexists", "_path_isfile"})
# For each audit event that changes a file, the position of that file among its arguments.
WRITE_EVENTS = {"open": 0, "os.remove": 0, "os.truncate": 0, "os.rename": 1, "os.link": 1, "os.symlink": 1}
AUDITED = frozenset({"open", "remove", "unlink", "truncate", "rename", "replace", "link", "symlink"})


class FileUses:
    """The paths that the handlers of one program have read and written. A folder's listing ends with a separator.

    Attributes:
        versions: The files that the current run has read. Compiled code, such as a database, can write them unseen.
    """

    def __init__(self) -> None:
        self.versions: dict[str, object] = {}
        self._read: set[str] = set()
        self._written: set[str] = set()

    def note_read(self, path: str) -> None:
        """Note that a handler is about to read a path."""
        self._read.add(path)
        if path not in self.versions:
            self.versions[path] = _version(path)

    def note_write(self, path: str) -> None:
        """Note that a handler is about to write a path."""
        self._written.update((path, os.path.join(os.path.dirname(path), "")))

    def shared_path(self) -> str | None:
        """End a run, and return a path that handlers have both read and written, if there is one."""
        versions, self.versions = self.versions, {}
        self._written.update(path for path, version in versions.items() if _version(path) != version)
        return min(self._read & self._written, default=None)


def path_of(argument: Any) -> str | None:
    """Return the absolute path that an argument names, if any. SQLite also accepts a URI."""
    if not isinstance(argument, str | bytes | os.PathLike):
        return None
    path = os.fsdecode(argument)
    if path.startswith("file:"):
        path = path.removeprefix("file:").removeprefix("//").partition("?")[0]
    return os.path.abspath(path)


def _version(path: str) -> object:
    try:
        status = os.stat(path)
    except OSError, ValueError:
        return None
    # Creating the folder for a log, or a log in a folder, is no change.
    return None if S_ISDIR(status.st_mode) else (status.st_ino, status.st_size, status.st_mtime_ns)
