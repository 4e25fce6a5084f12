"""Formatting counts, lists of names, durations and messages for people to read.

>>> counted(3, "node"), call_text("Greet", {"name": "Ada"})
('3 nodes', "Greet(name='Ada')")
"""

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from enum import Enum
from itertools import combinations
from typing import Any

MAX_VALUE_LENGTH = 32  # The maximum length of a field's value on a label.
MAX_DEPTH = 3  # The number of nesting levels that are shown.
MAX_ITEMS = 4  # The number of items that are shown of a list or a mapping.
MISSING = "–"  # The text for an attribute or a storage key that does not exist.
STORED = "storage["  # The beginning of every `stored_name`.
MAX_EXTRA_DIGITS = 17  # A float has no more significant digits than this.
# The Python syntax for each tag of `ds101.model.untyped_values`, with items and without.
TAGGED_COLLECTIONS = {
    "$tuple": ("(...)", "()"),
    "$set": ("{...}", "set()"),
    "$frozenset": ("frozenset({...})", "frozenset()"),
    "$dict": ("{...}", "{}"),
}


def duration(seconds: float) -> str:
    """Format a duration in the most readable unit, such as `0.3 ms`, `420 ms` or `1.25 s`."""
    if seconds < 0.09995:
        return f"{seconds * 1000:.1f} ms"
    if seconds < 0.9995:
        return f"{seconds * 1000:.0f} ms"
    return f"{seconds:.2f} s"


def distinguish(*numbers: float, spec: str | Sequence[str], trim_zeros: bool = False) -> list[str]:
    """Format numbers that a message compares, adding digits until the strings compare as the numbers do.

    >>> distinguish(2.5, 3.2, spec=".2f"), distinguish(3.196, 3.2, spec=".2f")
    (['2.50', '3.20'], ['3.196', '3.200'])
    >>> distinguish(2.04, 2, spec=(".1f", ""))
    ['2.04', '2']

    Args:
        numbers: The numbers, all in the same unit.
        spec: The usual format of all numbers, or of each one, such as `.2f`, `,.0f`, `.0%` or `g`. The empty format
            prints a number exactly.
        trim_zeros: Whether to remove the zeros at the end of a decimal fraction.
    """
    specs = [spec] * len(numbers) if isinstance(spec, str) else spec
    for extra in range(MAX_EXTRA_DIGITS + 1):
        strings = [format(number, _more_precise(usual, extra)) for number, usual in zip(numbers, specs, strict=True)]
        # The strings are read back, because 2.0 and 2 differ only as strings.
        printed = [_number_in(text) for text in strings]
        if _order_of(printed) == _order_of(numbers):
            return [re.sub(r"\.0*$|(\.\d*[1-9])0+$", r"\1", text) for text in strings] if trim_zeros else strings
    return [str(number) for number in numbers]


def _more_precise(spec: str, extra: int) -> str:
    explicit = ".6g" if spec == "g" else spec
    return re.sub(r"(?<=\.)\d+", lambda precision: str(int(precision[0]) + extra), explicit)


def _number_in(text: str) -> float:
    # An exponent is exact, unlike a division by 100. Infinity cannot have one.
    return float(re.sub(r"(?<=\d)%", "e-2", text).replace(",", "").removesuffix("%"))


def _order_of(numbers: Sequence[float]) -> list[tuple[bool, bool]]:
    return [(first < second, first > second) for first, second in combinations(numbers, 2)]


def counted(count: int, noun: str) -> str:
    """Format a count with a singular or plural noun, such as `1 message` or `1,200 messages`."""
    return f"{count:,} {plural(count, noun)}"


def plural(count: float, noun: str) -> str:
    """Return the form of a regular noun that agrees with a count, for callers that format the count themselves.

    >>> plural(1, "minute"), plural(0, "minute"), plural(1.5, "minute")
    ('minute', 'minutes', 'minutes')
    >>> plural(2, "crash")
    'crashes'
    """
    if count == 1:
        return noun
    return f"{noun}es" if noun.endswith("sh") else f"{noun}s"


