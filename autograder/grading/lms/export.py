"""`ds101 export`: write the grades as CSV, either in full or in a form that an LMS imports."""

import csv
import io
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path

from nbgrader.api import Assignment
from sqlalchemy import select

from autograder.grading.course import Course, CourseError, short_name
from autograder.grading.gradebook.database import RecordedSubmission, open_gradebook
from autograder.grading.gradebook.deadlines import EXCUSED, WITHHELD, Deadlines
from autograder.grading.gradebook.identity import Directory, open_directory
from autograder.grading.lms.edited_cells import without_edited_cells
from autograder.grading.lms.export_changes import compare_with_last_export
from autograder.grading.lms.lms_tables import FORMATS, Grades, LabGrade, Table, format_points, omitted_students
from autograder.grading.lms.missing_work import current_zeros
from autograder.grading.lms.placement import Outcome
from autograder.grading.lms.question_columns import with_questions
from autograder.grading.lms.scaling import SYSTEMS, scale_grades
from autograder.grading.parsing.spreadsheet import spreadsheet_cell
from autograder.grading.submissions.finality import Standing, Term
from autograder.grading.submissions.late_days import all_excused
from autograder.grading.submissions.older_checks import OLDER, students_by_checks
from autograder.grading.submissions.submission_files import invalid_folders
from autograder.grading.submissions.versions import versions_of

STUDENT_COLUMNS = ("student", "last_name", "first_name", "email", "lms_user_id")
LAB_COLUMNS = ("raw", "penalty", "final", "max", "needs_person")


def export(
    course: Course,
    name: str = "",
    system: str = "",
    outcome: Outcome | None = None,
    *,
    by_question: bool = False,
    scale: bool | None = None,
    out_of: float | None = None,
    replace: Collection[str] = (),
    output: Path | None = None,
    term: Term | None = None,
) -> str:
    """Return the grades as CSV.

    Args:
        course: The course.
        name: The lab. By default, every lab that has been graded is exported.
        system: One of `FORMATS`, for a file that has only the final grades and only students that the LMS knows. By
            default, the file has every student, with raw grades, penalties and the reasons for manual review.
        outcome: Receives a message about each grade that is missing from a file for an LMS.
        by_question: Whether to add the points for each question. This cannot be combined with `system`.
        scale: Whether to scale each lab to its maximum grade in the LMS. By default, a file for an LMS is scaled.
        out_of: The maximum grade to scale every lab to.
        replace: The students whose grades replace the values that people have entered in the LMS, or "all".
        output: The file that the caller will write, for the commands in the messages.
        term: The grades of the whole class, if the caller needs them too.

    Raises:
        CourseError: The format is unknown, the options contradict each other, or nothing has been graded.
    """
    if system and system not in FORMATS:
        raise CourseError(f"There is no export format {system!r}. Set --format to one of: {', '.join(FORMATS)}.")
    if replace and not system:
        raise CourseError("--replace applies to a file for an LMS, so it requires --format.")
    if system and by_question:
        raise CourseError("An LMS imports one grade per lab. Use either --by-question or --format.")
    if by_question and (scale or out_of is not None):
        raise CourseError("The points for each question cannot be scaled. Use --by-question on its own.")
    outcome = Outcome() if outcome is None else outcome
    term = term or Term(course)
    grades, recorded = current_grades(term, [course.lab(name)] if name else course.labs(), outcome)
    compare_with_last_export(term, list(grades), outcome, for_lms=bool(system))
    with open_directory(course) as directory:
        grades = scale_grades(directory, grades, system, outcome, scale=scale, out_of=out_of)
        if system:
            options = ["--format", system]
            options += ["--no-scale"] if scale is False else []
            options += ["--out-of", f"{out_of:g}"] if out_of else []
            options += ["--output", str(output)] if output else []
            grades = without_edited_cells(directory, grades, SYSTEMS[system], outcome, replace, options)
            # Blackboard's manual requires quotation marks around every value.
            return format_csv(*FORMATS[system](directory, grades, outcome), quote_all=system == "blackboard")
        table = _with_versions(_full_table(directory, grades, outcome), recorded)
        table = _with_policy_columns(table, grades, has_late_days=bool(term.rules.most_late_days))
        if by_question:
            for lab in grades:
                table = with_questions(table, directory, lab, recorded[lab])
    return format_csv(*table)


def current_grades(
    term: Term, wanted: list[str], outcome: Outcome
) -> tuple[Grades, dict[str, dict[str, RecordedSubmission]]]:
    """Return the labs' grades and recorded results by lab and student.

    Raises:
        CourseError: None of the labs has been graded.
    """
    course = term.course
    with open_gradebook(course) as book:
        recorded = {lab: book.graded(lab) for lab in wanted}
    term.prepare(wanted)
    standings = {lab: term.grades(lab, outcome.problem) for lab in wanted}
    deadlines = {lab: term.deadlines(lab) for lab in wanted}
    with open_directory(course) as directory:
        known = set(directory.session.scalars(select(Assignment.name)))
        grades = {
            lab: {student: _formatted(standing) for student, standing in standings[lab].items()}
            for lab in wanted
            if lab in known
        }
        if not grades:
            raise CourseError("There are no grades yet. Run `ds101 grade LAB` first.")
        for lab in grades:
            zeros = _zeros(directory, deadlines[lab], lab, outcome)
            grades[lab] = _with_statuses(directory, deadlines[lab], lab, grades[lab] | zeros)
            for folder in invalid_folders(course.folder("submitted"), lab):
                outcome.problem(
                    f"Left out: {folder!r}, which is not a valid student ID. Rename the folder and grade it."
                )
    return grades, recorded


