"""Read the code that must be sent to a grader on another machine, such as a Dask worker or Gradescope."""

import fnmatch
from pathlib import Path

from autograder.grading.assignments.release_checks import TEMPORARY_FILES
from ds101.labs import own_labs


def package_files(folder: Path, *, without: str = "") -> dict[str, bytes]:
    """Return the content of each file by its relative path, except for temporary files and the subfolder `without`."""
    files = {}
    for path in sorted(folder.rglob("*")):
        name = path.relative_to(folder)
        is_temporary = any(fnmatch.filter(name.parts, pattern) for pattern in TEMPORARY_FILES)
        if path.is_file() and not is_temporary and name.parts[0] != without:
            files[name.as_posix()] = path.read_bytes()
    return files


def own_specifications(root: Path) -> dict[str, bytes]:
    """Return the files of a course's own lab specifications, by their paths in `ds101.labs`."""
    folder = root / own_labs.SPECIFICATIONS
    # As in the student bundle, a link is left out, because it could lead to a solution.
    return {name: content for name, content in package_files(folder).items() if not (folder / name).is_symlink()}
