"""How a Python value is drawn: as a row of glyphs, such as the boxes of a log or the badge of a ballot."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any, NamedTuple

from ds101.model.stable_text import stable_repr
from ds101.text import truncate

PALETTE = ("blue", "purple", "green", "teal", "amber", "red")  # board.css defines these colors, and gray.
MAX_ITEMS = 4
MAX_ENTRIES = 5
MAX_TAG_LENGTH = 10
MAX_TEXT_LENGTH = 18


class Glyph(NamedTuple):
    """A shape with a text. `shape` is a class in board.css. A color only ever repeats what the text says."""

    shape: str
    text: str = ""
    color: str = ""


EMPTY = Glyph("none")


def glyphs_of(value: Any, style: str, colors: Mapping[str, str]) -> list[Glyph]:
    """Draw a value in a style of `Hints.draw`, or according to its type if the style does not fit it."""
    with suppress(TypeError, ValueError):
        return _in_style(value, style, colors)
    return _by_type(value, colors)


def term_color(term: int) -> str:
    return PALETTE[(term - 1) % len(PALETTE)] if term else "gray"


def short_text(value: Any, limit: int = MAX_TAG_LENGTH) -> str:
    return truncate(value if isinstance(value, str) and value else stable_repr(value), limit)


def _in_style(value: Any, style: str, colors: Mapping[str, str]) -> list[Glyph]:
    match style, value:
        case ("badge", 0) | ("badge value", (0, "")):
            return [EMPTY]
        case "badge", int():
            return [Glyph("badge", short_text(value))]
        case "term", int():
            return [Glyph("badge", short_text(value), term_color(value))]
        case "epoch", int():  # Unlike terms, epochs begin at 0.
            return [Glyph("badge", short_text(value), term_color(value + 1))]
        case "value", str():
            return [Glyph("value", short_text(value), colors.get(value, "gray"))]
        case "badge value", (ballot, chosen):
            return _in_style(ballot, "badge", colors) + _in_style(chosen, "value", colors)
        case "log", list() | tuple():
            earlier = [Glyph("text", "…")] if len(value) > MAX_ENTRIES else []
            return earlier + [_entry(entry) for entry in value[-MAX_ENTRIES:]] + [Glyph("free")]
        case "quorum", set():
            tags = _by_type(value, colors) if value else []
            return tags + [EMPTY] * (2 - len(tags))
    raise ValueError(style)


def _entry(entry: Any) -> Glyph:
    """Draw a log entry, which is a term or a pair of an epoch and a value."""
    match entry:
        case int():
            return Glyph("entry", short_text(entry), term_color(entry))
        case (int() as epoch, value):
            return Glyph("entry", f"{short_text(value)}\n{epoch}", term_color(epoch + 1))
    raise ValueError(entry)


def _by_type(value: Any, colors: Mapping[str, str]) -> list[Glyph]:
    if isinstance(value, bool):
        return [Glyph("flag", "✓ yes" if value else "✕ no")]
    if isinstance(value, int | float):
        return [Glyph("number", short_text(value))]
    if value is None or (isinstance(value, str | list | tuple | set | frozenset | dict) and not value):
        return [EMPTY]
    if isinstance(value, str):
        return [Glyph("tag", short_text(value, MAX_TEXT_LENGTH), colors.get(value, ""))]
    if isinstance(value, dict):
        labels = [f"{short_text(key)}: {short_text(item)}" for key, item in value.items()]
    elif isinstance(value, list | tuple):
        labels = [short_text(item) for item in value]
    elif isinstance(value, set | frozenset):
        labels = sorted(short_text(item) for item in value)
    else:
        return [Glyph("text", short_text(value, MAX_TEXT_LENGTH))]
    tags = [Glyph("tag", text, colors.get(text, "")) for text in labels[:MAX_ITEMS]]
    if len(labels) > MAX_ITEMS:
        tags.append(Glyph("text", f"+{len(labels) - MAX_ITEMS}"))
    return tags
