"""`ds101 feedback --format`: pack the feedback pages into a zip file that Moodle or Canvas distributes."""

from collections import defaultdict
from collections.abc import Container, Mapping, Sequence
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile

from nbgrader.api import SubmittedAssignment
from rich.console import Console

from autograder.grading.course import Course, CourseError, lab_argument, short_name
from autograder.grading.files.folders import replacing
from autograder.grading.gradebook.database import RecordedSubmission
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.gradebook.nbgrader_scores import submissions_with_grades
from autograder.grading.lms.export import current_grades
from autograder.grading.lms.feedback_names import RECIPIENTS, Recipients, name_pages
from autograder.grading.lms.lms_tables import LabGrade
from autograder.grading.lms.matching import unconfirmed_holders
from autograder.grading.lms.placement import Outcome
from autograder.grading.locking import lock_course
from autograder.grading.reports.feedback import select_students, write_pages
from autograder.grading.reports.feedback_files import group_pages
from autograder.grading.reports.returned_pages import record_pages
from autograder.grading.submissions.finality import NOT_REVIEWED, UNGRADED, Term
from autograder.grading.submissions.submission_files import submissions
from ds101.text import plural

INSTRUCTIONS = {
    "moodle": 'In the Moodle assignment, choose "Upload multiple feedback files in a zip".',
    "canvas": 'In the Canvas assignment, choose "Re-Upload Submissions". Canvas names each page after the submitted '
    "file, so tell your students to change the downloaded file's extension to .html.",
}
GROUP_NOTES = {
    "canvas": "Each group has one file. Canvas gives it to all members only if the assignment is a group assignment.",
    "moodle": "Each group has one file, with the group's number. Older versions of Moodle take that number for a "
    "participant's, so check the students whom Moodle lists before you confirm the upload.",
}
GROUP_DIFFERS = (
    "{} shows one page to the whole group, but the members' files, grades, penalties or comments differ. "
    "Send their pages yourself."
)


def write_archive(
    course: Course,
    name: str,
    system: str,
    out: Console,
    path: Path | None = None,
    students: Sequence[str] = (),
    term: Term | None = None,
) -> Outcome:
    """Generate the feedback pages of a lab, and write those with final grades to an archive.

    Args:
        course: The course.
        name: The lab.
        system: One of `RECIPIENTS`.
        out: The console for the table of pages.
        path: The file to write. The default is feedback-LAB-SYSTEM.zip in the course's root.
        students: The students to include, along with those who share their pages. The default is everyone.
        term: The course's grades, if the caller needs them too.

    Returns:
        The messages for the instructor, with a problem for every submission that was left out.

    Raises:
        CourseError: The format or a student is unknown, or nothing has been graded.
        FolderError: The archive cannot be written.
    """
    if system not in RECIPIENTS:
        raise CourseError(f"There is no feedback format {system!r}. Set --format to one of: {', '.join(RECIPIENTS)}.")
    lab, outcome = course.lab(name), Outcome()
    path = path or course.root / f"feedback-{short_name(lab)}-{system}.zip"
    if path.suffix.casefold() != ".zip":
        raise CourseError(f"The archive cannot be called {path}. Choose a name that ends in .zip with --output.")
    with lock_course(course):  # Otherwise, `collect` could move a submission between generating and naming its page.
        term = term or Term(course)
        by_lab, recorded = current_grades(term, [lab], outcome)
        grades = {student: grade for student, grade in by_lab[lab].items() if student in term.grades(lab)}
        wanted = select_students(grades, students, lab)
        with open_directory(course) as directory:
            unconfirmed = unconfirmed_holders(directory, [lab])
            # A participant number is certain only if no one in the whole class has a claim to it.
            submitters = {*grades, *submissions(course.folder("submitted"), lab, course.labs())}
            recipients = RECIPIENTS[system](directory, lab, sorted(submitters))
            graded = submissions_with_grades(directory.session, lab, list(grades))
            results = {row.student_id: _result(row, recorded[lab]) for row in graded}
        wanted = wanted.union(*(members for members in recipients.files.values() if not wanted.isdisjoint(members)))
        pages = write_pages(term, lab, out, wanted if students else ())
        question = f"The owner is not confirmed. Run `ds101 collect {lab_argument(lab)}` with --yes or --match."
        withheld = _withheld(grades, pages) | dict.fromkeys(unconfirmed, question)
        files, left_out = _deliverable(recipients, wanted, withheld, results, system)
        groups = [members for members in files.values() if len(members) > 1]
        shared = group_pages(term, lab, groups) if groups else {}
        entries = {
            name: shared.get(page) or page.read_bytes()
            for file, members in files.items()
            for name, page in name_pages(file, pages[members[0]]).items()
        }
        if entries:
            _write_zip(path, entries)
            advice = record_pages(term, lab, pages, files.values(), system, is_selection=bool(students))
    for reason, names in left_out.items():
        outcome.problem(f"Left out of the archive: {', '.join(sorted(names))}. {reason}")
    if not files:
        earlier = f" Do not upload {path}, which is from an earlier run." if path.exists() else ""
        outcome.problem(f"No archive was written, because no page can be returned.{earlier}")
        return outcome
    if groups:
        outcome.append(GROUP_NOTES[system])
    outcome.append(f"Wrote {path} with {len(entries)} {plural(len(entries), 'page')}. {INSTRUCTIONS[system]}")
    outcome.extend(advice)
    return outcome


