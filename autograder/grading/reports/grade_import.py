"""`ds101 import-grades`: store the grades from the grading page in nbgrader's gradebook, as formgrader would."""

from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from nbgrader.api import Grade
from rich.console import Console
from rich.table import Column, Table
from sqlalchemy.orm import Session

from autograder.grading.assignments.source import open_sources
from autograder.grading.course import Course, CourseError, lab_argument
from autograder.grading.files.folders import FolderError
from autograder.grading.gradebook.database import now, open_gradebook
from autograder.grading.gradebook.grader_records import Entry, Import, record_import
from autograder.grading.gradebook.remarks import (
    ImportedRemark,
    Remark,
    record_remark,
    standing_remarks,
    withdraw_remarks,
)
from autograder.grading.locking import lock_course
from autograder.grading.reports.feedback import write_pages
from autograder.grading.reports.grade_files import GradedRow, RemarkRow, read_grade_file
from autograder.grading.reports.grade_merge import Merge, merge_rows
from autograder.grading.reports.tables import format_points, plain
from autograder.grading.reports.written_answers import Answer, Question, StoredGrade, read_questions
from autograder.grading.rubrics import WHOLE_RUBRIC, missed_items, without_completion
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.group_grades import record_shared
from autograder.grading.submissions.staleness import stale_students
from ds101.text import counted, join_names

MAX_SHOWN_COMMENT = 60
MAX_SHOWN_NAMES = 10
HOW_TO_CHOOSE = (
    "A held grade is not final until someone chooses. Enter the points on a new page from `ds101 answers {lab}`, and "
    "import that file with --overwrite, or have one grader change theirs. To let one grader decide all of their rows, "
    "as for a regrade request, import only that grader's file with --overwrite."
)


class Change(NamedTuple):
    """The result of an import for one answer."""

    question: Question
    answer: Answer
    merge: Merge

    @property
    def subject(self) -> str:
        return f"{self.answer.authors}, {self.question.name}"

    @property
    def graded_entries(self) -> list[Entry]:
        """The entries that decide the points. There are none if the answer gets completion credit."""
        return [entry for entry in self.merge.entries if not entry.is_credit]

    @property
    def changes_grade(self) -> bool:
        """Whether the points, the comment or the flag for review change. Otherwise, at most the log does."""
        result = (self.merge.points, self.merge.comment)
        differs = any((grade.points, grade.comment) != result for grade in self.answer.grades)
        return differs or self.answer.needs_review != (self.merge.points is None)


class NewRemark(NamedTuple):
    """A comment without points, and the grades that do not have it yet."""

    subject: str
    remark: Remark
    grades: list[StoredGrade]


@dataclass
class Plan:
    """What an import would do."""

    changes: list[Change] = field(default_factory=list)
    remarks: list[NewRemark] = field(default_factory=list)
    refusals: list[str] = field(default_factory=list)
    outdated: list[str] = field(default_factory=list)
    unchanged: int = 0
    superseded: int = 0
    yielded: int = 0

    @property
    def saved(self) -> list[Change]:
        """The grades that get new points or a new comment."""
        return [change for change in self.changes if change.merge.points is not None and change.changes_grade]

    @property
    def held(self) -> list[Change]:
        """The grades on which graders disagree."""
        return [change for change in self.changes if change.merge.points is None]


