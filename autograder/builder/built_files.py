"""The record of the files that a build wrote, which are the only ones that a build may replace or remove.

The record is committed with the notebooks, so it is right in a fresh clone and on every branch. Asking git whether a
file is modified would not do, because students commit their work too.
"""

import hashlib
import json
import re
import subprocess
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from pathlib import Path

import nbformat

from ds101.atomic_write import write_file

RECORD = "notebooks.sum"
HEADER = "# The digests of the files that `ds101 notebooks` wrote. Commit this file together with them.\n"
ENTRY = re.compile(r"^([0-9a-f]{16})  (.+?)\r?$", re.M)
HOW_TO_REPLACE = (
    "If you are working in such a file, nothing needs to be done. To get the built version, first move the file out "
    "of its folder, and repeat in the text source any change that belongs to the course."
)


class BuiltFiles:
    """The built files of a project, by their POSIX paths relative to its root.

    Attributes:
        root: The root folder of the project.
        kept: The files that were not replaced because they may contain someone's work.
    """

    def __init__(self, root: Path) -> None:
        self.root = root
        self.kept: list[str] = []

    def recorded(self, name: str) -> set[str]:
        """Return the digests that the record has for a file. After a merge, there may be several."""
        return self._read()[name]

    def is_recorded(self, name: str) -> bool:
        """Return whether the record has a file's present content."""
        return digest(self.root / name) in self.recorded(name)

    def has_work(self, name: str) -> bool:
        """Return whether a file exists and is not as a build wrote it."""
        path = self.root / name
        return path.is_file() and not self.is_recorded(name) and digest(path) not in self._committed[name]

    def write(self, name: str, content: bytes) -> Iterator[Path]:
        """Write a file and yield its path, unless it already has this content or must be kept."""
        path = self.root / name
        if path.is_file() and path.read_bytes() == content:
            self.record(name)
        elif self.has_work(name):
            self.kept.append(name)
        else:
            write_file(path, content)
            self.record(name)
            yield path

    def remove(self, name: str) -> Iterator[Path]:
        """Remove a file and yield its path, if a build wrote it and nobody has changed it."""
        if not self.has_work(name):
            (self.root / name).unlink(missing_ok=True)
            self.record(name)
            yield self.root / name

    def record(self, name: str) -> None:
        """Record a file's present content as built, or forget the file if it does not exist."""
        entries, path = self._read(), self.root / name
        digests = {digest(path)} if path.is_file() else set()
        if entries[name] != digests:
            entries[name] = digests
            lines = (f"{value}  {file}\n" for file in sorted(entries) for value in sorted(entries[file]))
            write_file(self.root / RECORD, "".join([HEADER, *lines]).encode(errors="surrogateescape"))

    def _read(self) -> defaultdict[str, set[str]]:
        path = self.root / RECORD
        return _parse(path.read_bytes() if path.is_file() else b"")

    @cached_property
    def _committed(self) -> defaultdict[str, set[str]]:
        """The record of the current commit, which knows a notebook that was built again and then restored with git."""
        command = ["git", "show", f"HEAD:./{RECORD}"]
        try:
            return _parse(subprocess.run(command, cwd=self.root, capture_output=True, check=False).stdout)
        except OSError:  # git is optional.
            return _parse(b"")


def _parse(record: bytes) -> defaultdict[str, set[str]]:
    """Return the digests of each file. Other lines, such as the markers of a merge conflict, are ignored."""
    entries = defaultdict(set)
    for value, name in ENTRY.findall(record.decode(errors="surrogateescape")):
        entries[name].add(value)
    return entries


def digest(path: Path) -> str:
    """Return a digest of a file. That of a notebook changes when it is edited or run, but not when it is only saved."""
    content = path.read_bytes().replace(b"\r\n", b"\n")  # git may convert line endings.
    if path.suffix == ".ipynb":
        with suppress(ValueError, LookupError, TypeError, AttributeError, nbformat.ValidationError):
            cells = [
                [cell.get(key) or None for key in ("cell_type", "source", "outputs", "attachments")]
                + [cell.metadata.get(key) or None for key in ("nbgrader", "tags")]
                for cell in nbformat.reader.reads(content.decode()).cells
            ]
            content = json.dumps(cells, sort_keys=True).encode()
    return hashlib.sha256(content).hexdigest()[:16]
