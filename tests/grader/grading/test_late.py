"""Due dates, extensions and late penalties."""

import re
from datetime import datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest
from traitlets.config import Config

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.dates_page import format_due_dates
from autograder.grading.gradebook.deadlines import Deadlines, read_deadlines
from autograder.grading.gradebook.late_penalty import parse_timestamp, penalty

HEAD = "lab,student,due,timezone,grace_minutes,percent_per_day,most_percent\n"
RULE = "lab01,,2026-10-12 23:59,Europe/Berlin,15,10,50\n"


def deadlines(folder: Path, text: str | None = None) -> Deadlines:
    """Return the deadlines of a course with two labs. If `text` is None, the course has no deadlines.csv."""
    for lab in ("lab01-framing", "lab02-exactly-once-calls"):
        (folder / "solutions" / lab).mkdir(parents=True, exist_ok=True)
        (folder / "solutions" / lab / f"{lab}.ipynb").touch()
    if text is not None:
        (folder / "deadlines.csv").write_text(text, encoding="utf-8")
    where = {"root": str(folder), "source_directory": "solutions"}
    return read_deadlines(Course(folder, Config({"CourseDirectory": where})))


def penalty_of(folder: Path, rows: str, student: str, timestamp: str, raw: float = 30.0) -> float:
    rule = deadlines(folder, HEAD + rows).rule("lab01-framing", student)
    assert rule is not None
    return penalty(rule, parse_timestamp(timestamp), raw)


@pytest.mark.parametrize(
    ("timestamp", "cost"),
    [
        ("2026-10-12 21:59:00 UTC", 0),  # 23:59 in Berlin, during daylight saving time
        ("2026-10-12 22:14:00 UTC", 0),  # within the grace period
        ("2026-10-12 22:14:01 UTC", 3),  # the first late day has started
        ("2026-10-13 22:13:59 UTC", 3),
        ("2026-10-13 22:14:01 UTC", 6),
        ("2026-12-24 12:00:00 UTC", 15),  # capped at 50%
        ("2026-10-13 00:14:00.5 +0200", 3),
        ("2026-10-13 00:14:00 +0200", 0),
        ("2026-10-12T22:14:01Z", 3),
        ("2026-10-12 17:14:00-05:00", 0),
        ("2026-10-13 08:00:00", 3),  # UTC
        ("", 0),
    ],
)
def test_each_day_or_part_of_a_day_adds_to_the_penalty(tmp_path: Path, timestamp: str, cost: float) -> None:
    assert penalty_of(tmp_path, RULE, "bob", timestamp) == cost


@pytest.mark.parametrize(
    "text",
    ["soon", "2026-10-13 08:00:00 CEST", "2026-10-13 08:00:00 EST", "10/12/2026 08:00", "0001-01-01 00:00+05:00"],
)
def test_an_ambiguous_or_invalid_timestamp_is_not_guessed(text: str) -> None:
    assert parse_timestamp(text) is None


def test_a_due_date_keeps_its_own_offset(tmp_path: Path) -> None:
    for due in ("2026-10-12 23:59+02:00", "2026-10-12T21:59Z"):
        rows = f"lab01,,{due},America/New_York,,10,\n"
        assert penalty_of(tmp_path, rows, "bob", "2026-10-12 21:59:00 UTC") == 0
        assert penalty_of(tmp_path, rows, "bob", "2026-10-12 21:59:01 UTC") == 3


def test_a_due_date_without_a_time_means_the_end_of_the_day(tmp_path: Path) -> None:
    rows = "lab01,,2026-10-12,Europe/Berlin,,10,\n"
    assert penalty_of(tmp_path, rows, "bob", "2026-10-12 21:59:59.9 UTC") == 0
    assert penalty_of(tmp_path, rows, "bob", "2026-10-12 22:00:00 UTC") == 3


@pytest.mark.parametrize("extension", ["2026-10-09 23:59,,,,", "2026-10-09,,0,100,100", "2026-10-13 00:00,,0,,"])
def test_an_extension_that_ends_before_the_class_deadline_costs_nothing(tmp_path: Path, extension: str) -> None:
    rows = f"{RULE}lab01,ada,{extension}\n"
    for timestamp, cost in (("2026-10-12 22:14:00 UTC", 0), ("2026-10-12 22:14:01 UTC", 3)):
        assert penalty_of(tmp_path, rows, "ada", timestamp) == cost
    assert ("ends before the class's deadline" in "".join(deadlines(tmp_path).warnings)) == ("10-09" in extension)


