"""Keep the commands that grade or move submissions from running at the same time."""

import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from autograder.grading.course import Course, CourseError
from autograder.grading.files.privacy import make_course_private

LOCK = ".ds101-grading"


@contextmanager
def lock_course(course: Course) -> Iterator[None]:
    """Hold the course's lock. The operating system releases it however the process ends.

    Raises:
        CourseError: Another command holds the lock.
    """
    make_course_private(course.root, course.config)  # These commands store students' work and grades.
    try:
        file = (course.root / LOCK).open("w", encoding="utf-8")
    except OSError:  # A read-only course is reported when something has to be written to it.
        yield
        return
    with file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            if not os.path.samestat(os.fstat(file.fileno()), (course.root / LOCK).stat()):
                raise FileNotFoundError  # The previous holder removed this file, so locking it excludes nobody.
        except OSError:
            raise CourseError(
                "Another run of ds101 grade, collect or students is active in this course. Wait for it to finish."
            ) from None
        try:
            yield
        finally:
            if course.is_ordinary:  # Its .gitignore does not list the file.
                with suppress(OSError):
                    (course.root / LOCK).unlink()
