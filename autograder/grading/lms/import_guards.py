"""Recognize a class list that is from another course or assignment, or that would undo a newer one."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from datetime import datetime

from sqlalchemy import JSON, String, delete, select, update
from sqlalchemy.orm import Mapped, mapped_column

from autograder.grading.course import CourseError
from autograder.grading.gradebook.identity import (
    COLUMN_TABLES,
    Directory,
    Excusal,
    GitHubAccount,
    LmsMaximum,
    Membership,
    Observation,
    Record,
    full_name,
)
from autograder.grading.lms.cell_history import SHOWN, CellEvent
from autograder.grading.lms.class_lists import COLUMN_ID, NUMBER, ClassList, GradeColumn
from autograder.grading.lms.list_changes import missing_students
from autograder.grading.lms.scaling import parse_points, stated_maximum
from autograder.grading.lms.worksheets import other_assignment
from autograder.grading.parsing.archive_names import BLACKBOARD, CANVAS, MOODLE
from autograder.grading.parsing.names import is_lab_title

MAX_EXAMPLES = 5


class ImportedList(Record, eq=False):
    """A class list that has been imported."""

    __tablename__ = "ds101_imported_lists"
    id: Mapped[int] = mapped_column(primary_key=True, init=False)
    digest: Mapped[str] = mapped_column(String(64))
    system: Mapped[str] = mapped_column(String(32))
    columns: Mapped[list[str]] = mapped_column(JSON)  # See `_keys`.


class RepeatedImportError(CourseError):
    """A file seems outdated, and would undo something. `reason` says what, without advice."""

    def __init__(self, reason: str, command: str) -> None:
        super().__init__(
            f"{reason} Nothing was imported. Download the file again or, if it is current, run `{command}`."
        )
        self.reason = reason


def record_import(directory: Directory, class_list: ClassList, saved: datetime) -> None:
    """Remember a file's content and columns, and give its date to the values that it has just changed."""
    directory.session.execute(update(CellEvent).filter_by(kind=SHOWN, saved=None).values(saved=saved))
    directory.session.add(ImportedList(class_list.digest, class_list.system, sorted(_keys(class_list.grade_columns))))


def is_outdated(directory: Directory, class_list: ClassList, together: Collection[ClassList]) -> bool:
    """Return whether a file was imported before, and another since, apart from its own gradebook or worksheet."""
    digests = directory.session.scalars(select(ImportedList.digest).order_by(ImportedList.id.desc())).all()
    since = digests[: digests.index(class_list.digest)] if class_list.digest in digests else []
    partners = {other.digest for other in together if other.is_worksheet != class_list.is_worksheet}
    return not set(since) <= partners


def shown_cells(directory: Directory, since: datetime = datetime.min) -> dict[str, object]:
    """Return the values that came from files with a date after `since`, described as in `imported_facts`."""
    newest = {
        f"the {event.system} grade of {directory.current_id(event.student)} in {event.lab}": event
        for event in directory.session.scalars(select(CellEvent).filter_by(kind=SHOWN).order_by(CellEvent.id))
    }
    return {cell: event.text for cell, event in newest.items() if event.saved is None or event.saved > since}


def imported_facts(directory: Directory) -> dict[str, object]:
    """Return everything that class lists have said, by a description that a message can use."""
    session, missing = directory.session, missing_students(directory)
    facts = shown_cells(directory)
    for system, table in COLUMN_TABLES.items():
        for column in session.scalars(select(table)):
            facts[f"the {system} column of {column.lab}"] = column.title, stated_maximum(directory, column.lab, system)
    for seen in session.scalars(select(Observation).filter_by(work="").order_by(Observation.saved)):
        facts[f"the submission of participant {seen.number} in {seen.lab}"] = seen.time, seen.extension, seen.is_draft
    for row in directory.participants().values():
        facts[f"the worksheet of {row.lab} for participant {row.number}"] = row.submitted, row.maximum
    for account in session.scalars(select(GitHubAccount)):
        facts[f"the GitHub username {account.username}"] = account.student
    groups = defaultdict[str, dict[str, str]](dict)
    for membership in session.scalars(select(Membership)):
        groups[membership.student][membership.lab] = membership.group_name
    for student in directory.listed():
        identifiers = (student.email or "").casefold(), student.lms_user_id, directory.login_and_sis_id(student.id)
        facts[f"the name or IDs of {student.id}"] = full_name(student), identifiers
        facts[f"the enrollment of {student.id}"] = student.id in missing
        facts[f"the groups of {student.id}"] = groups[student.id]
    return facts


