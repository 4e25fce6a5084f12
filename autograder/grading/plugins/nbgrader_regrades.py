"""Keep `nbgrader autograde` and formgrader's Autograde button from replacing grades that older checks computed.

nbgrader deletes the graded notebook and changes the gradebook before any preprocessor runs, and its hook comes after
the deletion. So `nbgrader_config.py` replaces one of the converter's methods.

nbgrader's `--force` does not count as a request to regrade. Formgrader always passes it, and it shows no changes.
"""

import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from nbgrader.converters import Autograde, BaseConverter, NbGraderException

from autograder.grading.assignments.hidden_files import HIDDEN_FOLDER
from autograder.grading.settings import is_configured
from ds101.errors import Ds101Error
lazy from autograder.grading.assignments.readiness import require_ready
lazy from autograder.grading.assignments.regions import require_valid_markers
lazy from autograder.grading.course import Course
lazy from autograder.grading.files.privacy import make_course_private
lazy from autograder.grading.gradebook.database import open_gradebook
lazy from autograder.grading.submissions import older_checks
lazy from autograder.grading.submissions.finality import Term
lazy from autograder.grading.submissions.history import read_history


def protect_older_grades() -> None:
    """Make nbgrader grade with `convert_notebooks` in this process."""
    Autograde.convert_notebooks = convert_notebooks


def convert_notebooks(converter: Any) -> None:
    """Grade the selected submissions, except those that wait for the instructor's choice of checks.

    Raises:
        NbGraderException: A submission waits, or could not be graded.
    """
    try:
        problems = list(_withdraw_protected(converter)) if is_configured(converter.config) else []
    except Ds101Error as error:  # Without the recorded grades, no submission is known to be safe.
        converter.assignments, problems = {}, [str(error)]
    try:
        BaseConverter.convert_notebooks(converter)
        if is_configured(converter.config):
            _apply_late_days(converter)
    finally:
        _remove_hidden_files(converter)
        for problem in problems:
            converter.log.error("%s", problem)
    if problems:
        raise NbGraderException("\n".join(problems))


def _withdraw_protected(converter: Any) -> Iterator[str]:
    """Take the protected submissions off the converter's list, and yield a message for each lab in which any wait."""
    course = Course.of(converter.config)
    make_course_private(course.root, course.config)
    folders_by_lab: dict[str, dict[str, str]] = {}
    for folder in sorted(converter.assignments):
        folders_by_lab.setdefault(Path(folder).name, {})[Path(folder).parent.name] = folder
    for lab in folders_by_lab:
        require_valid_markers(course.folder("source") / lab, course.config)
        require_ready(course, lab)
    with open_gradebook(course) as book:
        graded_by_lab = {lab: book.graded(lab) for lab in folders_by_lab}
    for lab, graded in graded_by_lab.items():
        is_closed = bool(older_checks.students_with_older_checks(lab, graded))
        waiting = []
        for student, folder in folders_by_lab[lab].items():
            destination = course.folder("autograded") / student / lab
            is_resubmitted = _is_newer(converter, folder, destination)
            is_rerun = student in graded and not is_resubmitted
            if is_closed or (is_rerun and older_checks.has_other_version(lab, graded[student])):
                del converter.assignments[folder]
                if converter.force or is_resubmitted or not destination.exists():  # nbgrader skips the others anyway.
                    waiting.append(student)
            elif read_history(course, student, lab).counted:  # nbgrader would run it with the latest version's files.
                del converter.assignments[folder]
                converter.log.warning("Skipping %s, whose earlier submission counts. Use `ds101 grade`.", student)
        if waiting:
            yield older_checks.waiting_message(lab, waiting)


def _apply_late_days(converter: Any) -> None:
    """Correct the penalties in nbgrader's rows. Its plugin sees one submission, and so knows of no free late days."""
    try:
        term = Term(Course.of(converter.config))
        if term.rules.most_late_days:
            for lab in {Path(folder).name for folder in converter.assignments}:
                term.grades(lab)
    except Ds101Error as error:
        converter.log.warning("%s", error)


def _is_newer(converter: Any, submitted: str, autograded: Path) -> bool:
    """Return whether nbgrader takes a folder for a resubmission."""
    new, old = (converter.coursedir.get_existing_timestamp(str(folder)) for folder in (submitted, autograded))
    return bool(new and old and new > old)


def _remove_hidden_files(converter: Any) -> None:
    """Remove the hidden files from the folders of the submissions that a converter has graded.

    nbgrader copies them next to the submission, whose tests need them, and feedback is a copy of that folder.
    """
    directory = converter.coursedir
    for submitted in map(Path, converter.assignments):
        student, lab = submitted.parent.name, submitted.name
        if Path(directory.format_path(directory.source_directory, ".", lab), HIDDEN_FOLDER).is_dir():
            graded = directory.format_path(directory.autograded_directory, student, lab)
            shutil.rmtree(Path(graded, HIDDEN_FOLDER), ignore_errors=True)
