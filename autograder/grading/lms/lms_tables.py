"""Build the tables that Canvas, Moodle, Blackboard and Brightspace import.

A table has only rows that the LMS can identify, and no empty grade, which would clear the grade in the LMS. Repeating
the grade from an imported gradebook would not be safe either, because it may have changed in the LMS since.
"""

import shlex
from collections import Counter
from collections.abc import Callable, Container, Mapping
from typing import NamedTuple

from autograder.grading.course import CourseError, lab_argument
from autograder.grading.gradebook.identity import Directory, full_name
from autograder.grading.lms.list_changes import missing_students
from autograder.grading.lms.matching import unconfirmed_holders
from autograder.grading.lms.placement import Outcome
from autograder.grading.parsing.archive_names import ANONYMOUS, BLACKBOARD, BRIGHTSPACE, CANVAS, MOODLE
from autograder.grading.parsing.names import name_key
from autograder.grading.parsing.spreadsheet import spreadsheet_cell
from autograder.grading.submissions.finality import NOT_REVIEWED
from autograder.grading.submissions.time_holds import for_any_student

CANVAS_EXCUSAL = "EX"  # No other LMS is known to import an excusal.
WORKSHEET_ADVICE = (
    'When you upload the worksheet, select "Allow updating records that have been modified more recently in Moodle '
    'than in the spreadsheet". Otherwise, Moodle skips every student who already has a grade or a feedback file.'
)


class LabGrade(NamedTuple):
    """A student's result for one lab. The points are formatted, and empty if nothing has been graded."""

    raw: str = ""
    penalty: str = ""
    final: str = ""
    maximum: str = ""
    held: bool = False
    reason: str = ""
    excused: bool = False
    withheld: bool = False
    late_days: str = ""

    @property
    def published(self) -> str:
        """The grade for the LMS, which is empty while the submission is held for review or withheld."""
        return "" if self.held or self.withheld else self.final

    @property
    def is_submitted(self) -> bool:
        """False for a student who has a status, but no submission."""
        return bool(self.held or self.final)

    def cell(self, excusal: str) -> str:
        """Return the value for an LMS that writes `excusal` for an excused student, or "" if there is none."""
        return excusal if self.excused and not self.withheld else self.published


Grades = Mapping[str, Mapping[str, LabGrade]]  # By lab and student.
Table = tuple[list[str], list[list[str]]]


def format_points(points: float) -> str:
    """Round points to two decimal places, and omit trailing zeros."""
    return f"{round(points, 2):.12g}"


def for_canvas(directory: Directory, grades: Grades, outcome: Outcome) -> Table:
    """Build a table for Canvas, which finds a student by ID, SIS User ID or SIS Login ID, and then guesses by name."""
    canvas_ids = _unique(directory.canvas_ids())
    unmatched = _unmatched(directory)
    labs, cells = final_cells(grades, outcome, excused=CANVAS_EXCUSAL)
    identities, omitted = {}, omitted_students(directory, grades, outcome)
    unconfirmed = unconfirmed_holders(directory, grades)  # The student's status and extension do not apply yet.
    for student_id, student in sorted(directory.students.items()):
        if student_id in omitted or student_id in unconfirmed:
            continue
        login, sis_id = directory.login_and_sis_id(student_id)
        # A course that has never seen a Canvas ID, for example on JupyterHub, uses logins as student IDs.
        if student_id in canvas_ids or not (canvas_ids or student_id in unmatched):
            name = ", ".join(filter(None, (student.last_name, student.first_name))) or student_id
            login = login or ("" if student_id in unmatched else student_id)
            identities[student_id] = [name, canvas_ids.get(student_id, ""), sis_id, login]
    rows = [[*identity, "", *cells[student_id]] for student_id, identity in identities.items() if student_id in cells]
    if rows and not canvas_ids:
        outcome.append("No Canvas IDs are known, so the student IDs must be Canvas logins. Check the import preview.")
    _report(directory, grades, identities, "has no Canvas ID of their own. Import the Canvas gradebook", outcome)
    titles = [directory.column_title(CANVAS, lab) or lab for lab in labs]
    return ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *titles], rows


def for_moodle(directory: Directory, grades: Grades, outcome: Outcome) -> Table:
    """Build a table for Moodle's gradebook, which finds all students by one column that the instructor chooses.

    Moodle aborts the import at an unknown identifier, and gives the grade of a row without one to the student of the
    previous row. An identifying column is therefore either complete or entirely empty.
    """
    omitted = omitted_students(directory, grades, outcome)
    students = [student for student in directory.listed() if student.id not in omitted]
    emails = _unique({student.id: student.email or "" for student in students})
    numbers = _unique({student.id: student.lms_user_id or "" for student in students})
    placed = _most_complete(grades, emails, numbers)
    columns = [column if column.keys() >= placed.keys() else {} for column in (numbers, emails)]
    labs, cells = final_cells(grades, outcome)
    rows = [
        [
            student.first_name or "",
            student.last_name or "",
            *(column.get(student.id, "") for column in columns),
            *cells[student.id],
        ]
        for student in students
        if student.id in placed and student.id in cells
    ]
    label = "Email address" if placed is emails else "ID number"
    advice = f"has no unique {label.lower()}. Import a class list that has it, or use --format moodle-worksheet"
    _report(directory, grades, placed, advice, outcome)
    if rows and not all(columns):
        outcome.append(f'In Moodle, identify the users by "{label}".')
    return ["First name", "Last name", "ID number", "Email address", *labs], rows


