"""Read the archive from Gradescope's "Export Submissions".

It has a folder ``submission_NUMBER`` for each active submission. ``submission_metadata.yml`` maps the name of each
folder to its ``:submitters`` and to the time ``:created_at``.
"""

import re
from collections import defaultdict
from datetime import UTC, datetime
from typing import Any
from zipfile import ZipFile, ZipInfo

import yaml

from autograder.grading.course import CourseError
from autograder.grading.lms.placement import Outcome
from autograder.grading.lms.unpacking import Entry, Files, Submission, printable
from autograder.grading.parsing.archive_names import GRADESCOPE, EntryName, short_number
from autograder.grading.parsing.dates import plausible_time
from autograder.grading.submissions.submission_files import ZIP_ERRORS

METADATA = "submission_metadata.yml"
MAX_METADATA_BYTES = 128 << 20
# The base loaders leave every value a string, which keeps the leading zeros of student IDs.
LOADER = getattr(yaml, "CBaseLoader", yaml.BaseLoader)


def find_metadata(files: Files) -> str:
    """Return the path of Gradescope's metadata, or "". A file of that name in a student's folder does not count."""
    paths = sorted((path for path in files if path.rpartition("/")[2] == METADATA), key=len)
    root = paths[0].removesuffix(METADATA) if paths else ""
    return paths[0] if paths and all(path.startswith(root) for path in files if "/" in path) else ""


def read_gradescope(
    archive: ZipFile, files: Files, metadata: str, known: set[str], outcome: Outcome
) -> list[Submission]:
    """Return the submissions that the metadata describes, and remove their files from `files`.

    A resubmission gets a new folder, so a submission is identified by one of its submitters instead. The identifiers
    in `known` are preferred, so that it replaces the earlier submission even if a member has joined the group.

    Raises:
        CourseError: The metadata cannot be read.
    """
    root = metadata.removesuffix(METADATA)
    folders: dict[str, list[str]] = defaultdict(list)
    for path in files:
        folders[path.removeprefix(root).partition("/")[0]].append(path)
    submissions, numbers = [], set[str]()
    for folder, record in _load(archive, files.pop(metadata)).items():
        submitters = _submitters(record)
        names = ", ".join(name or email for name, email, _ in submitters)
        if not submitters or folder not in folders or folder == METADATA:
            reason = f"its files are missing ({names})" if submitters else f"{METADATA} names no submitter"
            outcome.problem(f"{printable(folder)}: not collected, because {reason}.")
            continue
        choices = {short_number((email or sid or name).casefold()) for name, email, sid in submitters}
        number = min(choices & known or choices)
        number = short_number(folder) if number in numbers else number
        numbers.add(number)
        moment = _parse_time(record.get(":created_at"))
        name = EntryName(GRADESCOPE, number, names, "", attachment=int(moment.timestamp()) if moment else 0)
        entries = [
            Entry(files.pop(path), name._replace(path=path.removeprefix(f"{root}{folder}/")))
            for path in folders.pop(folder)
        ]
        if moment is None:
            outcome.problem(f"{printable(folder)} ({names}) has no valid submission time.")
        submissions.append(Submission(entries, submitters, moment))
    return submissions


def _load(archive: ZipFile, info: ZipInfo) -> dict[str, Any]:
    if info.file_size > MAX_METADATA_BYTES:
        raise CourseError(f"{METADATA} is larger than the limit of {MAX_METADATA_BYTES >> 20} MB.")
    try:
        with archive.open(info) as file:
            text = file.read(MAX_METADATA_BYTES).decode("utf-8-sig", "replace")
        # Gradescope sometimes writes document markers between the submissions.
        records = yaml.load(re.sub(r"(?m)^(?:---|\.\.\.)[ \t\r]*$", "", text), LOADER) or {}
    except (*ZIP_ERRORS, yaml.YAMLError) as error:
        reason = printable(" ".join(str(error).split())[:200])
        raise CourseError(f"{METADATA} cannot be read ({reason}). Export the submissions again.") from error
    if not isinstance(records, dict):
        raise CourseError(f"{METADATA} does not list any submissions. Export the submissions again.")
    return records


def _submitters(record: Any) -> list[list[str]]:
    people = record.get(":submitters") if isinstance(record, dict) else None
    if not isinstance(people, list) or not all(isinstance(person, dict) for person in people):
        return []
    rows = ([person.get(key) for key in (":name", ":email", ":sid")] for person in people)
    cleaned = ([printable(value.strip()) if isinstance(value, str) else "" for value in row] for row in rows)
    return [row for row in cleaned if any(row)]


def _parse_time(value: object) -> datetime | None:
    """Parse a YAML time such as "2026-10-12 21:58:01.861687000 Z". Without an offset, it is in UTC."""
    moment = plausible_time(re.sub(r"(?<=:\d\d)\.\d+", "", value)) if isinstance(value, str) else None
    return moment and moment.replace(tzinfo=moment.tzinfo or UTC)
