"""Parse the names of GitHub Classroom repositories.

Classroom calls a repository ``ASSIGNMENT-USERNAME`` or ``ASSIGNMENT-TEAM``, and a download appends the branch or the
commit. Every part may contain hyphens, so ``hw-mary-ann`` is not from ``ann`` unless ``hw-mary`` is the assignment.
"""

import re
from collections.abc import Container, Iterable, Iterator, Sequence
from typing import NamedTuple

from autograder.grading.parsing.names import is_lab_title, name_key

MAX_WORDS = 24
# A short number is more likely the end of a username than a commit.
REVISION = re.compile(r"-(?:main|master|[0-9a-f]{40}|(?=\d*[a-f])(?=[a-f]*\d)[0-9a-f]{7,39})$")
COPY_NUMBER = re.compile(r" ?\(\d+\)$")  # A browser appends it to a second download.
ASSIGNMENT_END = re.compile(r"(?:\d|\b(?:assignment|classroom|exercise|homework|hw|lab|project))$")
PRERELEASE_BUNDLE = re.compile(r"ds101\d+(?:dev|a|b|rc)\d+")  # The key of a name such as ds101-1.0.0.dev0.
GENERIC_WORDS = re.compile(
    r"(?:answer|archive|assignment|code|copy|download|ds101|file|final|folder|homework|hw|lab|main|master|my|new"
    r"|notebook|project|repository|repo|solution|src|submission|submitted|untitled|upload|work)"
    r"(?:s(?!olution|rc|ubmi))?\d*"
)


class Reading(NamedTuple):
    """One way to divide a repository's name. `rest` is what follows the owner, apart from a branch or a commit."""

    assignment: str
    owner: str
    rest: str


def readings(name: str) -> Iterator[Reading]:
    """Yield every way to divide a name, in lowercase.

    >>> [reading[:2] for reading in readings("hw-ann-main") if not reading.rest]
    [('hw', 'ann'), ('hw', 'ann-main'), ('hw-ann', 'main')]
    """
    words = COPY_NUMBER.sub("", name.casefold()).split("-")
    for start in range(1, len(words) if len(words) <= MAX_WORDS else 0):
        for end in range(start + 1, len(words) + 1):
            rest = "".join(f"-{word}" for word in words[end:])
            yield Reading("-".join(words[:start]), "-".join(words[start:end]), REVISION.sub("", rest))


def repository_of(name: str) -> str:
    """Remove what a download appends to a repository's name."""
    return REVISION.sub("", COPY_NUMBER.sub("", name.casefold()))


def ends_with_title(assignment: str, lab: str) -> bool:
    """Return whether the name of an assignment ends with a lab's title, as ``fall-lab-1`` does."""
    words = assignment.split("-")
    return any(is_lab_title("-".join(words[start:]), lab) for start in range(len(words)))


def assignments_in(name: str, lab: str, known: Container[str]) -> set[str]:
    """Return the prefixes of a name that are evidently a whole assignment name, without part of a username.

    >>> assignments_in("quiz-cs2-ann", "quiz", ()), assignments_in("week-2-ann", "quiz", ())
    ({'quiz'}, {'week-2'})
    """
    starts = {reading.assignment for reading in readings(name)}
    certain = {start for start in starts if start in known or ends_with_title(start, lab)}
    return certain or set(filter(ASSIGNMENT_END.search, starts))


def named_labs(name: str, labs: Sequence[str]) -> list[str]:
    """Return the labs that a repository is named after. The longest title counts: quiz-2-ann is not for quiz."""
    starts = sorted({reading.assignment for reading in readings(name)}, key=len, reverse=True)
    matches = ([lab for lab in labs if ends_with_title(start, lab)] for start in starts)
    return next(filter(None, matches), [])


def is_generic(name: str, labs: Iterable[str]) -> bool:
    """Return whether any student might give this name to a folder.

    >>> [is_generic(name, ["quiz"]) for name in ("labs", "My Solution (2)", "ds101-0.9.0", "quiz-final", "quiz-ida")]
    [True, True, True, True, False]
    """
    key = PRERELEASE_BUNDLE.sub("ds101", name_key(repository_of(name)))
    for word in (word for lab in labs for word in lab.split("-")):
        key = key.replace(name_key(word), "lab") if len(name_key(word)) > 2 else key
    return bool(re.fullmatch(r"\d?\d?", GENERIC_WORDS.sub("", key)))
