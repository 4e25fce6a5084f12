"""Name the files of a feedback archive so that Moodle or Canvas gives each one to the right student.

Moodle (`mod/assign/feedback/file/importziplib.php`) splits a name at its underscores and takes the second part as a
number, and verifies nothing else. In a group assignment, `get_participant_mapping` looks it up among the groups, and
otherwise among the participants. The two kinds of numbers overlap, so an archive never mixes them. Older versions,
which download a copy of a group's submission for each member, always expect participant numbers.

Canvas (`infer_comment_context_from_filename` in `app/models/abstract_assignment.rb`) takes the first two numeric parts
as a user ID and an attachment ID, and ignores the file unless that user submitted that attachment. In a group
assignment, it gives the file to every member.

Both ignore the student's name, which is reduced to ASCII letters so that it cannot be mistaken for any other part.
"""

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from sqlalchemy import select

from autograder.grading.course import lab_argument
from autograder.grading.gradebook.identity import Directory, Membership, Upload, numeric_lms_id
from autograder.grading.parsing.archive_names import ANONYMOUS, CANVAS, MOODLE, parse_entry
from autograder.grading.parsing.names import name_key

MAX_NAME_LENGTH = 60


@dataclass
class Recipients:
    """The students who receive each file name, and the reason why each of the other students has no file."""

    files: dict[str, list[str]] = field(default_factory=dict)
    unreachable: dict[str, str] = field(default_factory=dict)


def moodle_recipients(directory: Directory, lab: str, students: Iterable[str]) -> Recipients:
    """Name one file for each group or, in an individual assignment, for each student whose number is certain."""
    participants = _Participants(directory, lab)
    if participants.is_by_group():
        return _moodle_groups(participants, lab, students)
    numbers = {student: participants.numbers(student) for student in students}
    claims = Counter(number for candidates in numbers.values() for number in candidates)
    recipients = Recipients()
    for student, candidates in numbers.items():
        if len(candidates) == 1 and claims[candidates[0]] == 1:
            name = f"{_letters(student)}_{candidates[0]}_assignsubmission_file_{_page_name(lab)}"
            recipients.files[name] = [student]
        else:
            recipients.unreachable[student] = (
                "The Moodle participant number is unknown or uncertain. Import a current grading worksheet with "
                f"`ds101 collect {lab_argument(lab)} WORKSHEET.csv`, and check any --match that contradicts it."
            )
    return recipients


def _moodle_groups(participants: _Participants, lab: str, students: Iterable[str]) -> Recipients:
    recipients = Recipients()
    for student in students:
        if problem := participants.group_problem(student):
            recipients.unreachable[student] = f"{problem} Send the page yourself."
            continue
        (upload,) = participants.uploads[student]
        name = f"{_letters(upload.name)}_{upload.number}_assignsubmission_file_{_page_name(lab)}"
        recipients.files[name] = sorted(upload.owners)
    return recipients


def canvas_recipients(directory: Directory, lab: str, students: Iterable[str]) -> Recipients:
    """Name one file for each upload. The members of a group share it."""
    uploads = _uploads_by_owner(directory, lab, CANVAS, ANONYMOUS)
    listed_ids = {numeric_lms_id(student) for student in directory.listed()}
    recipients = Recipients()
    for student in students:
        if problem := _canvas_problem(lab, uploads[student], listed_ids):
            recipients.unreachable[student] = problem
            continue
        (upload,) = uploads[student]
        submitter = "anon" if upload.system == ANONYMOUS else _letters(upload.name)
        recipients.files[f"{submitter}_{upload.number}_{upload.attachment}_{_page_name(lab)}"] = sorted(upload.owners)
    return recipients


RECIPIENTS: dict[str, Callable[[Directory, str, Iterable[str]], Recipients]] = {
    "canvas": canvas_recipients,
    "moodle": moodle_recipients,
}


def name_pages(file: str, pages: Sequence[Path]) -> dict[str, Path]:
    """Return a recipient's pages by file name. Several pages are numbered, because their names may lose letters.

    >>> list(name_pages("ida_7_feedback-ps1.html", [Path("part a.html"), Path("part_b.html")]))
    ['ida_7_feedback-ps1-1-part-a.html', 'ida_7_feedback-ps1-2-part-b.html']
    """
    if len(pages) == 1:
        return {file: pages[0]}
    stem = file.removesuffix(".html")
    return {f"{stem}-{number}-{_dashed(page.stem)}.html": page for number, page in enumerate(pages, 1)}


def _uploads_by_owner(directory: Directory, lab: str, *systems: str) -> defaultdict[str, list[Upload]]:
    uploads = defaultdict(list)
    for upload in directory.uploads:
        if upload.lab == lab and upload.system in systems:
            for owner in upload.owners:
                uploads[owner].append(upload)
    return uploads


