"""`ds101 groups`: record which students work together, for one lab or for the course."""

import re
import shlex
import unicodedata
from pathlib import Path

from autograder.grading.course import Course, CourseError, lab_argument, short_name
from autograder.grading.gradebook.identity import Directory, GroupList, open_directory
from autograder.grading.lms.placement import Ask, Outcome, conclude, folder_errors, reconcile
from autograder.grading.lms.student_index import StudentIndex
from autograder.grading.lms.unpacking import printable
from autograder.grading.locking import lock_course
from autograder.grading.parsing.spreadsheet import Table, read_table
from autograder.grading.submissions.group_grades import share_grades
from autograder.grading.submissions.late_days import submitters_of
from ds101.text import plural

MEMBER_COLUMNS = ("member", *(f"member_{number}" for number in range(1, 13)))
ALIASES = {
    **dict.fromkeys(("group_name", "team", "team_name", "groups", "group_id", "group_number"), "group"),
    **dict.fromkeys(
        ("members", "id", "username", "user_name", "login", "login_id", "email", "email_address"), "member"
    ),
    **dict.fromkeys(("student_id", "student", "students", "name"), "member"),
    **{f"{word}{gap}{n}": f"member_{n}" for word in ("member", "student") for gap in ("", "_") for n in range(1, 13)},
}
MAX_ERRORS = 20


def import_groups(course: Course, path: Path | None, lab: str = "", ask: Ask | None = None) -> Outcome:
    """Replace the groups of a lab or of the course, and give each member the group's submission.

    Args:
        course: The course.
        path: The groups file, or None if the students work alone.
        lab: The full name of the lab. By default, the groups apply to the labs without submissions or groups.
        ask: Asks whether to accept the proposed matches. Without it, they are reported.

    Returns:
        The messages for the instructor.

    Raises:
        CourseError: The file is invalid, or has an unknown student or a student in two groups. Nothing is changed.
    """
    if lab:
        share_grades(course, lab)  # The last correction may be only on the copy of a member who leaves.
    with lock_course(course), open_directory(course) as directory, folder_errors():
        groups = read_groups(path, directory) if path else {}
        members = {member for group in groups.values() for member in group}
        scope = lab or "the course"
        count = f"{len(groups)} {plural(len(groups), 'group')}"
        outcome = Outcome([f"{count} with {len(members)} students for {scope}." if path else f"No groups for {scope}."])
        if path and (alone := [student.id for student in directory.listed() if student.id not in members]):
            outcome.append(f"In no group: {', '.join(alone)}.")
        if not lab and (kept := _keep_collected_labs(directory, groups)):
            outcome.append(
                f"These labs keep their groups, which were set or collected earlier: {', '.join(kept)}. To change one, "
                f"run `ds101 groups {shlex.quote(str(path or '--individual'))} --lab {lab_argument(kept[-1])}`."
            )
        directory.session.merge(GroupList(lab, groups))
        reconcile(directory, outcome)
        conclude(directory, outcome, ask)
    return outcome


def read_groups(path: Path, directory: Directory) -> dict[str, list[str]]:
    """Return the members of each group in a file that has a row for each student or for each group."""
    table, index = _read_table(path), StudentIndex(directory)
    if not directory.listed():
        raise CourseError("There is no class list yet. Import one with `ds101 students FILE`, and try again.")
    titles: dict[str, str] = {}
    groups: dict[str, list[str]] = {}
    placed: dict[str, tuple[str, int]] = {}
    errors = []
    for line, cells in table.rows:
        where = f"{path.name}, line {line}"
        title = titles.setdefault(unicodedata.normalize("NFKC", cells["group"]).casefold().rstrip("."), cells["group"])
        members = [text for column in MEMBER_COLUMNS for text in _split(cells[column], index)]
        if len(members) > 1 and not title:
            errors.append(f"{where}: the group has no name.")
        if title and not members:
            errors.append(f"{where}: the row for {title} names no student.")
        if not title:
            continue
        for text in members:
            students = sorted(index.find(text))
            if not students:
                errors.append(f'{where}: there is no student "{text}" on the class list. Use an ID or email address.')
            elif len(students) > 1:
                errors.append(f'{where}: "{text}" may be {" or ".join(students)}. Use the ID.')
            elif (first := placed.setdefault(students[0], (title, line)))[0] != title:
                errors.append(f"{where}: {students[0]} is in both {title} and {first[0]} (line {first[1]}).")
            elif students[0] not in groups.setdefault(title, []):
                groups[title].append(students[0])
    if errors or not groups:
        lines = errors[:MAX_ERRORS] or [f"{path.name} lists no groups."]
        raise CourseError("\n".join([*map(printable, lines), "Nothing was imported."]))
    return groups


def _read_table(path: Path) -> Table:
    try:
        table = read_table(path, ("group", *MEMBER_COLUMNS), ALIASES)
    except OSError as error:
        raise CourseError(f"{path} cannot be read ({error.strerror}). Check the path.") from error
    if "group" not in table.columns or len(table.columns) < 2:
        raise CourseError(f"{path.name} is not a groups file. Its header must be `group,student` or `group,members`.")
    if unread := [title for title in table.ignored if re.search(r"^$|partner|member", title, re.IGNORECASE)]:
        raise CourseError(
            f'{path.name} has a column "{printable(unread[0])}" that may list members. '
            "Name the columns member1, member2 and so on, or rename this one to notes."
        )
    return table


def _split(cell: str, index: StudentIndex) -> list[str]:
    """Split a cell into members. Names and IDs may contain the separators, so a known one is never split."""
    for separator in (";", ",", " "):
        parts = [part.strip() for part in cell.split(separator) if part.strip()]
        if len(parts) > 1 and not index.find(cell):
            if separator == " " and not any(index.find(part) for part in parts):
                break
            return [member for part in parts for member in _split(part, index)]
    return [cell.strip(";, ")] if cell.strip(";, ") else []


def _keep_collected_labs(directory: Directory, groups: dict[str, list[str]]) -> list[str]:
    """Give each lab that has submissions its own copy of the course's groups. Return the labs with other `groups`."""
    kept = []
    for lab in directory.course.labs():
        current = directory.declared_groups(lab) or {}
        if directory.session.get(GroupList, lab) is None:
            if not submitters_of(directory, lab):
                continue
            directory.session.add(GroupList(lab, current))
        if current != {name: sorted(members) for name, members in groups.items()}:
            kept.append(short_name(lab))
    return kept
