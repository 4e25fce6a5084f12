"""Parse a class list: the instructor's own table, a gradebook, a roster or a Moodle grading worksheet."""

import hashlib
import re
import unicodedata
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from itertools import zip_longest
from pathlib import Path
from typing import NamedTuple

from autograder.grading.course import CourseError
from autograder.grading.parsing.archive_names import BLACKBOARD, BRIGHTSPACE, CANVAS, MOODLE
from autograder.grading.parsing.dates import parse_datetime
from autograder.grading.parsing.names import UNSAFE_IN_ID, display_name
from autograder.grading.parsing.spreadsheet import (
    Table,
    column_key,
    is_from_brightspace,
    read_table,
    reject_misspelled_columns,
)

OWN_COLUMNS = ("id", "last_name", "first_name", "email", "lms_user_id")
COLUMNS = (
    *OWN_COLUMNS, "full_name", "group", "student", "username", "sis_login_id", "sis_user_id",
    "identifier", "last_modified_submission", "maximum_grade", "last_access", "availability", "student_number",
    "github_username", "org_defined_id", "end_of_line_indicator",
)  # fmt: skip
ALIASES = {
    "student_id": "id", "login_id": "username", "login": "username", "user_name": "username", "anmeldename": "username",
    "surname": "last_name", "family_name": "last_name", "nachname": "last_name", "lastname": "last_name",
    "given_name": "first_name", "vorname": "first_name", "firstname": "first_name", "name": "full_name",
    "email_address": "email", "e_mail": "email", "e_mail_address": "email", "mail": "email", "e_mail_adresse": "email",
    "canvas_user_id": "lms_user_id", "canvas_id": "lms_user_id", "id_number": "lms_user_id", "idnumber": "lms_user_id",
    "id_nummer": "lms_user_id", "group_name": "group", "team": "group", "sid": "sis_user_id",
    "student_name": "full_name", "roster_identifier": "identifier", "orgdefinedid": "org_defined_id",
    **{
        f"{site}{suffix}": "github_username"
        for suffix in ("_username", "_user_name", "_login", "_handle", "_user", "_account", "", "_name")
        for site in ("github", "git_hub")
    },
    "git_hub_id": "github_username",  # In Classroom's roster, github_id is a number.
}  # fmt: skip
GITHUB_USERNAME = re.compile(r"(?:@|(?:https?://)?(?:www\.)?github\.com/)?([a-z0-9][a-z0-9_-]{0,38})/?")
STAFF_ROLE = re.compile(
    r"\b(?:instructor|teacher|lecturer|assistant|ta|grader|designer|administrator)\b", re.IGNORECASE
)
ROUNDED_NUMBER = re.compile(r"\d[.,]\d+E\+\d+")
SUMMARY_LABEL = re.compile(
    r"(?:(?:class|course|grand|group|overall) )?(?:totals?|averages?|sum|mean|median|range|gesamt|summe):?",
    re.IGNORECASE,
)
# The word after the points is the column's grading schema, such as Score, Letter or Percentage.
BLACKBOARD_TITLE = re.compile(r"(.*) \[Total Pts: (?!0 Text\])([\d.,]+)(?: .*)?\] ?\|\d+", re.IGNORECASE)
MOODLE_TITLE = re.compile(r"(?:Assignment: |Aufgabe: )?(.*)(?<! total) \((?:Real|Percentage|Letter|Punkte)\)")
COLUMN_ID = re.compile(r"[(|](\d+)\)?\s*$")  # at the end of a title in Canvas or Blackboard
EXTENSION = re.compile(r"Extension granted until:? (.*?)(?: - | -$|$)")  # Dashes join the parts of a status.
EXCUSED = ("ex", "excused", "exempt")
# What an LMS writes in a cell without a grade. Blackboard may append the grade of an earlier attempt.
PLACEHOLDER = re.compile(
    r"(?:[-\u2013]+|n/a|no grade|needs grading|needs marking|in progress) ?(?:\((.*)\))?", re.IGNORECASE
)
NUMBER = re.compile(r"(?P<whole>-?[0-9]+(?:[., '][0-9]{3})*?)(?:[.,](?P<decimals>[0-9]+))?\s?(?P<percent>%)?")


