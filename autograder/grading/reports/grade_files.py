"""Read the CSV files that the grading page saves, also after a spreadsheet has saved them again.

A spreadsheet may change line breaks, or replace the characters that its encoding lacks. The page therefore adds an
ASCII backup of each row's grader and comment. The backup is used unless someone has edited the visible text. It also
holds the points and the time at which they were entered, which show whether a row was corrected in a spreadsheet.
"""

import json
import re
import unicodedata
from base64 import b64decode
from datetime import UTC, datetime
from pathlib import Path
from typing import NamedTuple

from autograder.grading.course import CourseError
from autograder.grading.gradebook.grader_records import Entry
from autograder.grading.gradebook.remarks import Remark
from autograder.grading.gradebook.score_validation import database_text
from autograder.grading.parsing.spreadsheet import ENCODINGS, FORMULA_SIGN, INVISIBLE, column_key, read_table, read_text
from autograder.grading.rubrics import without_completion

REQUIRED = ("answer_id", "version", "points", "comment", "grader")
CODE_PAGES = (*(f"cp{number}" for number in range(1250, 1259)), "mac-roman")  # Excel saves plain CSV in these.
POINTS = re.compile(r"(?:[0-9]+[.,]?[0-9]*|[.,][0-9]+)(?:[eE][-+]?[0-9]{1,3})?")
# A line whose first cell contains an answer's ID and the comma after it, and so is really a whole row.
UNSPLIT_ROW = re.compile(r'^"(?:[^"\n]|"")*?\ba-[0-9a-f]{12}(?:"")?,', re.MULTILINE)
UNSPLIT = (
    "{file} was saved by a spreadsheet that did not split it at commas, so each row is in a single cell. Excel does "
    "this if you double-click the file in a region that separates values with semicolons. Import the file as the page "
    "saved it. To edit that file in Excel, open it with Data > From Text/CSV, and choose the comma as the delimiter."
)
# The apostrophes with which the page keeps a spreadsheet from running or converting text.
GUARD = re.compile(rf"""(?:^|(?<=[,;|\s]))'+(?=[\s"']*{FORMULA_SIGN})|^'(?=[\W\d])""")


class GradedRow(NamedTuple):
    """A row that has a grade."""

    location: str  # the file and the line
    answer_id: str
    entry: Entry
    is_edited: bool | None  # whether a spreadsheet has changed its points or comment, or None if that is unknown
    points_entered: datetime | None  # when these points were entered on the page, if that is known


class RemarkRow(NamedTuple):
    """A row that has a comment, but no points."""

    location: str
    answer_id: str
    entry: Remark
    is_edited: bool  # whether a spreadsheet has changed its comment


class _Backup(NamedTuple):
    """A row as the page saved it. The pages of 1.0.0 saved only the grader and the comment."""

    grader: str = ""
    comment: str = ""
    points: str | None = None
    points_entered: str = ""


class UnusableRow(ValueError):
    """A row that cannot be imported. The message says why."""


def read_grade_file(path: Path) -> tuple[list[GradedRow | RemarkRow], list[str]]:
    """Return the rows that have points or a comment, and a message about each unusable row.

    Raises:
        CourseError: The file cannot be read, or does not come from the grading page.
    """
    try:
        if UNSPLIT_ROW.search(read_text(path)[0]):
            raise CourseError(UNSPLIT.format(file=path.name))
        # The comment is taken from the raw records, because `read_table` joins the lines of the requested columns.
        table = read_table(path, ("answer_id", "version", "points"), {})
    except OSError as error:
        raise CourseError(f"Cannot read {path} ({error.strerror}).") from error
    columns = [column_key(title) for title in table.titles]
    if missing := [column for column in REQUIRED if columns.count(column) != 1]:
        raise CourseError(
            f"{path.name} needs exactly one column called {missing[0]}. "
            "Import a CSV file that the page of `ds101 answers` has saved, with all of its columns."
        )
    rows, problems = [], []
    for line, record in table.records.items():
        cells = dict.fromkeys(columns, "") | dict(zip(columns, record, strict=False))
        location = f"{path.name}, line {line}"
        try:
            if row := _read_row(cells, path.name, location, is_unicode=not table.guessed_encoding):
                rows.append(row)
        except UnusableRow as problem:
            problems.append(f"{location}: {problem}")
    return rows, problems


