"""Remember the grades that each lab had at its last export, to tell whether another export is due.

No grade and no export depends on these rows. A cell that the export skipped, because a person had edited it in the LMS,
is recorded like any other: the export has named it, and the instructor may keep the edit.
"""

from sqlalchemy import JSON, String, select
from sqlalchemy.orm import Mapped, mapped_column

from autograder.grading.gradebook.deadlines import EXCUSED, WITHHELD
from autograder.grading.gradebook.identity import Directory, Record, open_directory
from autograder.grading.lms.cell_history import CellEvent
from autograder.grading.lms.missing_work import current_zeros
from autograder.grading.lms.placement import Outcome
from autograder.grading.lms.scaling import SYSTEMS
from autograder.grading.parsing.archive_names import MOODLE
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.late_days import all_excused


class LastExport(Record, eq=False):
    """A lab's exported grades by student, before scaling, and the --format of the export."""

    __tablename__ = "ds101_last_exports"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    system: Mapped[str] = mapped_column(String(32))
    grades: Mapped[dict[str, str]] = mapped_column(JSON)


def lms_format(directory: Directory, lab: str) -> str:
    """Return the export format that a lab or else the course evidently uses, or "" if there is no sign of an LMS."""
    session = directory.session
    if (last := session.get(LastExport, lab)) and last.system:
        return last.system
    if any(upload.is_anonymous for upload in directory.uploads if (upload.lab, upload.system) == (lab, MOODLE)):
        return "moodle-worksheet"  # Only a worksheet can identify these students.
    systems = [upload.system for upload in sorted(directory.uploads, key=lambda upload: upload.lab != lab)]
    systems += session.scalars(select(CellEvent.system).distinct())
    return next((system.lower() for system in systems if system.lower() in SYSTEMS), "")


def record_export(term: Term, labs: list[str], system: str) -> None:
    """Record an export. In a course that has an LMS, one without a format is only a preview."""
    by_lab = {lab: _exportable_grades(term, lab) for lab in labs if term.grades(lab)}
    with open_directory(term.course) as directory:
        for lab, grades in by_lab.items():
            if system or not lms_format(directory, lab):
                directory.session.merge(LastExport(lab, system, grades))


def unexported(term: Term, lab: str) -> list[str]:
    """Return the students whose grade is new or has changed since the last export."""
    grades = _exportable_grades(term, lab)
    with open_directory(term.course) as directory:
        last = directory.session.get(LastExport, lab)
    return [student for student, grade in grades.items() if not last or last.grades.get(student) != grade]


def _exportable_grades(term: Term, lab: str) -> dict[str, str]:
    deadlines = term.deadlines(lab)
    grades = {name: f"{standing.final:.2f}" for name, standing in term.grades(lab).items() if standing.is_final}
    with open_directory(term.course) as directory:
        grades |= dict.fromkeys(current_zeros(directory, deadlines, lab, Outcome()), "0.00")
        grades |= dict.fromkeys(all_excused(directory, deadlines, lab), EXCUSED)
    withheld = deadlines.students_with(WITHHELD, lab)
    return {student: grade for student, grade in grades.items() if student not in withheld}
