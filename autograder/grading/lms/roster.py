"""`ds101 students`: add the people in a class list to the gradebook."""

import shlex
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from sqlalchemy import delete

from autograder.grading.course import Course, CourseError, short_name
from autograder.grading.gradebook.identity import (
    COLUMN_TABLES,
    Directory,
    GitHubAccount,
    LmsMaximum,
    Membership,
    Observation,
    Participant,
    full_name,
    open_directory,
)
from autograder.grading.lms import import_guards
from autograder.grading.lms.archive_files import Download, download_of
from autograder.grading.lms.cell_history import NUMBERED, SHOWN, CellEvent, CellHistory
from autograder.grading.lms.class_lists import COLUMN_ID, ClassList, GradeColumn, Person, read_class_list
from autograder.grading.lms.edited_cells import adopt_earlier_grades
from autograder.grading.lms.list_changes import record_excusals, record_members
from autograder.grading.lms.placement import Ask, Outcome, conclude, folder_errors, reconcile
from autograder.grading.lms.student_index import StudentIndex
from autograder.grading.lms.worksheets import UNKNOWN_LAB, assign_worksheets
from autograder.grading.locking import lock_course
from autograder.grading.parsing.archive_names import BRIGHTSPACE, MOODLE
from autograder.grading.parsing.names import is_lab_title, mentions_lab, name_key, safe_id
from ds101.text import plural


def import_students(
    course: Course, path: Path, lab: str = "", ask: Ask | None = None, *, force: bool = False
) -> Outcome:
    """Add or update the students in a class list, and give them the submissions that were collected earlier.

    Args:
        course: The course.
        path: The class list, in any format that `read_class_list` accepts.
        lab: The lab that the file's groups and participant numbers are for, if the instructor named one.
        ask: Asks whether to accept the proposed matches. Without it, they are reported.
        force: Whether to import a file that seems outdated, or from another course or assignment.

    Returns:
        The messages for the instructor.

    Raises:
        CourseError: The file is invalid, has no students or contradicts the gradebook. Nothing is changed in that case.
        RepeatedImportError: The file seems outdated, and would undo a newer one. Nothing is changed either.
    """
    command = ["ds101", "students", str(path), *(["--lab", short_name(lab)] if lab else [])]
    class_list, outcome = read_class_list(path), Outcome()
    if class_list.is_worksheet and not lab:  # Moodle puts the assignment's title into the name of the file.
        named = [name for name in course.labs() if mentions_lab(path.name, name)]
        lab = named[0] if len(named) == 1 else ""
    with lock_course(course), open_directory(course) as directory, folder_errors():
        import_list(directory, path, {path: class_list}, lab, outcome, command, force=force)
        reconcile(directory, outcome)
        conclude(directory, outcome, ask)
    adopt_grades(course, [class_list])
    return outcome


