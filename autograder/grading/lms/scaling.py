"""Scale each lab's grades to its maximum grade in the LMS."""

import math
import re
from collections.abc import Mapping

from autograder.grading.course import CourseError, lab_argument, short_name
from autograder.grading.gradebook.identity import Directory, LmsMaximum
from autograder.grading.lms.lms_tables import Grades, LabGrade, format_points
from autograder.grading.lms.placement import Outcome
from autograder.grading.parsing.archive_names import BLACKBOARD, BRIGHTSPACE, CANVAS, MOODLE

SYSTEMS = {
    "canvas": CANVAS,
    "moodle": MOODLE,
    "moodle-worksheet": MOODLE,
    "blackboard": BLACKBOARD,
    "brightspace": BRIGHTSPACE,
}
WORKSHEET = 'the grading worksheet (enable "Offline grading worksheet" in the assignment)'
# Canvas and Blackboard accept extra credit. Moodle would skip the row of a worksheet, and abandon any other import.
ABOVE_MAXIMUM = {
    MOODLE: "Moodle rejects such grades, so the file has the maximum instead.",
    BRIGHTSPACE: 'Brightspace lowers such grades unless you select "Can Exceed" for the grade item.',
}
NEW_COLUMN_FORMATS = ("canvas", "brightspace")  # An import into these can create a lab's column.
POINTS = re.compile(r"([0-9]+|[1-9][0-9]{0,2}(?:[., '][0-9]{3})+)(?:[.,]([0-9]{1,2}|[0-9]{4,}))?")


def scale_grades(
    directory: Directory,
    grades: Grades,
    export_format: str,
    outcome: Outcome,
    *,
    scale: bool | None,
    out_of: float | None,
) -> Grades:
    """Return the grades to export.

    Args:
        directory: The students, and what their class lists state.
        grades: The grades in the labs' own points.
        export_format: One of `SYSTEMS`, or "" for the full table.
        outcome: Receives a message about each lab's scale, and about the grades above its maximum.
        scale: Whether to scale each lab to its maximum grade in the LMS. If it is None, a file for an LMS is scaled.
        out_of: The maximum grade to scale every lab to. It takes precedence over `scale`.

    Raises:
        CourseError: The maximum to scale to is unknown, ambiguous or not a positive number.
    """
    if out_of is not None and not 0 < out_of < math.inf:
        raise CourseError(f"--out-of is {out_of:g}, but it must be a positive number, such as 100.")
    if out_of is not None and scale is False:
        raise CourseError("Use either --out-of or --no-scale.")
    system = SYSTEMS.get(export_format, BLACKBOARD)  # The full table can be copied into Blackboard by hand.
    is_scaled = bool(export_format) if scale is None else scale
    scaled = dict(grades)
    for lab, by_student in grades.items():
        points = max((float(grade.maximum or 0) for grade in by_student.values()), default=0)
        if not points:
            continue
        stated = stated_maximum(directory, lab, system)
        if not (stated or out_of) and scale is None and export_format in NEW_COLUMN_FORMATS:
            outcome.append(
                f"No column is known for {lab}. If it has one, rename that to {short_name(lab)} and import the "
                f"gradebook again. Otherwise, create one out of {points:g} points, or use --out-of."
            )
            stated = f"{points:.2f}"
        target = out_of or (_target(directory, lab, stated, export_format) if is_scaled else points)
        maximum = out_of or parse_points(stated) or points
        if target != points:
            scaled[lab] = {student: _scaled(grade, target / points) for student, grade in by_student.items()}
            outcome.append(f"{lab} was scaled from {points:g} to {target:g} points.")
        elif scale is None and maximum != points:
            outcome.append(f"This table has the {points:g} points of {lab}. Use --format blackboard for {maximum:g}.")
        if system in ABOVE_MAXIMUM:
            scaled[lab] = _within_maximum(scaled[lab], lab, system, maximum, outcome)
    return scaled


def parse_points(text: str) -> float | None:
    """Parse a maximum grade as an LMS writes it in any locale, or return None if it is not a number.

    >>> [parse_points(text) for text in ("100.00", "7,5", "1,000.00", "1.000,00", "(read only)")]
    [100.0, 7.5, 1000.0, 1000.0, None]
    """
    match = POINTS.fullmatch(text)
    return float(f"{re.sub('[^0-9]', '', match[1])}.{match[2] or 0}") if match else None


def _target(directory: Directory, lab: str, stated: str, export_format: str) -> float:
    """Return the `stated` maximum as a number. Without one, 10 of 10 points could become 10 of 100 in the LMS."""
    system, maximum = SYSTEMS.get(export_format, BLACKBOARD), parse_points(stated)
    choose = f"run `ds101 export {lab_argument(lab)}` with --out-of POINTS or --no-scale"
    if stated and maximum is None:
        raise CourseError(
            f"The maximum grade of {lab} in {system} is {stated!r}, which cannot be read. Import the file as "
            f"{system} wrote it, or {choose}."
        )
    if not maximum:
        file = WORKSHEET if system == MOODLE else "a gradebook that has a column named after the lab"
        raise CourseError(f"No maximum grade is known for {lab}. Import {file} with `ds101 collect`, or {choose}.")
    title = directory.column_title(BLACKBOARD, lab) if export_format == "blackboard" else ""
    if "percentage]" in title.casefold() and maximum != 100:
        raise CourseError(
            f"Blackboard shows {lab} as a percentage of {maximum:g} points, so it could read a number as either. "
            f"Make the column show points and import the gradebook again, or {choose}."
        )
    return maximum


def stated_maximum(directory: Directory, lab: str, system: str) -> str:
    """Return a lab's maximum grade as an imported file states it, or "" if none does."""
    if system == MOODLE:
        values = [row.maximum for row in directory.participants().values() if row.lab == lab and row.maximum]
        return max(values, key=lambda text: parse_points(text) or 0, default="")
    row = directory.session.get(LmsMaximum, (lab, system))
    return row.points if row else ""


def _within_maximum(
    grades: Mapping[str, LabGrade], lab: str, system: str, maximum: float, outcome: Outcome
) -> dict[str, LabGrade]:
    """Name the students whose grades are above the maximum in the LMS, and cap these grades for Moodle."""
    above = {student: grade for student, grade in grades.items() if float(grade.published or 0) > round(maximum, 2)}
    if any(float(grade.maximum) > round(maximum, 2) for grade in above.values()):  # The cause is not extra credit.
        raise CourseError(f"{lab} has more points than its maximum of {maximum:g} in {system}. Omit --no-scale.")
    if above:
        names = ", ".join(f"{student} ({grade.final})" for student, grade in sorted(above.items()))
        outcome.append(f"Above the maximum of {maximum:g} in {lab}: {names}. {ABOVE_MAXIMUM[system]}")
    capped = above if system == MOODLE else {}
    return {**grades, **{student: grade._replace(final=format_points(maximum)) for student, grade in capped.items()}}


def _scaled(grade: LabGrade, factor: float) -> LabGrade:
    raw, penalty, final, maximum = (
        text and format_points(float(text) * factor) for text in (grade.raw, grade.penalty, grade.final, grade.maximum)
    )
    return grade._replace(raw=raw, penalty=penalty, final=final, maximum=maximum)