def test_an_extension_can_override_the_penalty(tmp_path: Path) -> None:
    rows = RULE + "lab01-framing,ada,2026-10-13 12:00,UTC,0,100,100\n"
    assert penalty_of(tmp_path, rows, "ada", "2026-10-13 12:00:01 UTC") == 30


@pytest.mark.parametrize(("rule_name", "extension_name"), [("lab01", "lab01-framing"), ("lab01-framing", "lab01")])
def test_a_lab_can_be_listed_by_its_short_or_full_name(tmp_path: Path, rule_name: str, extension_name: str) -> None:
    rows = f"{rule_name},,2026-10-12 12:00,UTC,,10,50\n{extension_name},bob,2026-10-14 12:00,,,,\n"
    assert penalty_of(tmp_path, rows, "ada", "2026-10-15 10:00:00 UTC") == 9
    assert penalty_of(tmp_path, rows, "bob", "2026-10-15 10:00:00 UTC") == 3


def test_a_lab_that_is_not_listed_has_no_deadline(tmp_path: Path) -> None:
    assert deadlines(tmp_path).rule("lab01-framing", "ada") is None
    assert deadlines(tmp_path, f"# of this term\n{HEAD}{RULE}").rule("lab02-exactly-once-calls", "ada") is None


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "deadlines.csv needs a header row with the columns lab and due"),
        ("lab,when\nlab01,today\n", "deadlines.csv needs a header row with the columns lab and due"),
        (HEAD + "lab01,,soon,,,,\n", 'deadlines.csv, line 2: "soon" is not a valid date'),
        (HEAD + "lab01,,2026-10-12 23:59 CEST,,,,\n", 'line 2: "2026-10-12 23:59 CEST" is not a valid date'),
        (HEAD + "lab01,,2026-10-12 12:00, ,,10,\n", "line 2: the deadline has no time zone"),
        (HEAD + "lab01,ada,2026-10-12,,,,\n", "line 2: the deadline has no time zone"),
        (HEAD + "lab01,,2026-10-12,EST,,,\n", "line 2: EST may or may not include daylight saving time"),
        (HEAD + "lab01,,10/12/2026 11:59 PM,UTC,,,\n", "are ambiguous: it may be 2026-10-12 or 2026-12-10"),
        (HEAD + "lab01,,2026-02-30,,,,\n", 'line 2: "2026-02-30" is not a valid date'),
        (HEAD + "lab01,,10/12/2026 23:59,,,,\n", "are ambiguous: it may be 2026-10-12 or 2026-12-10"),
        (HEAD + "# note\nlab01,,2026-10-12,Mars/Base,,,\n", "line 3: there is no time zone 'Mars/Base'"),
        (HEAD + "lab01,,2026-10-12,,,-1,\n", 'line 2: percent_per_day is "-1", but it must be a number between 0 and'),
        (HEAD + "lab01,,2026-10-12,,,nan,\n", 'line 2: percent_per_day is "nan"'),
        (HEAD + 'lab01,,2026-10-12,,"1,440",,\n', 'grace_minutes is "1,440", which is ambiguous'),
        (HEAD + "lab01,,,,,10,\n", "line 2: lab01 has no due date"),
        (HEAD + RULE + RULE, "line 3: there is already a row for lab01-framing"),
        (HEAD + ",ada,2026-10-12,,,,\n", "line 2: the row names no lab"),
        (HEAD + RULE + "lab01-framing,,2026-10-13,,,,\n", "line 3: there is already a row for lab01-framing"),
        (
            HEAD + "lab09,,2026-10-12,,,,\n",
            "line 2: There is no lab called 'lab09'. Available labs: lab01-framing, lab02",
        ),
        ("lab,due,grace,penalty\nlab01,2026-10-12,15,10\n", 'columns that ds101 cannot apply: "grace", "penalty"'),
        ("lab,due,tz,timezone\nlab01,2026-10-12,UTC,UTC\n", 'columns that ds101 cannot apply: "tz"'),
        ("lab,due,percent_a_day\nlab01,2026-10-12,10\n", '"percent_a_day". Rename it to percent_per_day'),
        ("lab,due,due\nlab01,2026-10-12,2026-10-13\n", 'two columns called "due"'),
        ("lab,due\nlab01,2026-10-12,23:59\n", "line 2: the row has more cells than the header"),
        ("lab,due,time\nlab01,2026-10-12 10:00,23:59\n", "is not a valid date"),
    ],
)
def test_an_invalid_line_is_reported(tmp_path: Path, text: str, message: str) -> None:
    with pytest.raises(CourseError) as caught:
        deadlines(tmp_path, text)
    assert message in str(caught.value)