def import_list(
    directory: Directory,
    path: Path,
    lists: Mapping[Path, ClassList],
    lab: str,
    outcome: Outcome,
    command: Sequence[str],
    *,
    force: bool,
    reimport: bool = False,
) -> Download:
    """Import one of a command's class lists, and return its dates. The caller commits if no file is refused."""
    class_list, download, forced = lists[path], download_of(path), shlex.join([*command, "--force"])
    people = _resolve_identifiers(directory, path.name, class_list.people, class_list.warnings)
    if not people:
        reasons = class_list.warnings or ["It has no rows below the header, apart from any that start with #."]
        raise CourseError("\n".join([f"No student was imported from {path.name}.", *reasons]))
    earlier_ids = [student.id for student in directory.listed()]
    saved = max(download_of(other).saved for other in lists)  # The files of one command belong together.
    facts: dict[str, object]
    if force or reimport:
        facts, sign = {}, ""
    elif import_guards.is_outdated(directory, class_list, lists.values()):
        facts, sign = import_guards.imported_facts(directory), "was imported before"
    else:
        facts, sign = import_guards.shown_cells(directory, since=saved), "has an earlier date than an imported file"
    enrollment = _Enrollment(directory, path.name, people)
    student_ids = enrollment.enroll_all()
    present = set(filter(None, student_ids.values()))
    is_new_class = 2 * (len(present) - enrollment.added) < min(len(present), len(earlier_ids))
    doubt = import_guards.foreign_origin(directory, class_list, lab, is_new_class=is_new_class)
    if doubt and not force:
        raise CourseError(
            f"{path.name} seems to be from another course or assignment, so nothing was imported. {doubt} "
            f"If this is the right file, run `{forced}`."
        )
    # Without column IDs, only --force can say that the new students replace the class instead of joining it.
    starts_over = force and bool(doubt or (is_new_class and class_list.system in (MOODLE, BRIGHTSPACE)))
    if doubt and class_list.is_worksheet:
        directory.session.execute(delete(Participant).filter_by(lab=lab))
        starts_over = is_new_class
    elif starts_over:
        import_guards.forget_course(directory, class_list.system, present)
    outcome.append(f"{len(people)} {plural(len(people), 'student')}, {enrollment.added} new.")
    outcome += [*class_list.warnings, *enrollment.warnings]
    # Students may not have joined GitHub Classroom yet, and a row without an ID may be anyone's.
    if not any(person.identifier for person in class_list.people) and all(student_ids.values()):
        outcome += record_members(directory, path.name, student_ids, earlier_ids, replaces_all=starts_over)
    if class_list.is_worksheet:
        sheet = _save_worksheet(directory, lab, student_ids, download)
        lab = "" if sheet.startswith(UNKNOWN_LAB) else sheet
        history, cells = CellHistory(directory, sheet, MOODLE), dict(class_list.worksheet_grades)
        if any(is_lab_title(column.assignment, lab) for other in lists.values() for column in other.grade_columns):
            # The worksheet does not show a grade that was overridden in the gradebook.
            for person in (person for person, student in student_ids.items() if history.newest(student, SHOWN)):
                cells.pop(person.line, None)
        _save_cells(history, cells, student_ids)
        outcome += [
            f"{student_id or person.participant}: Moodle has an extension until {person.extension:%Y-%m-%d %H:%M}."
            for person, student_id in student_ids.items()
            if person.extension
        ]
        _update_maximum(directory, lab, people)
        if not lab:
            outcome.append(
                f"The times and extensions in {path.name} are not used yet, because its lab is unknown. "
                "Collect that lab's submissions, or run this command again with --lab."
            )
    if class_list.has_groups:
        _save_groups(directory, lab, student_ids)
    _save_grade_columns(directory, class_list, student_ids, outcome)
    _save_accounts(directory, student_ids, outcome)
    if facts and (changes := import_guards.changes_since(directory, facts)):
        reason = f"{path.name} {sign}, so it may be outdated. It would change {changes}."
        raise import_guards.RepeatedImportError(reason, forced)
    import_guards.record_import(directory, class_list, saved)
    return download


def adopt_grades(course: Course, lists: Iterable[ClassList]) -> None:
    """Count an earlier release's grades as sent to the LMS that these imported files are from."""
    for system in {MOODLE if class_list.is_worksheet else class_list.system for class_list in lists} - {""}:
        with suppress(CourseError):  # An invalid deadlines.csv has been reported already.
            adopt_earlier_grades(course, system)


