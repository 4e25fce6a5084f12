"""`ds101 feedback`: generate the students' feedback pages with nbgrader, using the current late penalties."""

import os
from collections.abc import Collection, Sequence
from pathlib import Path

from rich.console import Console
from rich.table import Column, Table

from autograder.grading.course import Course, CourseError, lab_argument
from autograder.grading.gradebook.database import open_gradebook
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.reports.feedback_files import generate_pages
from autograder.grading.reports.returned_pages import record_pages
from autograder.grading.reports.tables import format_points, plain
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.versions import listed

NOT_FINAL = "The grade is not final for {}, so the feedback shows no score. {}"
WITHHELD = "Withheld in deadlines.csv. Remove the status's row, and generate the feedback again."


def feedback(course: Course, name: str, out: Console, students: Sequence[str] = (), term: Term | None = None) -> bool:
    """Generate the feedback of a lab for some `students` or for all, and return whether all pages were written."""
    lab = course.lab(name)
    with open_gradebook(course) as book, book.transaction() as session:
        wanted = select_students([row.student_id for row in submissions_of(session, lab)], students, lab)
    term = term or Term(course, students)
    pages = write_pages(term, lab, out, wanted if students else ())
    standings = term.grades(lab)
    held = {student: standings[student].explanation for student in pages if not standings[student].is_final}
    for reason in dict.fromkeys(held.values()):
        names = [student for student in held if held[student] == reason]
        out.print(plain(NOT_FINAL.format(listed(names), reason)), soft_wrap=True)
    for advice in record_pages(term, lab, pages, ([student] for student in pages), "", is_selection=bool(students)):
        out.print(plain(advice), soft_wrap=True)
    return all(student in pages or standings[student].is_withheld for student in wanted)


def select_students(known: Collection[str], students: Sequence[str], lab: str) -> set[str]:
    """Return the `known` IDs that these name in any letter case, or all of them if there are no `students`."""
    selected = set()
    for student in students:
        similar = [student] if student in known else [name for name in known if name.casefold() == student.casefold()]
        if len(similar) != 1:
            raise CourseError(f"{lab} has no graded submission from {student!r}. Use an ID that `ds101 grade` shows.")
        selected.add(similar[0])
    return selected or set(known)


def write_pages(term: Term, lab: str, out: Console, only: Collection[str] = ()) -> dict[str, list[Path]]:
    """Generate and list the pages of a lab, one for each notebook, for all students or `only` for some.

    Returns:
        The pages of each student for whom all were written. None is left over from an earlier run.
    """
    course = term.course
    standings = term.grades(lab, lambda problem: out.print(plain(problem), soft_wrap=True))
    graded = sorted(student for student, standing in standings.items() if standing.raw is not None)
    students = [student for student in graded if not only or student in only]
    if not graded:
        raise CourseError(f"{lab} has no grades yet. Run `ds101 grade {lab_argument(lab)}` first.")
    notices: list[str] = []
    converted, errors = generate_pages(term, lab, only, notices.append)
    columns = (Column(header, overflow="fold") for header in ("Student", "Score", "Penalty", "Feedback"))
    table = Table(*columns, title=lab, title_justify="left")
    folder, names = course.folder("feedback"), course.notebook_names(lab)
    pages = {student: [folder / student / lab / f"{name}.html" for name in names] for student in students}
    pages = {student: own for student, own in pages.items() if converted.issuperset(own)}
    for student in students:
        paths = "\n".join(os.path.relpath(page, course.root) for page in pages.get(student, ()))
        missing = f"Missing ({errors.get(student, 'no graded notebook')}). Regrade this submission."
        location = WITHHELD if standings[student].is_withheld else paths or missing
        points = (standings[student].final, standings[student].penalty)
        score = map(format_points, points) if standings[student].is_final else ("not final", "")
        table.add_row(plain(student), *score, plain(location))
    out.print(table)
    for warning in notices:
        out.print(plain(warning), soft_wrap=True)
    return pages