@dataclass(frozen=True)
class Person:
    """A row of a class list. Only the instructor's own table has an `id`, which is the name of the student's folder."""

    line: int = field(compare=False)
    id: str = ""
    first_name: str = ""
    last_name: str = ""
    email: str = ""
    lms_user_id: str = ""
    login: str = ""
    sis_id: str = ""
    group: str = ""
    participant: str = ""
    submitted: datetime | None = None
    extension: datetime | None = None
    is_draft: bool = False
    maximum: str = ""
    github: str = ""
    identifier: str = ""  # What a GitHub Classroom roster calls the student: an ID, an email address or a name.
    section: str = field(default="", compare=False)

    @property
    def name(self) -> str:
        """The first and last name."""
        return f"{self.first_name} {self.last_name}".strip()

    @property
    def is_identified(self) -> bool:
        """True if the row has more than a name to recognize the student by in other files."""
        return any((self.id, self.email, self.lms_user_id, self.login, self.sis_id, self.identifier))


class GradeColumn(NamedTuple):
    """An assignment's column in an LMS's gradebook. `maximum` is empty if the file has none. `cells` are by line."""

    system: str
    title: str
    assignment: str
    maximum: str
    cells: Mapping[int, str]

    @property
    def excused_lines(self) -> set[int]:
        """The lines of the students who are excused."""
        return {line for line, cell in self.cells.items() if cell.casefold() in EXCUSED}


@dataclass(frozen=True)
class ClassList:
    """The people in a file, its columns of grades, and warnings about how it was read."""

    people: list[Person]
    grade_columns: list[GradeColumn]
    warnings: list[str]
    has_groups: bool
    digest: str
    worksheet_grades: Mapping[int, str] = field(default_factory=dict)  # by line

    @property
    def system(self) -> str:
        """The LMS whose gradebook this is, or "" if the file has no column of an assignment."""
        return self.grade_columns[0].system if self.grade_columns else ""

    @property
    def is_worksheet(self) -> bool:
        """True if this is a Moodle grading worksheet."""
        return any(person.participant for person in self.people)