class _Enrollment:
    """An importer that matches each row to a listed student, first by ID, then by email address, then by name."""

    def __init__(self, directory: Directory, file: str, people: list[Person]) -> None:
        self.directory, self.file, self.people = directory, file, people
        self.added = 0
        self.warnings: list[str] = []
        self.in_file = Counter(key for person in people for key in set(self._keys(person)))
        self.index: dict[tuple[str, str], set[str]] = defaultdict(set)
        for student in directory.listed():
            login, sis_id = self.directory.login_and_sis_id(student.id)
            keys = [("id", student.id.casefold()), ("id", login.casefold()), ("lms", student.lms_user_id or "")]
            keys += [("email", (student.email or "").casefold()), ("name", name_key(full_name(student)))]
            keys += [("sis", sis_id), ("sis", student.lms_user_id or "")]
            for key in keys:
                self.index[key].add(student.id)

    def enroll_all(self) -> dict[Person, str]:
        """Enroll each person, and return the student IDs. An anonymous or ambiguous worksheet row has an empty ID."""
        known = {person: person.id for person in self.people if self.directory.is_listed(person.id)}
        claimed = set(known.values())
        for kind in ("lms", "sis", "id", "email", "mailbox", "name"):
            for person in self.people:
                if person not in known and (student_id := self._find(person, kind, claimed)):
                    known[person] = student_id
                    claimed.add(student_id)
        student_ids = {person: self._enroll(person, known.get(person, "")) for person in self.people}
        holders: dict[str, str] = {}
        imported = {person.lms_user_id for person in self.people if person.lms_user_id}
        for student in self.directory.listed():
            if student.lms_user_id in imported and holders.setdefault(student.lms_user_id, student.id) != student.id:
                raise CourseError(
                    f"{self.file} would give the LMS ID {student.lms_user_id} to both {holders[student.lms_user_id]} "
                    f"and {student.id}. Correct the ID of one of them. Nothing was imported."
                )
        return student_ids

    @staticmethod
    def _keys(person: Person) -> dict[tuple[str, str], None]:
        values = {
            "lms": person.lms_user_id,
            "sis": person.sis_id,
            "id": (person.id or person.login).casefold(),
            "email": person.email.casefold(),
            "mailbox": "" if person.id else person.email.partition("@")[0].casefold(),
            "name": "" if person.id else name_key(person.name),  # Two IDs in the instructor's tables are two people.
        }
        return {(kind, value): None for kind, value in values.items() if value}

    def _find(self, person: Person, kind: str, claimed: set[str]) -> str:
        """Return the only unclaimed student who shares this kind of key with the row and does not contradict it."""
        key = next((key for key in self._keys(person) if key[0] == kind), None)
        if key is None or self.in_file[key] > 1:
            return ""
        candidates = self.index["id" if kind == "mailbox" else kind, key[1]] - claimed
        if len(candidates) != 1:
            return ""
        student = self.directory.students[next(iter(candidates))]
        if person.lms_user_id and student.lms_user_id not in (None, "", person.lms_user_id, person.sis_id):
            if kind in ("id", "email"):
                self.warnings.append(
                    f"{self.file}, line {person.line}: the LMS ID is {person.lms_user_id}, but {student.id} has "
                    f"{student.lms_user_id}. They were kept as two students."
                )
            return ""
        if kind in ("mailbox", "name") and person.email and student.email:
            return ""
        login, sis_id = self.directory.login_and_sis_id(student.id)
        has_other_login = person.login and login and person.login.casefold() != login.casefold()
        has_other_sis_id = person.sis_id and sis_id and person.sis_id != sis_id
        if kind == "name" and (has_other_login or has_other_sis_id):  # Two sections may have students with one name.
            return ""
        # Gradescope's SID is whatever the instructor entered, so it may be another student's ID in another numbering.
        is_doubtful_number = (
            kind == "sis" and student.lms_user_id != person.sis_id and (person.email or has_other_login)
        )
        is_weak = kind == "mailbox" or (kind == "email" and person.id) or is_doubtful_number
        if is_weak and person.name and name_key(full_name(student)) not in ("", name_key(person.name)):
            return ""
        return student.id

    def _enroll(self, person: Person, student_id: str) -> str:
        directory = self.directory
        if student_id and person.id and person.id.casefold() != student_id.casefold():
            directory.change_id(student_id, person.id)
            self.warnings.append(f"{student_id} is now called {person.id}.")
            student_id = person.id
        if not student_id:
            if not person.is_identified and (not person.name or self.index["name", name_key(person.name)]):
                earlier = directory.session.query(Participant).filter_by(number=person.participant, name=person.name)
                return next((row.student for row in earlier if person.name), "")
            student_id = person.id or self._new_id(person)
            self.added += 1
        listing, student = directory.add_listing(student_id), directory.students[student_id]
        listing.login, listing.sis_id = person.login or listing.login, person.sis_id or listing.sis_id
        if person.lms_user_id and student.lms_user_id not in (None, "", person.lms_user_id):
            self.warnings.append(
                f"{student_id}: the LMS ID changed from {student.lms_user_id} to {person.lms_user_id}."
            )
        # A single column of full names does not say where the last name starts, so it does not replace the same name.
        is_new_name = person.id or name_key(person.name) != name_key(full_name(student))
        for column in ("email", "lms_user_id", *(("first_name", "last_name") if is_new_name else ())):
            if getattr(person, column):
                setattr(student, column, getattr(person, column))
        return student_id

    def _new_id(self, person: Person) -> str:
        """Choose an ID for a student from an LMS export: the login, the start of the email address, or the name."""
        mailbox = person.email.partition("@")[0]
        choices = [
            safe_id(choice)
            for kind, choice in (("id", person.login), ("mailbox", mailbox), ("email", person.email))
            if self.in_file[kind, choice.casefold()] == 1
        ]
        choices += [safe_id(person.name)] if self.in_file["name", name_key(person.name)] == 1 else []
        numbered = safe_id(f"{person.name or 'Student'} {person.lms_user_id or person.participant or person.sis_id}")
        # A placeholder may have the preferred ID already. It is taken over unless it belongs to another student.
        placeholder = self.directory.students.get(choices[0]) if choices else None
        is_free = placeholder and not self.directory.is_listed(choices[0]) and choices[0] not in self.directory.listings
        if placeholder and is_free and placeholder.lms_user_id in (None, person.lms_user_id):
            return choices[0]
        return self.directory.unused_id(*choices, numbered)


