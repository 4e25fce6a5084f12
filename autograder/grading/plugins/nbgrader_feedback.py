"""Make `nbgrader generate_feedback` and formgrader's feedback buttons show the grades that `ds101 export` writes.

nbgrader shows the stored late penalty, which a manual grade or a new deadline makes outdated. Its `pre_convert_hook`
cannot update the penalty reliably: an instructor's own hook would replace it, and nbgrader hides its errors. So
`nbgrader_config.py` replaces one of the converter's methods.
"""

from functools import partial
from pathlib import Path
from typing import Any

from nbgrader.converters import BaseConverter, GenerateFeedback
from nbgrader.converters.base import NbGraderException

from autograder.grading.course import Course
from autograder.grading.settings import is_configured
from ds101.errors import Ds101Error
lazy from autograder.grading.reports.feedback_files import PageWriter, waiting_notice
lazy from autograder.grading.reports.feedback_page import LabPages
lazy from autograder.grading.submissions.finality import Term


def update_grades_before_feedback() -> None:
    """Make nbgrader generate feedback with `convert_notebooks` in this process."""
    GenerateFeedback.convert_notebooks = convert_notebooks


def convert_notebooks(converter: Any) -> None:
    """Write the selected pages as `ds101 feedback` does. That loses no edit, so it does not need --force."""
    if not is_configured(converter.config):
        BaseConverter.convert_notebooks(converter)
        return
    sources, writer = sorted(map(Path, converter.assignments)), PageWriter(converter)
    warn = partial(converter.log.warning, "%s")
    labs = {source.name for source in sources}
    try:
        term = Term(Course.of(converter.config))
        for lab in labs:
            term.grades(lab, warn)
        pages = {lab: LabPages(term, lab) for lab in labs}
        notices = {lab: waiting_notice(term, lab) for lab in labs}
    except Ds101Error as error:
        warn(error)
        pages, notices = {lab: LabPages(None, lab) for lab in labs}, {}
    for source in sources:
        student, lab = source.parts[-2:]
        standing = pages[lab].standing(student)
        if standing.is_withheld:
            warn(f"The grade of {student} in {lab} is withheld, so it has no page.")
        elif not standing.is_final:
            warn(f"The grade of {student} in {lab} is not final, so its page has no score.")
        writer.write(source, pages[lab], is_early=notices.get(lab) != "")  # Unreadable deadlines may still be open.
    for lab in sorted(writer.incomplete_labs & notices.keys()):
        warn(notices[lab])
    for student, message in writer.errors.items():
        converter.log.error("The page of %s could not be generated: %s", student, message)
    if writer.errors:
        raise NbGraderException("Regrade the submissions whose pages are missing.")
