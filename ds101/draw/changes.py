"""Short descriptions of changes to a node's attributes and storage.

>>> changed("term", "0", "1")
'term 0 → 1'
>>> changed("votes", "{'n1', 'n2'}", "{'n1', 'n2', 'n3'}")
"votes: added 'n3'"
>>> changed("answers", "{'n2': Reply(7), 'n3': Reply(3)}", "{'n2': Reply(8), 'n3': Reply(3)}")
"answers['n2'] Reply(7) → Reply(8)"
"""

import re
from collections.abc import Iterator
from typing import Any

from ds101.event import Event
from ds101.text import MISSING, STORED, plain, stored_name, truncate

MAX_VALUE_LENGTH = 28  # Old and new values are truncated to this many characters.
MAX_PARSED = 20_000  # Longer values are not parsed to find the item that changed.
MAX_PATHS = 2  # The number of changed parts of one value that are named.
ALSO_STORED = " (stored)"
COMPOUND = re.compile(r"(?P<name>[\w.<>]*)(?P<bracket>[(\[{])(?P<parts>.*)[)\]}]")
TOKEN = re.compile(r"""'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|[][(){}<>=]|, |: """)
ENUM_MEMBER = re.compile(r"<(\w+\.\w+): [^<>]*>")
SKIPPED = re.compile(r"…(?:([\d,]+) items?)?")  # The trace has this in place of the unchanged part of a large value.


def describe_changes(event: Event) -> list[str]:
    """Describe each attribute and storage key in a `change` event. A key that mirrors its attribute is only noted."""
    changes = dict(event.body)
    descriptions = []
    for name, values in event.body.items():
        if name in changes:
            description = _format_change(plain(str(name)), values)
            stored = changes.get(stored_name(name))
            if stored and stored in (values, [MISSING, values[1]]):
                del changes[stored_name(name)]
                description += ALSO_STORED
            descriptions.append(description)
    return descriptions


def is_write(description: str) -> bool:
    """Return whether the description of a change involves the storage."""
    return description.removeprefix("del ").startswith(STORED) or description.endswith(ALSO_STORED)


def _format_change(name: str, values: Any) -> str:
    if isinstance(values, list | tuple) and len(values) == 2:
        return changed(name, str(values[0]), str(values[1]))
    return f"{name} {truncate(plain(str(values)), MAX_VALUE_LENGTH)}"


def changed(name: str, old: str, new: str, length: int = MAX_VALUE_LENGTH) -> str:
    """Describe a change, given the reprs of the old and new values.

    For a collection that grew or shrank, show only the added or removed items, unless it is tiny. For a long value,
    show only the part that differs. Each value is truncated to `length` characters.
    """
    old, new = (ENUM_MEMBER.sub(r"\1", text) for text in (old, new))
    if name.startswith(STORED) and MISSING in (old, new):
        return f"del {name}" if new == MISSING else f"{name} → {truncate(plain(new), 2 * length)}"
    for smaller, larger, action in ((old, new, "added"), (new, old, "removed")):
        difference = _extra_items(smaller, larger)
        if difference and len(old) + len(new) > MAX_VALUE_LENGTH:
            return f"{name}: {action} {truncate(plain(difference), length)}"
    if max(len(old), len(new)) > length:
        before, after = _items(old), _items(new)
        different = [accessor for accessor in before | after if before.get(accessor) != after.get(accessor)]
        old, new = _from_difference(old, new, length)
        has_same_parts = before.keys() == after.keys()
        is_one_part = has_same_parts and len(different) == 1
        # The items of a sequence whose length changed have moved, so their indexes would not help.
        would_lose_key = old.startswith("…") and (has_same_parts or before.get("") == "{")
        if different and "" not in different and (is_one_part or would_lose_key):
            paths = [
                changed(name + plain(accessor), before.get(accessor, MISSING), after.get(accessor, MISSING), length)
                for accessor in different[:MAX_PATHS]
            ]
            return ", ".join([*paths, "…"] if len(different) > MAX_PATHS else paths)
    return f"{name} {truncate(plain(old), length)} → {truncate(plain(new), length)}"


def _extra_items(smaller: str, larger: str) -> str:
    """Return the items that `larger` adds at either end of `smaller`, if both are reprs of collections."""
    if len(smaller) < 3 or smaller[0] not in "[{(" or (smaller[0], smaller[-1]) != (larger[:1], larger[-1:]):
        return ""
    smaller_items, larger_items = smaller[1:-1], larger[1:-1]
    if larger_items.startswith(f"{smaller_items}, "):
        return larger_items[len(smaller_items) + 2 :]
    return larger_items[: -len(smaller_items) - 2] if larger_items.endswith(f", {smaller_items}") else ""


def _items(text: str) -> dict[str, str]:
    """Split the repr of a dict, a sequence or an object into its parts, keyed by subscript or attribute.

    `ast` cannot do this, because the text of a part need not be Python, as in `[…300 items, 7]`.
    """
    whole = COMPOUND.fullmatch(text) if len(text) <= MAX_PARSED else None
    if whole is None:
        return {}
    items = {"": whole["name"] + whole["bracket"]}  # Values of different types have no parts in common.
    index = 0
    for part in _split(whole["parts"], ", "):
        if skipped := SKIPPED.fullmatch(part):
            index += int((skipped[1] or "0").replace(",", ""))
        elif whole["name"] or whole["bracket"] == "{":
            key, *values = _split(part, "=" if whole["name"] else ": ")
            if len(values) != 1:  # This is a set, or an object with a format of its own.
                return {}
            items[f".{key}" if whole["name"] else f"[{key}]"] = values[0]
        else:
            items[f"[{index}]"] = part.removesuffix(",")
            index += 1
    return items


def _split(text: str, separator: str) -> Iterator[str]:
    """Split a text at each separator that is outside all brackets and strings."""
    depth = start = 0
    for token in TOKEN.finditer(text):
        depth += (token[0] in "([{<") - (token[0] in ")]}>")
        if token[0] == separator and depth == 0:
            yield text[start : token.start()]
            start = token.end()
    if text:
        yield text[start:]


def _from_difference(old: str, new: str, length: int) -> tuple[str, str]:
    """Drop the leading items that both values share, if truncation would otherwise hide the difference."""
    common = next((index for index, pair in enumerate(zip(old, new, strict=False)) if pair[0] != pair[1]), 0)
    begin = old.rfind(", ", 0, common) + 2
    return (old, new) if common < length - 1 or begin == 1 else (f"…{old[begin:]}", f"…{new[begin:]}")
