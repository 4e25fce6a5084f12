"""Private temporary folders with short paths, which are cleaned up even if their owner is killed.

The process that creates a folder holds a lock on it, and the kernel releases that lock when the process exits. An
unlocked folder is therefore abandoned, and the next process that creates a folder removes it.
"""

import fcntl
import functools
import os
import shutil
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

FALLBACK_PARENT = "/tmp"
MAX_PARENT_BYTES = 64  # Socket paths under the parent directory must fit in 107 bytes.
PREFIX = "ds101-box-"
MIN_AGE = 60.0  # A folder younger than this many seconds may not have been locked yet.


def parent_directory() -> str:
    """Return the parent directory for temporary folders: TMPDIR, or /tmp if the path of TMPDIR is too long."""
    preferred = tempfile.gettempdir()
    return (
        FALLBACK_PARENT
        if len(preferred.encode()) > MAX_PARENT_BYTES and os.access(FALLBACK_PARENT, os.W_OK)
        else preferred
    )


class Folder:
    """A new folder that only the current user can access. Call `remove` when it is no longer needed."""

    def __init__(self) -> None:
        _sweep(parent_directory(), int(time.monotonic() / MIN_AGE) if MIN_AGE else 0)
        self.path = Path(tempfile.mkdtemp(prefix=PREFIX, dir=parent_directory()))
        self._lock = os.open(self.path, os.O_RDONLY)
        fcntl.flock(self._lock, fcntl.LOCK_EX)

    def remove(self) -> None:
        """Delete the folder and release its lock. This is idempotent."""
        if self._lock >= 0:
            remove(self.path)
            os.close(self._lock)
            self._lock = -1


@contextmanager
def temporary() -> Iterator[Path]:
    """Create a folder that is removed when the `with` block ends."""
    folder = Folder()
    try:
        yield folder.path
    finally:
        folder.remove()


@functools.lru_cache(maxsize=1)
def _sweep(parent: str, minute: int) -> None:
    """Remove abandoned folders. The `minute` argument is a cache key that limits this to once per minute."""
    for folder in Path(parent).glob(f"{PREFIX}*"):
        with suppress(OSError):
            if time.time() - folder.stat().st_mtime > MIN_AGE and not folder.is_symlink():
                lock = os.open(folder, os.O_RDONLY | os.O_NOFOLLOW)
                try:
                    fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    remove(folder)
                finally:
                    os.close(lock)


def remove(folder: Path) -> None:
    """Delete a folder recursively, even if a sandboxed program has revoked the permissions on its subfolders."""
    for parent, subfolders, _ in os.walk(folder):
        for name in subfolders:
            path = os.path.join(parent, name)
            if not os.path.islink(path):
                with suppress(OSError):
                    os.chmod(path, 0o700)
    shutil.rmtree(folder, ignore_errors=True)
