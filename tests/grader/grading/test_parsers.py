"""Property-based tests for the parsers of archive names, tables and dates."""

import csv
import io
import unicodedata
from contextlib import suppress
from datetime import datetime
from pathlib import Path

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from autograder.grading.course import CourseError
from autograder.grading.lms.class_lists import read_class_list
from autograder.grading.parsing.archive_names import ANONYMOUS, CANVAS, MOODLE, parse_entry
from autograder.grading.parsing.dates import parse_datetime
from autograder.grading.parsing.names import safe_id
from autograder.grading.parsing.spreadsheet import DELIMITERS, read_table

pytestmark = pytest.mark.grading


def joined(*pieces: str) -> st.SearchStrategy[str]:
    return st.lists(st.sampled_from(pieces), min_size=1, max_size=6).map("".join)


numbers = st.integers(1000, 10**15).map(str)
# Students choose the names of their files, so these imitate the prefixes of both LMSs.
files = joined("lab01", "-1", ".ipynb", "_", "7", "_12_34_", "_LATE_", " (1)", "ü", "_9_assignsubmission_file_x")


@pytest.fixture(scope="module")
def path(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("tables") / "table.csv"


@given(joined("li", "ö", "李", "2", "_x", "o_n"), st.sampled_from(["", "_3"]), st.booleans(), numbers, numbers, files)
def test_canvas_file_names_round_trip(
    name: str, suffix: str, late: bool, user: str, attachment: str, file: str
) -> None:
    entry = f"{name}{suffix}_{'LATE_' if late else ''}{user}_{attachment}_{file}"
    for known in ((), {user}):
        assert parse_entry(entry, known)[:6] == (CANVAS, user, name + suffix, file, late, int(attachment))
        assert parse_entry(f"repacked/{entry}", known) == parse_entry(entry, known)


@given(
    joined("Ida", " ", "-", ".", "Team 3", "ö", "李", "O_Neil"),
    numbers,
    st.sampled_from(["file/", "file_/", "file_", "onlinetext/"]),
    st.sampled_from(["", "Eve_1_assignsubmission_file/"]),
    files,
)
def test_moodle_file_names_round_trip(name: str, number: str, layout: str, folder: str, file: str) -> None:
    entry = f"{name}_{number}_assignsubmission_{layout}{folder}{file}"
    for form in (entry, f"repacked/{entry}", unicodedata.normalize("NFD", entry).replace("/", "\\")):
        assert parse_entry(form)[:4] == (MOODLE, number, name, folder + file)


@pytest.mark.parametrize(
    ("entry", "known", "expected"),
    [
        ("voglida_LATE_5001_text.html", (), (CANVAS, "5001", "voglida", "text.html", True, 0, False)),
        ("LATE_anon_aB3dE_7_a.ipynb", (), (ANONYMOUS, "aB3dE", "anon", "a.ipynb", True, 7, False)),
        ("team_2026_5001_7_a.ipynb", (), (CANVAS, "2026", "team", "7_a.ipynb", False, 5001, True)),
        ("team_2026_5001_7_a.ipynb", {"5001"}, (CANVAS, "5001", "team_2026", "a.ipynb", False, 7, False)),
        ("Default group_assignsubmission_file/a", (), (MOODLE, "0", "Default group", "a", False, 0, False)),
        ("lab01_framing_2.ipynb", (), None),
    ],
)
def test_special_archive_names_are_recognized(entry: str, known: set[str], expected: object) -> None:
    assert parse_entry(entry, known) == expected


@given(st.text())
def test_a_safe_id_is_either_a_visible_folder_name_or_empty(name: str) -> None:
    student_id = safe_id(name)
    assert student_id.isprintable()
    assert not student_id.startswith(".")
    assert not set(student_id) & set('/\\<>"')
    assert len(student_id.encode()) <= 128


@given(
    st.lists(st.tuples(joined("a", "é", "李", ",", ";", '"', "'"), joined("\n", "\r\n", "#", '"', ",", "id", "\t"))),
    st.sampled_from(DELIMITERS),
    st.sampled_from(["utf-8", "utf-8-sig", "utf-16"]),
    st.sampled_from(["", "Class list\r\n\r\n", '# an "open quote\r\n']),
    st.sampled_from([csv.QUOTE_MINIMAL, csv.QUOTE_ALL]),
)
def test_tables_round_trip(
    path: Path, rows: list[tuple[str, str]], delimiter: str, encoding: str, title: str, quoting: int
) -> None:
    text = io.StringIO()
    records = [(f"s{index}", name, note) for index, (name, note) in enumerate(rows)]
    csv.writer(text, delimiter=delimiter, quoting=quoting).writerows([("ID", "Last name", "Notes"), *records])
    path.write_bytes((title + text.getvalue()).encode(encoding))
    table = read_table(path, ("id", "last_name"), {})
    assert [(row.cells["id"], row.cells["last_name"]) for row in table.rows] == [record[:2] for record in records]


@given(
    st.sampled_from([b"", b"id,email\n", b"Identifier,Full name\n", b"Student,ID,SIS Login ID,Section\n"]), st.binary()
)
def test_arbitrary_bytes_parse_as_a_class_list_or_raise_a_clear_error(
    path: Path, header: bytes, content: bytes
) -> None:
    path.write_bytes(header + content)
    with suppress(CourseError):
        assert all(person.id.isprintable() for person in read_class_list(path).people)


@given(
    st.datetimes(datetime(2000, 1, 1), datetime(2099, 1, 1)),
    st.sampled_from(["%Y-%m-%d", "%d.%m.%Y", "%m/%d/%Y", "%d/%m/%y", "%A, %d %B %Y,", "%b %d, %Y", "%d-%b-%y"]),
    st.sampled_from(["%H:%M", "%H:%M:00", "%I:%M %p"]),
    st.booleans(),
)
def test_dates_round_trip(moment: datetime, day: str, clock: str, knows_order: bool) -> None:
    assume(knows_order or "/" not in day or moment.day > 12)
    text = moment.strftime(f"{day} {clock}").replace(" 0", " ")
    parsed = parse_datetime(text, day.startswith("%d") if knows_order else None)
    assert parsed == moment.replace(second=0, microsecond=0)


def test_a_registrars_column_titles_are_understood(tmp_path: Path) -> None:
    for table, expected in [
        ("Student ID,Student Name\n17,Ida Vogl", "17"),
        ("Student number;Surname;First name\n17;Vogl;Ida", "17"),
        ("Student number,Username,Student name\n17,ivogl,Ida Vogl", "ivogl"),
    ]:
        (path := tmp_path / "class.csv").write_text(table, encoding="utf-8")
        (person,) = read_class_list(path).people
        assert (person.id, person.first_name, person.last_name) == (expected, "Ida", "Vogl")