class _Participants:
    """The evidence about a lab's participant numbers. A worksheet takes precedence over the names in the archive."""

    def __init__(self, directory: Directory, lab: str) -> None:
        self.worksheet = {number: row for (sheet, number), row in directory.participants().items() if sheet == lab}
        self.uploads = _uploads_by_owner(directory, lab, MOODLE)
        self.names = {row.id: _spellings(row.first_name or "", row.last_name or "") for row in directory.listed()}
        memberships = directory.session.scalars(select(Membership).where(Membership.lab == lab))
        self.groups = {row.student: name_key(row.group_name) for row in memberships}
        self.copies = Counter(upload.copy_key for upload in directory.uploads if upload.system == MOODLE)

    def is_by_group(self) -> bool:
        """Return whether the archive was numbered by group: it names a known group, or mostly names no student."""
        uploads = {upload for owned in self.uploads.values() for upload in owned}
        others = [upload for upload in uploads if not self._names_participant(upload)]
        return 2 * len(others) > len(uploads) or any(name_key(upload.name) in self.groups.values() for upload in others)

    def group_problem(self, student: str) -> str:
        """Explain why a student's page cannot be returned to a group's number, if it cannot."""
        uploads = self.uploads[student]
        if len(uploads) != 1 or not uploads[0].number.isdigit() or uploads[0].number == "0":
            return "Moodle expects the number of a group, but the archive had none for this submission."
        group = name_key(uploads[0].name)
        if group in self.groups.values() and any(self.groups.get(owner, group) != group for owner in uploads[0].owners):
            return f"The students who share the upload {uploads[0].label} are not all in that group in Moodle."
        return ""

    def numbers(self, student: str) -> list[str]:
        """Return the numbers that may be a student's."""
        in_worksheet = [number for number, row in self.worksheet.items() if row.student == student]
        if len(self.uploads[student]) != 1:
            return [] if self.uploads[student] else in_worksheet
        (upload,) = self.uploads[student]
        row = self.worksheet.get(upload.number)
        if row and len(upload.owners) == 1 and (upload.is_anonymous or name_key(row.name) in _member_names(upload)):
            return [upload.number] if row.student in ("", student) else []  # A manual match may contradict the row.
        if row or in_worksheet:
            return in_worksheet
        return [upload.number] if self._is_personal(upload, student) else []

    def _names_participant(self, upload: Upload) -> bool:
        if (row := self.worksheet.get(upload.number)) and name_key(row.name) in _member_names(upload):
            return True
        return self._is_personal(upload, "")

    def _is_personal(self, upload: Upload, student: str) -> bool:
        """Return whether an upload's name shows that its number belongs to a student and not to a group."""
        if upload.number == "0" or not upload.number.isdigit():  # Moodle's default group has no number.
            return False
        # Without copies for the other members, "Team-Ida Vogl" may be the name of a group.
        names = _member_names(upload) if self.copies[upload.copy_key] > 1 else {name_key(upload.name)}
        if len(upload.owners) == 1 and name_key("Participant") in names:
            return True
        # An upload that is not matched yet, for example because of a namesake, can still go back to its own number.
        candidates = [self.names[student]] if student in self.names else self.names.values()
        return any((names & spellings) - {""} for spellings in candidates)


def _member_names(upload: Upload) -> set[str]:
    """Return the names that an upload may bear. Older versions of Moodle put `GROUP-` before a member's name."""
    parts = upload.name.split("-")
    return {name_key("".join(parts[start:])) for start in range(len(parts))} - {""}


def _spellings(first_name: str, last_name: str) -> set[str]:
    return {name_key(first_name + last_name), name_key(last_name + first_name)}


def _canvas_problem(lab: str, uploads: list[Upload], listed_ids: set[str]) -> str:
    collect = f"`ds101 collect {lab_argument(lab)} ARCHIVE`"
    if not uploads:
        return f"No Canvas upload is on record. If there is one, run {collect}, which keeps the grades."
    if len(uploads) > 1:
        return "More than one Canvas upload is on record. Send the page yourself."
    if not uploads[0].attachment:
        return "Canvas accepts feedback files only for submissions that have a file. Send the page yourself."
    parsed = parse_entry(uploads[0].entry, listed_ids)
    if uploads[0].system == CANVAS and parsed and (parsed.guessed or parsed.number != uploads[0].number):
        return f"The Canvas ID is uncertain. Run {collect}, and add the Canvas gradebook to that command."
    return ""


def _letters(name: str) -> str:
    """Reduce a name to lowercase ASCII letters. Canvas reserves the name "anon".

    >>> _letters("Jörg_2 Öz"), _letters("李伟"), _letters("An, On")
    ('jorgoz', 'student', 'student')
    """
    letters = re.sub("[^a-z]", "", unicodedata.normalize("NFKD", name).casefold())[:MAX_NAME_LENGTH]
    return "student" if letters in ("", "anon") else letters


def _page_name(lab: str) -> str:
    """Return the end of each name. The lab does not come first, because Canvas ignores names that end in `_link...`."""
    return f"feedback-{_dashed(lab)}.html"


def _dashed(name: str) -> str:
    return re.sub("[^A-Za-z0-9]", "-", name)