def _zeros(directory: Directory, deadlines: Deadlines, lab: str, outcome: Outcome) -> dict[str, LabGrade]:
    """Return the zeros that the instructor gave for work that is still missing."""
    maximum = directory.session.scalar(select(Assignment.max_score).where(Assignment.name == lab))
    zero = LabGrade(raw="0", penalty="0", final="0", maximum=format_points(float(maximum or 0.0)))
    return dict.fromkeys(current_zeros(directory, deadlines, lab, outcome), zero)


def _formatted(standing: Standing) -> LabGrade:
    points = (standing.raw or 0.0, standing.penalty, standing.final, standing.maximum)
    raw, penalty, final, maximum = (format_points(each) if standing.raw is not None else "" for each in points)
    used = standing.late_days.used if standing.late_days else None
    days = "" if used is None else str(used)
    return LabGrade(raw, penalty, final, maximum, held=not standing.is_final, reason=standing.reason, late_days=days)


def _with_statuses(
    directory: Directory, deadlines: Deadlines, lab: str, grades: Mapping[str, LabGrade]
) -> dict[str, LabGrade]:
    """Return a lab's grades, with a marked entry for each student who is excused or withheld."""
    excused, withheld = all_excused(directory, deadlines, lab), deadlines.students_with(WITHHELD, lab)
    return {
        student: grades.get(student, LabGrade())._replace(excused=student in excused, withheld=student in withheld)
        for student in sorted({*grades, *excused, *withheld})
    }


def _full_table(directory: Directory, grades: Grades, outcome: Outcome) -> Table:
    with_reasons = [lab for lab in grades if any(grade.reason for grade in grades[lab].values())]
    header = [*STUDENT_COLUMNS, *(f"{short_name(lab)}_{column}" for lab in grades for column in LAB_COLUMNS)]
    canvas_ids, rows = directory.canvas_ids(), []
    omitted = omitted_students(directory, grades, outcome)
    for student_id in sorted(set(directory.students).union(*grades.values()) - omitted):
        student = directory.students.get(student_id)
        row = [student_id, *(getattr(student, column, None) or "" for column in STUDENT_COLUMNS[1:])]
        row[-1] = row[-1] or canvas_ids.get(student_id, "")
        for by_student in grades.values():
            grade = by_student.get(student_id)
            if grade and grade.is_submitted:
                row += [grade.raw, grade.penalty, grade.final, grade.maximum, "yes" if grade.held else "no"]
            else:
                row += [""] * len(LAB_COLUMNS)
        rows.append(row + [grades[lab].get(student_id, LabGrade()).reason for lab in with_reasons])
    return header + [f"{short_name(lab)}_open" for lab in with_reasons], rows


def _with_policy_columns(table: Table, grades: Grades, *, has_late_days: bool) -> Table:
    """Append each lab's free late days, and a column for each status that one of its students has."""
    header, rows = table
    for lab, by_student in grades.items():
        if has_late_days:
            header = [*header, f"{short_name(lab)}_late_days"]
            rows = [[*row, by_student.get(row[0], LabGrade()).late_days] for row in rows]
        for status in (EXCUSED, WITHHELD):
            if students := {student for student, grade in by_student.items() if getattr(grade, status)}:
                header = [*header, f"{short_name(lab)}_{status}"]
                rows = [[*row, "yes" if row[0] in students else "no"] for row in rows]
    return header, rows


def _with_versions(table: Table, recorded: Mapping[str, Mapping[str, RecordedSubmission]]) -> Table:
    """Append columns that tell the checks apart, for each lab whose grades come from different ones."""
    header, rows = table
    for lab, graded in recorded.items():
        versions = {student: sorted(versions_of(result)) for student, result in graded.items()}
        if len(set().union(*versions.values())) > 1:
            header = [*header, f"{short_name(lab)}_checks_version"]
            rows = [[*row, " ".join(map(str, versions.get(row[0], ())))] for row in rows]
        by_checks = students_by_checks(lab, graded)
        older = dict.fromkeys(by_checks.pop(OLDER, ()), "yes")
        current = {student: "no" for students in by_checks.values() for student in students}
        if older and current:
            header = [*header, f"{short_name(lab)}_older_checks"]
            rows = [[*row, older.get(row[0]) or current.get(row[0], "")] for row in rows]
    return header, rows


def format_csv(header: list[str], rows: Iterable[list[str]], *, quote_all: bool = False) -> str:
    """Return a table as CSV, with everything escaped that a spreadsheet would run as a formula."""
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n", quoting=csv.QUOTE_ALL if quote_all else csv.QUOTE_MINIMAL)
    writer.writerows([spreadsheet_cell(cell) for cell in row] for row in (header, *rows))
    return out.getvalue()
