"""Read due dates, extensions and late penalties from `deadlines.csv` in the repository root.

A row without a student is the rule for a lab: after `due` plus `grace_minutes`, each day or part of a day costs
`percent_per_day` of the grade, up to `max_percent`. A row with a section takes the values of its empty cells from that
rule, and a row with a student from the section's. A student's row may also, or only, have a `status` or
`extra_late_days`. Every row and column is either honored or rejected, because ignoring one would change grades.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta, tzinfo
from functools import cached_property
from typing import NamedTuple
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from autograder.grading.course import MAX_LATE_DAYS, Course, CourseError
from autograder.grading.parsing.dates import AmbiguousDate, infer_day_first, parse_datetime
from autograder.grading.parsing.names import is_lab_title
from autograder.grading.parsing.spreadsheet import Table, column_key, read_table, reject_misspelled_columns

FILE = "deadlines.csv"
CLASS_FILE = "class-deadlines.csv"  # the copy of the class's rows that git tracks in a course folder
RULE_COLUMNS = ("due", "time", "grace_minutes", "percent_per_day", "max_percent", "max_late_days")
COLUMNS = ("lab", "student", "section", *RULE_COLUMNS, "timezone", "status", "extra_late_days")
EXCUSED, WITHHELD = "excused", "withheld"
ALIASES = {
    "assignment": "lab", "student_id": "student", "due_date": "due", "deadline": "due", "due_time": "time",
    "tz": "timezone", "time_zone": "timezone", "zone": "timezone", "most_percent": "max_percent",
}  # fmt: skip
NUMBER = re.compile(r"\+?(?:\d+(?:[.,]\d*)?|[.,]\d+)(?:E[+-]\d+)?")
FREE_TEXT = re.compile(r"(?:^|_)(?:note|comment|remark|reason|description)s?(?:_|$)")
# The time zone database accepts these abbreviations, but most people who write them mean a zone with summer time.
FIXED_ZONES = {"EST": "America/New_York", "MST": "America/Denver or America/Phoenix"}


@dataclass(frozen=True)
class DeadlineRule:
    """A due date and the penalty for missing it."""

    due: datetime  # in UTC
    grace: timedelta = timedelta()
    percent: float = 0.0  # the percentage of the grade that is deducted for each day or part of a day
    max_percent: float = 100.0
    extension: timedelta = timedelta()  # relative to the lab's own due date
    local_zone: tzinfo = UTC  # the `timezone` column, or else the zone or offset in the lab's due date
    max_late_days: int = 0  # the most free late days that the lab can use, which is never more than a student has


class RuleRow(NamedTuple):
    """A row that has a due date or another part of a rule."""

    line: int
    lab: str
    cells: Mapping[str, str]
    due: datetime | None
    problem: str  # why the date is ambiguous


class Status(NamedTuple):
    """A student's status for a lab, and the line that states it."""

    name: str
    line: int


class Account(NamedTuple):
    """A student's free late days before a lab.

    Attributes:
        balances: Each number of days that may be left. There are several if an earlier lab is not settled.
        unsettled: Those earlier labs.
        group: The students for whom the same version must count.
    """

    balances: frozenset[int] = frozenset({0})
    unsettled: frozenset[str] = frozenset()
    group: tuple[str, ...] = ()


@dataclass(frozen=True)
class UnclearExtension:
    """An extension that cannot be applied, and the students for whom it may be meant."""

    lab: str
    rule: DeadlineRule
    candidates: list[str]
    problem: str
    student: str = ""  # as the row names them