def join_names(names: Iterable[str], conjunction: str = "and") -> str:
    """Join one or more names as in a sentence.

    >>> join_names(["n1"]), join_names(["n1", "n2"], "or"), join_names(["n1", "n2", "n3"])
    ('n1', 'n1 or n2', 'n1, n2 and n3')
    """
    *first, last = names
    return f"{', '.join(first)} {conjunction} {last}" if first else last


def stored_name(key: str) -> str:
    """Return the name of a storage key among a node's attributes, in `change` events and in reports."""
    return f"{STORED}{key!r}]"


def call_text(name: str, body: Mapping[str, Any], max_length: int = MAX_VALUE_LENGTH) -> str:
    """Format a message as a constructor call, truncating each value to `max_length` characters."""
    fields = ", ".join(f"{key}={value_text(value, max_length)}" for key, value in body.items())
    return plain(f"{name}({fields})")


def value_text(value: Any, max_length: int, depth: int = 1) -> str:
    """Format a field's value as a Python literal, or as a constructor call if it is a nested message."""
    if isinstance(value, Enum) and value.name:
        qualified = f"{type(value).__name__}.{value.name}"
        return qualified if len(qualified) <= max_length else truncate(value.name, max_length)
    if value is None or isinstance(value, bool | int):
        return truncate(repr(value), max_length)
    if isinstance(value, str):
        return repr(truncate(value, max(4, max_length - 2)))
    if isinstance(value, Mapping) and set(value) == {"type", "body"} and isinstance(value["body"], Mapping):
        return (
            "…" if depth > MAX_DEPTH else truncate(call_text(str(value["type"]), value["body"], max_length), max_length)
        )
    if isinstance(value, Mapping) and len(value) == 1:
        ((tag, content),) = value.items()
        if tag in TAGGED_COLLECTIONS and isinstance(content, list | tuple):
            return "…" if depth > MAX_DEPTH else truncate(_tagged_text(tag, content, max_length, depth), max_length)
    if isinstance(value, Mapping):
        items = [f"{key!r}: {value_text(value[key], max_length, depth + 1)}" for key in list(value)[:MAX_ITEMS]]
        return "…" if depth > MAX_DEPTH else truncate("{" + _listed(items, len(value)) + "}", max_length)
    if isinstance(value, list | tuple | set | frozenset):
        items = [value_text(item, max_length, depth + 1) for item in list(value)[:MAX_ITEMS]]
        return "…" if depth > MAX_DEPTH else truncate("[" + _listed(items, len(value)) + "]", max_length)
    return truncate(repr(value), max_length)


def _tagged_text(tag: str, content: Sequence[Any], max_length: int, depth: int) -> str:
    """Format a collection that JSON lacks, and that was therefore sent as a tag with a list.

    >>> call_text("Sync", {"slot": {"$tuple": [4]}, "seen": {"$set": []}, "votes": {"$dict": [[1, {"$set": ["n2"]}]]}})
    "Sync(slot=(4,), seen=set(), votes={1: {'n2'}})"
    """
    items = []
    for item in content[:MAX_ITEMS]:
        parts = item[:2] if tag == "$dict" and isinstance(item, list | tuple) else [item]
        items.append(": ".join(value_text(part, max_length, depth + 1) for part in parts))
    template, empty = TAGGED_COLLECTIONS[tag]
    comma = "," if tag == "$tuple" and len(content) == 1 else ""
    return template.replace("...", _listed(items, len(content)) + comma) if content else empty


def _listed(items: Sequence[str], count: int) -> str:
    return ", ".join([*items, "…"] if count > len(items) else items)


def truncate(text: str, max_length: int) -> str:
    """Truncate text to at most `max_length` characters, ending it with an ellipsis if anything was removed."""
    return text if len(text) <= max_length else text[: max(0, max_length - 1)].rstrip() + "…"


def plain(text: str) -> str:
    """Put text on one line, and replace characters that XML forbids or that change the writing direction."""
    if not _UNUSUAL.search(text):
        return text
    return "".join(_plain_character(character) for character in text)


_UNUSUAL = re.compile(r"[^\x20-\x7e…→–×]")


def _plain_character(character: str) -> str:
    if character in "\t\n\r":
        return " "
    category = unicodedata.category(character)
    if category in ("Cc", "Cs", "Cf", "Co", "Cn"):  # Control, surrogate, format, private-use and unassigned.
        return "\ufffd"
    return character