def _save_worksheet(directory: Directory, lab: str, student_ids: dict[Person, str], download: Download) -> str:
    """Store the rows of a grading worksheet, and return its lab, or the label that it has until that is known."""
    first = min(person.participant for person in student_ids)
    sheet = lab or UNKNOWN_LAB + first
    for person, student_id in student_ids.items():
        row = Participant(sheet, person.participant, person.name, student_id, person.submitted, person.maximum)
        directory.session.merge(row)
        time = person.submitted.isoformat() if person.submitted else ""
        directory.observe(
            Observation(sheet, MOODLE, row.number, "", time, *download, person.extension, person.is_draft)
        )
    assign_worksheets(directory)
    participants = directory.participants()
    if lab or (sheet, first) in participants:
        return sheet
    labs = [name for name, number in participants if number == first and not name.startswith(UNKNOWN_LAB)]
    return labs[0] if len(labs) == 1 else sheet


def _save_cells(history: CellHistory, cells: Mapping[int, str], student_ids: dict[Person, str]) -> None:
    keys = {person.line: student_id or NUMBERED + person.participant for person, student_id in student_ids.items()}
    history.show({keys[line]: cell for line, cell in cells.items() if line in keys})


def _update_maximum(directory: Directory, lab: str, people: list[Person]) -> None:
    """Apply a worksheet's maximum grade to the lab's earlier rows too, such as those of students who have left."""
    maximum = next((person.maximum for person in people if person.maximum), "")
    for row in directory.participants().values():
        if maximum and row.lab == lab:
            row.maximum = maximum


def _save_groups(directory: Directory, lab: str, student_ids: dict[Person, str]) -> None:
    for person, student_id in student_ids.items():
        directory.session.execute(delete(Membership).where(Membership.lab == lab, Membership.student == student_id))
        if student_id and person.group:
            directory.session.add(Membership(lab, student_id, person.group))


