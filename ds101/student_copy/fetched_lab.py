"""A student's copy of a lab from an nbgrader exchange, which later releases update without losing any work.

To tell the student's changes from the instructor's, each released notebook is also kept as it was fetched. These
originals and the backups are next to the lab's folder, because everything inside that folder is submitted.
"""

import hashlib
import json
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from ds101.atomic_write import write_file
from ds101.student_copy.notebook_merge import Notebook, merge_notebook, parse_notebook
from ds101.student_copy.upgrade import MANIFEST, read_manifest, serialize

ORIGINALS = ".ds101-originals"
BACKUPS = "before-corrections"
# A notebook names its original in its own metadata. If an open editor saves the old version over a corrected one,
# the correction is therefore offered again.
ORIGINAL_KEY = "ds101_original"


@dataclass(frozen=True)
class FetchedLab:
    """A lab's folder in the exchange, and the student's folder for it, which may not exist yet."""

    released: Path
    folder: Path

    def is_outdated(self) -> bool:
        """Return whether a released file is missing from the student's folder, or has changed since it was fetched."""
        try:
            return any(self._fetched_digest(name) != _digest(content) for name, content in self._released_files())
        except OSError:  # The instructor may be replacing the release at this moment.
            return False

    def update(self) -> list[str]:
        """Bring the student's folder up to date, and return a message about each file that they had changed."""
        files, messages = dict(self._released_files()), []
        for name, content in files.items():
            if self._fetched_digest(name) != _digest(content):
                messages.append(self._update_file(name, content))
        manifest = {name: _digest(content) for name, content in files.items()}
        write_file(self._originals / MANIFEST, json.dumps(manifest, indent=1).encode())
        return [message for message in messages if message]

    @property
    def _originals(self) -> Path:
        return self.folder.parent / ORIGINALS / self.folder.name

    def _released_files(self) -> Iterator[tuple[str, bytes]]:
        for path in sorted(self.released.rglob("*")):
            if path.is_file():
                yield path.relative_to(self.released).as_posix(), path.read_bytes()

    def _fetched_digest(self, name: str) -> str:
        """Return the digest of the released file on which the student's is based, or "" if there is none."""
        path = self.folder / name
        if not path.is_file():
            return ""
        notebook = _read_notebook(path)
        if notebook and ORIGINAL_KEY in notebook["metadata"]:
            return str(notebook["metadata"][ORIGINAL_KEY])
        return read_manifest(self._originals).get(name, "")

    def _update_file(self, name: str, content: bytes) -> str:
        path = self.folder / name
        if name.endswith(".ipynb") and (notebook := parse_notebook(content)):
            write_file(self._originals / _digest(content), content)
            notebook["metadata"][ORIGINAL_KEY] = _digest(content)
            return self._update_notebook(name, notebook)
        if path.is_file() and _digest(path.read_bytes()) not in (self._fetched_digest(name), _digest(content)):
            corrected = path.with_name(f"{path.stem}-corrected{path.suffix}")
            if corrected.is_file() and corrected.read_bytes() != content:  # An interrupted fetch may have written it.
                self._back_up(corrected)
            write_file(corrected, content)
            return f"You have changed {name}, so it was kept. The new version is {corrected.name}."
        write_file(path, content)
        return ""

    def _update_notebook(self, name: str, released: Notebook) -> str:
        path = self.folder / name
        backup = self._back_up(path)
        if own := _read_notebook(path):
            original = None
            with suppress(OSError):  # A lab that was copied instead of fetched has no original.
                original = parse_notebook((self._originals / self._fetched_digest(name)).read_bytes())
            released = merge_notebook(original or released, own, released)
        write_file(path, serialize(released))
        return f"{name} was updated. Your previous version is {backup}." if backup else ""

    def _back_up(self, path: Path) -> Path | None:
        if not path.is_file():
            return None
        time = f"{datetime.now():%Y-%m-%d-%H%M%S-%f}"
        backup = self.folder.parent / BACKUPS / self.folder.name / time / path.relative_to(self.folder)
        write_file(backup, path.read_bytes())
        return backup


def _read_notebook(path: Path) -> Notebook | None:
    return parse_notebook(path.read_bytes()) if path.suffix == ".ipynb" and path.is_file() else None


def _digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:16]
