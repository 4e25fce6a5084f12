"""Combine the installed material with an instructor's files, for the code that expects the layout of a clone.

Releasing and building notebooks therefore need no second implementation for a course folder.
"""

import os
import shutil
import stat
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from fnmatch import fnmatch
from pathlib import Path

from autograder.course_folder.built_in_labs import BUILT_IN, built_in_labs, edited_labs, is_copied
from autograder.course_folder.record import is_course_folder
from autograder.grading.assignments.bundle_contents import TOP
from autograder.grading.assignments.release_checks import TEMPORARY_FILES
from autograder.grading.course import CourseError
from autograder.installation import LIBRARY, MATERIAL
from ds101.errors import Ds101Error

SHARED = (*TOP, "nbgrader_config.py", "requirements*.lock", "docs/*.md", "course", "labs/README.md")
BUILT_IN_LAB_FILES = (f"solutions/{BUILT_IN}[-_]*", f"labs/{BUILT_IN}-*")
OWN = ("course", "my-labs", "solutions/[!.]*", "labs/[!.]*")


@contextmanager
def merged(root: Path) -> Iterator[Path]:
    """Yield a folder that looks like a clone in which the instructor has made their changes.

    For a course folder, this is a temporary copy. Any other course is complete as it is, so its own root is yielded.
    An error that names a file in the copy is changed to name the file in the course folder.

    Raises:
        CourseError: One of the course's files cannot be read.
    """
    if not is_course_folder(root):
        yield root
        return
    with tempfile.TemporaryDirectory(prefix="ds101-course-") as name:
        tree = Path(name).resolve()
        try:
            _combine(root, tree)
        except OSError as error:
            raise CourseError(f"Cannot read the course's files ({error}).".replace(str(tree), str(root))) from error
        try:
            yield tree
        except Ds101Error as error:
            error.args = tuple(arg.replace(str(tree), str(root)) if isinstance(arg, str) else arg for arg in error.args)
            raise


def _combine(root: Path, tree: Path) -> None:
    edited = edited_labs(root)
    unchanged = {lab for lab in built_in_labs() if lab not in edited and not is_copied(root, lab)}
    numbers = {lab.partition("-")[0] for lab in unchanged}
    _copy(LIBRARY, tree / "ds101", without="material")
    for path in _matches(MATERIAL, SHARED):
        _copy(MATERIAL / path, tree / path)
    for path in _matches(MATERIAL, BUILT_IN_LAB_FILES):
        if path.name[: len("lab00")] in numbers:
            _copy(MATERIAL / path, tree / path)
    for path in _matches(root, OWN):
        if path.name not in unchanged:
            _copy(root / path, tree / path)


def _matches(folder: Path, patterns: tuple[str, ...]) -> list[Path]:
    return [path.relative_to(folder) for pattern in patterns for path in sorted(folder.glob(pattern))]


def _copy(source: Path, target: Path, *, without: str = "") -> None:
    """Copy a file or a folder, with its modification times, from which the student bundle takes its date."""
    target.parent.mkdir(parents=True, exist_ok=True)
    if not source.is_dir():
        target.unlink(missing_ok=True)
        shutil.copy2(source, target)
        target.chmod(target.stat().st_mode | stat.S_IWUSR)  # An installation may be read-only.
        return
    target.mkdir(exist_ok=True)
    for path in source.iterdir():
        if path.name == without or any(fnmatch(path.name, pattern) for pattern in TEMPORARY_FILES):
            continue
        if path.is_symlink():  # A relative link would lead nowhere in the copy.
            (target / path.name).unlink(missing_ok=True)
            (target / path.name).symlink_to(os.path.realpath(path))
        else:
            _copy(path, target / path.name)
