"""Replace the judge and the clock, and cache what every command would load again. Nothing here decides a grade."""

import gc
import tempfile
from contextlib import AbstractContextManager, ExitStack, contextmanager
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

from grading_caches import install_caches
from sqlalchemy import create_engine

from autograder.grading import course
from autograder.grading.assignments import source
from autograder.grading.gradebook import database
from grade_histories import assignment, lms_files


class Clock(datetime):
    """The time in a history. It must be simulated, because work cannot have been submitted after it was collected."""

    current = None

    @classmethod
    def now(cls, tz=None):
        cls.current += timedelta(milliseconds=1)
        return cls.current.astimezone(tz)


class InProcessWorkers(AbstractContextManager):
    def __init__(self, *_):
        pass

    def __exit__(self, *_):
        pass

    def run(self, jobs):
        for prepared in jobs:
            yield prepared, assignment.execute(prepared.job)


@contextmanager
def simulation():
    """Replace the parts of the world that a test cannot control."""
    yield from _patched(
        {
            "autograder.grading.workers.worker_factory.LocalWorkers": InProcessWorkers,
            "autograder.grading.gradebook.database.datetime": Clock,
            "autograder.grading.submissions.attempts.last_change": lms_files.last_change_in_exchange,
            "autograder.grading.collection.last_change": lms_files.last_change_in_exchange,
        }
    )


@contextmanager
def caches(scratch):
    """Speed up the commands in one course, whose gradebook must already have all of its tables."""
    install_caches()
    settings = "my_course.py"
    load_source = source._load
    engine_for = cache(create_engine)  # An engine keeps the statements that it has compiled.
    existing_gradebook = SimpleNamespace(close=_nothing)

    def load_lasting_source(*arguments):
        """Keep the source's own gradebook, which is otherwise deleted after each command."""
        return load_source(*arguments[:-1], f"sqlite:///{tempfile.mkdtemp(dir=scratch)}/source.db")

    sources = {
        lab: _cached_by_files(load_lasting_source, settings, f"solutions/{lab}/{lab}.ipynb") for lab in assignment.LABS
    }

    yield from _patched(
        {
            "autograder.grading.course._load": _cached_by_files(course._load, settings),
            "autograder.grading.assignments.source._load": lambda course, lab, *rest: sources[lab](course, lab, *rest),
            "autograder.grading.gradebook.database._engine": cache(database._engine),
            "autograder.grading.gradebook.database._NbgraderBook": lambda *_: existing_gradebook,
            "autograder.grading.gradebook.database.METADATA.create_all": _nothing,
            "autograder.grading.gradebook.identity.Record.metadata.create_all": _nothing,
            "autograder.grading.assignments.source.create_engine": engine_for,
            "nbgrader.api.create_engine": engine_for,
            "os.fsync": _nothing,
        }
    )


@contextmanager
def rare_garbage_collection():
    threshold = gc.get_threshold()
    gc.set_threshold(200_000)
    try:
        yield
    finally:
        gc.set_threshold(*threshold)


def _patched(replacements):
    with ExitStack() as stack:
        for target, replacement in replacements.items():
            stack.enter_context(patch(target, replacement))
        yield


def _cached_by_files(function, *files):
    """Return a function that ignores its arguments as long as some files are unchanged."""
    results = {}

    def cached(*arguments, **options):
        key = tuple(Path(file).read_bytes() for file in files)
        if key not in results:
            results[key] = function(*arguments, **options)
        return results[key]

    return cached


def _nothing(*_, **__):
    pass
