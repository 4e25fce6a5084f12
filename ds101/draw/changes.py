"""Short descriptions of changes to a node's attributes.

>>> changed("term", "0", "1")
'term 0 → 1'
>>> changed("votes", "{'n1', 'n2'}", "{'n1', 'n2', 'n3'}")
"votes: added 'n3'"
>>> changed("answers", "{'n2': Reply(7), 'n3': Reply(3)}", "{'n2': Reply(8), 'n3': Reply(3)}")
"answers['n2'] Reply(7) → Reply(8)"
"""

import ast
from typing import Any

from ds101.event import Event
from ds101.text import plain, truncate

MAX_VALUE_LENGTH = 28  # Old and new values are truncated to this many characters.
MAX_PARSED = 2_000  # Longer values are not parsed to find the item that changed.


def describe_changes(event: Event) -> list[str]:
    """Return a description of each attribute in a `change` event."""
    return [_format_change(plain(str(name)), values) for name, values in event.body.items()]


def _format_change(name: str, values: Any) -> str:
    if isinstance(values, list | tuple) and len(values) == 2:
        return changed(name, str(values[0]), str(values[1]))
    return f"{name} {truncate(plain(str(values)), MAX_VALUE_LENGTH)}"


def changed(name: str, old: str, new: str, length: int = MAX_VALUE_LENGTH) -> str:
    """Describe a change, given the reprs of the old and new values.

    For a collection that grew or shrank, show only the added or removed items, unless it is tiny. For a long value,
    show only the part that differs. Each value is truncated to `length` characters.
    """
    for smaller, larger, action in ((old, new, "added"), (new, old, "removed")):
        difference = _extra_items(smaller, larger)
        if difference and len(old) + len(new) > MAX_VALUE_LENGTH:
            return f"{name}: {action} {truncate(plain(difference), length)}"
    if max(len(old), len(new)) > length:
        before, after = _items(old), _items(new)
        different = [accessor for accessor in before if before[accessor] != after.get(accessor)]
        if before.keys() == after.keys() and len(different) == 1:
            (accessor,) = different
            return changed(f"{name}{plain(accessor)}", before[accessor], after[accessor], length)
        old, new = _from_difference(old, new, length)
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
    """Parse a repr into its parts, keyed by subscript or attribute. Return an empty dict if it can't be parsed."""
    if len(text) > MAX_PARSED:
        return {}
    try:
        value = ast.parse(text, mode="eval").body
    except SyntaxError, ValueError, MemoryError, RecursionError:
        return {}
    parts: list[tuple[str, ast.expr]] = []
    if isinstance(value, ast.Dict):
        keys = [key and ast.get_source_segment(text, key) for key in value.keys]
        parts = [(f"[{key}]", item) for key, item in zip(keys, value.values, strict=True)]
    elif isinstance(value, ast.List | ast.Tuple):
        parts = [(f"[{index}]", item) for index, item in enumerate(value.elts)]
    elif isinstance(value, ast.Call) and not value.args:  # This is a message or another dataclass.
        parts = [("", value.func), *((f".{field.arg}", field.value) for field in value.keywords)]
    return {accessor: ast.get_source_segment(text, part) or "" for accessor, part in parts}


def _from_difference(old: str, new: str, length: int) -> tuple[str, str]:
    """Drop the leading items that both values share, if truncation would otherwise hide the difference."""
    common = next((index for index, pair in enumerate(zip(old, new, strict=False)) if pair[0] != pair[1]), 0)
    begin = old.rfind(", ", 0, common) + 2
    return (old, new) if common < length - 1 or begin == 1 else (f"…{old[begin:]}", f"…{new[begin:]}")