def import_grades(
    course: Course,
    name: str,
    files: Sequence[Path],
    out: Console,
    confirm: Callable[[str], bool],
    *,
    overwrite: bool = False,
) -> bool:
    """Show what the files would change, and save it in one transaction if the user agrees.

    Args:
        course: The course.
        name: The lab's name.
        files: CSV files from the grading page.
        out: The console for the report.
        confirm: A function that asks a yes-or-no question.
        overwrite: Whether to replace the points and comments of other graders.

    Returns:
        Whether no row was refused, no grade is held, and nothing was left unsaved.

    Raises:
        CourseError: A file is unreadable, or the gradebook changed during the import. Nothing was saved.
    """
    lab = course.lab(name)
    plan, rows = Plan(), []
    for path in files:
        graded_rows, problems = read_grade_file(path)
        if not graded_rows and not problems:
            problems = [f"{path.name}: no row has points or a comment."]
        rows += graded_rows
        plan.refusals += problems
    with lock_course(course):
        questions, _ = read_questions(course, lab, everything=True)
        _plan_rows(plan, rows, questions, _stale_students(course, lab), lab, overwrite=overwrite)
        _print_plan(plan, lab, out)
        count = counted(len(plan.saved), "grade")
        if plan.remarks:
            count += f" and {counted(len(plan.remarks), 'comment')}"
        newly_held = sum(change.changes_grade for change in plan.held)
        prompt = f"Save {count} and hold {newly_held}?" if newly_held else f"Save {count}?"
        if (plan.saved or plan.remarks or newly_held) and not confirm(prompt):
            out.print("Nothing was saved.")
            return False
        outdated = _note_outdated_feedback(course, lab, plan)
        _save(course, lab, plan, overwrite=overwrite)
        out.print(f"Saved {count}.", highlight=False)
        _update_feedback(course, lab, outdated, out)
    return not (plan.refusals or plan.held)


def _stale_students(course: Course, lab: str) -> set[str]:
    """Return the students whose graded notebook no longer matches their submission or the instructor's lab."""
    with open_sources(course, lab) as sources, open_gradebook(course) as book:
        by_notebook = [stale_students(source, book) for source in sources]
    return {student for stale in by_notebook for cause in stale if cause.holds for student in stale[cause]}


def _plan_rows(
    plan: Plan,
    rows: list[GradedRow | RemarkRow],
    questions: list[Question],
    stale: set[str],
    lab: str,
    *,
    overwrite: bool,
) -> None:
    by_id = {key: (question, answer) for question in questions for answer in question.answers for key in answer.ids}
    by_answer: dict[str, list[GradedRow]] = {}
    remark_rows: list[RemarkRow] = []
    for row in rows:
        if row.answer_id in by_id:
            question, answer = by_id[row.answer_id]
            if isinstance(row, RemarkRow):
                remark_rows.append(row)
            else:
                by_answer.setdefault(answer.ids[0], []).append(_as_meant(row, question))
        else:
            plan.refusals.append(
                f"{row.location}: {lab} has no answer {row.answer_id[:40]}. "
                "The file is for another lab or course, or the answer was removed."
            )
    for key, own_rows in by_answer.items():
        question, answer = by_id[key]
        problems = {row: text for row in own_rows if (text := _problem(row.entry, question, answer, stale, lab))}
        _add_change(plan, Change(question, answer, merge_rows(own_rows, answer, problems, overwrite=overwrite)))
    plan.changes.sort(key=lambda change: (change.question.name, change.answer.authors))
    # A spreadsheet leaves the time as it is, so the edited row goes last, where it replaces its original.
    for row in sorted(remark_rows, key=lambda row: row.is_edited):
        _add_remark(plan, row, *by_id[row.answer_id], stale, lab)


def _add_remark(plan: Plan, row: RemarkRow, question: Question, answer: Answer, stale: set[str], lab: str) -> None:
    subject, remark = f"{answer.authors}, {question.name}", row.entry
    grades = [grade for grade in answer.grades if remark not in (logged.remark for logged in grade.remarks)]
    new = NewRemark(subject, remark, grades)
    logged = ImportedRemark(remark, now(), is_withdrawn=False)
    if problem := _problem(remark, question, answer, stale, lab):
        plan.refusals.append(f"{row.location} ({subject}): {problem}")
    elif not grades or new in plan.remarks:
        plan.unchanged += 1
    elif remark not in standing_remarks([*grades[0].remarks, logged], answer.imports):
        plan.superseded += 1
    else:
        plan.remarks.append(new)


def _as_meant(row: GradedRow, question: Question) -> GradedRow:
    """Treat completion credit as an ordinary grade if its points were changed in a spreadsheet."""
    if row.entry.points == question.points:
        return row
    return row._replace(entry=row.entry._replace(comment=without_completion(row.entry.comment)))