def for_moodle_worksheet(directory: Directory, grades: Grades, outcome: Outcome) -> Table:
    """Build a grading worksheet for one Moodle assignment, which finds students by their participant numbers."""
    if len(grades) > 1:
        raise CourseError("A grading worksheet is for one lab. Run `ds101 export LAB --format moodle-worksheet`.")
    (lab,) = grades
    participants = {number: row for (sheet, number), row in directory.participants().items() if sheet == lab}
    students = {number: row.student for number, row in participants.items() if row.student in directory.students}
    for upload in directory.uploads:
        is_individual = len(upload.owners) == 1 and upload.owners[0] in directory.students
        if (upload.lab, upload.system) != (lab, MOODLE) or not is_individual or not upload.number.isdigit():
            continue
        # The number of a group is not a participant number, and might be that of another student.
        row, owner = participants.get(upload.number), directory.students[upload.owners[0]]
        is_person = upload.is_anonymous or name_key(upload.name).endswith(name_key(full_name(owner)) or "?")
        if row.fits(upload) if row else is_person and owner.id not in students.values():
            students = {number: student for number, student in students.items() if student != owner.id}
            students[upload.number] = owner.id
    _, cells = final_cells(grades, outcome)
    rows, omitted = [], omitted_students(directory, grades, outcome)
    for number, student_id in sorted(students.items(), key=lambda item: item[1]):
        if student_id in omitted or student_id not in cells:
            continue
        name = full_name(directory.students[student_id])
        rows.append([f"Participant {number}", name or student_id, *cells[student_id], ""])
    advice = f"has no participant number. Run `ds101 collect {lab_argument(lab)} WORKSHEET.csv`"
    _report(directory, grades, set(students.values()), advice, outcome, needs_listing=False)
    outcome.append(WORKSHEET_ADVICE)
    return ["Identifier", "Full name", "Grade", "Last modified (grade)"], rows


def for_blackboard(directory: Directory, grades: Grades, outcome: Outcome) -> Table:
    """Build a table for Blackboard, which finds a student by username, and a column by the ID in its title."""
    labs, cells = final_cells(grades, outcome)
    titles = [directory.column_title(BLACKBOARD, lab) for lab in labs]
    for lab, title in zip(labs, titles, strict=True):
        if not title:  # Without the ID, Blackboard would add a text column that is worth no points.
            raise CourseError(
                f"Blackboard needs the ID of the column for {lab}. Name the assignment {lab} in Blackboard, download "
                f"the gradebook, and run `ds101 collect {lab_argument(lab)} GRADEBOOK.csv`."
            )
    omitted = omitted_students(directory, grades, outcome)
    listings = [row for row in directory.listings.values() if not row.successor and row.student not in omitted]
    usernames = _unique({row.student: row.login for row in listings})
    rows = [
        [student.last_name or "", student.first_name or "", usernames[student.id], *cells[student.id]]
        for student in directory.listed()
        if student.id in usernames and student.id in cells
    ]
    _report(directory, grades, usernames, "has no username of their own. Import the Blackboard gradebook", outcome)
    return ["Last Name", "First Name", "Username", *titles], rows


def for_brightspace(directory: Directory, grades: Grades, outcome: Outcome) -> Table:
    """Build a table for Brightspace, which finds students by Org Defined ID, by username, or by both."""
    omitted = omitted_students(directory, grades, outcome)
    listings = [row for row in directory.listings.values() if not row.successor and row.student not in omitted]
    numbers = _unique({row.student: row.sis_id for row in listings})
    usernames = _unique({row.student: row.login for row in listings})
    if not numbers and not usernames:
        usernames = _unique({name: name for name in directory.students.keys() - _unmatched(directory) - omitted})
        outcome.append("No usernames are known, so the student IDs must be usernames. Check the import preview.")
    placed = _most_complete(grades, usernames, numbers)
    columns = {"OrgDefinedId": numbers, "Username": usernames}
    keys = {title: column for title, column in columns.items() if column.keys() >= placed.keys()}
    labs, cells = final_cells(grades, outcome)
    rows = [
        [*(f"#{column[student_id]}" for column in keys.values()), *cells[student_id], "#"]
        for student_id in sorted(placed.keys() & cells.keys())
    ]
    _report(directory, grades, placed, "has no username of their own. Import the Brightspace gradebook", outcome)
    titles = [directory.column_title(BRIGHTSPACE, lab) or f"{lab} Points Grade" for lab in labs]
    return [*keys, *titles, "End-of-Line Indicator"], rows


FORMATS: dict[str, Callable[[Directory, Grades, Outcome], Table]] = {
    "canvas": for_canvas,
    "moodle": for_moodle,
    "moodle-worksheet": for_moodle_worksheet,
    "blackboard": for_blackboard,
    "brightspace": for_brightspace,
}


