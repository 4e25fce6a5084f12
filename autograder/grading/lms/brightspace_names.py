"""Parse the names in a Brightspace archive.

Each attempt is called ``USER-ASSIGNMENT - NAME - TIME``, which is either a folder or a prefix that `` - FILE`` follows.
USER is Brightspace's internal ID of a student or group, which its class lists do not contain. NAME is a student's name,
possibly with the username, or ``GROUP - NAME``. TIME is written in the locale of whoever downloaded the archive,
without the colon and without a time zone.
"""

import re
import unicodedata
from datetime import datetime
from typing import NamedTuple

from autograder.grading.parsing.archive_names import MAX_LENGTH, parse_entry
from autograder.grading.parsing.dates import MONTHS, plausible_time

SEPARATOR = " - "
NUMBERS = re.compile(r"([0-9]{1,18})-[0-9]{1,18}")
YEAR = re.compile(r"(?<![0-9])20[0-9]{2}(?![0-9])")
COPY = re.compile(r" ?\([0-9]+\)$")
MONTH_NAMES = (
    " ".join(MONTHS),
    "janvier février mars avril mai juin juillet août septembre octobre novembre décembre",
    "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre",
    "janeiro fevereiro março abril maio junho julho agosto setembro outubro novembro dezembro",
    "januar februar märz april mai juni juli august september oktober november dezember",
    "januari februari maart april mei juni juli augustus september oktober november december",
    "januari februari mars april maj juni juli augusti september oktober november december",
    "januar februar marts april maj juni juli august september oktober november december",
    "ocak şubat mart nisan mayıs haziran temmuz ağustos eylül ekim kasım aralık",
)
HALVES_OF_DAY = {"午前": "am", "上午": "am", "오전": "am", "午後": "pm", "下午": "pm", "오후": "pm"}
DAY_AND_CLOCK = re.compile(
    rf"(?P<day>.+?),? (?:(?P<before>{'|'.join(HALVES_OF_DAY)}) ?)?"
    r"(?P<hour>[0-9]{1,2})(?:[:._]| ?h ?)?(?P<minute>[0-9]{2})(?: ?(?P<after>[ap])\.? ?m\.?)?"
)
EAST_ASIAN_DAY = re.compile(r"([0-9]{4})[年년] ?([0-9]{1,2})[月월] ?([0-9]{1,2})[日일]")


class AttemptFile(NamedTuple):
    """The parts of a path. `wrapper` has the folders that were added by repacking the archive."""

    wrapper: str
    number: str
    name: str
    time: str
    file: str


def parse_path(path: str) -> AttemptFile | None:
    """Parse the path of a file. The first match counts, because students choose everything that follows it.

    >>> parse_path("41001-77120 - Team 3 - Ida Vogl - Oct 11, 2026 912 AM - lab - final.ipynb")[1:]
    ('41001', 'Team 3 - Ida Vogl', 'Oct 11, 2026 912 AM', 'lab - final.ipynb')
    """
    if len(path) > MAX_LENGTH or SEPARATOR not in path:
        return None
    parts = path.split("/")
    for depth, part in enumerate(parts):
        fields = part.split(SEPARATOR)
        numbers = NUMBERS.fullmatch(fields[0])
        position = _time_position(fields) if numbers else 0
        if numbers is None or not position:
            continue
        wrapper = "".join(f"{folder}/" for folder in parts[:depth])
        if parse_entry(f"{wrapper}file"):  # A student on Moodle chose this name.
            return None
        time = fields[position]
        file = "/".join(filter(None, [SEPARATOR.join(fields[position + 1 :]), *parts[depth + 1 :]]))
        if not file and time.endswith(".zip"):
            time, file = time.removesuffix(".zip"), "submission.zip"
        name = SEPARATOR.join(fields[1:position]).strip()
        return AttemptFile(wrapper, numbers[1], name, time, file) if file else None
    return None


def standard_time(text: str) -> str:
    """Rewrite the time of an attempt in a form that `parse_datetime` reads, or return "" if it has no time of day.

    >>> standard_time("12 de octubre de 2026 905"), standard_time("12 févr. 2026 23 h 05")
    ('12 october 2026 9:05', '12 february 2026 23:05')
    """
    words = unicodedata.normalize("NFKC", COPY.sub("", text)).casefold().split()
    match = DAY_AND_CLOCK.fullmatch(" ".join(word for word in words if word not in ("de", "à")))
    if match is None:
        return ""
    day = EAST_ASIAN_DAY.sub(r"\1-\2-\3", match["day"])
    day = re.sub(r"([^\W\d]+)\.?", lambda word: _english_month(word[1]), day)
    half = f"{match['after']}m" if match["after"] else HALVES_OF_DAY.get(match["before"], "")
    return f"{day} {match['hour']}:{match['minute']} {half}".strip()


def parse_time(text: str, day_first: bool | None = None) -> datetime | None:
    """Return the local time of an attempt, or None if it is invalid, ambiguous or in an unknown language."""
    return plausible_time(standard_time(text), day_first)


def _time_position(fields: list[str]) -> int:
    """Return the index of the field that has the time, or 0. A group's name may contain a year as well."""
    with_year = [index for index in range(2, len(fields)) if YEAR.search(fields[index])]
    readable = [index for index in with_year if parse_time(fields[index], day_first=True)]
    return next(iter(readable + with_year), 0)


def _english_month(word: str) -> str:
    """Translate the name of a month or its abbreviation. Any other word is returned as it is."""
    months = {
        english
        for names in MONTH_NAMES
        for english, name in zip(MONTHS, names.split(), strict=True)
        if name.startswith(word)
    }
    return months.pop() if len(months) == 1 else word
