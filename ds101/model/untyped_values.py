"""The encoding of fields that are annotated with `Any` or `object`, where no annotation tells a tuple from a list.

JSON data is sent as it is. Any other built-in collection becomes an object with a single key that names its type:

>>> encode({"clock": (1, 2), "seen": {"b", "a"}})
{'clock': {'$tuple': [1, 2]}, 'seen': {'$set': ['a', 'b']}}
>>> decode({"$dict": [[1, "one"]]})
{1: 'one'}
"""

from collections.abc import Callable, Iterable
from typing import Any

import msgspec

from ds101.introspection.state import frozendict
from ds101.model.codec_base import array_in, mismatch

TYPES_BY_TAG: dict[str, type] = {
    "$tuple": tuple,
    "$set": set,
    "$frozenset": frozenset,
    "$dict": dict,
    "$frozendict": frozendict,
}
SCALARS = frozenset({type(None), bool, int, float, str})
SEQUENCES_AND_SETS = (list, tuple, set, frozenset)
DICTS = (dict, frozendict)
SMALL = 2**63


def accepts(value: Any, is_scalar: Callable[[Any], bool]) -> bool:
    """Return whether a value consists only of built-in collections and of scalars that satisfy `is_scalar`."""
    if isinstance(value, DICTS):
        return _accepts_all(value, is_scalar) and _accepts_all(value.values(), is_scalar)
    if isinstance(value, SEQUENCES_AND_SETS):
        # A named tuple would arrive without its field names.
        return not hasattr(value, "_fields") and _accepts_all(value, is_scalar)
    return is_scalar(value)


def _accepts_all(items: Iterable[Any], is_scalar: Callable[[Any], bool]) -> bool:
    for item in items:  # Gossip protocols spend much of their time here, so the common scalars skip the recursion.
        kind = type(item)
        is_common = (kind is str and item.isascii()) or item is None or (kind is int and -SMALL < item < SMALL)
        if not is_common and not accepts(item, is_scalar):
            return False
    return True


def encode(value: Any) -> Any:
    """Convert an accepted value to JSON data. Sets are sorted, so that equal sets have the same encoding."""
    if type(value) in SCALARS:
        return value
    if isinstance(value, str):  # An address that a property has received.
        return str.__str__(value)
    if isinstance(value, dict):
        if {str}.issuperset(map(type, value)) and not _tag_of(value):
            return {key: item if type(item) in SCALARS else encode(item) for key, item in value.items()}
        return {"$dict": [[encode(key), encode(item)] for key, item in value.items()]}
    if isinstance(value, frozendict):
        return {"$frozendict": [[encode(key), encode(item)] for key, item in value.items()]}
    items = [item if type(item) in SCALARS else encode(item) for item in value]
    if isinstance(value, list):
        return items
    if isinstance(value, tuple):
        return {"$tuple": items}
    return {"$set" if isinstance(value, set) else "$frozenset": sorted(items, key=msgspec.json.encode)}


def decode(wire: Any) -> Any:
    """Convert JSON data back to the value that was encoded.

    Raises:
        DecodeError: If a tagged collection is malformed.
    """
    if isinstance(wire, list):
        return [item if type(item) in SCALARS else decode(item) for item in wire]
    if not isinstance(wire, dict):
        return wire
    tag = _tag_of(wire)
    if not tag:
        return {key: item if type(item) in SCALARS else decode(item) for key, item in wire.items()}
    items = decode(array_in(wire[tag], tag[1:]))
    try:
        return TYPES_BY_TAG[tag](items)
    except TypeError, ValueError:  # An element is not hashable, or an item of a dict is not a pair.
        raise mismatch(wire, tag[1:]) from None


def _tag_of(mapping: dict[Any, Any]) -> str:
    return next((key for key in mapping if key in TYPES_BY_TAG), "") if len(mapping) == 1 else ""