@dataclass(frozen=True)
class Deadlines:
    """The rules by full lab name and student. A lab's own rule has "" as its student.

    Students appear as the file names them, until `matched_deadlines` replaces those names with IDs.
    """

    rules: dict[tuple[str, str], DeadlineRule]
    warnings: list[str] = field(default_factory=list)
    is_optional: bool = False  # In an ordinary nbgrader course, nbgrader's dates and plugin apply if no rule does.
    unclear: list[UnclearExtension] = field(default_factory=list)
    errors: dict[tuple[str, str], str] = field(default_factory=dict)  # for each row that would need a guess
    statuses: dict[tuple[str, str], Status] = field(default_factory=dict)
    accounts: Mapping[str, Account] = field(default_factory=dict)  # `Term.deadlines` fills these in for one lab.
    sections: dict[tuple[str, str], DeadlineRule] = field(default_factory=dict)  # by lab and section
    student_rows: dict[tuple[str, str], RuleRow] = field(default_factory=dict)  # to apply within a section
    extra_days: Mapping[tuple[str, str], int] = field(default_factory=dict)  # by their first lab, or "", and student
    most_late_days: int = 0  # No student has more, so this is 0 in a course without free late days.

    def students_with(self, status: str, lab: str) -> set[str]:
        return {student for (name, student), own in self.statuses.items() if (name, own.name) == (lab, status)}

    def account(self, student: str) -> Account:
        return self.accounts.get(student, Account())

    def leaves_to_nbgrader(self, lab: str, student: str) -> bool:
        """Return whether a student's penalty comes from the gradebook's dates and the course's late-penalty plugin."""
        return self.is_optional and self.rule(lab, student) is None

    def rule(self, lab: str, student: str) -> DeadlineRule | None:
        """Return the rule for a student, whose ID is compared without regard to case, or None if there is no rule.

        Raises:
            CourseError: One of the lab's dates or statuses is unclear. The other labs are not affected.
        """
        for (name, _), problem in self.errors.items():
            if name == lab:
                raise CourseError(problem)
        own = self.rules.get((lab, student)) or self._caseless_rules.get((lab, student.casefold()))
        return own or self.rules.get((lab, ""))

    @cached_property
    def _caseless_rules(self) -> dict[tuple[str, str], DeadlineRule]:
        return {(lab, student.casefold()): rule for (lab, student), rule in reversed(self.rules.items())}


def read_deadlines(course: Course) -> Deadlines:
    """Read the deadlines of a course without its gradebook.

    Raises:
        CourseError: The file has an unknown column, an invalid row, or a date with several readings.
    """
    deadlines = parse_deadlines(course)
    if deadlines.errors:
        raise CourseError("\n".join(deadlines.errors.values()))
    return deadlines


def parse_deadlines(course: Course) -> Deadlines:
    """Parse `deadlines.csv`. A date with several readings is listed among the errors, and is read as a US date in UTC.

    Returns:
        The deadlines, which are empty if the course has no `deadlines.csv`.

    Raises:
        CourseError: The file has an unknown column or an invalid row.
    """
    try:
        table = read_table(course.root / FILE, COLUMNS, ALIASES, may_guess=True)
    except FileNotFoundError:
        if (course.root / CLASS_FILE).exists():
            raise CourseError(
                f"{FILE} is missing. Restore it from your backup. In a new clone, run `ds101 init .`, which copies "
                f"the class's deadlines from {CLASS_FILE}, without the students' extensions and statuses."
            ) from None
        return Deadlines({}, is_optional=course.is_ordinary, most_late_days=course.late_days)
    except OSError as error:
        raise CourseError(f"{FILE} cannot be read ({error.strerror}). Check its permissions.") from error
    _check_columns(table)
    labs, day_first = course.labs(), infer_day_first(row.cells["due"] for row in table.rows)
    rows: list[RuleRow] = []
    statuses: dict[tuple[str, str], Status] = {}
    extra_days = Counter[tuple[str, str]]()
    for line, cells in table.rows:
        with _at_line(line):
            _check_row(cells)
            title = cells["lab"]
            lab = title and (next((lab for lab in labs if is_lab_title(title, lab)), None) or course.lab(title))
            key = lab, cells["student"]
            if days := _whole_number(cells, "extra_late_days", 0):
                extra_days[key] += days
            if cells["status"] and statuses.setdefault(key, status := Status(_status(cells), line)) != status:
                raise CourseError(f"there is already a status for {cells['student']}. Remove one of the two.")
            # As a rule, a row without such a value would cancel an extension from Moodle or nbgrader.
            if any(cells[column] for column in RULE_COLUMNS):
                rows.append(RuleRow(line, lab, cells, *_parse_due(cells, day_first)))
    most = course.late_days + extra_days.total()
    deadlines = Deadlines(
        {}, is_optional=course.is_ordinary, statuses=statuses, extra_days=extra_days, most_late_days=most
    )
    for row in sorted(rows, key=lambda row: bool(row.cells["section"])):  # A section inherits from the class.
        if not row.cells["student"]:
            _add_rule(deadlines, row, most)
    _add_missing_class_rules(deadlines)
    for row in rows:
        if student := row.cells["student"]:
            own_days = sum(days for (_, name), days in extra_days.items() if name == student)
            _add_rule(deadlines, row, course.late_days + own_days)
    for lab, student in extra_days:
        if not any(rule.percent for (name, _), rule in deadlines.rules.items() if lab in ("", name)):
            raise CourseError(f"{FILE} gives {student} extra late days, but {lab or 'the course'} has no late penalty.")
    return deadlines


def student_rule(deadlines: Deadlines, row: RuleRow, base: DeadlineRule | None) -> DeadlineRule:
    """Return the rule of a student's row, given that of the student's class or section."""
    rule = _rule(row, base, deadlines.most_late_days)
    return _no_earlier_than(base, rule) if base and row.due else rule


