"""Read due dates, extensions and late penalties from `deadlines.csv` in the repository root.

A row without a student is the rule for a lab: after `due` plus `grace_minutes`, each day or part of a day costs
`percent_per_day` of the grade, up to `max_percent`. A row with a student is an extension, and its empty cells take
their values from the lab's rule. It may also, or only, have a `status`. Every column is either honored or rejected,
because a column that was silently ignored would change grades.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta, timezone, tzinfo
from typing import NamedTuple
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from autograder.grading.course import MAX_LATE_DAYS, Course, CourseError
from autograder.grading.parsing.dates import AmbiguousDate, infer_day_first, parse_datetime
from autograder.grading.parsing.names import is_lab_title
from autograder.grading.parsing.spreadsheet import Table, column_key, read_table, reject_misspelled_columns
from ds101.text import plural

FILE = "deadlines.csv"
CLASS_FILE = "class-deadlines.csv"  # the copy of the class's rows that git tracks in a course folder
RULE_COLUMNS = ("due", "time", "grace_minutes", "percent_per_day", "max_percent", "max_late_days")
COLUMNS = ("lab", "student", *RULE_COLUMNS, "timezone", "status")
EXCUSED, WITHHELD = "excused", "withheld"
ALIASES = {
    "assignment": "lab", "student_id": "student", "due_date": "due", "deadline": "due", "due_time": "time",
    "tz": "timezone", "time_zone": "timezone", "zone": "timezone", "most_percent": "max_percent",
}  # fmt: skip
NUMBER = re.compile(r"\+?(?:\d+(?:[.,]\d*)?|[.,]\d+)(?:E[+-]\d+)?")
FREE_TEXT = re.compile(r"(?:^|_)(?:note|comment|remark|reason|description)s?(?:_|$)")
# The time zone database accepts these abbreviations, but most people who write them mean a zone with summer time.
FIXED_ZONES = {"EST": "America/New_York", "MST": "America/Denver or America/Phoenix"}
PENALTY_RULES = (
    "A submission is on time until the end of the grace period or, if there is none, until the deadline. These times\n"
    "are exact, so 23:59 means 23:59:00. Days are periods of 24 hours that are counted from that moment. The\n"
    "penalty is a percentage of the points that you earned, including extra credit, and is rounded to 0.01 points."
)
FREE_DAYS = (
    "You have {} for the whole course. Each one cancels the penalty for one day. They are spent\n"
    "automatically, in the order of the deadlines, and only if they lower your penalty."
)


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
        similar = (
            rule for key, rule in self.rules.items() if key[0] == lab and key[1].casefold() == student.casefold()
        )
        return self.rules.get((lab, student)) or next(similar, None) or self.rules.get((lab, ""))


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
        return Deadlines({}, is_optional=course.is_ordinary)
    except OSError as error:
        raise CourseError(f"{FILE} cannot be read ({error.strerror}). Check its permissions.") from error
    _check_columns(table)
    deadlines, labs = Deadlines({}, is_optional=course.is_ordinary), course.labs()
    late_days = course.late_days
    day_first = infer_day_first(row.cells["due"] for row in table.rows)
    for line, row in sorted(table.rows, key=lambda row: bool(row.cells["student"])):  # Extensions need the lab's rule.
        try:
            lab = next((lab for lab in labs if is_lab_title(row["lab"], lab)), None) or course.lab(row["lab"])
            key = lab, row["student"]
            if key in deadlines.rules or key in deadlines.statuses:
                raise CourseError(f"there is already a row for {row['student'] or lab}. Remove one of the two.")
            if row["status"]:
                deadlines.statuses[key] = Status(_status(row), line)
                if not any(row[column] for column in RULE_COLUMNS):
                    continue  # As a rule, this row would cancel an extension from Moodle or nbgrader.
            due, problem = _parse_due(row, day_first)
            lab_rule = deadlines.rules.get((lab, ""))
            rule = _rule(row, due, lab_rule, late_days)
        except CourseError as error:
            raise CourseError(f"{FILE}, line {line}: {error}") from None
        if problem := problem or _zone_problem(row, due, lab_rule):
            deadlines.errors[key] = f"{FILE}, line {line}: {problem}"
        if lab_rule and due:
            if rule.due < lab_rule.due:
                warning = f"the extension for {row['student']} ends before the class's deadline, which applies."
                deadlines.warnings.append(f"{FILE}, line {line}: {warning}")
            rule = _no_earlier_than(lab_rule, rule)
        deadlines.rules[key] = rule
    return deadlines


def format_due_dates(deadlines: Deadlines, late_days: int = 0) -> str:
    """Return a Markdown page of due dates for all students. It does not mention extensions."""
    rules = {lab: rule for (lab, student), rule in sorted(deadlines.rules.items()) if not student}
    if not rules:
        return ""
    items = "".join(f"- **{lab}**: {_format_rule(rule, late_days)}\n" for lab, rule in rules.items())
    has_penalty = any(rule.percent and rule.max_percent for rule in rules.values())
    notes = [PENALTY_RULES] if has_penalty else []
    if has_penalty and late_days:
        notes.append(FREE_DAYS.format(f"{late_days} free late {plural(late_days, 'day')}"))
    return f"# Due dates\n\n{items}" + "".join(f"\n{note}\n" for note in notes)


def _format_rule(rule: DeadlineRule, late_days: int) -> str:
    due = rule.due.astimezone(rule.local_zone)
    time = f"{due:%H:%M:%S}" if due.second else f"{due:%H:%M}"
    # The offset identifies the moment even in the hour that occurs twice when daylight saving time ends.
    zone = ", ".join(dict.fromkeys([str(rule.local_zone), str(timezone(due.utcoffset() or timedelta()))]))
    sentences = [f"{due:%A, %B} {due.day}, {due:%Y}, at {time} ({zone})."]
    has_penalty = rule.percent and rule.max_percent
    if minutes := rule.grace / timedelta(minutes=1):
        sentences.append(f"The grace period is {minutes:.12g} {plural(minutes, 'minute')}.")
    elif has_penalty:
        sentences.append("There is no grace period.")
    if has_penalty:
        sentences.append(
            f"The late penalty is {rule.percent:.12g}% of the grade per day or partial day after the "
            f"{'grace period' if minutes else 'deadline'}, up to a maximum of {rule.max_percent:.12g}%."
        )
        if rule.max_late_days < late_days:
            sentences.append(f"You can use at most {rule.max_late_days} of your free late days.")
    else:
        sentences.append("The autograder applies no late penalty.")
    return " ".join(sentences)


def _in_utc(moment: datetime, zone: tzinfo) -> datetime:
    return (moment if moment.tzinfo else moment.replace(tzinfo=zone)).astimezone(UTC)


def _check_columns(table: Table) -> None:
    reject_misspelled_columns(FILE, table, COLUMNS)
    if "lab" not in table.columns or table.columns.isdisjoint({"due", "status"}):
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
    return replace(rule, due=due, grace=grace, extension=due - lab_rule.due)


def _rule(row: Mapping[str, str], due: datetime | None, lab_rule: DeadlineRule | None, late_days: int) -> DeadlineRule:
    if due is None and lab_rule is None:
        raise CourseError(f'{row["lab"]} has no due date. Fill in the "due" column.')
    base = lab_rule or DeadlineRule(datetime.min, max_late_days=late_days)
    if (max_late_days := _number(row, "max_late_days", base.max_late_days, MAX_LATE_DAYS)) % 1:
        raise CourseError(f'max_late_days is "{row["max_late_days"]}", but it must be a whole number.')
    if row["student"] and max_late_days > late_days:
        raise CourseError(
            f"max_late_days is {row['max_late_days']}, but it is only a limit, and each student has {late_days} for "
            f"the course. To give {row['student']} more time, leave it empty and enter a later due date."
        )
    zone = _zone(row["timezone"]) if row["timezone"] else (due and due.tzinfo) or base.local_zone
    try:
        due_in_utc = _in_utc(due, zone) if due else base.due
    except OverflowError:
        raise CourseError(f'"{row["due"]}" is out of range. Check the year.') from None
    rule = DeadlineRule(
        due=due_in_utc,
        grace=timedelta(minutes=_number(row, "grace_minutes", base.grace / timedelta(minutes=1), 1_000_000)),
        percent=_number(row, "percent_per_day", base.percent, 100),
        max_percent=_number(row, "max_percent", base.max_percent, 100),
        local_zone=zone,
        max_late_days=min(int(max_late_days), late_days),
    )
    return replace(rule, extension=rule.due - lab_rule.due, local_zone=lab_rule.local_zone) if lab_rule else rule