@pytest.mark.parametrize("zone", ["Europe", "../etc/passwd", "/etc/passwd", "europe/berlin", "CEST", "zone.tab", "."])
def test_an_invalid_time_zone_is_reported(tmp_path: Path, zone: str) -> None:
    with pytest.raises(CourseError, match=f"line 2: there is no time zone '{re.escape(zone)}'. Use a name such as"):
        deadlines(tmp_path, f"{HEAD}lab01,,2026-10-12 23:59,{zone},,,\n")


@pytest.mark.parametrize("rule", ["23:59-07:00,", "23:59 America/Los_Angeles,", "23:59,America/Los_Angeles"])
def test_an_extension_inherits_the_zone_of_its_lab(tmp_path: Path, rule: str) -> None:
    rows = f"lab01,ida,2026-10-19 23:59,,,,\nlab01,,2026-10-12 {rule},,10,\n"
    assert penalty_of(tmp_path, rows, "ida", "2026-10-20 06:59:00 UTC") == 0
    assert penalty_of(tmp_path, rows, "ida", "2026-10-20 06:59:01 UTC") == 3


@pytest.mark.parametrize(
    ("text", "zone", "expected"),
    [
        ("2026-10-15 10:00", "America/Los_Angeles", "2026-10-15 17:00:00"),
        ("2026-10-15 10:00 PDT", "Europe/Berlin", "2026-10-15 17:00:00"),
        ('"Dec 15, 2026 10:00 AM PST"', "America/Los_Angeles", "2026-12-15 18:00:00"),
        ("2026-12-15 10:00 PST", "Asia/Manila", "2026-12-15 02:00:00"),
        ("2026-12-15 10:00 JST", "Asia/Tokyo", "2026-12-15 01:00:00"),
        ("2026-12-15 10:00 PST", "Europe/Berlin", "None"),
        ("2026-12-15 10:00 XYZ", "Europe/Berlin", "None"),
        ("2026-12-15 10:00 +0200 PDT", "Europe/Berlin", "None"),
    ],
)
def test_a_timestamp_is_read_in_the_zone_of_the_lab(text: str, zone: str, expected: str) -> None:
    assert str(parse_timestamp(text, ZoneInfo(zone))) == expected


@pytest.mark.parametrize(
    ("table", "due"),
    [
        ("lab,due,tz\nlab01,2026-10-12 23:59,America/Los_Angeles", "2026-10-13 06:59"),
        ("Lab,Due date,Time,Time zone\nLab01,2026-10-12,9:00,Europe/Berlin", "2026-10-12 07:00"),
        ("lab,due,tz\nLab 1,2026-10-12 9:00,UTC", "2026-10-12 09:00"),
        ("lab,tz,due\nlab01,UTC,10/13/2026 11:59 PM", "2026-10-13 23:59"),
        ("lab,tz,due\nlab01,UTC,13/10/26 12:05 am", "2026-10-13 00:05"),
        ("lab,tz,due\nlab01,UTC,10/12/2026 23:59\nlab02,UTC,25/12/2026 23:59", "2026-12-10 23:59"),
        ("lab,tz,due\nlab01,UTC,10/12/2026 23:59\nlab02,UTC,12/25/2026 23:59", "2026-10-12 23:59"),
        ('lab,tz,due\nlab01,UTC,"Monday, Oct 12, 2026 at 5pm"', "2026-10-12 17:00"),
        ("lab,tz,due\nlab01,UTC,12-Oct-26 24:00", "2026-10-13 00:00"),
        ('lab,due,notes\nlab01,2026/10/12 23:59 UTC,"two\nlines"', "2026-10-12 23:59"),
    ],
)
def test_dates_and_columns_are_read_as_spreadsheets_write_them(tmp_path: Path, table: str, due: str) -> None:
    result = deadlines(tmp_path, table)
    assert f"{result.rules['lab01-framing', ''].due:%Y-%m-%d %H:%M}" == due
    assert result.warnings == []