def _problem(entry: Entry | Remark, question: Question, answer: Answer, stale: set[str], lab: str) -> str:
    """Return why an entry does not fit its answer, or an empty string if it does."""
    if any(grade.student in stale for grade in answer.grades):
        return (
            f"the submission or the lab has changed. Run `ds101 grade {lab_argument(lab)}`, and import the file again."
        )
    if entry.version != answer.version:
        subject = "the submission or the check's result" if question.is_check else "the answer or its maximum"
        return f"{subject} has changed since the page was written. Grade it on a new page."
    if isinstance(entry, Remark):
        return ""
    if entry.is_credit and (question.is_check or not answer.is_attempt):
        return "a blank answer, the placeholder or a check gets no completion credit. Enter its points on the page."
    if entry.points > question.points:
        return f"{entry.points:g} points are more than the maximum of {question.points:g}."
    return ""


def _add_change(plan: Plan, change: Change) -> None:
    merge = change.merge
    plan.refusals += [f"{row.location} ({change.subject}): {reason}" for row, reason in merge.refused]
    plan.outdated += [f"{row.location} ({change.subject})" for row in merge.outdated]
    plan.superseded += len(merge.superseded)
    plan.unchanged += len(merge.unchanged)
    plan.yielded += len(merge.yielded)
    if merge.entries:
        plan.changes.append(change)
    if merge.points is not None and merge.used:
        plan.unchanged += len(merge.used) - change.changes_grade


def _print_plan(plan: Plan, lab: str, out: Console) -> None:
    if graded := [change for change in plan.saved if change.graded_entries]:
        out.print(_table_of(graded))
    lines = _credit_summary([change for change in plan.saved if not change.graded_entries])
    for change in graded:
        reasons = {tuple(missed_items(entry.comment, change.question.rubric)) for entry in change.graded_entries}
        if len(reasons - {()}) > 1:
            lines.append(f"Note ({change.subject}): the graders chose different rubric items. The student sees all.")
    lines += [
        f"Skipped {row}: it was imported before, and its grade has been corrected since." for row in plan.outdated
    ]
    if plan.outdated:
        lines.append(f"To go back to a skipped grade, enter it on a new page from `ds101 answers {lab_argument(lab)}`.")
    lines += [
        f"Comment without points ({subject}) by {remark.grader}: {_shortened(remark.comment)}"
        for subject, remark, _ in plan.remarks
    ]
    lines += [f"Refused {refusal}" for refusal in plan.refusals]
    for change in plan.held:
        grades = [f"{entry.grader} gave {entry.points:g} in {entry.file}" for entry in change.graded_entries]
        lines.append(f"Held ({change.subject}): the graders disagree. {join_names(grades)}.")
    if plan.held:
        lines.append(HOW_TO_CHOOSE.format(lab=lab_argument(lab)))
    counts = [
        f"{len(plan.saved) + len(plan.remarks)} to save",
        f"{plan.unchanged} unchanged",
        f"{len(plan.refusals)} refused",
    ]
    if plan.held:
        counts.append(f"{sum(len(change.merge.used) for change in plan.held)} held")
    if skipped := plan.superseded + len(plan.outdated):
        counts.append(f"{skipped} skipped because the answer has since been graded again")
    if plan.yielded:
        counts.append(f"{plan.yielded} without completion credit because the answer has a grade")
    for line in [*lines, f"Rows: {', '.join(counts)}."]:
        out.print(plain(line), soft_wrap=True)


def _credit_summary(changes: list[Change]) -> list[str]:
    """Return a line for each question, because a row for each answer would hide the grades."""
    counts = Counter((change.question.name, WHOLE_RUBRIC in change.merge.comment) for change in changes)
    return [
        f"Completion credit for {name}: {counted(count, 'answer')}. "
        f"The feedback {'shows' if shows_rubric else 'does not show'} the rubric."
        for (name, shows_rubric), count in counts.items()
    ]


