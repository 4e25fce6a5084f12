"""Read CSV tables as Excel, an LMS or a text editor saves them, and escape cells for spreadsheets.

The encoding, the delimiter and the position of the header are detected. Columns are identified by name.
"""

import csv
import io
import logging
import re
import unicodedata
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from difflib import get_close_matches
from pathlib import Path
from typing import NamedTuple

from bs4 import UnicodeDammit

from autograder.grading.course import CourseError

DELIMITERS = (",", ";", "\t", "|")
# These are tried in order unless there is a byte order mark. The last one accepts any bytes, so that `UnicodeDammit`
# never goes on to an XML declaration or to chardet, which takes the ñ of a short table for ń.
ENCODINGS = ("utf-8", "cp1252", "latin-1")
MAX_BYTES = 20 << 20
MAX_TITLE_LINES = 100
WORKBOOK_SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")  # .xlsx and .ods; .xls
INVISIBLE = dict.fromkeys(map(ord, "\ufeff\u200b\u200e\u200f\u2060"))
# Brightspace puts a # before the values of its key columns, so that spreadsheets keep their leading zeros.
BRIGHTSPACE_KEYS = ("org_defined_id", "orgdefinedid", "username", "user_name")
BRIGHTSPACE_TITLE = re.compile(r"org_?defined_?id|end_of_line_indicator|.+_points_grade(?:_numeric_.+)?")
FORMULA_SIGN = r"[-=+@－＝＋＠]"
# A spreadsheet that splits at another delimiter ignores our quotation marks, so a cell may start after any delimiter.
# A sign between spaces is harmless, but one at the end of a value would be joined to the rest of the row.
FORMULA_START = re.compile(
    rf'(?:^|(?<=[,;|\t\r\n]))(?=[\s"]*{FORMULA_SIGN})|(?<= )(?="*{FORMULA_SIGN}(?!\s))|^(?= *[\t\r])'
)

# `UnicodeDammit` warns about replaced characters whenever the text is empty (`if not u` in bs4/dammit.py).
logging.getLogger("bs4.dammit").setLevel(logging.ERROR)


class Row(NamedTuple):
    """A record of a table.

    Attributes:
        line: The line of the file on which the record starts.
        cells: The value of each requested column, or "" if the file has none.
    """

    line: int
    cells: Mapping[str, str]


@dataclass(frozen=True)
class Table:
    """A parsed file.

    Attributes:
        titles: The header as it is spelled in the file.
        columns: The requested columns that the file has.
        rows: The records that are not empty.
        ignored: The titles of the other columns that contain values.
        guessed_encoding: Whether the file was read as Windows-1252 because it is not valid Unicode.
        records: All cells of each row, by line.
    """

    titles: list[str]
    columns: set[str]
    rows: list[Row]
    ignored: list[str]
    guessed_encoding: bool
    records: dict[int, list[str]]


def read_table(path: Path, columns: Collection[str], aliases: Mapping[str, str], *, may_guess: bool = False) -> Table:
    """Read a CSV file, skipping title lines, empty rows and comments that start with ``#``.

    In a table from Brightspace, a ``#`` at the start of a key is removed instead.

    Args:
        path: The file.
        columns: The names of the columns to read, in the form that `column_key` returns.
        aliases: Other names for these columns. A column's own name takes precedence, followed by the aliases in order.
        may_guess: Whether a misread name is harmless, because it would only match no student.

    Returns:
        The table. It has no columns and no rows if no header was found.

    Raises:
        OSError: The file cannot be read.
        CourseError: The file is too large, is not CSV, is malformed, or has a value that depends on a guessed encoding.
    """
    text, guessed = read_text(path)
    lines = io.StringIO(text, newline=None).readlines()
    names = {**{column: column for column in columns}, **aliases}
    start, delimiter = _find_header(lines, names)
    if not delimiter:
        return Table([], set(), [], [], guessed, {})
    records = _records(path.name, lines, start, delimiter)
    _, titles = next(records)
    if is_from_brightspace(titles):
        records = _brightspace_records(path.name, lines, start, delimiter, titles)
    positions = _positions(path.name, titles, names)
    rows, used, by_line = [], set[int](), {}
    for line, cells in records:
        if not any(cells) or cells == titles:
            continue
        if any(cells[len(titles) :]):
            raise CourseError(
                f"{path.name}, line {line}: the row has more cells than the header. "
                f"Put quotation marks around values that contain {delimiter!r}."
            )
        values = {column: cells[index] for column, index in positions.items() if index < len(cells)}
        if any("\n" in value and delimiter in value for value in values.values()):
            raise CourseError(f"{path.name}, line {line}: a cell spans several rows. Check the quotation marks.")
        # Excel saves plain CSV in the code page of its region, and nothing in the file says which one that was.
        unsure = [value for value in values.values() if not value.isascii()]
        if guessed and unsure and not may_guess:
            raise CourseError(f"{path.name}, line {line}: {unsure[0]!r} may be misread. Save the file as CSV UTF-8.")
        by_line[line] = cells
        used.update(index for index, cell in enumerate(cells) if cell)
        rows.append(Row(line, {column: " ".join(values.get(column, "").split()) for column in columns}))
    ignored = [titles[index] for index in sorted(used - set(positions.values()))]
    return Table(titles, set(positions), rows, ignored, guessed, by_line)


def spreadsheet_cell(value: str | None) -> str:
    """Put an apostrophe before any text that a spreadsheet would run as a formula, whichever delimiter it splits at.

    >>> spreadsheet_cell("=HYPERLINK()"), spreadsheet_cell("Pell;=1+1;"), spreadsheet_cell("Jean-Luc")
    ("'=HYPERLINK()", "Pell;'=1+1;", 'Jean-Luc')
    """
    return FORMULA_START.sub("'", value or "")


