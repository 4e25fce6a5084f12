"""Remember which feedback pages were returned, so that after a regrade only the changed ones have to be.

Pages are compared by the facts that they show. Their HTML would also differ by a timing in a card, and several commands
rewrite it. ds101 cannot see an upload, so a page counts as returned if it was in the class's first feedback, or was
asked for with --student. Repeating the command for the whole class therefore names the same students again.
"""

from collections.abc import Collection, Iterable, Mapping
from hashlib import sha256
from pathlib import Path
from typing import Any, NamedTuple

from sqlalchemy import Boolean, Column, String, Table, select

from autograder.grading.course import short_name
from autograder.grading.gradebook.database import METADATA, open_gradebook, read_results, upsert
from autograder.grading.gradebook.grader_records import check_comment, imports_of
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.gradebook.nbgrader_scores import submissions_with_grades
from autograder.grading.gradebook.remarks import read_remarks, standing_remarks, with_remarks
from autograder.grading.reports.feedback_comments import LATER
from autograder.grading.reports.feedback_files import waiting_notice
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.history import read_history
from autograder.grading.submissions.late_days import all_excused
from ds101.output.console import shell_command

CLASS = ""  # This recipient's row shows that the feedback has been written for the whole class.
PAGES = Table(
    "ds101_returned_pages", METADATA,
    Column("lab", String(128), primary_key=True),
    Column("recipient", String(128), primary_key=True),
    Column("system", String(16), nullable=False),  # the --format, or ""
    Column("digest", String(64), nullable=False, default=""),
    Column("lacks_details", Boolean, nullable=False, default=False),  # of hidden tests
    Column("is_returned", Boolean, nullable=False, default=False),
)  # fmt: skip


class Unreturned(NamedTuple):
    """The students with a final grade for whom `ds101 feedback` has to run, and its last --format, if it had one."""

    missing: list[str]
    outdated: list[str]
    system: str


def unreturned(term: Term, lab: str) -> Unreturned:
    """Return the students whose page has never been written or would now be different, without rendering any."""
    rows, system = _read_rows(term, lab)
    final = {student for student, grade in term.grades(lab).items() if grade.is_final and not grade.is_withheld}
    digests = _digests(term, lab, final & rows.keys())
    outdated = digests.keys() - _unchanged(rows, digests, is_early=bool(waiting_notice(term, lab)))
    return Unreturned(sorted(final - rows.keys()), sorted(outdated), system)


def record_pages(
    term: Term,
    lab: str,
    pages: Mapping[str, list[Path]],
    recipients: Iterable[Collection[str]],
    system: str,
    *,
    is_selection: bool,
) -> list[str]:
    """Record the pages that have final grades, and return the advice on which of them to return.

    Args:
        term: The grades that the pages show.
        lab: The lab.
        pages: The pages that were written, by student.
        recipients: The students who share each page that can be returned.
        system: The format of the archive, or an empty string if there is none.
        is_selection: Whether the pages were asked for with --student.
    """
    rows, last_system = _read_rows(term, lab)
    is_preview = bool(last_system) and not system  # Only an archive reaches the students of this lab.
    if system and system != last_system:
        rows = {}
    is_early = bool(waiting_notice(term, lab))
    digests = _digests(term, lab, pages)
    returned = {student for student in _unchanged(rows, digests, is_early=is_early) if rows[student].is_returned}
    due = {student for members in recipients if (digests.keys() & members) - returned for student in members}
    counts_as_returned = is_selection or CLASS not in rows
    if digests and not is_preview:
        with open_gradebook(term.course) as book, book.transaction() as session:
            session.execute(PAGES.delete().where(PAGES.c.lab == lab, PAGES.c.system != system))
            if due and not is_selection:
                upsert(session, PAGES, {"lab": lab, "recipient": CLASS, "system": system})
            for student in digests.keys() - returned:
                row: dict[str, Any] = {"lab": lab, "recipient": student, "system": system, "digest": digests[student]}
                row["lacks_details"] = is_early and any(LATER.encode() in page.read_bytes() for page in pages[student])
                row["is_returned"] = counts_as_returned and student in due
                upsert(session, PAGES, row)
    return [] if counts_as_returned or not due else [_advice(lab, sorted(due), system or last_system)]


def _advice(lab: str, students: list[str], system: str) -> str:
    words = ["ds101", "feedback", short_name(lab), *(["--format", system] if system else [])]
    for student in students:
        words += ["--student", student]
    return (
        f"New or changed since the feedback was last returned: {', '.join(students)}. "
        f"To return only these pages, run `{shell_command(words)}`."
    )


def _read_rows(term: Term, lab: str) -> tuple[dict[str, Any], str]:
    """Return a lab's rows by recipient, and the format that they all have."""
    with open_gradebook(term.course) as book, book.transaction() as session:
        rows = session.execute(select(PAGES).where(PAGES.c.lab == lab)).all()
    return {row.recipient: row for row in rows}, rows[0].system if rows else ""


def _unchanged(rows: Mapping[str, Any], digests: Mapping[str, str], *, is_early: bool) -> set[str]:
    """Return the students whose recorded page has the current facts, and every detail that may be shown."""
    same = {student for student, row in rows.items() if row.digest == digests.get(student)}
    return {student for student in same if is_early or not rows[student].lacks_details}


def _digests(term: Term, lab: str, students: Iterable[str]) -> dict[str, str]:
    """Return a hash of the facts on the page of each of these students who has a final grade."""
    standings, deadlines, digests = term.grades(lab), term.deadlines(lab), {}
    final = [student for student in students if standings[student].is_final and not standings[student].is_withheld]
    with open_directory(term.course) as directory:
        session = directory.session
        results, excused = read_results(session.connection(), lab, final), all_excused(directory, deadlines, lab)
        imports, remarks = imports_of(session, lab), read_remarks(session)
        for submission in submissions_with_grades(session, lab, final):
            student = submission.student_id
            standing = standings[student]
            rule, days = deadlines.rule(lab, student), standing.late_days
            facts: list[object] = [
                (submission.timestamp, len(read_history(term.course, student, lab).versions)),
                (rule and rule.due.isoformat(), days and (days.used, days.left), standing.penalty, student in excused),
            ]
            if result := results.get(student):
                facts.append(result.digest)
                facts += [(name, grade.verdicts, grade.failing_steps) for name, grade in result.grades.items()]
            for notebook in submission.notebooks:
                facts += [(comment.name, comment.manual_comment) for comment in notebook.comments]
                for grade in notebook.grades:
                    own = imports.get(grade.id, [])
                    comment = with_remarks(check_comment(own), standing_remarks(remarks.get(grade.id, []), own))
                    facts.append((grade.name, grade.score, grade.cell.max_score, comment))
            digests[student] = sha256(repr(sorted(map(repr, facts))).encode()).hexdigest()
    return digests