def read_class_list(path: Path) -> ClassList:
    """Read a class list in any of the supported formats.

    Raises:
        CourseError: The file cannot be read, is in none of the formats, or has an invalid or contradictory row.
    """
    try:
        table = read_table(path, COLUMNS, ALIASES)
        digest = hashlib.sha256(path.read_bytes()).hexdigest()
    except OSError as error:
        raise CourseError(f"{path} cannot be read ({error.strerror}). Check the path.") from error
    warnings: list[str] = []
    is_canvas = {"id", "sis_login_id"} <= table.columns and "Section" in map(str.title, table.titles)
    is_worksheet = "identifier" in table.columns and "id" not in table.columns
    if is_worksheet and "github_username" in table.columns:
        return ClassList(
            _read_classroom_roster(path.name, table, warnings), [], warnings, "group" in table.columns, digest
        )
    # Blackboard's "Student ID" is optional, and its archives use the username.
    is_blackboard = "username" in table.columns and bool(table.columns & {"last_access", "availability"})
    is_blackboard &= "id" not in map(str.casefold, table.titles)
    has_key = bool(table.columns & {"org_defined_id", "username"})
    is_brightspace = has_key and is_from_brightspace(table.titles) and "id" not in table.columns
    is_from_lms = is_canvas or is_worksheet or is_blackboard or is_brightspace
    id_column = "" if is_from_lms else _id_column(path.name, table)
    sections, roles = _optional_column(table, "section", "sections"), _optional_column(table, "role")
    statuses = _optional_column(table, "status")
    people: dict[Person, None] = {}
    for line, cells in table.rows:
        where = f"{path.name}, line {line}"
        if is_canvas and not cells["id"] and cells["student"] + cells["last_name"] in ("", "Points Possible"):
            continue
        if label := _summary_label(cells, id_column):
            warnings.append(f"{where}: skipped the row {label!r}, which is not a student.")
            continue
        if is_canvas and _is_test_student(cells):
            warnings.append(f"{where}: skipped Canvas's test student.")
            continue
        if is_blackboard and cells["username"].endswith("_previewuser"):
            warnings.append(f"{where}: skipped Blackboard's preview user.")
            continue
        if is_brightspace and STAFF_ROLE.search(roles.get(line, "")):
            warnings.append(f"{where}: skipped a user with the role {roles[line]!r}.")
            continue
        first_name, last_name = _names(cells, cells["student"] if id_column != "student" else "")
        if "<" in first_name + last_name or ">" in first_name + last_name:
            warnings.append(f"{where}: replaced < and > in the name, because formgrader would run it as HTML.")
        person = Person(
            line, cells.get(id_column, ""), display_name(first_name), display_name(last_name), cells["email"],
            _whole_number(cells["id" if is_canvas else "lms_user_id"]), cells["sis_login_id"] or cells["username"],
            _whole_number(cells["org_defined_id"] or cells["id" if is_blackboard else "sis_user_id"]), cells["group"],
            github=_github_username(cells["github_username"], where, warnings), section=sections.get(line, ""),
        )  # fmt: skip
        if is_worksheet:
            person = _with_worksheet_columns(person, cells, statuses.get(line, ""), where)
        if ROUNDED_NUMBER.fullmatch(number := cells["org_defined_id"]):
            raise CourseError(f'{where}: a spreadsheet has rounded the ID to "{number}". Export the grades again.')
        _validate(person, where, needs_id=bool(id_column), is_canvas=is_canvas)
        people[person] = None
    _reject_duplicates(path.name, list(people), ("login", "sis_id") if is_brightspace else ())
    columns = _grade_columns(table, is_canvas, [person.line for person in people])
    grades = {line: _grade(cell) for line, cell in _optional_column(table, "grade").items() if is_worksheet}
    return ClassList(list(people), columns, warnings, "group" in table.columns, digest, grades)


def _read_classroom_roster(file: str, table: Table, warnings: list[str]) -> list[Person]:
    """Read a GitHub Classroom roster. Its `name` column is ignored, because students choose their profile names."""
    people: dict[Person, None] = {}
    for line, cells in table.rows:
        where, identifier = f"{file}, line {line}", _whole_number(cells["identifier"])
        github = _github_username(cells["github_username"], where, warnings)
        if not identifier:
            warnings.append(f"{where}: skipped {github or 'a row'}, because it is not linked to a roster identifier.")
            continue
        person = Person(line, group=cells["group"], github=github, identifier=identifier)
        if "@" in identifier and " " not in identifier:
            person = replace(person, email=identifier)
        elif " " in identifier or "," in identifier:
            first_name, last_name = _split_name(display_name(identifier))
            person = replace(person, first_name=first_name, last_name=last_name)
        else:
            person = replace(person, login=identifier)
        _validate(person, where, needs_id=False, is_canvas=False)
        people[person] = None
    _reject_duplicates(file, list(people))
    return list(people)


def _github_username(text: str, where: str, warnings: list[str]) -> str:
    """Return a username in lowercase. Students who are asked for it often give a mention or their profile's address."""
    match = GITHUB_USERNAME.fullmatch(text.casefold())
    if match is None and text:
        warnings.append(f"{where}: ignored {text!r}, which is not a GitHub username.")
    return match[1] if match else ""


def _optional_column(table: Table, *names: str) -> dict[int, str]:
    """Return the cells of the first column with one of these names by line. Unlike `COLUMNS`, it may be repeated."""
    positions = [position for position, title in enumerate(table.titles) if column_key(title) in names]
    return _cells_at(table, positions[0]) if positions else {}


