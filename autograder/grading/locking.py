"""Keep the commands that grade or move submissions from running at the same time."""

import fcntl
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from autograder.grading.course import Course, CourseError
from autograder.grading.files.privacy import make_course_private

LOCK = ".ds101-grading"


def busy_error(root: Path) -> CourseError:
    """Return the error that names the command that holds a course's lock."""
    holder = ""
    with suppress(OSError):
        holder = (root / LOCK).read_text(encoding="utf-8", errors="replace")
    return CourseError(
        f"{holder or 'Another ds101 command'} is running in {root}. "
        "Wait for it to finish, or answer its question if it has asked one."
    )


@contextmanager
def lock_course(course: Course) -> Iterator[None]:
    """Hold the course's lock. The operating system releases it however the process ends.

    Raises:
        CourseError: Another command holds the lock.
    """
    make_course_private(course.root, course.config)  # These commands store students' work and grades.
    try:
        file = (course.root / LOCK).open("ab", buffering=0)  # This keeps the name of the holder.
    except OSError:  # A read-only course is reported when something has to be written to it.
        yield
        return
    with file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            if not os.path.samestat(os.fstat(file.fileno()), (course.root / LOCK).stat()):
                raise FileNotFoundError  # The previous holder removed this file, so locking it excludes nobody.
        except OSError:
            raise busy_error(course.root) from None
        with suppress(OSError):  # A full disk is reported by the first write that matters.
            file.truncate(0)
            file.write(os.fsencode(f"`ds101 {' '.join(sys.argv[1:2])}` (process {os.getpid()})"))
        try:
            yield
        finally:
            if course.is_ordinary:  # Its .gitignore does not list the file.
                with suppress(OSError):
                    (course.root / LOCK).unlink()
