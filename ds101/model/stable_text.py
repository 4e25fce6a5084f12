"""The text of a value, without the details that differ between processes: memory addresses and the order of sets."""

from __future__ import annotations

import re
from typing import Any

from ds101.model.state import IMMUTABLE, sets_within

_ADDRESS = re.compile(r" at 0x[0-9a-fA-F]+")
# Requiring the closing angle bracket preserves user data such as "a write at 0x10".
_END_OF_DEFAULT_REPR = re.compile(f"{_ADDRESS.pattern}>")


def without_addresses(text: str) -> str:
    """Remove memory addresses, which differ from run to run, from the repr of an object."""
    return _ADDRESS.sub("", text)


def stable_repr(value: Any) -> str:
    """Return a repr with sorted sets and without memory addresses, so that a value looks the same in every run.

    >>> stable_repr({"b": {"n2", "n1"}})
    "{'b': {'n1', 'n2'}}"
    """
    if type(value) in IMMUTABLE:
        return repr(value)
    if isinstance(value, set | frozenset):
        return f"{{{', '.join(sorted(map(stable_repr, value)))}}}" if value else "{}"
    if type(value) is dict:
        return f"{{{', '.join(f'{stable_repr(key)}: {stable_repr(item)}' for key, item in value.items())}}}"
    if type(value) in (list, tuple):
        inside = ", ".join(map(stable_repr, value))
        comma = "," if type(value) is tuple and len(value) == 1 else ""
        return f"[{inside}]" if type(value) is list else f"({inside}{comma})"
    return _END_OF_DEFAULT_REPR.sub(">", _repr_with_sorted_sets(value))


def _repr_with_sorted_sets(value: Any) -> str:
    """Sort the sets that appear in an object's repr. Editing the text preserves the format that its class chose."""
    text = repr(value)
    if "{" not in text:
        return text
    sets = {f"{{{', '.join(map(repr, items))}}}": items for items in sets_within(value)}
    lengths = set(map(len, sets))
    pieces, copied = [], 0
    # Calling `str.replace` for each set would take quadratic time.
    for brace in re.finditer("{", text):
        start = brace.start()
        for length in lengths:
            candidate = text[start : start + length]
            if start >= copied and candidate in sets:
                pieces += [text[copied:start], stable_repr(sets[candidate])]
                copied = start + len(candidate)
    return "".join(pieces) + text[copied:]
