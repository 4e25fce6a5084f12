"""Read the archive from Blackboard's "Assignment File Download".

Each attempt has a receipt, ``ASSIGNMENT_USER_attempt_YYYY-MM-DD-hh-mm-ss.txt``, and each of its files has the same
prefix followed by ``_FILE``. USER is a username or the name of a group. Both ASSIGNMENT and USER may contain
underscores, so the receipts are needed to separate them.
"""

import re
from collections import defaultdict
from collections.abc import Collection
from contextlib import suppress
from datetime import datetime
from typing import NamedTuple
from zipfile import ZipFile

from autograder.grading.lms.unpacking import Entry, Files, Submission, printable
from autograder.grading.parsing.archive_names import BLACKBOARD, MAX_LENGTH, EntryName, short_number
from autograder.grading.parsing.dates import plausible_time, possible_times
from autograder.grading.parsing.names import is_lab_title, name_key
from autograder.grading.submissions.submission_files import ZIP_ERRORS

ATTEMPT = re.compile(r"(.+?_.+?)_attempt_([0-9]{4}(?:-[0-9]{2}){5})(?:\.txt|_(.+))", re.DOTALL)
NO_COMMENT = "There are no student comments for this assignment."
MAX_RECEIPT_BYTES = 1 << 20


class AttemptName(NamedTuple):
    """The parts of a file name. `file` is empty for the receipt."""

    prefix: str
    time: str
    file: str


class AttemptReceipt(NamedTuple):
    """The fields of a receipt. `files` maps the name of each file in the archive to its original name."""

    name: str
    username: str
    assignment: str
    submitted: datetime | None
    comment: str
    files: dict[str, str]
    zone: str = ""  # The abbreviation of the time zone, if it is ambiguous.


def parse_attempt(file: str) -> AttemptName | None:
    """Parse a file name. The first match counts, because students choose everything that follows it.

    >>> parse_attempt("Lab 1_i_vogl_attempt_2026-10-12-23-58-01_lab01.ipynb")
    AttemptName(prefix='Lab 1_i_vogl', time='2026-10-12-23-58-01', file='lab01.ipynb')
    """
    match = ATTEMPT.fullmatch(file) if len(file) <= MAX_LENGTH and "_attempt_" in file else None
    return match and AttemptName(match[1], match[2], match[3] or "")


def parse_receipt(text: str) -> AttemptReceipt:
    """Parse a receipt. The student writes its middle, so only the first paragraph and the last list are trusted."""
    text = "\n".join(text.splitlines()) + "\n"
    lines = text.lstrip().partition("\n\n")[0].splitlines()
    fields = {key: value.strip() for key, _, value in (line.partition(":") for line in reversed(lines))}
    name, bracket, username = fields.get("Name", "").rpartition(" (")
    body, _, files = text.rpartition("\nFiles:\n")
    pairs = re.findall(r"^[ \t]*Original filename: (.+)\n[ \t]*Filename: (.+)$", files, re.MULTILINE)
    submitted, zone = _parse_time(fields.get("Date Submitted", ""))
    return AttemptReceipt(
        name,
        username.removesuffix(")") if bracket else "",
        fields.get("Assignment", ""),
        submitted,
        body.partition("\nComments:\n")[2].strip().removeprefix(NO_COMMENT),
        {stored: original for original, stored in pairs},
        zone,
    )


def read_blackboard(archive: ZipFile, files: Files, lab: str) -> list[Submission]:
    """Return the last attempt of each student or group, and remove the files of all attempts from `files`."""
    attempts: dict[str, dict[str, dict[str, str]]] = defaultdict(lambda: defaultdict(dict))
    receipts: dict[tuple[str, str], AttemptReceipt] = defaultdict(lambda: parse_receipt(""))
    for path in files:
        if name := parse_attempt(path.rpartition("/")[2]):
            attempts[name.prefix][name.time][path] = name.file
            if not name.file:
                with suppress(*ZIP_ERRORS), archive.open(files[path]) as file:
                    text = file.read(MAX_RECEIPT_BYTES).decode("utf-8-sig", "replace")
                    receipts[name.prefix, name.time] = parse_receipt(text)
    titles = {name_key(receipt.assignment) for receipt in receipts.values()} - {""}
    by_name = {path.rpartition("/")[2]: path for path in files}

    def read_attempt(prefix: str, time: str) -> Submission:
        receipt, paths = receipts[prefix, time], attempts[prefix][time]
        for stored, original in receipt.files.items():
            # Blackboard shortens some names so much that only the receipt connects them to the attempt.
            if stored in by_name and (by_name[stored] in paths or not parse_attempt(stored)):
                paths[by_name[stored]] = original
        is_person = bool(receipt.username) and prefix.endswith(f"_{receipt.username}")
        user = receipt.username if is_person else _submitter(prefix, titles, lab)
        name_in = EntryName(BLACKBOARD, short_number(user), user, "", attachment=int(time.replace("-", "")))
        # A receipt changes when a grade is entered, so it is kept only if the attempt has nothing else.
        wanted = {path: file for path, file in paths.items() if file} or dict.fromkeys(paths, "receipt.txt")
        entries = [Entry(files[path], name_in._replace(path=file)) for path, file in wanted.items() if path in files]
        notes = [f'Comment: "{printable(" ".join(receipt.comment.split())[:200])}"'] if receipt.comment else []
        moment = receipt.submitted or _parse_time("{}-{}-{} {}:{}:{}".format(*time.split("-")))[0]
        submitters = [[receipt.name, "", user]] if is_person else []
        return Submission(entries, submitters, moment, notes, receipt.zone)

    submissions = []
    for prefix, by_time in attempts.items():
        times = sorted(by_time)
        *earlier, last = (read_attempt(prefix, time) for time in times)
        last.earlier = earlier
        if last.entries:
            submissions.append(last)
        for path in (path for attempt in by_time.values() for path in attempt):
            files.pop(path, None)
    return submissions


def _submitter(prefix: str, titles: Collection[str], lab: str) -> str:
    """Remove the assignment's title from a prefix. If the title is unclear, nothing is removed or guessed."""
    splits = [(prefix[: match.start()], prefix[match.end() :]) for match in re.finditer("_(?=.)", prefix)]
    users = [user for title, user in splits if name_key(title) in titles]
    users = users or [user for title, user in splits if is_lab_title(title, lab) or len(splits) == 1]
    return users[-1] if users else prefix


def _parse_time(text: str) -> tuple[datetime | None, str]:
    """Parse "Monday, October 12, 2026 11:58:01 PM EDT" into a time and, if it is ambiguous, the zone's abbreviation."""
    clock, _, zone = text.replace(" o'clock", "").rpartition(" ")
    if not re.fullmatch(r"[A-Z]{3,5}", zone):
        clock, zone = f"{clock} {zone}", ""
    moment = plausible_time(clock.strip())
    if moment is None:
        return None, ""
    readings = possible_times(moment, zone)
    if len(readings) == 1:
        return readings[0], ""
    return moment, zone if readings else ""
