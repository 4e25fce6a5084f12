"""Describe where each lab of a course stands and which grades are stale, without creating or changing its gradebook."""

import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from copy import deepcopy
from dataclasses import replace
from pathlib import Path

from autograder.course_folder.snapshot import sqlite_file, write_snapshot
from autograder.grading.assignments.source import Source, open_sources
from autograder.grading.course import Course, CourseError, short_name
from autograder.grading.gradebook.database import Gradebook, database_errors, open_gradebook
from autograder.grading.next_steps import conclusion, steps
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.staleness import stale_students
from autograder.grading.submissions.versions import listed
from ds101.text import counted

NOTHING_YET = (
    "No work has been collected yet.",
    "Next: After a lab's deadline, download its submissions and the gradebook from your LMS, and run "
    "`ds101 collect LAB submissions.zip gradebook.csv`.",
)


@contextmanager
def with_snapshot(course: Course) -> Iterator[Course]:
    """Yield the course with a temporary copy of its gradebook, unless that is on a server.

    Opening a gradebook adds the tables that it lacks and takes the write lock, and computing grades stores penalties.
    """
    with database_errors(course.db_url):
        path = sqlite_file(course.db_url, course.root)
    with tempfile.TemporaryDirectory(prefix="ds101-status-") as folder:
        config, snapshot = deepcopy(course.config), Path(folder, "gradebook.db")
        config.Ds101.secret = "unused"  # Seeds do not affect the status, and a report must not generate a secret.
        if path:
            config.CourseDirectory.db_url = f"sqlite:///{snapshot}"
            if path.exists():
                write_snapshot(path, snapshot)
        yield replace(course, config=config)


def lab_statuses(term: Term) -> Iterator[str]:
    """Yield the lines about each lab that has submissions or is overdue."""
    is_empty, problems = True, set[str]()
    for lab in term.course.labs():
        try:
            standings, remaining = term.grades(lab).values(), list(steps(term, lab))
        except CourseError as error:  # A row of deadlines.csv is unclear, and it may be another lab's.
            if str(error) not in problems:
                yield f"Some grades cannot be computed.\n  Next: {error}"
            problems.add(str(error))
            continue
        if remaining or standings:
            is_empty = False
            final = sum(standing.is_final for standing in standings)
            counts = f"{counted(len(standings), 'submission')}, {final} with a final grade"
            yield f"{short_name(lab)}: {counts if standings else 'not collected'}"
            yield f"  Next: {remaining[0]}" if remaining else f"  {conclusion(term, lab)}"
            yield from (f"  Then: {step}" for step in remaining[1:])
    if is_empty and not problems:
        yield from NOTHING_YET


def labs_with_warnings(term: Term) -> Iterator[str]:
    """Yield the labs that may have stale grades which are not held, so that no other lab's files are read twice."""
    with suppress(CourseError):  # `lab_statuses` reports these errors.
        term.prepare(term.course.labs())
    for lab in term.course.labs():
        with suppress(CourseError):
            if not term.warnings(lab):
                continue
        yield lab


def stale_grades(course: Course, labs: list[str], *, with_held: bool) -> Iterator[str]:
    """Yield a line for each lab and reason, with the affected students and the command that updates their grades.

    Raises:
        Ds101Error: The gradebook cannot be read, or some labs cannot be loaded. All other labs are reported first.
    """
    problems = []
    with open_gradebook(course) as book:
        for lab in filter(book.graded, labs):
            try:
                with open_sources(course, lab) as sources:
                    lines = [line for source in sources for line in _describe(source, book, with_held)]
            except CourseError as error:
                problems.append(f"The grades of {lab} may be stale. {error}")
            else:
                yield from lines
    if problems:
        raise CourseError("\n".join(problems))


def _describe(source: Source, book: Gradebook, with_held: bool) -> Iterator[str]:
    for reason, students in stale_students(source, book).items():
        if with_held or not reason.holds:
            number = counted(len(students), "student")
            yield f"{source.key}, grades of {number} ({listed(students)}): {reason.advice(source)}"