def _table_of(changes: list[Change]) -> Table:
    headers = ("Student", "Question", "Before", "After", "Grader", "Comment")
    columns = (Column(header, overflow="fold") for header in headers)
    table = Table(*columns, title="What would change", title_justify="left")
    for change in changes:
        before = sorted({format_points(grade.points) for grade in change.answer.grades if grade.points is not None})
        cells = (
            change.answer.authors,
            change.question.name,
            ", ".join(before),
            format_points(change.merge.entries[0].points),
            ", ".join(entry.grader for entry in change.graded_entries),
            _shortened(change.merge.comment),
        )
        table.add_row(*map(plain, cells))
    return table


def _shortened(comment: str) -> str:
    line = " ".join(comment.split())
    return line if len(line) <= MAX_SHOWN_COMMENT else f"{line[:MAX_SHOWN_COMMENT]}..."


def _save(course: Course, lab: str, plan: Plan, *, overwrite: bool) -> None:
    time = now()
    with open_gradebook(course) as book, book.transaction() as session:
        for change in plan.changes:
            if not change.changes_grade and change.merge.entries == change.answer.last_entries:
                continue
            for stored in change.answer.grades:
                _write_grade(session, stored, change)
                subject = {"grade": stored.id, "lab": lab, "student": stored.student, "question": change.question.name}
                record_import(session, Import(time, change.merge.entries), **subject)
                if overwrite:
                    withdraw_remarks(session, stored.id)
        for _, remark, grades in plan.remarks:
            for stored in grades:
                record_remark(session, stored.id, remark, time)


def _write_grade(session: Session, stored: StoredGrade, change: Change) -> None:
    """Write one student's points and comment, unless formgrader changed them while the user read the plan."""
    grade = session.get(Grade, stored.id, with_for_update=True)
    # A check has no comment in nbgrader's tables. Its comment is read from the log.
    comments = [row for row in grade.notebook.comments if row.name == grade.name] if grade else []
    has_new_comment = any((comment.manual_comment or "") != stored.comment for comment in comments)
    if not grade or grade.manual_score != stored.points or has_new_comment:
        raise CourseError(
            f"The grade of {stored.student} for {change.question.name} changed during the import, so nothing was "
            "saved. Run the command again."
        )
    grade.manual_score = change.merge.points
    grade.needs_manual_grade = change.merge.points is None
    for comment in comments:
        comment.manual_comment = change.merge.comment or None
    if len(change.answer.grades) > 1:
        for row in (grade, *comments):
            record_shared(session, row)


def _outdated_marker(course: Course, lab: str, student: str) -> Path:
    return course.folder("feedback") / student / f".ds101-outdated-{lab}"


def _note_outdated_feedback(course: Course, lab: str, plan: Plan) -> list[str]:
    """Mark the existing feedback that the import is about to make outdated, and return all students who have a marker.

    The markers are written before the grades are saved, because a repeated import finds nothing left to change.

    Raises:
        FolderError: A marker cannot be written.
    """
    folder = course.folder("feedback")
    changed = {grade.student for change in plan.changes if change.changes_grade for grade in change.answer.grades}
    changed |= {grade.student for new in plan.remarks for grade in new.grades}
    try:
        for student in changed:
            if (folder / student / lab).is_dir():
                _outdated_marker(course, lab, student).touch()
    except OSError as error:
        raise FolderError(f"Cannot write {error.filename} ({error.strerror}), so nothing was saved.") from error
    return sorted(path.name for path in folder.glob("*") if _outdated_marker(course, lab, path.name).exists())


def _update_feedback(course: Course, lab: str, students: list[str], out: Console) -> None:
    """Write the feedback pages of these students again."""
    if students:
        names = join_names(students) if len(students) <= MAX_SHOWN_NAMES else counted(len(students), "student")
        notice = f"Updating the feedback of {names}. If you have already returned it, return it again."
        out.print(plain(notice), soft_wrap=True)
        write_pages(Term(course), lab, out, only=students)
    for student in students:
        with suppress(OSError):  # A marker that stays only causes one more update.
            _outdated_marker(course, lab, student).unlink()
