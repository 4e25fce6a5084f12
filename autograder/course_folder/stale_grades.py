"""List the stale grades of a whole course, without creating or changing its gradebook."""

import tempfile
from collections.abc import Iterator
from copy import deepcopy
from pathlib import Path

from autograder.course_folder.snapshot import sqlite_file, write_snapshot
from autograder.grading.assignments.source import Source, open_sources
from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.database import Gradebook, database_errors, open_gradebook
from autograder.grading.submissions.staleness import stale_students
from autograder.grading.submissions.versions import listed


def stale_grades(course: Course, *, all_names: bool = True) -> Iterator[str]:
    """Yield a line for each lab and reason, with the affected students and the command that updates their grades.

    Raises:
        Ds101Error: The gradebook cannot be read, or some labs cannot be loaded. All other labs are reported first.
    """
    with database_errors(course.db_url):
        path = sqlite_file(course.db_url, course.root)
    if path is None:
        yield from _stale_grades(course, all_names)
    elif path.exists():
        # Opening a gradebook adds the tables that it lacks and takes the write lock, so a snapshot is opened instead.
        with tempfile.TemporaryDirectory(prefix="ds101-status-") as folder:
            write_snapshot(path, snapshot := Path(folder, "gradebook.db"))
            config = deepcopy(course.config)
            config.CourseDirectory.db_url = f"sqlite:///{snapshot}"
            config.Ds101.secret = "unused"  # Seeds do not affect staleness, and a report must not generate a secret.
            yield from _stale_grades(Course(course.root, config), all_names)


def _stale_grades(course: Course, all_names: bool) -> Iterator[str]:
    problems = []
    with open_gradebook(course) as book:
        for lab in filter(book.graded, course.labs()):
            try:
                with open_sources(course, lab) as sources:
                    lines = [line for source in sources for line in _describe(source, book, all_names)]
            except CourseError as error:
                problems.append(f"The grades of {lab} may be stale. {error}")
            else:
                yield from lines
    if problems:
        raise CourseError("\n".join(problems))


def _describe(source: Source, book: Gradebook, all_names: bool) -> Iterator[str]:
    for reason, students in stale_students(source, book).items():
        number = "1 student" if len(students) == 1 else f"{len(students)} students"
        names = ", ".join(students) if all_names else listed(students)
        advice = reason.advice(source)
        yield f"{source.key}, grades of {number} ({names}): {advice}"
