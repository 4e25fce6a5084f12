"""Sanitizing text from a sandbox, so that it is safe to display and reveals no file other than the student's own."""

import linecache
import re
from collections.abc import Mapping

from ds101.errors import CrashKind
from ds101.introspection.source_location import SourceLocation

MAX_SHOWN = 2_000  # characters per value
MAX_KINDS = 50  # base classes per exception
MAX_LINES = 1_000_000
# These characters can move a terminal's cursor or reverse the direction of text.
_CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069\ud800-\udfff]")
_trusted_files: set[str] = set()  # files whose lines may be shown


def printable(text: str) -> str:
    """Truncate text and replace its control characters."""
    return strip_control(text[:MAX_SHOWN])


def strip_control(text: str) -> str:
    """Replace each control character with the Unicode replacement character."""
    return _CONTROL.sub("�", text)


def trust_sources(cells: Mapping[str, tuple[str, str]]) -> None:
    """Register the student's cells, given by file name, as the only sources whose lines may be shown."""
    _trusted_files.clear()
    for label, text in cells.values():
        _trusted_files.add(label)
        linecache.cache[label] = len(text), None, text.splitlines(keepends=True), label


def trusted_location(location: SourceLocation | None) -> SourceLocation | None:
    """Return a location only if it is in the student's code. Any other could expose a line of an arbitrary file."""
    if location is None or location[0] not in _trusted_files or not 0 < location[1] < MAX_LINES:
        return None
    return location[0], location[1], printable(location[2])


def trusted_kind(kind: object) -> CrashKind:
    """Return the kind of crash that a sandbox reported, unless it is invalid or would excuse the solution."""
    judges_own = (CrashKind.SANDBOX_LOST, CrashKind.LAB_BUG)
    return next((known for known in CrashKind if known == kind and known not in judges_own), CrashKind.EXCEPTION)