def overtaken_warning(row: RuleRow, base: DeadlineRule, whose: str) -> list[str]:
    """Return a warning if a student's due date is no extension of the class's or the section's."""
    rule = _rule(row, base, base.max_late_days)
    if not row.due or rule.due > base.due or (rule.due == base.due and rule != base):
        return []
    relation = "before" if rule.due < base.due else "at"
    return [
        f"{FILE}, line {row.line}: the extension for {row.cells['student']} ends {relation} {whose} deadline, "
        "which applies."
    ]


@contextmanager
def _at_line(line: int) -> Iterator[None]:
    try:
        yield
    except CourseError as error:
        raise CourseError(f"{FILE}, line {line}: {error}") from None


def _check_row(row: Mapping[str, str]) -> None:
    """Refuse a row that says nothing, or that has a value which could not apply."""
    has_rule = any(row[column] for column in RULE_COLUMNS)
    if row["student"] and row["section"]:
        raise CourseError("a row is for either a student or a section. Empty one of the two cells.")
    if row["extra_late_days"] and not row["student"]:
        raise CourseError('extra late days are for one student. Fill in the "student" column.')
    if not (has_rule or row["status"] or _whole_number(row, "extra_late_days", 0)):
        subject = row["student"] or row["section"] or row["lab"] or "the row"
        raise CourseError(f"{subject} has no due date, status or other value. Fill one in, or remove the row.")
    if not row["lab"] and (has_rule or row["status"]):
        raise CourseError('the row names no lab. Fill in the "lab" column.')


def _add_rule(deadlines: Deadlines, row: RuleRow, available_days: int) -> None:
    """Add the rule of a class, a section or a student, none of whom has more free late days than those available."""
    cells, lab_rule = row.cells, deadlines.rules.get((row.lab, ""))
    student, section = cells["student"], cells["section"]
    rules, key = (deadlines.sections, (row.lab, section)) if section else (deadlines.rules, (row.lab, student))
    with _at_line(row.line):
        if key in rules:
            raise CourseError(f"there is already a row for {key[1] or row.lab}. Remove one of the two.")
        rule = student_rule(deadlines, row, lab_rule) if student else _rule(row, lab_rule, deadlines.most_late_days)
        if _whole_number(cells, "max_late_days", 0) > available_days and (student or not available_days):
            remedy = "use the column extra_late_days" if student else "set c.Ds101.late_days in my_course.py"
            raise CourseError(
                f"max_late_days is {cells['max_late_days']}, but it is only a limit, and "
                f"{student or 'the course'} has {available_days}. To give free late days, {remedy}."
            )
        if lab_rule and cells["max_percent"] and not (row.due or cells["percent_per_day"] or rule.percent):
            raise CourseError("max_percent only limits percent_per_day. The lab has no such penalty.")
        if problem := row.problem or _zone_problem(cells, row.due, lab_rule):
            if section:
                raise CourseError(problem)
            deadlines.errors[key] = f"{FILE}, line {row.line}: {problem}"
    rules[key] = rule
    if student:
        deadlines.student_rows[key] = row
        deadlines.warnings.extend(overtaken_warning(row, lab_rule, "the class's") if lab_rule else [])


def _add_missing_class_rules(deadlines: Deadlines) -> None:
    """Where only sections have rows, apply the latest deadline to the students who are in none of them."""
    for (lab, section), rule in sorted(deadlines.sections.items(), key=lambda item: item[1].due, reverse=True):
        lab_rule = deadlines.rules.setdefault((lab, ""), rule)
        deadlines.sections[lab, section] = replace(rule, extension=rule.due - lab_rule.due)


def _in_utc(moment: datetime, zone: tzinfo) -> datetime:
    return (moment if moment.tzinfo else moment.replace(tzinfo=zone)).astimezone(UTC)


def _check_columns(table: Table) -> None:
    reject_misspelled_columns(FILE, table, COLUMNS)
    if "lab" not in table.columns or table.columns.isdisjoint({"due", "status", "extra_late_days"}):
        raise CourseError(f"{FILE} needs a header row with the columns lab and due. It may have {', '.join(COLUMNS)}.")
    if unknown := [f'"{title}"' for title in table.ignored if not FREE_TEXT.search(column_key(title))]:
        raise CourseError(
            f"{FILE} has columns that ds101 cannot apply: {', '.join(unknown)}. "
            f"The columns are {', '.join(COLUMNS)} and notes. Rename or remove the others."
        )


