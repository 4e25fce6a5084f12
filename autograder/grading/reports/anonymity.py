"""Remove what identifies a student from the text on the grading page."""

import re
from collections.abc import Iterable
from html import escape

from autograder.grading.parsing.names import name_key
from autograder.grading.submissions.written import COMBINED, COPIED, IN_FILE, MISSING, MOVED

MASK = "[student]"
MIN_NAME = 3  # A shorter name, such as An, may well be a word of a reason.
MIN_JOINED_NAME = 4  # A shorter name may well be part of another word, as Ada is of "metadata".
PRIVATE_NOTICE = "There was a problem with this submission. A page written with --names has the details."
HOME_FOLDER = re.compile(r"((?<![\w.])[/\\]{1,4}(?:home|Users)[/\\]{1,4})[\w.@-]+(?:(?: [\w.-]+){1,3}(?=[/\\]))?")
# The parts of the reasons for not running a submission that cannot contain the name of a file.
SAFE_SENTENCE = re.compile(
    r"The (?:notebook(?:'s cells)?|file|submission) "
    r"(?:is (?:not|corrupted|larger)|has (?:more than )?[0-9]|has no notebook|could not be|exceed)[^.]*(?=\.(?: |$))"
    r"|This is [\w-]+'s notebook|The submission has no [^.]+\.ipynb|Nothing was written in [^.]+\.ipynb"
    r"|Grading failed twice"
)
FILE_PROBLEM = re.compile(r" (is (?:too large|damaged or encrypted|a symbolic link)|can(?:'t|not) be read)")


def without_names(identifiers: Iterable[str], text: str) -> str:
    """Mask these identifiers and the names of home folders in text or HTML."""
    spellings = {spelling for identifier in identifiers for spelling in (identifier, escape(identifier))}
    if spellings:
        alternatives = "|".join(map(re.escape, sorted(spellings, key=len, reverse=True)))
        text = re.sub(rf"(?i)(?<![^\W_])(?:{alternatives})(?![^\W_])", MASK, text)
    return HOME_FOLDER.sub(rf"\1{MASK}", text)


def words_with_names(names: Iterable[str], text: str) -> list[str]:
    """Return the words that contain one of a student's names, as the names of their files often do.

    >>> words_with_names(["Ada", "Vogl"], "ada_utils.py needs metadata from AVogl.csv")
    ['ada', 'AVogl']
    """
    keys = {key for name in names for part in name.split() if len(key := name_key(part)) >= MIN_NAME}
    long_keys = [key for key in keys if len(key) >= MIN_JOINED_NAME]
    words = re.findall(r"[^\W_]+", text)
    return [word for word in words if name_key(word) in keys or any(key in name_key(word) for key in long_keys)]


def anonymous_notice(notice: str) -> str:
    """Return a notice without the file names and error messages in it, because they may name the student."""
    for known in (COMBINED, COPIED, MISSING, MOVED):
        if notice.startswith(known):
            return known
    if notice.startswith(IN_FILE.partition("{")[0]):
        return IN_FILE.format("a separate file, which is in submitted/")
    if match := SAFE_SENTENCE.match(notice):
        return f"{match[0]}. Its files are in submitted/."
    if match := FILE_PROBLEM.search(notice):
        return f"A file {match[1]}. The files are in submitted/."
    return notice and PRIVATE_NOTICE
