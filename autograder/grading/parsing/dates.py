"""Parse dates and times as people, spreadsheets and Moodle write them."""

import re
from collections.abc import Iterable
from contextlib import suppress
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

MONTHS = (
    "january", "february", "march", "april", "may", "june",
    "july", "august", "september", "october", "november", "december",
)  # fmt: skip
WEEKDAY = re.compile(r"^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*\.?,? ")
TIME = re.compile(
    r"(?:,? (?:at )?|(?<=\d)t)(?P<hour>\d\d?)(?=:| ?[ap]\.?m)(?::(?P<minute>\d\d)(?::(?P<second>\d\d(?:\.\d+)?))?)?"
    r" ?(?:(?P<half>[ap])\.?m\.?)? ?(?P<offset>z|utc|gmt|[+-]\d\d(?::?\d\d)?)?$"
)
ZONE_NAME = re.compile(r"\s([A-Za-z]+/\S+)$")  # such as America/Los_Angeles
ABBREVIATION = re.compile(r"\s([A-Z]{3,5})$")  # such as PDT
YEAR_FIRST = re.compile(r"(\d{4})[-/.](\d\d?)[-/.](\d\d?)")
YEAR_LAST = re.compile(r"(\d\d?)([-/.]) ?(\d\d?)\2 ?(\d{4}|\d\d)")
NAMED_MONTH = (
    re.compile(r"(?P<day>\d\d?)(?:st|nd|rd|th|\.)?[ -](?P<month>[a-z]{3,})\.?,?[ -](?P<year>\d{4}|\d\d)"),
    re.compile(r"(?P<month>[a-z]{3,})\.? (?P<day>\d\d?)(?:st|nd|rd|th)?,? (?P<year>\d{4})"),
)
WITHOUT_YEAR = re.compile(r"[a-z]{3,}\.? \d\d?|\d\d?\.?[ -][a-z]{3,}\.?")
LABELS = re.compile(r"^submitted:? | \(?late\)?$", re.IGNORECASE)  # Canvas's SpeedGrader puts these around a time.
# The offsets in hours that each abbreviation may stand for. PST, for example, is also Philippine Standard Time.
UTC_OFFSETS: dict[str, tuple[float, ...]] = {
    "UTC": (0,), "GMT": (0,), "CET": (1,), "CEST": (2,), "AEST": (10,), "AEDT": (11,),
    "EDT": (-4,), "MDT": (-6,), "MST": (-7,), "PDT": (-7,),
    "AST": (-4, 3), "BST": (1, 6, 11), "CDT": (-5, -4), "CST": (-6, -5, 8), "EST": (-5, 10, 11),
    "IST": (1, 2, 5.5), "PST": (-8, 8),
}  # fmt: skip


class AmbiguousDate(ValueError):
    """A date such as 10/12/2026 is valid with either the day or the month first."""


def parse_datetime(text: str, day_first: bool | None = None, default_time: time = time.max) -> datetime:
    """Parse a date with an optional time, and an optional UTC offset or name of a time zone.

    >>> print(parse_datetime("Thursday, 15 October 2026, 2:59 AM"))
    2026-10-15 02:59:00

    Args:
        text: The date.
        day_first: How to read a date such as 10/12/2026, if that is known. With dots, the day always comes first.
        default_time: The time of a date that has none. By default, it is the end of that day.

    Returns:
        The time, with a time zone only if the text has one.

    Raises:
        AmbiguousDate: The day and the month cannot be distinguished.
        ValueError: The text is not a date.
    """
    if zone := ZONE_NAME.search(text):
        local = _parse_local(text[: zone.start()].rstrip(), day_first, default_time)
        if local.tzinfo is None:
            with suppress(ZoneInfoNotFoundError, OSError):  # A zone's name is looked up as a file.
                return local.replace(tzinfo=ZoneInfo(zone[1]))
        raise ValueError(text)
    return _parse_local(text, day_first, default_time)


def plausible_time(text: str, day_first: bool | None = None) -> datetime | None:
    """Parse a time from an LMS's archive, or return None if it is invalid, ambiguous or out of range."""
    try:
        moment = parse_datetime(text, day_first)
    except ValueError, OverflowError:
        return None
    return moment if 1970 < moment.year < 9999 else None


def parse_submission_time(text: str) -> datetime:
    """Parse a `timestamp.txt` with `parse_datetime`. A date without a time means the start of that day."""
    with suppress(ValueError):  # nbgrader's exchange may append a zone to any form of ISO 8601.
        iso = text.removesuffix(" UTC").replace(" +", "+").replace(" -", "-")
        moment = datetime.fromisoformat(iso)
        return moment.replace(tzinfo=moment.tzinfo or UTC) if text.endswith(" UTC") else moment
    # The `echo` command of Windows writes the quotation marks too.
    return parse_datetime(text.strip('"'), default_time=time.min)


def parse_abbreviated_time(text: str) -> tuple[datetime, str]:
    """Parse a `timestamp.txt` that may end in a zone's abbreviation, and return the time and that abbreviation."""
    try:
        return parse_submission_time(text), ""
    except ValueError:
        text = text.strip('"')
        abbreviation = ABBREVIATION.search(text)
        if abbreviation is None:
            raise
        return parse_submission_time(text[: abbreviation.start()].rstrip()), abbreviation[1]


