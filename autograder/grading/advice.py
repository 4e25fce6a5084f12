"""The lines that end each of the week's commands: what the command has not said yet, and then one next step."""

from collections.abc import Iterable
from pathlib import Path

from autograder.grading.course import Course, CourseError
from autograder.grading.lms.missing_work import zero_advice
from autograder.grading.next_steps import conclusion, holds, steps, steps_before_grading
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.missing_attempts import attempt_warnings

SEE_STATUS = "Next: Run `ds101 status` to see what is left to do."
UPLOAD_ADVICE = (
    "Upload the file to your LMS. If you have changed grades there since you last downloaded the gradebook, first pass "
    "a new download to `ds101 collect`, and export again. Otherwise, the upload replaces those grades."
)


def advice(term: Term, lab: str, notes: Iterable[str] = (), page: Path | None = None) -> list[str]:
    """Return a lab's warnings, the `notes` other than its next step, and that step. `page` is as for `steps`."""
    return _with_next_step(term, lab, [*_warnings(term, lab), *notes], page)


def grading_advice(term: Term, lab: str) -> list[str]:
    """Return the advice after `ds101 grade`, which has warned about the stale grades, but not about other holds."""
    return _with_next_step(term, lab, [*attempt_warnings(term.course, lab), *holds(term, lab)])


def import_advice(course: Course, lab: str) -> str:
    """Return the next step after importing work, students or groups for one lab or for all. No grade is computed."""
    try:
        found = (step for name in ([lab] if lab else course.labs()) for step in steps_before_grading(course, name))
        return next((f"Next: {step}" for step in found), SEE_STATUS)
    except CourseError as error:  # The import does not need deadlines.csv, so it has succeeded.
        return f"Next: {error}"


def export_advice(term: Term, lab: str, *, with_holds: bool) -> list[str]:
    """Return the advice after exporting one lab or all of them. It always includes the zeros that are due."""

    def notes(name: str) -> list[str]:
        return [*(holds(term, name) if with_holds else ()), *zero_advice(term, name)]

    if lab and term.grades(lab):
        return advice(term, lab, notes(lab))
    labs = [] if lab else filter(term.grades, term.course.labs())
    return [*(line for name in labs for line in [*_warnings(term, name), *notes(name)]), SEE_STATUS]


def _with_next_step(term: Term, lab: str, notes: list[str], page: Path | None = None) -> list[str]:
    step = next(steps(term, lab, page), "") or conclusion(term, lab)
    return [*(note for note in notes if note != step), f"Next: {step}"]


def _warnings(term: Term, lab: str) -> list[str]:
    return [*term.warnings(lab), *attempt_warnings(term.course, lab)]