def column_key(title: str) -> str:
    """Normalize a column title.

    >>> column_key(" Last modified (grade)"), column_key("graceMinutes"), column_key("E-Mail")
    ('last_modified_grade', 'grace_minutes', 'e_mail')
    """
    return re.sub(r"[\W_]+", "_", re.sub(r"(?<=[a-z])(?=[A-Z])", "_", title).casefold()).strip("_")


def is_from_brightspace(titles: Iterable[str]) -> bool:
    """Return whether a header has a title that only Brightspace uses."""
    return any(BRIGHTSPACE_TITLE.fullmatch(column_key(title)) for title in titles)


def reject_misspelled_columns(file: str, table: Table, columns: Collection[str]) -> None:
    """Raise `CourseError` if an ignored column is spelled almost like one of `columns` that the table lacks."""
    for title in table.ignored:
        if similar := get_close_matches(column_key(title), set(columns) - table.columns, 1, 0.75):
            raise CourseError(
                f'{file} has a column "{title}". Rename it to {similar[0]} if that is what it holds, or else to notes.'
            )


def read_text(path: Path) -> tuple[str, bool]:
    """Return the text of a file, and whether its encoding had to be guessed."""
    with path.open("rb") as file:
        content = file.read(MAX_BYTES + 1)
    if len(content) > MAX_BYTES:
        raise CourseError(f"{path.name} is larger than the limit of {MAX_BYTES >> 20} MB for a table.")
    if content.startswith(WORKBOOK_SIGNATURES):
        raise CourseError(f"{path.name} is a workbook or an archive. Save or export the table as CSV.")
    text, is_guessed = decode_text(content)
    if "\0" in text[:2]:
        raise CourseError(f"{path.name} is damaged, or is UTF-16 without a byte order mark. Save it as CSV in UTF-8.")
    return text, is_guessed


def decode_text(content: bytes) -> tuple[str, bool]:
    """Decode text as editors and spreadsheets save it, and return whether its encoding had to be guessed."""
    decoded = UnicodeDammit(content, user_encodings=ENCODINGS)
    return decoded.unicode_markup or "", decoded.original_encoding in ENCODINGS[1:]


def _find_header(lines: list[str], names: Collection[str]) -> tuple[int, str]:
    """Return the index and the delimiter of the first line with the most known column names."""
    best, header = 0, (0, "")
    for index, line in enumerate(lines[:MAX_TITLE_LINES]):
        if _is_comment(line, DELIMITERS):
            continue
        for delimiter in DELIMITERS:
            try:
                titles = next(csv.reader([line], delimiter=delimiter, skipinitialspace=True), [])
            except csv.Error:  # `_records` reports the error if this line is part of the table.
                continue
            count = len({key for title in titles if (key := column_key(title)) in names})
            if count > best:
                best, header = count, (index, delimiter)
    return header


def _is_comment(line: str, delimiters: Collection[str]) -> bool:
    """Return whether a line is a comment or a Markdown fence. A header may start with a column called ``#``."""
    return line.startswith("```") or (line.startswith("#") and line[1:2] not in delimiters)


def _brightspace_records(
    file: str, lines: list[str], start: int, delimiter: str, titles: list[str]
) -> Iterator[tuple[int, list[str]]]:
    """Yield the records of a table from Brightspace, without the prefixes of their keys."""
    keys = {index for index, title in enumerate(titles) if column_key(title) in BRIGHTSPACE_KEYS}
    for line, cells in _records(file, lines, start, delimiter, has_prefixes=True):
        yield line, [cell.removeprefix("#").strip() if index in keys else cell for index, cell in enumerate(cells)]


def _records(
    file: str, lines: list[str], start: int, delimiter: str, *, has_prefixes: bool = False
) -> Iterator[tuple[int, list[str]]]:
    """Yield the line number and the cells of each record from ``lines[start]`` on."""
    first_line = 0  # Zero between records. Inside a quoted cell, a line that starts with # is not a comment.

    def uncommented() -> Iterator[str]:
        nonlocal first_line
        for number, line in enumerate(lines[start:], start + 1):
            is_prefixed_key = has_prefixes and re.match(r"#\S", line)
            if first_line or is_prefixed_key or not _is_comment(line, (delimiter,)):
                first_line = first_line or number
                yield line
        if first_line:
            raise csv.Error("a quotation mark is never closed")

    try:
        for cells in csv.reader(uncommented(), delimiter=delimiter, skipinitialspace=True):
            yield first_line, [_clean(cell) for cell in cells]
            first_line = 0
    except csv.Error as error:
        raise CourseError(f"{file}, line {first_line}: {error}. Correct the line and try again.") from None


def _clean(cell: str) -> str:
    """Remove invisible characters, and the ``="0013"`` wrapper that makes a spreadsheet treat a value as text."""
    cell = unicodedata.normalize("NFC", cell).translate(INVISIBLE).replace("\0", "").strip()
    return cell[2:-1] if len(cell) > 2 and cell.startswith('="') and cell.endswith('"') else cell


def _positions(file: str, titles: list[str], names: Mapping[str, str]) -> dict[str, int]:
    keys = [column_key(title) for title in titles]
    positions: dict[str, int] = {}
    for name, column in names.items():
        if name in keys and column not in positions:
            if keys.count(name) > 1:
                raise CourseError(f'{file} has two columns called "{titles[keys.index(name)]}". Remove one of them.')
            positions[column] = keys.index(name)
    return positions