def _withheld(grades: Mapping[str, LabGrade], pages: Container[str]) -> dict[str, str]:
    """Return the reason why a page must not be returned yet, by student."""
    reasons = {}
    for student, grade in grades.items():
        if grade.withheld:
            reasons[student] = (
                f"The grade of {student} is withheld until you remove the status's row from deadlines.csv. "
                "If a group shares the page, send the other members their own pages from feedback/."
            )
        elif grade.held:
            reasons[student] = f"The grade is not final. {grade.reason or NOT_REVIEWED}"
        elif student not in pages:
            reasons[student] = "The page could not be generated. The table above says why."
    return reasons


def _result(submission: SubmittedAssignment, recorded: Mapping[str, RecordedSubmission]) -> object:
    """Summarize the work, scores, comments and penalty that a page shows, for comparison with another page."""
    graded = recorded.get(submission.student_id)
    return graded and graded.digest, [
        (
            {grade.cell_id: grade.score for grade in notebook.grades},
            {comment.cell_id: comment.comment for comment in notebook.comments},
            notebook.late_submission_penalty,
        )
        for notebook in sorted(submission.notebooks, key=lambda notebook: notebook.name)
    ]


def _deliverable(
    recipients: Recipients, wanted: set[str], withheld: Mapping[str, str], results: Mapping[str, object], system: str
) -> tuple[dict[str, list[str]], dict[str, list[str]]]:
    """Return the students by file name, and the students who get no file by reason."""
    files, left_out = {}, defaultdict(list)
    for student, reason in recipients.unreachable.items():
        if student in wanted:
            left_out[reason].append(student)
    for file, members in recipients.files.items():
        if wanted.isdisjoint(members):
            continue
        reasons = [withheld.get(member, "") if member in results else UNGRADED for member in members]
        if not any(reasons) and any(results[member] != results[members[0]] for member in members):
            reasons = [GROUP_DIFFERS.format(system.title())]
        if any(reasons):
            left_out[next(filter(None, reasons))] += members
        else:
            files[file] = members
    return files, left_out


def _write_zip(path: Path, pages: Mapping[str, bytes]) -> None:
    with replacing(path) as temporary, ZipFile(temporary, "w", ZIP_DEFLATED) as archive:
        for name, page in sorted(pages.items()):
            archive.writestr(name, page)
