"""Copy the grades and comments that the instructor entered for one member of a group to the other members.

Formgrader does not record when an entry was made. The value that each entry had after the last copy is therefore
stored, as in a three-way merge, so that a correction can be made on any member's copy. Extra credit is not shared.
"""

import json
from collections import defaultdict
from collections.abc import Container, Mapping

from nbgrader.api import Comment, Grade
from sqlalchemy.orm import Session

from autograder.grading.course import Course, lab_argument
from autograder.grading.gradebook.database import read_results
from autograder.grading.gradebook.groups import partners_in
from autograder.grading.gradebook.identity import Directory, SharedEntry, open_directory
from autograder.grading.gradebook.judgments import share_stored, shown_digests
from autograder.grading.gradebook.nbgrader_scores import submissions_with_grades
from autograder.grading.submissions.history import read_history

EMPTY = "null"


def share_grades(course: Course, lab: str) -> list[str]:
    """Make the manual grades and comments of each group equal, and return a message about each one that is not.

    Only members whose graded files are identical share their entries. Contradictory grades are held for review.
    """
    with open_directory(course) as directory:
        return share_among(directory, lab, directory.students)


def share_among(directory: Directory, lab: str, students: Container[str]) -> list[str]:
    """Do what `share_grades` does for some students, who must include their partners."""
    problems = []
    course, session = directory.course, directory.session
    partners = {name: group for name, group in partners_in(directory, lab).items() if name in students}
    results = read_results(session.connection(), lab, list(partners)) if partners else {}
    digests = {name: result.digest for name, result in results.items() if result.digest}
    # A new upload clears the digest, but the entries for the graded work must be shared before it is replaced.
    works = shown_digests(session, lab) | digests if partners else {}
    entries: dict[tuple[tuple[str, ...], str, str, str], dict[str, Grade | Comment]] = defaultdict(dict)
    for submission in submissions_with_grades(session, lab, list(partners)):
        student = submission.student_id
        if not works.get(student):
            continue
        for notebook in submission.notebooks:
            prefix = f"{notebook.name}/" if len(submission.notebooks) > 1 else ""
            for row in (*notebook.grades, *notebook.comments):
                kind = "grades" if isinstance(row, Grade) else "comments"
                entries[partners[student], works[student], kind, prefix + row.cell.name][student] = row
    for (_, _, kind, cell), rows in entries.items():
        if kind == "grades":
            share_stored(session, list(rows.values()))
        if len(rows) > 1 and not _merge(session, rows):
            problems.append(
                f"{lab}: {', '.join(rows)} are a group, but have different {kind} for {cell}. "
                "Enter the one that should count on the page of "
                f"`ds101 answers {lab_argument(lab)} --student NAME`, and import "
                "that file with --overwrite. You can also enter it for any member in formgrader."
            )
    for members in sorted(set(partners.values())):
        # An upload can be past the cutoff for only some members, whose earlier version then counts.
        compared = [name for name in members if course.counts_best or not read_history(course, name, lab).counted]
        if len({digests[member] for member in compared if member in digests}) > 1:
            problems.append(
                f"{lab}: {', '.join(members)} are a group, but were graded on different files. "
                f"Run `ds101 grade {lab_argument(lab)}` to see how to choose one submission."
            )
    return problems


def record_shared(session: Session, row: Grade | Comment) -> None:
    """Store a row's current value as the shared one, so that only a later change counts as a correction."""
    session.merge(SharedEntry(row.id, _value(row)))


def _merge(session: Session, rows: Mapping[str, Grade | Comment]) -> bool:
    """Give all rows the value that was entered last, and return False if it is unclear which one that is."""
    shared = {row.id: session.get(SharedEntry, row.id) for row in rows.values()}
    values = {row.id: _value(row) for row in rows.values()}
    edits = {values[key] for key, entry in shared.items() if values[key] != (entry.value if entry else EMPTY)}
    choices = edits or set(values.values()) - {EMPTY}
    if not choices:
        return True
    # A check that is held for the whole group stays held, even if it has an automatic score.
    is_held = set(values.values()) == {EMPTY} and all(
        isinstance(row, Grade) and row.needs_manual_grade for row in rows.values()
    )
    for row in rows.values():
        if len(choices) == 1 and not is_held:
            _assign(row, *choices)
        elif isinstance(row, Grade):
            row.needs_manual_grade = True
        record_shared(session, row)
    return len(choices) == 1


def _value(row: Grade | Comment) -> str:
    if isinstance(row, Comment):
        return json.dumps(row.manual_comment or None)
    return EMPTY if row.manual_score is None else json.dumps([row.manual_score, bool(row.needs_manual_grade)])


def _assign(row: Grade | Comment, value: str) -> None:
    if isinstance(row, Comment):
        row.manual_comment = json.loads(value)
    else:
        row.manual_score, row.needs_manual_grade = json.loads(value) or (None, row.auto_score is None)