def displayed_readings(text: str, near: datetime) -> list[str]:
    """Return the readings of a time as an LMS displays it, in ISO format and with any zone that it names.

    A missing year is the one that puts the time closest to `near`. A date without a time of day has no reading.

    >>> displayed_readings("Jan 2 at 9:04am", datetime(2026, 12, 30))
    ['2027-01-02 09:04:00']
    >>> displayed_readings("10/11/26, 9:04 PM (EDT)", datetime(2026, 10, 9))
    ['2026-10-11 21:04:00 EDT', '2026-11-10 21:04:00 EDT']
    """
    text = LABELS.sub("", " ".join(text.split())).replace("(", "").replace(")", "")
    zone = ZONE_NAME.search(text) or ABBREVIATION.search(text)
    day, clock = _split(text[: zone.start()] if zone else text)
    if clock is None:
        return []
    years = [f" {near.year + offset}" for offset in (-1, 0, 1)] if WITHOUT_YEAR.fullmatch(day) else [""]
    readings = set()
    for day_first in (False, True):
        moments = filter(None, (plausible_time(f"{day}{year}{clock[0]}", day_first) for year in years))
        if moment := min(moments, key=lambda each: abs(each.replace(tzinfo=None) - near), default=None):
            readings.add(f"{moment}{zone[0] if zone else ''}")
    return sorted(readings)


def _parse_local(text: str, day_first: bool | None, default_time: time) -> datetime:
    day_text, clock = _split(text)
    if clock is None:
        with suppress(ValueError):
            return datetime.combine(date.fromisoformat(text), default_time)
        with suppress(ValueError):
            return datetime.fromisoformat(text)
        return datetime.combine(_parse_date(day_text, day_first), default_time)
    day, hour = _parse_date(day_text, day_first), int(clock["hour"])
    if clock["half"]:
        if not 1 <= hour <= 12:
            raise ValueError(text)
        hour = hour % 12 + (12 if clock["half"] == "p" else 0)
    if (hour, clock["minute"]) == (24, "00"):
        day, hour = day + timedelta(days=1), 0
    offset = "Z" if clock["offset"] in ("z", "utc", "gmt") else clock["offset"] or ""
    return datetime.fromisoformat(f"{day}T{hour:02}:{clock['minute'] or '00'}:{clock['second'] or '00'}{offset}")


def possible_times(local: datetime, abbreviation: str, course_zone: tzinfo | None = None) -> list[datetime]:
    """Return the moments that a time with a zone's abbreviation may mean, earliest first, or none if it is unknown.

    If the course's time zone has one of the abbreviation's offsets at that time, only that reading is returned.

    >>> [str(moment) for moment in possible_times(datetime(2026, 12, 1), "PST")]
    ['2026-12-01 00:00:00+08:00', '2026-12-01 00:00:00-08:00']
    """
    offsets = [timedelta(hours=hours) for hours in UTC_OFFSETS.get(abbreviation, ())]
    in_course = {local.replace(tzinfo=course_zone, fold=fold).utcoffset() for fold in (0, 1)}
    fitting = [offset for offset in offsets if offset in in_course]
    return sorted(local.replace(tzinfo=timezone(offset)) for offset in fitting or offsets)


def infer_day_first(values: Iterable[str]) -> bool | None:
    """Return whether a column's dates put the day first, or None unless those with a day above 12 all agree."""
    orders = set()
    for text in values:
        match = YEAR_LAST.fullmatch(_split(text)[0])
        if match and match[2] != "." and max(int(match[1]), int(match[3])) > 12:
            orders.add(int(match[1]) > 12)
    return orders.pop() if len(orders) == 1 else None


def _split(text: str) -> tuple[str, re.Match[str] | None]:
    text = WEEKDAY.sub("", " ".join(text.casefold().split()))
    clock = TIME.search(text)
    return (text[: clock.start()] if clock else text), clock


def _parse_date(text: str, day_first: bool | None) -> date:
    if match := YEAR_FIRST.fullmatch(text):
        return date(*map(int, match.groups()))
    if match := YEAR_LAST.fullmatch(text):
        first, second, year = int(match[1]), int(match[3]), _year(match[4])
        if match[2] == "." or max(first, second) > 12 or first == second:
            day_first = match[2] == "." or first > 12
        if day_first is None:
            raise AmbiguousDate(f"{date(year, first, second)} or {date(year, second, first)}")
        return date(year, second, first) if day_first else date(year, first, second)
    for pattern in NAMED_MONTH:
        if match := pattern.fullmatch(text):
            for number, month in enumerate(MONTHS, 1):
                if month.startswith(match["month"]):
                    return date(_year(match["year"]), number, int(match["day"]))
    return date.fromisoformat(text.upper())  # An ISO week date needs its capital W.


def _year(digits: str) -> int:
    return int(digits) + (2000 if len(digits) == 2 else 0)