def _status(row: Mapping[str, str]) -> str:
    if (status := row["status"].casefold()) not in (EXCUSED, WITHHELD):
        raise CourseError(f'the status is "{row["status"]}", but it must be {EXCUSED}, {WITHHELD} or empty.')
    if not row["student"]:
        raise CourseError('a status applies to one student. Fill in the "student" column.')
    return status


def _parse_due(row: Mapping[str, str], day_first: bool | None) -> tuple[datetime | None, str]:
    """Return a row's due date, if it has one, and an error message if the order of its day and month is unknown."""
    text = f"{row['due']} {row['time']}".strip()
    if not text:
        return None, ""
    try:
        try:
            return parse_datetime(text, day_first), ""
        except AmbiguousDate as readings:
            problem = f'the day and month in "{text}" are ambiguous: it may be {readings}.'
            return parse_datetime(text, day_first=False), f"{problem} Write the date as YYYY-MM-DD."
    except ValueError, OverflowError:
        raise CourseError(
            f'"{text}" is not a valid date. Write it as 2026-10-12 23:59 or as 2026-10-12 23:59+02:00.'
        ) from None


def _zone_problem(row: Mapping[str, str], due: datetime | None, lab_rule: DeadlineRule | None) -> str:
    """Return an error message if a row's time zone is unknown. An extension inherits that of its lab."""
    if name := FIXED_ZONES.get(row["timezone"]):
        return f"{row['timezone']} may or may not include daylight saving time. Use a name such as {name}."
    if due and not (due.tzinfo or row["timezone"] or lab_rule):
        return "the deadline has no time zone. Put a name such as America/Los_Angeles or UTC in the timezone column."
    return ""


def _number(row: Mapping[str, str], column: str, default: float, maximum: float) -> float:
    if not row[column]:
        return default
    text = row[column].rstrip(" %") if "percent" in column else row[column]
    if re.fullmatch(r"[1-9]\d{0,2}[.,]\d{3}", text) and column == "grace_minutes":
        raise CourseError(f'{column} is "{text}", which is ambiguous. Write it without a thousands separator.')
    if not NUMBER.fullmatch(text) or (number := float(text.replace(",", "."))) > maximum:
        raise CourseError(f'{column} is "{row[column]}", but it must be a number between 0 and {maximum:.0f}.')
    return number


def _whole_number(row: Mapping[str, str], column: str, default: int) -> int:
    if (number := _number(row, column, default, MAX_LATE_DAYS)) % 1:
        raise CourseError(f'{column} is "{row[column]}", but it must be a whole number.')
    return int(number)


def _zone(name: str) -> ZoneInfo:
    try:
        return ZoneInfo(name)
    except ZoneInfoNotFoundError, OSError, ValueError:  # A zone's name is looked up as a file.
        raise CourseError(f"there is no time zone {name!r}. Use a name such as Europe/Berlin.") from None


def _no_earlier_than(lab_rule: DeadlineRule, rule: DeadlineRule) -> DeadlineRule:
    """Keep an extension from costing points after the class's deadline has been moved past it."""
    due = max(rule.due, lab_rule.due)
    grace = max(rule.grace - (due - rule.due), lab_rule.grace - (due - lab_rule.due))
    if rule.due < lab_rule.due:
        percent, max_percent = min(rule.percent, lab_rule.percent), min(rule.max_percent, lab_rule.max_percent)
        rule = replace(rule, percent=percent, max_percent=max_percent)
    return replace(rule, due=due, grace=grace, extension=lab_rule.extension + (due - lab_rule.due))


def _rule(row: RuleRow, inherited: DeadlineRule | None, late_days: int) -> DeadlineRule:
    cells, due = row.cells, row.due
    if due is None and inherited is None:
        raise CourseError(f'{cells["lab"]} has no due date. Fill in the "due" column.')
    base = inherited or DeadlineRule(datetime.min, max_late_days=late_days)
    zone = _zone(cells["timezone"]) if cells["timezone"] else (due and due.tzinfo) or base.local_zone
    try:
        due_in_utc = _in_utc(due, zone) if due else base.due
    except OverflowError:
        raise CourseError(f'"{cells["due"]}" is out of range. Check the year.') from None
    return DeadlineRule(
        due=due_in_utc,
        grace=timedelta(minutes=_number(cells, "grace_minutes", base.grace / timedelta(minutes=1), 1_000_000)),
        percent=_number(cells, "percent_per_day", base.percent, 100),
        max_percent=_number(cells, "max_percent", base.max_percent, 100),
        extension=inherited.extension + (due_in_utc - inherited.due) if inherited else timedelta(),
        local_zone=inherited.local_zone if inherited else zone,
        max_late_days=min(_whole_number(cells, "max_late_days", base.max_late_days), late_days),
    )
