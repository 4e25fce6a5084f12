"""Restoring a renamed or deleted lab, from the originals in a bundle or from Git in a clone."""

import os
import subprocess
from collections.abc import Iterable, Iterator
from pathlib import Path

from ds101.atomic_write import write_file

ORIGINALS = ".ds101-released"
SUFFIX = ".released"  # With this, neither Jupyter nor the grader takes an original for the student's notebook.


def restore_labs(folder: Path, notebooks: Iterable[str]) -> Iterator[str]:
    """Add the missing files of each lab that lacks its notebook, and yield a message about each such notebook.

    Args:
        folder: A clone or a bundle.
        notebooks: The relative paths of the labs in the course map. A bundle's other assignments are restored too.
    """
    for notebook in sorted({*notebooks, *_bundled(folder, "labs/*/*.ipynb")}):
        if os.path.lexists(folder / notebook):
            continue
        try:
            originals = dict(_original_files(folder, notebook.rpartition("/")[0]))
            for name in sorted(originals, key=notebook.__eq__):  # The notebook comes last, as it marks a complete lab.
                if not os.path.lexists(folder / name):
                    write_file(folder / name, originals[name])
        except OSError, subprocess.CalledProcessError:
            pass  # The course must open anyway, and the message below says what to do.
        if (folder / notebook).is_file():
            yield f"Restored {notebook}, which was missing. None of your files were changed."
        else:
            yield f"Cannot restore {notebook}. Free some disk space and restart, or copy it from a fresh download."


def _bundled(folder: Path, pattern: str) -> list[str]:
    paths = (folder / ORIGINALS).glob(pattern + SUFFIX)
    return [path.relative_to(folder / ORIGINALS).as_posix().removesuffix(SUFFIX) for path in paths]


def _original_files(folder: Path, lab: str) -> Iterator[tuple[str, bytes]]:
    def git(*arguments: str) -> bytes:
        return subprocess.run(["git", *arguments], cwd=folder, capture_output=True, check=True).stdout

    if names := _bundled(folder, f"{lab}/**/*"):
        yield from ((name, (folder / ORIGINALS / (name + SUFFIX)).read_bytes()) for name in names)
    else:
        for name in os.fsdecode(git("ls-tree", "-rz", "--name-only", "HEAD", lab)).split("\0")[:-1]:
            yield name, git("show", f"HEAD:./{name}")
