"""A worksheet's time goes only to the files that it describes, in whatever order the two are downloaded."""

from datetime import datetime, timedelta
from itertools import product

import pytest

from autograder.grading.submissions.time_pairing import Archive, Sheet, Timing, pair

START = datetime(2026, 11, 1)
HOUR, MINUTE = timedelta(hours=1), timedelta(minutes=1)


def day(number: int) -> datetime:
    return datetime(2026, 10, number, 9)


def timings(downloads: str) -> dict[str, str]:
    """Pair downloads such as "A 10 B+16", where a letter is an archive's work and a number is a worksheet's day."""
    archives, sheets = [], []
    for position, download in enumerate(downloads.split()):
        start = START + position * HOUR
        for offset, name in enumerate(download.split("+")):
            saved, read = start + offset * MINUTE, start + 10 * MINUTE
            if name.isdigit():
                sheets.append(Sheet(day(int(name)), saved, read))
            else:
                archives.append(Archive(name, saved, read))
    return {work: describe(timing) for work, timing in pair(archives, sheets).items()}


def describe(timing: Timing) -> str:
    if timing.time:
        return f"on {timing.time.day}"
    return f"by {timing.latest.day}" if timing.latest else "unknown"


@pytest.mark.parametrize(
    ("downloads", "expected"),
    [
        ("A+10", {"A": "on 10"}),
        ("10+A", {"A": "on 10"}),
        ("10 A", {"A": "unknown"}),
        ("A 14", {"A": "by 14"}),
        ("14 A 14", {"A": "on 14"}),
        ("A 14 A", {"A": "by 14"}),
        ("10 B 16 B", {"B": "by 16"}),
        ("A+10 14", {"A": "on 10"}),
        ("A+10 B", {"A": "on 10", "B": "unknown"}),
        ("A+10 B 10", {"A": "on 10", "B": "unknown"}),
        ("A+10 B+10", {"A": "on 10", "B": "unknown"}),
        ("A+10 16+B 10", {"A": "on 10", "B": "on 16"}),
        ("A B 11", {"A": "by 11", "B": "by 11"}),
        ("A 14 B 14", {"A": "by 14", "B": "unknown"}),
        ("A 14 B 14 B+14", {"A": "by 14", "B": "on 14"}),
        ("A+10 A+14", {"A": "on 10"}),
        ("A A+14", {"A": "on 14"}),
        ("A+10 B+11 A+16", {"A": "on 10", "B": "on 11"}),
        ("A 10 B 11 A+16", {"A": "by 10", "B": "by 11"}),
        ("A A 14 10 14 A", {"A": "by 14"}),
    ],
)
def test_each_work_gets_what_its_downloads_prove(downloads: str, expected: dict[str, str]) -> None:
    assert timings(downloads) == expected


@pytest.mark.parametrize("works", ["AAA", "AAB", "ABB", "ABC", "ABA"])
def test_no_order_of_downloads_gives_a_work_a_time_that_is_too_early(works: str) -> None:
    uploads = dict(zip((10, 13, 16), works, strict=True))
    steps = ["", "{0}", "{1}", "{0} {1}", "{1} {0}", "{0}+{1}", "{1}+{0}", "{0} {1} {0}", "{1} {0} {1}"]
    for chosen in product(steps, repeat=3):
        downloads = " ".join(step.format(work, day) for step, (day, work) in zip(chosen, uploads.items(), strict=True))
        for work, timing in timings(downloads).items():
            days = [number for number in uploads if uploads[number] == work]
            kind, _, number = timing.partition(" ")
            assert kind == "unknown" or int(number) >= days[0], downloads
            # If only the worksheet saw B, nothing shows that the work between two archives with A was different.
            assert kind != "on" or int(number) in days or (works == "ABA" and "B" not in downloads), downloads


def test_an_upload_between_two_files_of_one_download_is_not_paired() -> None:
    archive = Archive("A", START + MINUTE / 2, START + HOUR)
    sheet = Sheet(START + MINUTE, START + 2 * MINUTE, START + HOUR)
    assert pair([archive], [sheet]) == {"A": Timing(None, sheet.time)}


def test_files_that_were_saved_hours_apart_are_not_one_download() -> None:
    read = START + 3 * HOUR
    assert pair([Archive("A", START + 2 * HOUR, read)], [Sheet(day(10), START, read)]) == {"A": Timing()}


@pytest.mark.parametrize(("hours", "expected"), [(2, Timing(day(10), day(10) + 2 * HOUR)), (-2, Timing(None, day(10)))])
def test_a_time_that_moves_with_the_zone_of_the_profile_is_in_doubt(hours: int, expected: Timing) -> None:
    sheets = [Sheet(day(10), START, START), Sheet(day(10) + hours * HOUR, START + HOUR, START + HOUR)]
    assert pair([Archive("A", START, START)], sheets) == {"A": expected}
