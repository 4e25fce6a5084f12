"""Parse the names of the files in a Canvas or Moodle archive.

Canvas (`lib/content_zipper.rb`) writes ``NAME_[LATE_]USER_ATTACHMENT_FILE``. NAME is the sortable name of the student
or the name of the group, reduced to lowercase word characters. Online text ends in ``_text.html`` or ``_link.html``
instead of ``_ATTACHMENT_FILE``. With anonymous grading there is no NAME, and USER is ``anon_TOKEN``.

Moodle (`mod/assign/classes/downloader.php`) writes ``NAME_NUMBER_assignsubmission_PLUGIN`` as a folder or as a prefix.
NUMBER identifies a participant of one assignment, not a user. For a group, NAME and NUMBER are the group's. Older
versions write a copy for each member instead, with ``GROUP-NAME`` and the member's number.
"""

import re
import unicodedata
from collections.abc import Container
from hashlib import sha256
from typing import NamedTuple

CANVAS, MOODLE, ANONYMOUS = "Canvas", "Moodle", "anonymous Canvas"
BLACKBOARD, BRIGHTSPACE, GRADESCOPE, FOLDER = "Blackboard", "Brightspace", "Gradescope", "folder"
MOODLE_ENTRY = re.compile(
    r"(?P<name>[^/]*?)(?:_(?P<number>[0-9]{1,18}))?_+assignsubmission_[a-z]+(?:_?/|_)(?P<path>.+)", re.DOTALL
)
CANVAS_FILE = r"_(?:(?P<attachment>[0-9]{1,18})_(?P<path>.+)|(?P<page>(?:text|link)\.html))"
CANVAS_ENTRY = re.compile(r"_(?P<late>(?:LATE|late)_)?(?P<number>[0-9]{1,18})" + CANVAS_FILE, re.DOTALL)
ANONYMOUS_ENTRY = re.compile(r"(?P<late>LATE_)?anon_(?P<number>[A-Za-z0-9]{5})" + CANVAS_FILE, re.DOTALL)
MAX_LENGTH = 2000


class EntryName(NamedTuple):
    """The parsed name of a file in an archive.

    Attributes:
        system: The source of the archive, such as `CANVAS`.
        number: The LMS's identifier for the submitter.
        name: The submitter's name, as the LMS spells it in file names.
        path: The path of the file within the submission.
        late: Whether Canvas marked the submission as late.
        attachment: A number that increases with each upload: Canvas's ID for the file, or the time of the attempt.
        guessed: Whether the user ID is a guess, because the file name can be parsed in more than one way.
    """

    system: str
    number: str
    name: str
    path: str
    late: bool = False
    attachment: int = 0
    guessed: bool = False


def parse_entry(entry: str, canvas_ids: Container[str] = ()) -> EntryName | None:
    """Parse the name of a file in an archive, which may be inside folders that were added by repacking it.

    >>> parse_entry("team_3_5001_70002_lab01-1.ipynb")[:4]
    ('Canvas', '5001', 'team_3', 'lab01-1.ipynb')

    Args:
        entry: The path in the archive.
        canvas_ids: The known Canvas user IDs, which are used to tell the ID from a name that ends in digits.

    Returns:
        The parts of the name, or None if it is in neither Canvas's nor Moodle's format.
    """
    if len(entry) > MAX_LENGTH:
        return None
    parts = unicodedata.normalize("NFC", entry).replace("\\", "/").split("/")
    # The outermost match counts, because students choose everything that follows the LMS's own prefix.
    for index in range(len(parts)):
        match = MOODLE_ENTRY.fullmatch("/".join(parts[index:]))
        if match and not re.search(r"_[0-9]+(?:_|$)|^(?:LATE_)?anon_", match["name"]):
            return EntryName(MOODLE, match["number"] or "0", match["name"], match["path"])
    if (match := ANONYMOUS_ENTRY.fullmatch(parts[-1])) and match["number"] not in canvas_ids:
        return _canvas_name(ANONYMOUS, "anon", match)
    return _parse_canvas(parts[-1], canvas_ids)


def short_number(name: str) -> str:
    """Turn a submitter's name into an identifier that fits into the gradebook and into ``--match NUMBER=STUDENT``."""
    if len(name) <= 32 and name.isprintable() and "=" not in name and name == name.strip():
        return name
    return f"{re.sub(r'[^A-Za-z0-9.@]', '-', name)[:23]}-{sha256(ascii(name).encode()).hexdigest()[:8]}"


def _parse_canvas(file: str, canvas_ids: Container[str]) -> EntryName | None:
    """Split a Canvas file name. In ``a_1_2_3_b``, either the name ends in ``_1`` or the file starts with ``3_``."""
    for separator in re.finditer("_", file):
        start = separator.start()
        if match := CANVAS_ENTRY.fullmatch(file, start):
            first = _canvas_name(CANVAS, file[:start], match)
            break
    else:
        return None
    other = CANVAS_ENTRY.fullmatch(file, match.end("number"))
    if other is None or first.late or first.number in canvas_ids:
        return first
    second = _canvas_name(CANVAS, file[: other.start()], other)
    if second.number in canvas_ids or len(first.number) < 3 <= len(second.number):
        return second
    return first._replace(guessed=True)


def _canvas_name(system: str, name: str, match: re.Match[str]) -> EntryName:
    path = match["path"] or match["page"]
    return EntryName(system, match["number"], name, path, bool(match["late"]), int(match["attachment"] or 0))
