"""Save the instructor's changes to a file before ds101 replaces or removes it.

A generated notebook can also be edited directly, in JupyterLab or formgrader. To tell such a file from one that is
merely outdated, ds101 remembers a digest of each file that it generates. Whatever it does not recognize is saved.
"""

import json
import shutil
import sys
import tempfile
from collections.abc import Iterable
from datetime import datetime
from functools import cached_property
from pathlib import Path

from autograder.course_folder.built_in_labs import BUILT_FILES, file_digest
from autograder.installation import MATERIAL
from ds101.atomic_write import write_if_changed
from ds101.student_copy.upgrade import read_manifest

FOLDER = "backups"


class Backup:
    """The files that one command saves. Their folder is created only if there are any."""

    def __init__(self, root: Path) -> None:
        self._root = root

    def save_if_edited(self, path: Path) -> None:
        """Save a file of the course and say so, unless ds101 wrote it or has an identical one."""
        if not path.is_file():
            return
        name = path.relative_to(self._root).as_posix()
        is_built_in = (MATERIAL / name).is_file() and file_digest(MATERIAL / name) == file_digest(path)
        if not is_built_in and not is_as_written(self._root, name):
            saved = self._folder / name
            saved.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(path, saved)
            print(f"{name} may contain your changes, so it was saved as {saved}.", file=sys.stderr)

    @cached_property
    def _folder(self) -> Path:
        (self._root / FOLDER).mkdir(exist_ok=True)
        return Path(tempfile.mkdtemp(prefix=f"{datetime.now():%Y-%m-%d-%H%M}-", dir=self._root / FOLDER))


def remember(root: Path, paths: Iterable[Path]) -> None:
    """Record that ds101 wrote these files, so that it can replace them later without a backup. Forget missing ones."""
    digests = read_manifest(root / "solutions", BUILT_FILES)
    for path in paths:
        name = path.relative_to(root).as_posix()
        if path.is_file():
            digests[name] = file_digest(path)
        else:
            digests.pop(name, None)
    write_if_changed(root / "solutions" / BUILT_FILES, json.dumps(digests, indent=1).encode())


def is_as_written(root: Path, name: str) -> bool:
    """Return whether a file of the course is unchanged since `ds101 copy` or `ds101 notebooks` wrote it."""
    remembered = read_manifest(root / "solutions", BUILT_FILES).get(name)
    return remembered is not None and (root / name).is_file() and remembered == file_digest(root / name)