def _cells_at(table: Table, position: int) -> dict[int, str]:
    return {line: cells[position] for line, cells in table.records.items() if position < len(cells)}


def _grade(cell: str) -> str:
    """Return the value in a cell of grades, or "" if it has none."""
    placeholder = PLACEHOLDER.fullmatch(cell)
    return placeholder[1] or "" if placeholder else " ".join(cell.split())


def _grade_columns(table: Table, is_canvas: bool, lines: list[int]) -> list[GradeColumn]:
    """Find the columns of assignments by their titles.

    Canvas writes "Lab 1 (502)", Blackboard "Lab 1 [Total Pts: 100 Score] |77", Moodle "Assignment: Lab 1 (Real)",
    and Brightspace "Lab 1 Points Grade <Numeric MaxPoints:100 Weight:10>".
    """
    possible = next((cells for cells in table.records.values() if "points_possible" in map(column_key, cells)), [])
    columns: list[GradeColumn] = []
    for position, (title, maximum) in enumerate(zip_longest(table.titles, possible, fillvalue="")):
        plain = " ".join(unicodedata.normalize("NFKC", title).split())
        grades = _cells_at(table, position)
        cells = {line: _grade(grades.get(line, "")) for line in lines}
        if is_canvas and (match := re.fullmatch(r"(.*) \(\d+\)", plain)):
            columns.append(GradeColumn(CANVAS, title, match[1], unicodedata.normalize("NFKC", maximum), cells))
        elif match := BLACKBOARD_TITLE.fullmatch(plain):
            columns.append(GradeColumn(BLACKBOARD, title, match[1], match[2], cells))
        elif match := re.fullmatch(
            r"(.*) Points Grade(?: <\S+ Max ?Points: ?([\d.,]+).*>| <.*>)?", plain, re.IGNORECASE
        ):
            columns.append(GradeColumn(BRIGHTSPACE, title, match[1], match[2] or "", cells))
        # Moodle can show an assignment in several adjacent columns, of which the first is the most exact.
        elif (match := MOODLE_TITLE.fullmatch(plain)) and not (columns and columns[-1].assignment == match[1]):
            columns.append(GradeColumn(MOODLE, title, match[1], "", cells))
    return columns


def _id_column(file: str, table: Table) -> str:
    """Return the column with the student IDs, or "" for a Moodle gradebook, which may have none."""
    column = next((name for name in ("id", "username", "sis_login_id", "student") if name in table.columns), "")
    is_identified = column or table.columns & {"email", "lms_user_id"}
    if not is_identified and "student_number" in table.columns:
        column = "student_number"
    elif not is_identified and "github_username" in table.columns:
        column = "github_username"
    elif not is_identified:
        raise CourseError(
            f"{file} is not a class list. Use a gradebook exported from your LMS, a Moodle grading worksheet "
            f"in English, a GitHub Classroom roster, or a table with the header `{','.join(OWN_COLUMNS)}`."
        )
    reject_misspelled_columns(file, table, OWN_COLUMNS)
    return column


def _whole_number(text: str) -> str:
    """Remove the decimal point that pandas and spreadsheets add to a column of IDs."""
    return re.sub(r"^(\d+)[.,]00?$", r"\1", text)


def _summary_label(cells: Mapping[str, str], id_column: str) -> str:
    """Return the label of a row such as "Total" that was added below the students, or "" for any other row."""
    words = {text for text in cells.values() if any(map(str.isalpha, text))}
    if len(words) != 1 or not SUMMARY_LABEL.fullmatch(label := words.pop()):
        return ""
    # Sum and Mean are also names. A student who is called that has another ID, or a login in lowercase.
    student_id = cells.get(id_column) or cells["id"] or cells["username"]
    return "" if student_id and (student_id != label or label.islower()) else label


def _is_test_student(cells: Mapping[str, str]) -> bool:
    has_random_login = re.fullmatch(r"[0-9a-f]{32,}|", cells["sis_login_id"]) and not cells["sis_user_id"]
    return bool(has_random_login) and _names(cells, cells["student"]) == ("Test", "Student")