def changes_since(directory: Directory, before: Mapping[str, object]) -> str:
    """List the facts that have changed. A new fact, such as the column of a new lab, undoes nothing."""
    after = imported_facts(directory)
    changed = [subject for subject, value in before.items() if after.get(subject) != value]
    more = f" and {len(changed) - MAX_EXAMPLES} more" if len(changed) > MAX_EXAMPLES else ""
    return ", ".join(changed[:MAX_EXAMPLES]) + more


def foreign_origin(directory: Directory, class_list: ClassList, lab: str, *, is_new_class: bool) -> str:
    """Return why a file seems to be from another course or assignment, or "" if it does not.

    `is_new_class` says that most of its students are unknown, which alone proves nothing: they may be another section.
    """
    system, columns, first = class_list.system, class_list.grade_columns, class_list.people[0]
    if first.participant:
        if lab and (reason := other_assignment(directory, lab, class_list.people)):
            return reason
        system, columns = MOODLE, [GradeColumn(MOODLE, "Grade", lab, first.maximum, class_list.worksheet_grades)]
    labs, known = directory.course.labs(), _known_keys(directory, system)
    shared = known & _keys(columns)
    by_lab = [(name, column) for column in columns for name in labs if is_lab_title(column.assignment, name)]
    if system in (CANVAS, BLACKBOARD):
        if shared:
            return ""
        for name, column in by_lab:
            if title := directory.column_title(system, name):
                return f'Its column "{column.title}" has another ID than "{title}", which was imported earlier.'
    if not is_new_class:
        return ""
    if known and not shared:
        return "Neither its students nor its columns are those of the gradebook that was imported earlier."
    for name, column in by_lab:
        maximum, earlier = parse_points(column.maximum), parse_points(stated_maximum(directory, name, system))
        if maximum and earlier and maximum != earlier:
            return f"It has other students, and {name} is out of {maximum:g} points instead of {earlier:g}."
        values = directory.session.scalars(select(CellEvent.text).filter_by(lab=name, system=system)).all()
        if 2 * _count_grades(column.cells.values()) > max(len(column.cells), 2) and not _count_grades(values):
            return f"It has other students, who already have grades for {name}."
    return ""


def forget_course(directory: Directory, system: str, staying: Collection[str]) -> None:
    """Forget another course's columns and excusals. Its cells stay until a file replaces them, to expose no edit."""
    directory.session.execute(delete(ImportedList).filter_by(system=system))
    directory.session.execute(delete(LmsMaximum).filter_by(system=system))
    directory.session.execute(delete(Excusal).where(Excusal.student.not_in(staying)))
    if system in COLUMN_TABLES:
        directory.session.execute(delete(COLUMN_TABLES[system]))


def _count_grades(cells: Collection[str]) -> int:
    return sum(bool(NUMBER.fullmatch(cell)) for cell in cells)


def _keys(columns: Sequence[GradeColumn]) -> set[str]:
    """Return the IDs of columns, or their titles in Moodle and Brightspace, whose gradebooks have no IDs."""
    return {match[1] if (match := COLUMN_ID.search(column.title)) else column.title for column in columns}


def _known_keys(directory: Directory, system: str) -> set[str]:
    keys = set[str]().union(*directory.session.scalars(select(ImportedList.columns).filter_by(system=system)))
    # Releases up to 2.1 stored only the titles of the labs' columns.
    titles = directory.session.scalars(select(COLUMN_TABLES[system].title)) if system in COLUMN_TABLES else ()
    return keys | {match[1] for title in titles if (match := COLUMN_ID.search(title))}
