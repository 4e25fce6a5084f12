"""Make `nbgrader generate_assignment` and formgrader's Generate button safe to use at any time.

nbgrader deletes an assignment's released folder before it generates the new one, and it refuses to add or remove a cell
after grading. It has no setting that replaces its converter, and its hooks run after the deletion. So
`nbgrader_config.py` replaces one of the converter's methods.
"""

import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from copy import deepcopy
from pathlib import Path
from typing import Any

from nbgrader.api import Gradebook, MissingEntry
from nbgrader.converters import BaseConverter, GenerateAssignment, NbGraderException
from nbgrader.preprocessors import SaveCells
from traitlets.config import Config

from autograder.grading.assignments.check_coverage import require_coverage
from autograder.grading.assignments.hidden_files import HIDDEN_FOLDER
from autograder.grading.assignments.regions import require_valid_markers
from ds101.errors import Ds101Error
lazy from autograder.execute import try_reference
lazy from autograder.grading.assignments.point_overrides import update_generated
lazy from autograder.grading.assignments.source import open_sources
lazy from autograder.grading.course import Course
lazy from autograder.grading.gradebook.database import open_gradebook
lazy from autograder.grading.gradebook.register import register
lazy from autograder.grading.submissions.prepare import job_for


def protect_generation() -> None:
    """Make nbgrader generate assignments with `convert_notebooks`."""
    GenerateAssignment.convert_notebooks = convert_notebooks


def convert_notebooks(converter: Any) -> None:
    """Generate each selected assignment. One that fails keeps its released files, and does not stop the others.

    Raises:
        NbGraderException: An assignment could not be generated.
    """
    failures = []
    for folder, notebooks in sorted(converter.assignments.items()):
        converter.assignments, lab = {folder: notebooks}, Path(folder).name
        released = Path(converter.coursedir.format_path(converter.coursedir.release_directory, ".", lab)).resolve()
        try:
            with _reported(converter):
                require_valid_markers(Path(folder), converter.config)
                require_coverage([Path(folder)])
            with _restored_on_failure(converter, released):
                _convert(converter, lab)
                _override_points(converter, lab, released)
        except NbGraderException as failure:
            failures.append(failure)
        shutil.rmtree(released / HIDDEN_FOLDER, ignore_errors=True)
        for warning in () if failures or converter.no_database else reference_warnings(converter.config, lab):
            converter.log.warning("%s", warning)
    if failures:
        raise failures[0]


def reference_warnings(config: Config, lab: str) -> Iterator[str]:
    """Yield a warning about each ordinary test that does not give the reference solution full points."""
    config = deepcopy(config)
    config.Ds101.secret = "unused"  # No check runs, so no secret needs to be created.
    # Grading reports invalid settings, a lab that it cannot load, and a machine that has no sandbox.
    with suppress(Ds101Error), open_sources(Course.of(config), lab) as sources:
        for source in sources:
            for name, problem in try_reference(job_for(source, "", source.notebook, {})):
                yield f"The reference solution does not get full points for {name} in {source.key}. {problem}"


def _convert(converter: Any, lab: str) -> None:
    """Generate one assignment. If it has submissions, update the gradebook in the way that `ds101 grade` does."""
    if converter.no_database or not _has_submissions(converter, lab):
        BaseConverter.convert_notebooks(converter)
        return
    with _without_gradebook(converter):
        BaseConverter.convert_notebooks(converter)
    _register(converter, lab)


def _override_points(converter: Any, lab: str, released: Path) -> None:
    """Apply `c.Ds101.points` to the generated notebooks and to the gradebook."""
    if not converter.config.get("Ds101", {}).get("points"):
        return
    with _reported(converter):
        update_generated(Course.of(converter.config), lab, released)
    if not converter.no_database:
        _register(converter, lab)


@contextmanager
def _reported(converter: Any) -> Iterator[None]:
    try:
        yield
    except Ds101Error as error:
        converter.log.error("%s", error)
        raise NbGraderException(str(error)) from error


def _register(converter: Any, lab: str) -> None:
    with _reported(converter):
        course = Course.of(converter.config)
        with open_sources(course, lab) as sources, open_gradebook(course) as book:
            for message in (message for source in sources for message in register(source, book)):
                converter.log.warning("%s", message)


def _has_submissions(converter: Any, lab: str) -> bool:
    with Gradebook(converter.coursedir.db_url, converter.coursedir.course_id) as book, suppress(MissingEntry):
        return bool(book.find_assignment(lab).submissions)
    return False


@contextmanager
def _without_gradebook(converter: Any) -> Iterator[None]:
    savers = [each for each in converter.exporter._preprocessors if isinstance(each, SaveCells) and each.enabled]
    converter.no_database = True
    for saver in savers:
        saver.enabled = False
    try:
        yield
    finally:
        converter.no_database = False
        for saver in savers:
            saver.enabled = True


@contextmanager
def _restored_on_failure(converter: Any, folder: Path) -> Iterator[None]:
    with tempfile.TemporaryDirectory(prefix="ds101-released-") as scratch:
        backup = shutil.copytree(folder, Path(scratch, "backup"), symlinks=True) if folder.is_dir() else None
        try:
            yield
        except BaseException:
            if backup:
                shutil.rmtree(folder, ignore_errors=True)
                shutil.copytree(backup, folder, symlinks=True, dirs_exist_ok=True)
                converter.log.warning("The earlier version of %s has been restored.", folder)
            raise
