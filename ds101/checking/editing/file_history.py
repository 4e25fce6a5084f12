"""The versions of the code that one Python file has had in one folder.

The notebook cannot record them, because its metadata would come along with a notebook from another computer. Each
version is kept in full, because overwriting the file with an old one, or with a partner's, looks just like an edit.
"""

import glob
from pathlib import Path

from ds101.labs.saved_files import FOLDER, unwritten, write_saved_file


class FileHistory:
    """The history of a file, which is identified by its name and by the digest of the code that it started with."""

    def __init__(self, file: Path, origin: str) -> None:
        self._folder = file.parent / FOLDER
        self._prefix = f"{file.stem}.{origin[:4]}."

    def digests(self) -> set[str]:
        """Return the digest of each version."""
        names = glob.glob(f"{glob.escape(self._prefix)}*.txt", root_dir=self._folder)
        return {name.removeprefix(self._prefix).removesuffix(".txt") for name in names}

    def keep(self, digest: str, text: str) -> Path | None:
        """Make sure that a version is saved in full, and return its path, or None if it cannot be written."""
        path = self._folder / f"{self._prefix}{digest}.txt"
        write_saved_file(path, text.encode(errors="backslashreplace"))
        return None if path in unwritten else path