def omitted_students(directory: Directory, grades: Grades, outcome: Outcome) -> set[str]:
    """Return the students who are missing from the class list and whose rows would be empty, and report the others."""
    missing = missing_students(directory)
    with_grades = missing & set[str]().union(*grades.values())
    if omitted := missing - with_grades:
        outcome.append(f"Missing from the class list, and left out with no grade: {', '.join(sorted(omitted))}.")
    if with_grades:
        outcome.append(
            f"Missing from the class list, but exported so that no grade is lost: {', '.join(sorted(with_grades))}. "
            "If the LMS rejects their rows, skip or delete them."
        )
    return omitted


def _unmatched(directory: Directory) -> set[str]:
    """Return the owners of uploads who are not on the class list, and whose IDs are therefore not logins."""
    return {owner for upload in directory.uploads for owner in upload.owners if not directory.is_listed(owner)}


def final_cells(grades: Grades, outcome: Outcome, excused: str = "") -> tuple[list[str], dict[str, list[str]]]:
    """Return the labs that get a column, and the cells of each student who has a grade in all of them.

    Args:
        grades: The grades to export.
        outcome: Receives a problem for each lab with final grades that do not fit into this file.
        excused: What the LMS writes for a student who is excused, if it has such a value.
    """
    final = {
        lab: {student_id for student_id, grade in by_student.items() if grade.published and not grade.excused}
        for lab, by_student in grades.items()
    }
    labs = [lab for lab in grades if final[lab]] or list(grades)
    cells = {}
    for student_id in set[str]().union(*grades.values()):
        row = [grades[lab].get(student_id, LabGrade()).cell(excused) for lab in labs]
        if all(row):
            cells[student_id] = row
    for lab, by_student in grades.items():
        written = cells if lab in labs else {}
        if names := sorted(name for name, grade in by_student.items() if grade.excused and name not in written):
            outcome.append(f"Excused from {lab}, but not in this file: {', '.join(names)}. Excuse them in the LMS.")
        if names := sorted(name for name, grade in by_student.items() if grade.withheld):
            outcome.append(
                f"Withheld in {lab}, and not exported: {', '.join(names)}. "
                "A grade that is already in the LMS stays there."
            )
        if left_out := sorted(final[lab] - cells.keys()):
            outcome.problem(
                f"Left out of {lab}: {', '.join(left_out)}. They have no grade to export in another lab, where an "
                f"empty cell would clear the grade in the LMS. Export this lab on its own: "
                f"`ds101 export {lab_argument(lab)}` with the same --format."
            )
    return labs, cells


def _most_complete(grades: Grades, *columns: dict[str, str]) -> dict[str, str]:
    """Return the column that identifies the most students with grades, and then the most students overall."""
    graded = set[str]().union(*grades.values())
    return max(columns, key=lambda identifiers: (len(graded & identifiers.keys()), len(identifiers)))


def _unique(identifiers: Mapping[str, str]) -> dict[str, str]:
    """Keep the identifiers that belong to one student and that need no escaping in a spreadsheet."""
    counts = Counter(value.casefold() for value in identifiers.values())
    return {
        student_id: value
        for student_id, value in identifiers.items()
        if value and counts[value.casefold()] == 1 and spreadsheet_cell(value) == value
    }


def _report(
    directory: Directory,
    grades: Grades,
    placed: Container[str],
    advice: str,
    outcome: Outcome,
    *,
    needs_listing: bool = True,
) -> None:
    """Report which submissions have no grade in the file, and why."""
    uploads = {(upload.lab, owner): upload for upload in directory.uploads for owner in upload.owners}
    for lab, by_student in grades.items():
        held: dict[str, list[str]] = {}
        for student_id, grade in sorted(by_student.items()):
            upload = uploads.get((lab, student_id))
            if grade.excused and grade.is_submitted:
                outcome.append(f"{student_id} is excused from {lab}, so the submission's grade was not exported.")
            elif grade.excused and student_id not in placed:
                outcome.append(f"{student_id} is excused from {lab}, but {advice}.")
            if grade.excused or grade.withheld:
                continue
            if student_id in placed:
                if grade.held:
                    held.setdefault(for_any_student(grade.reason or NOT_REVIEWED, student_id), []).append(student_id)
                continue
            reason = advice
            if upload and not directory.is_listed(student_id):
                if upload.system == ANONYMOUS:
                    reason = "is anonymous. Once Canvas shows the names, download the archive and collect it again"
                elif needs_listing:
                    reason = (
                        "is not matched to the class list. Run "
                        f"`ds101 collect {lab_argument(lab)}` with a current gradebook, with --yes to accept a "
                        f"proposed match, or with --match {shlex.quote(upload.number)}=STUDENT"
                    )
            outcome.problem(f"Left out of {lab}: {student_id} {reason}.")
        for reason, student_ids in held.items():
            outcome.append(f"Held for review in {lab}, and not exported: {', '.join(student_ids)}. {reason}")