def _save_grade_columns(
    directory: Directory, class_list: ClassList, student_ids: dict[Person, str], outcome: Outcome
) -> None:
    labs = directory.course.labs()
    for lab in labs:
        named = [column for column in class_list.grade_columns if is_lab_title(column.assignment, lab)]
        # An upload finds the column by its ID, so a renamed column still receives the lab's grades.
        known = [column for column in class_list.grade_columns if _is_column_of(directory, lab, column)]
        for column in known:
            if column not in named and any(is_lab_title(column.assignment, other) for other in labs):
                known = []
                outcome += _forget_column(directory, lab, column, student_ids)
        columns = named if len(named) == 1 else known
        if len(columns) != 1:
            outcome += [
                f'The grades in the column "{column.title}" were not imported. If it is for {lab}, make sure '
                "that exactly one column has the lab's name, and import the file again."
                for column in class_list.grade_columns
                if any(column.cells.values()) and mentions_lab(column.assignment, lab)
            ]
            continue
        (column,) = columns
        _save_cells(CellHistory(directory, lab, column.system), column.cells, student_ids)
        if column.system == MOODLE:  # Its gradebook has neither column IDs, nor maximums, nor excusals.
            continue
        if column.maximum:
            directory.session.merge(LmsMaximum(lab, column.system, column.maximum))
        directory.session.merge(COLUMN_TABLES[column.system](lab, column.title))
        outcome += record_excusals(directory, lab, column, student_ids)


def _is_column_of(directory: Directory, lab: str, column: GradeColumn) -> bool:
    """Return whether a column has the ID of the one that was last imported for a lab."""
    if column.system == MOODLE:
        return False
    now, before = (COLUMN_ID.search(title) for title in (column.title, directory.column_title(column.system, lab)))
    return bool(now and before and now[1] == before[1])


def _forget_column(directory: Directory, lab: str, column: GradeColumn, student_ids: dict[Person, str]) -> list[str]:
    """Remove what a column said about a lab, now that it is named after another lab."""
    table = COLUMN_TABLES[column.system]
    directory.session.execute(delete(table).where(table.lab == lab))
    directory.session.execute(delete(LmsMaximum).where(LmsMaximum.lab == lab, LmsMaximum.system == column.system))
    directory.session.execute(delete(CellEvent).filter_by(lab=lab, system=column.system))
    return record_excusals(directory, lab, column._replace(cells={}), student_ids)


def _resolve_identifiers(directory: Directory, file: str, people: list[Person], warnings: list[str]) -> list[Person]:
    """Replace the rows of a GitHub Classroom roster with the listed students whom they refer to."""
    index, has_class_list = StudentIndex(directory), bool(directory.listed())
    matches = {
        person: index.by_identifier(text) or index.by_lms_id(text) or index.by_name(text)
        for person in people
        if (text := person.identifier)
    }
    for person in (person for person in people if person.github):
        index.record_link(person.github, person.identifier)
    claims = Counter(student for students in matches.values() for student in students)
    resolved = []
    for person in people:
        students, where = sorted(matches.get(person, ())), f"{file}, line {person.line}"
        if len(students) > 1 or (students and claims[students[0]] > 1):
            warnings.append(
                f"{where}: skipped {person.identifier}, who may be {' or '.join(students)} or share that name. "
                "Put this student's GitHub username in a github_username column of your class list."
            )
        elif students:
            resolved.append(Person(person.line, id=students[0], group=person.group, github=person.github))
        else:
            if person.identifier and has_class_list:
                warnings.append(f"{where}: {person.identifier} was not found on the class list by ID, address or name.")
            resolved.append(person)
    return resolved


def _save_accounts(directory: Directory, student_ids: dict[Person, str], outcome: Outcome) -> None:
    holders: dict[str, set[str]] = defaultdict(set)
    for person, student_id in student_ids.items():
        if person.github and student_id:
            holders[person.github].add(student_id)
    accounts = {}
    for username, students in holders.items():
        earlier = directory.session.get(GitHubAccount, username)
        if len(students) > 1:
            outcome.problem(
                f"Ignored the GitHub username {username}, because {' and '.join(sorted(students))} have it."
            )
            continue
        (accounts[username],) = students
        if earlier and earlier.student not in students:
            outcome.append(f"The GitHub username {username} moved from {earlier.student} to {accounts[username]}.")
    directory.session.execute(delete(GitHubAccount).where(GitHubAccount.student.in_(accounts.values())))
    for username, student_id in accounts.items():
        directory.session.merge(GitHubAccount(username, student_id))
