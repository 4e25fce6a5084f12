"""The folders whose files can reach students, and which therefore must not hold answer keys or hidden tests."""

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from autograder.bundle_folders import is_in_bundle
from autograder.installation import LIBRARY
from ds101.labs import own_labs
lazy from autograder.grading.course import CourseError, open_course

RELEASED_FOLDERS = ("course", "ds101", "labs")
# Files in these folders reach students too. The last five are nbgrader's, with its default names and ours.
SHARED_FOLDERS = (own_labs.SPECIFICATIONS, "dist", "exchange", "feedback", "release", "solutions", "source")


def is_shared(folder: Path) -> bool:
    """Return whether students can receive the files in a folder, through nbgrader or the student bundle."""
    folder = folder.resolve()
    if is_in_bundle(folder):
        return True
    return any(folder.is_relative_to(shared.resolve()) for shared in _shared_folders(folder))


def _shared_folders(folder: Path) -> Iterator[Path]:
    """Yield the folders whose files students receive, in the library and in each course that contains a folder."""
    yield LIBRARY
    for root in folder.parents:
        if (root / "nbgrader_config.py").is_file():
            yield from (root / name for name in (*RELEASED_FOLDERS, *SHARED_FOLDERS))
            if Path.cwd().is_relative_to(root):  # The configuration is code, so only the current course's is loaded.
                yield from _configured_folders(root)


def _configured_folders(root: Path) -> Iterator[Path]:
    with suppress(CourseError):  # An exam needs nothing else from the configuration.
        course = open_course(root)
        yield from map(course.folder, ("source", "release", "feedback"))
