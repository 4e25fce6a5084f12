"""The rule for replacing an output: unless ds101 wrote it and nobody has changed it since, it is renamed first."""

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from hashlib import sha256
from itertools import count
from pathlib import Path

from ds101.atomic_write import atomic_write

RECORD = ".ds101-written"
CACHES = frozenset({"__pycache__", ".DS_Store", ".ipynb_checkpoints"})  # Looking at a folder creates these.


def _digest(content: bytes) -> bytes:
    return sha256(content).hexdigest().encode()


class WrittenFiles:
    """The digests of the files that ds101 has written in or below a folder, which are kept in a hidden file there.

    Digests are only ever appended, so an interrupted command cannot make ds101 forget an earlier file. Each account has
    its own file, because several may share a folder without being able to change each other's files.
    """

    def __init__(self, folder: Path) -> None:
        self._record = folder / f"{RECORD}-{os.getuid()}"
        self._digests = {_digest(b"")}  # An empty file, such as one from mktemp, has nothing to lose.
        for record in folder.glob(f"{RECORD}-*"):
            with suppress(PermissionError):
                self._digests.update(record.read_bytes().split())

    def __contains__(self, path: Path) -> bool:
        """Return whether ds101 wrote the current content of a file, or of every file in a folder."""
        if path.is_symlink():
            return False
        if path.is_dir():
            return all(entry in self for entry in path.iterdir() if entry.name not in CACHES)
        return path.is_file() and _digest(path.read_bytes()) in self._digests

    def add(self, path: Path) -> None:
        """Record the current content of a file."""
        if (new := _digest(path.read_bytes())) not in self._digests:
            with self._record.open("ab") as record:
                record.write(b"\n" + new)  # The line break comes first, in case a failed write has left half a line.
            self._digests.add(new)

    def set_aside(self, path: Path, folder: Path | None = None) -> None:
        """Rename a file or folder that may contain someone's work. It stays where it is unless `folder` is given."""
        if not os.path.lexists(path) or path in self:
            return
        stem, suffix = (path.name, "") if path.is_dir() else (path.stem, path.suffix)
        names = ((folder or path.parent) / f"{stem}-old{number}{suffix}" for number in count(1))
        kept = path.rename(next(name for name in names if not os.path.lexists(name)))
        print(f"Renamed {path} to {kept}, because it may contain your changes.", file=sys.stderr)

    @contextmanager
    def replacing(self, path: Path, *, temporary: Path | None = None, aside: Path | None = None) -> Iterator[Path]:
        """Like `atomic_write`, but record the new file, and first call `set_aside` with the folder `aside`."""
        with atomic_write(path, temporary=temporary) as new:
            yield new
            self.add(new)  # This comes first, so that a file with the same content is not set aside.
            self.set_aside(path, aside)