def test_an_extension_applies_whatever_the_case_of_the_student_id(tmp_path: Path) -> None:
    assert penalty_of(tmp_path, RULE + "lab01,IVogl,2026-10-19,,,,\n", "ivogl", "2026-10-15 12:00:00 UTC") == 0


@pytest.mark.parametrize(
    "row",
    [
        "2026-10-12 23:59,Europe/Berlin,15,10,50", "2026-10-12 23:59-07:00,,,12.5,", "2026-10-12,Asia/Kolkata,1,30,20",
        "2026-10-25 02:30+01:00,Europe/Berlin,0.5,10,25", "2026-10-24 12:00:30,Europe/Berlin,1000000,33.3333333,99",
    ],
)  # fmt: skip
def test_students_can_compute_their_penalty_from_the_page_of_due_dates(tmp_path: Path, row: str) -> None:
    rules = deadlines(tmp_path, f"{HEAD}lab01,,{row}\nlab01,bob,2030-01-01,,,,\n")
    page = format_due_dates(rules)
    assert "bob" not in page
    ((day, time, offset),) = re.findall(r"day, (.*), at (\S+) \(.*UTC(.*?)\)", page)
    due = datetime.fromisoformat(f"{datetime.strptime(day, '%B %d, %Y'):%F} {time}{offset}")
    (minutes,) = re.findall(r"grace period is ([\d.]+) minute", page) or re.findall("is (no) grace period", page)
    start = due + timedelta(minutes=0 if minutes == "no" else float(minutes))
    percent, cap = map(float, re.findall(r"([\d.]+)%", page))
    for days in range(12):
        for seconds in (0, 1):
            moment = parse_timestamp((start + timedelta(days, seconds)).isoformat())
            expected = round(30 * min(cap, percent * (days + seconds)) / 100, 2)
            assert penalty(rules.rules["lab01-framing", ""], moment, 30) == expected


@pytest.mark.parametrize("penalties", [",50", "10,0"])
def test_the_page_of_due_dates_announces_no_penalty_that_is_never_applied(tmp_path: Path, penalties: str) -> None:
    assert format_due_dates(deadlines(tmp_path, f"{HEAD}lab01,,2026-10-12 12:00,UTC,5,{penalties}\n")) == (
        "# Due dates\n\n- **lab01-framing**: Monday, October 12, 2026, at 12:00 (UTC). "
        "The grace period is 5 minutes. The autograder applies no late penalty.\n"
    )


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("2015-02-01 09:28:58.749302 America/Los_Angeles", "2015-02-01 17:28:58.749302"),
        ("2026-07-01 12:00 Europe/Berlin", "2026-07-01 10:00:00"),
        ("2026-10-25 02:30 Europe/Berlin", "2026-10-25 00:30:00"),  # This time occurs twice, and the first counts.
        ("2026-07-01 12:00 Europe/Atlantis", "None"),
        ("2026-07-01 12:00 America/Argentina", "None"),
        ("2026-07-01 12:00 ../UTC", "None"),
        ("2026-07-01 12:00+05:00 Europe/Berlin", "None"),
    ],
)
def test_a_timestamp_may_name_its_time_zone(text: str, expected: str) -> None:
    assert str(parse_timestamp(text)) == expected


@pytest.mark.parametrize("text", ["2026-10-13 11:00 Europe/Berlin", "13.10.2026 9:00", "Oct 13, 2026 9:00am"])
def test_a_typed_time_means_the_same_in_both_files(tmp_path: Path, text: str) -> None:
    (rule,) = deadlines(tmp_path, f'lab,tz,due\nlab01,UTC,"{text}"\n').rules.values()
    assert parse_timestamp(text) == rule.due.replace(tzinfo=None) == datetime(2026, 10, 13, 9)


@pytest.mark.parametrize("text", ["2026-10-13", "2026-10-13 UTC", "13.10.2026", '"2026-10-13 Etc/UTC"'])
def test_a_timestamp_without_a_time_means_the_start_of_the_day(text: str) -> None:
    assert parse_timestamp(text) == datetime(2026, 10, 13)