def _read_row(cells: dict[str, str], file: str, location: str, *, is_unicode: bool) -> GradedRow | RemarkRow | None:
    if not cells["answer_id"]:
        raise UnusableRow("the row has no answer_id. A spreadsheet must split the page's file at commas.")
    text = cells["points"].removeprefix("'")
    if not text and not cells["comment"]:
        return None
    points = _read_points(text)
    if text and points is None:
        raise UnusableRow(
            f"the points must be a number of 0 or more, but they are {text[:40]!r}. "
            "If a spreadsheet has turned them into a date, type them again."
        )
    saved = _read_backup(cells.get("backup", ""))
    grader = " ".join(restore_text(cells["grader"], saved.grader, is_unicode=is_unicode).split())
    if not grader:
        raise UnusableRow("the row has no grader. Enter the grader's name in that column.")
    comment = restore_text(cells["comment"], saved.comment, is_unicode=is_unicode)
    graded = _read_time(cells.get("graded_at", ""))
    if points is None:
        remark = Remark(grader, without_completion(database_text(comment)), cells["version"].lower(), graded)
        return RemarkRow(location, cells["answer_id"].lower(), remark, comment != saved.comment)
    entry = Entry(grader, points, database_text(comment), cells["version"].lower(), graded, file)
    has_saved_points = points == _read_points(saved.points or "")
    is_edited = None if saved.points is None else not (has_saved_points and comment == saved.comment)
    points_entered = _read_time(saved.points_entered) if has_saved_points else None
    return GradedRow(location, cells["answer_id"].lower(), entry, is_edited, points_entered)


def _read_points(text: str) -> float | None:
    """Return a number with a decimal point or comma, or None if the text is not such a number.

    >>> [_read_points(text) for text in ("1,5", "1E+00", "5.00E-01", "1.5.26")]
    [1.5, 1.0, 0.5, None]
    """
    return float(text.replace(",", ".")) if POINTS.fullmatch(text) else None


def restore_text(cell: str, backup: str, *, is_unicode: bool) -> str:
    """Return the backup if the cell holds the same text, apart from a spreadsheet's changes, or else the cell's text.

    >>> restore_text("'=1 ? 2", "=1 ≤ 2", is_unicode=False), restore_text("'- new", "- old", is_unicode=True)
    ('=1 ≤ 2', '- new')

    Raises:
        UnusableRow: The text was edited, and the file's encoding may have damaged it.
    """
    visible, original = _comparable(cell), _comparable(backup)
    # A file that has only ASCII left is valid UTF-8, even if it was saved in another encoding.
    may_be_damaged = not is_unicode or (visible.isascii() and "?" in visible)
    if visible == original or (may_be_damaged and _differs_only_outside_ascii(visible, original)):
        return backup
    # Where the encoding was guessed, only the backup can confirm a character outside ASCII.
    differs = any(not character.isascii() for character in set(original) ^ set(visible))
    if may_be_damaged and differs and ("?" in visible or not visible.isascii()):
        raise UnusableRow("its text was edited, and its encoding may have changed characters. Save as CSV UTF-8.")
    return GUARD.sub("", cell)


def _comparable(text: str) -> str:
    text = unicodedata.normalize("NFC", text).translate(INVISIBLE)
    return " ".join(GUARD.sub("", text).split()).lstrip("' ")


def _differs_only_outside_ascii(visible: str, original: str) -> bool:
    """Return whether each character was kept or, unless it is ASCII, replaced. Excel replaces an emoji with two."""
    doubled = "".join(character * (2 if ord(character) > 0xFFFF else 1) for character in original)
    return any(
        len(candidate) == len(visible) and all(map(_may_become, candidate, visible))
        for candidate in (original, doubled)
    )


def _may_become(before: str, after: str) -> bool:
    """Return whether a character can turn into another by being saved in a code page, as opposed to being edited."""
    if before == after or before.isascii():
        return before == after
    saved = (before.encode(page, "ignore") for page in CODE_PAGES)
    return after.isascii() or any(after == byte.decode(guess, "ignore") for byte in saved for guess in ENCODINGS)


def _read_backup(cell: str) -> _Backup:
    """Return a row as the page saved it, or an empty one if the backup is unusable."""
    try:
        grader, comment, *others = map(str, json.loads(b64decode(cell.removeprefix("b-"))))
    except ValueError, TypeError, RecursionError:
        return _Backup()
    return _Backup(grader, comment, *others[:2])


def _read_time(cell: str) -> datetime | None:
    """Return a time in UTC, or None if it is missing or a spreadsheet has reformatted it."""
    try:
        time = datetime.fromisoformat(cell)
        return time.astimezone(UTC).replace(tzinfo=None) if time.tzinfo else None
    except ValueError, OverflowError:
        return None