def _names(cells: Mapping[str, str], fallback: str) -> tuple[str, str]:
    """Return the first and last name, splitting "Vogl, Ida" or "Ida Vogl" if the table has a single column."""
    if cells["first_name"] or cells["last_name"]:
        return cells["first_name"], cells["last_name"] or cells["full_name"].removeprefix(cells["first_name"]).strip()
    return _split_name(cells["full_name"] or fallback)


def _split_name(name: str) -> tuple[str, str]:
    if "," in name:
        last_name, _, first_name = name.partition(",")
    else:
        first_name, _, last_name = name.rpartition(" ")
    return first_name.strip(), last_name.strip()


def _with_worksheet_columns(person: Person, cells: Mapping[str, str], status: str, where: str) -> Person:
    identifier = re.fullmatch(r"Participant ?([0-9]{1,18})", cells["identifier"], re.IGNORECASE)
    if identifier is None:
        raise CourseError(f'{where}: the identifier must look like "Participant 802". Download the worksheet again.')
    if re.fullmatch(r"Participant ?[0-9]*", person.name):
        person = replace(person, first_name="", last_name="")
    extension = EXTENSION.search(status)
    return replace(
        person,
        participant=identifier[1],
        submitted=_moodle_time(cells["last_modified_submission"], f"{where}: the submission time"),
        extension=_moodle_time(extension[1], f"{where}: the extension") if extension else None,
        is_draft="Draft (not submitted)" in status,
        maximum=cells["maximum_grade"],
    )


def _moodle_time(text: str, subject: str) -> datetime | None:
    try:
        return None if text in ("", "-") else parse_datetime(text).replace(tzinfo=None)
    except ValueError, OverflowError:
        raise CourseError(f'{subject} "{text}" is invalid or ambiguous. Use the file as Moodle wrote it.') from None


def _validate(person: Person, where: str, *, needs_id: bool, is_canvas: bool) -> None:
    if needs_id and not person.id:
        raise CourseError(f"{where}: the student has no id. Enter the name of the student's folder in submitted/.")
    if UNSAFE_IN_ID.search(person.id) or person.id.startswith(".") or not person.id.isprintable():
        raise CourseError(
            f"{where}: the id {person.id!r} cannot be a folder name. "
            'It must not start with a dot or contain any of these characters: < > " / \\'
        )
    if max(len(value.encode()) for value in (person.id, person.email, person.lms_user_id)) > 128:
        raise CourseError(f"{where}: an ID or email address is longer than the limit of 128 bytes.")
    if is_canvas and not re.fullmatch(r"[0-9]+", person.lms_user_id):
        raise CourseError(f'{where}: "{person.lms_user_id}" is not a Canvas ID. Export the gradebook again.')
    if ROUNDED_NUMBER.fullmatch(person.lms_user_id):
        raise CourseError(f'{where}: a spreadsheet has rounded the ID to "{person.lms_user_id}". Format it as text.')
    if not (person.is_identified or person.participant):
        raise CourseError(f"{where}: the student has neither an ID nor an email address. Add one or remove the row.")


def _reject_duplicates(file: str, people: list[Person], other_keys: Sequence[str] = ()) -> None:
    groups: dict[Person, Person] = {}
    for person in people:
        if (first := groups.setdefault(replace(person, group=""), person)) is not person:
            raise CourseError(
                f"{file}, lines {first.line} and {person.line}: {person.id or person.name or person.email} is in both "
                f'"{first.group}" and "{person.group}". Correct or remove one of the rows.'
            )
    for column in ("id", "lms_user_id", "participant", *other_keys):
        lines: dict[str, int] = {}
        for person in people:
            value = getattr(person, column)
            if value and lines.setdefault(value, person.line) != person.line:
                raise CourseError(
                    f'{file}, lines {lines[value]} and {person.line}: two different rows have the {column} "{value}". '
                    "Correct or remove one of them."
                )
