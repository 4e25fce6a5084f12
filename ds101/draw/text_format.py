"""Abbreviating and measuring the text of a picture's labels.

>>> shorter_forms("Move", {"amount": 10, "note": "rent for the month of May"})[-2:]
['Move(…)', 'Move']
"""

from collections.abc import Mapping
from functools import lru_cache
from typing import Any, Literal

from ds101.event import Events
from ds101.text import MAX_VALUE_LENGTH, plain, value_text

SHORT_VALUE_LENGTH = 10  # The maximum length of a field's value on an abbreviated label.


def shown_fields(trace: Events, name: str, body: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the fields of a message or timer with their Python types, if the trace knows its classes."""
    program = getattr(trace.whole, "program", None)
    return program.shown_fields(name, body) if program and body else body


def shorter_forms(name: str, body: Mapping[str, Any]) -> list[str]:
    """Return the possible labels for a message, longest first, so that the caller can use the first that fits."""
    if not body:
        return [plain(name)]
    full = {key: value_text(value, MAX_VALUE_LENGTH) for key, value in body.items()}
    short = {
        key: text if len(text) <= SHORT_VALUE_LENGTH else value_text(body[key], SHORT_VALUE_LENGTH)
        for key, text in full.items()
    }
    fields = [f"{key}={text}" for key, text in short.items()]
    argument_lists = [", ".join(f"{key}={text}" for key, text in full.items()), ", ".join(fields)]
    if len(body) <= 2:  # Two unnamed values are more informative than one named field and an ellipsis.
        argument_lists += [", ".join(full.values()), ", ".join(short.values())]
    else:
        argument_lists += [", ".join([*fields[:count], "…"]) for count in (1, 2) if count < len(fields)]
    forms = {f"{name}({arguments})": None for arguments in [*argument_lists, "…"]} | {name: None}
    return sorted((plain(form) for form in forms), key=len, reverse=True)


# Character widths in em for DejaVu Sans, a common wide font. With a narrower font, labels just get more space.
_NARROW = dict.fromkeys("il.,:;'|!j", 0.33) | dict.fromkeys("()[] ftrI-/", 0.41)
_WIDE = dict.fromkeys("mwMW@%—…", 0.95) | dict.fromkeys("+=<>~→×", 0.84) | dict.fromkeys("NOQGHDU", 0.77)
_WIDTHS = _NARROW | _WIDE


_BOLD = 1.12  # The width of bold text relative to plain text.
_CELL = 0.61  # The width in em of a monospaced character.

Face = Literal["plain", "bold", "monospaced"]


@lru_cache(maxsize=4096)
def text_width(text: str, size: float, face: Face = "plain") -> float:
    """Estimate the width in pixels of text at a font size of `size` pixels."""
    if face == "monospaced":
        return size * sum(_CELL if ord(character) <= 0x2E80 else 2 * _CELL for character in text)
    width = size * sum(_WIDTHS.get(character) or _width_of_other(character) for character in text)
    return width * _BOLD if face == "bold" else width


def _width_of_other(character: str) -> float:
    if ord(character) > 0x2E80:
        return 1.0
    return 0.69 if character.isupper() else 0.61


def fit(text: str, width: float, size: float, face: Face = "plain") -> str:
    """Truncate text to at most `width` pixels, ending it with an ellipsis if anything was removed."""
    if text_width(text, size, face) <= width:
        return text
    room = width - text_width("…", size, face)
    kept = 0
    for character in text:
        room -= text_width(character, size, face)
        if room < 0:
            break
        kept += 1
    return text[:kept].rstrip() + "…"


def wrap(text: str, width: float, size: float, lines: int, face: Face = "plain") -> list[str]:
    """Wrap text into at most `lines` lines of `width` pixels, ending with an ellipsis if it does not fit."""
    wrapped: list[str] = []
    rest = text.split()
    while rest and len(wrapped) < lines - 1:
        line = rest.pop(0)
        while rest and text_width(f"{line} {rest[0]}", size, face) <= width:
            line += " " + rest.pop(0)
        wrapped.append(fit(line, width, size, face))
    if rest:
        wrapped.append(fit(" ".join(rest), width, size, face))
    return wrapped or [""]
