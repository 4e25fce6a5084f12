"""Record what a newer class list changes: who is missing from it, and who is excused from a lab.

A file may cover the class, one section or a few corrections, and it does not say which. It is taken for a newer version
of an earlier list, or of one of its sections, if it has at least half of those students. That can be wrong, so a
missing student is never deleted, and is left out only of exports in which their row would be empty.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping

from nbgrader.api import Assignment, SubmittedAssignment
from sqlalchemy import select

from autograder.grading.gradebook.identity import Directory, Excusal, FormerSection, ListEntry, full_name
from autograder.grading.lms.class_lists import GradeColumn, Person

MAX_NAMES = 20


def record_members(
    directory: Directory,
    file: str,
    student_ids: Mapping[Person, str],
    earlier_ids: Iterable[str],
    *,
    replaces_all: bool,
) -> list[str]:
    """Record who is on a class list, and return messages about the students who are missing from it or are back.

    Args:
        directory: The students, including those of the file.
        file: The name of the file.
        student_ids: The student in each row.
        earlier_ids: The students who were listed before the file was imported.
        replaces_all: Whether the earlier lists were from another course.
    """
    present = set(student_ids.values())
    entries = _entries(directory)
    earlier = set(map(directory.current_id, earlier_ids))
    enrolled = {student_id: entry for student_id, entry in entries.items() if not entry.is_missing}
    replaced, uncertain = _compare({name: entry for name, entry in enrolled.items() if name in earlier}, present)
    if replaces_all:
        replaced = set(enrolled)
    missing, returned = replaced - present, present - enrolled.keys()
    sections = {student_id: entry.section for student_id, entry in entries.items()}
    for person, student_id in student_ids.items():
        if person.section and person.section != sections[student_id]:
            _move(directory, entries[student_id], person.section)
            sections[student_id] = person.section
    # Students stay on their list if a file only corrects their details, so that its next version can report them.
    if replaced or returned or not present <= earlier:
        number = 1 + max(entry.list_number for entry in entries.values())
        for student_id in missing:
            directory.session.merge(ListEntry(student_id, number, sections[student_id], is_missing=True))
        for student_id in present:
            directory.session.merge(ListEntry(student_id, number, sections[student_id], is_missing=False))
    messages = []
    if missing:
        messages.append(
            f"Missing from {file}: {_format_students(directory, missing)}. Their submissions and grades are kept, and "
            "exports leave out only their empty rows. If they are in another section, import its list too."
        )
    if others := sorted(uncertain - replaced - present):
        more = f" and {len(others) - MAX_NAMES} more" if len(others) > MAX_NAMES else ""
        messages.append(
            f"Not in {file}: {_format_students(directory, others[:MAX_NAMES])}{more}. They stay on the class list, "
            "because the file may cover only part of the class."
        )
    if returned:
        messages.append(f"Back on the class list: {_format_students(directory, returned)}.")
    return messages


def missing_students(directory: Directory) -> set[str]:
    """Return the students who were missing from a newer class list, and who have not been on any list since."""
    return {student_id for student_id, entry in _entries(directory).items() if entry.is_missing}


def record_excusals(
    directory: Directory, lab: str, column: GradeColumn, student_ids: Mapping[Person, str]
) -> list[str]:
    """Record who is excused according to a lab's column, and return messages about the changes.

    Students who are not in the file stay excused, because they may be in another section.
    """
    before = directory.excused(lab)
    present = set(student_ids.values())
    lines = column.excused_lines
    excused = {student_id for person, student_id in student_ids.items() if person.line in lines}
    for row in directory.session.scalars(select(Excusal).where(Excusal.lab == lab)).all():
        if directory.current_id(row.student) in present - excused:
            directory.session.delete(row)
    directory.session.add_all(Excusal(lab, student_id) for student_id in excused - before)
    changes = {"Excused": excused - before, "No longer excused": (before & present) - excused}
    return [f"{change} from {lab}: {', '.join(sorted(students))}." for change, students in changes.items() if students]


def _move(directory: Directory, entry: ListEntry, section: str) -> None:
    """Record a student's new section. The labs that have been graded keep the deadline of the old one."""
    session, student = directory.session, directory.current_id(entry.student)
    graded = select(Assignment.name).join(SubmittedAssignment).where(SubmittedAssignment.student_id == student)
    for lab in session.scalars(graded).all() if entry.section else ():
        if session.get(FormerSection, (lab, student)) is None:
            session.add(FormerSection(lab, student, entry.section))
    session.merge(ListEntry(entry.student, entry.list_number, section, entry.is_missing))


def _compare(entries: Mapping[str, ListEntry], present: set[str]) -> tuple[set[str], set[str]]:
    """Return the students of the lists and sections that a file replaces, and of those that it may replace."""
    lists: dict[tuple[int, str | None], set[str]] = defaultdict(set)
    for student_id, entry in entries.items():
        lists[entry.list_number, None].add(student_id)
        lists[entry.list_number, entry.section].add(student_id)
    replaced, uncertain = set[str](), set[str]()
    for members in lists.values():
        # Such a short list is more likely late additions than a section.
        is_addition = 10 * len(members) < len(present)
        if 2 * len(members & present) >= len(members):
            replaced |= members
        elif members & present or is_addition:
            uncertain |= members
    return replaced, uncertain


def _entries(directory: Directory) -> dict[str, ListEntry]:
    """Return an entry for each listed student. Those for whom none is stored count as one list."""
    stored = directory.session.scalars(select(ListEntry).order_by(ListEntry.list_number))
    newest = {directory.current_id(entry.student): entry for entry in stored}
    return {student.id: newest.get(student.id) or ListEntry(student.id, 0) for student in directory.listed()}


def _format_students(directory: Directory, student_ids: Iterable[str]) -> str:
    names = {student_id: full_name(directory.students[student_id]) for student_id in sorted(student_ids)}
    return ", ".join(f"{student_id} ({name})" if name else student_id for student_id, name in names.items())
