"""Keep a lab's grading page, which `ds101 answers` writes if it has no options, up to date."""

import os
from collections import Counter
from collections.abc import Callable
from pathlib import Path

from nbgrader.api import Grade
from sqlalchemy import select

from autograder.grading.course import Course, lab_argument, short_name
from autograder.grading.gradebook.database import GRADES, of_lab, select_grades
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.reports.answers import write_answers
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.late_days import all_excused
from ds101.errors import Ds101Error
from ds101.text import counted


def grading_page(course: Course, lab: str) -> Path:
    return course.root / f"marks-{short_name(lab)}-answers.html"


def update_grading_page(term: Term, lab: str, show: Callable[[str], None]) -> None:
    """Write the page if anything waits for a grader, or if an earlier one may be out of date.

    This loses no entries that a grader has yet to save, because the browser stores them under the IDs of the answers.
    """
    is_needed, existed = bool(waiting_parts(term, lab)), grading_page(term.course, lab).exists()
    if not (is_needed or existed):
        return
    try:
        path = write_answers(term.course, lab, None, warn=show)
    except Ds101Error as error:  # The command has saved its grades, so it has not failed.
        show(f"Warning: the grading page of `ds101 answers {lab_argument(lab)}` was not written. {error}")
    else:
        if is_needed:
            show(f"Wrote the grading page, {os.path.relpath(path)}.{' If it is open, reload it.' if existed else ''}")


def waiting_parts(term: Term, lab: str) -> str:
    """Count the written answers and the held checks that wait for a grader, or return "" if none does."""
    with open_directory(term.course) as directory:
        excused = all_excused(directory, term.rules, lab)
        checks = set(directory.session.scalars(select(GRADES.c.grade_id).where(of_lab(GRADES, lab)).distinct()))
        rows = directory.session.execute(select_grades(lab).where(Grade.needs_manual_grade))
        counts = Counter(cell in checks for student, _, cell in rows if student not in excused)
    kinds = {"written answer": counts[False], "held check": counts[True]}
    return " and ".join(counted(count, kind) for kind, count in kinds.items() if count)
