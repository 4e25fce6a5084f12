"""Codecs for unions. The receiver must pick the same member that the sender did.

Raw sockets, stored traces and replay lines all depend on the encoding, so it has three fixed forms:

- A value is written bare if the members usually look different in JSON, as in `int | None` or `Ping | Pong`.
- It is written as `[index, value]` if they usually look alike, as in `list[int] | set[int]`.
- A bare value that the receiver would mistake for another member is written as `{"$member": index, "value": value}`.
"""

from collections.abc import Sequence
from functools import partial
from typing import Any

from ds101.introspection.state import frozendict
from ds101.model.codec_base import DecodeError, FieldCodec, Part, identity, mismatch

MEMBER = "$member"
_SCALAR_NAMES = ("None", "bool", "int", "float", "str")


def union_codec(name: str, members: Sequence[FieldCodec], annotations: Sequence[Any]) -> FieldCodec:
    """Return the codec of a union, given the codec and the annotation of each member."""
    untagged = [
        member
        for member, annotation in zip(members, annotations, strict=True)
        if not member.keeps_json and not (isinstance(annotation, type) and hasattr(annotation, "__ds101_value__"))
    ]
    containers = sum(member.keeps_json and member.name not in _SCALAR_NAMES for member in members)
    looks_like_text = untagged and any(member.name == "str" for member in members)  # Such as base64 and enum names.
    if len(untagged) + containers > 1 or looks_like_text:
        return _numbered_union(name, members)
    return bare_union(name, sorted(members, key=lambda member: member in untagged))


def bare_union(name: str, members: Sequence[FieldCodec]) -> FieldCodec:
    """Return a codec that decodes a value as the first member that fits, unless the sender named another."""
    plain = all(member.plain for member in members)

    def encode(value: Any) -> Any:
        index = _member_for(value, members)
        wire = members[index].encode(value)
        if _names_a_member(wire) or any(_can_decode(earlier, wire) for earlier in members[:index]):
            return {MEMBER: index, "value": wire}
        return wire

    def decode(wire: Any) -> Any:
        if not plain and _names_a_member(wire):
            return _decode_member(name, members, wire[MEMBER], wire["value"])
        for member in members:
            try:
                return member.decode(wire)
            except DecodeError:
                continue
        raise mismatch(wire, name)

    def accepts(value: Any) -> bool:
        return _any_accepts(members, value)

    exact = frozenset[type]().union(*(member.exact for member in members))
    trusted = frozenset[type]().union(*(member.trusted_wire_types for member in members)) if plain else exact
    parts = partial(_parts, members)
    untyped = not plain and all(member.keeps_json for member in members)
    return FieldCodec(name, accepts, identity if plain else encode, decode, plain, exact, trusted, parts, untyped)


def _numbered_union(name: str, members: Sequence[FieldCodec]) -> FieldCodec:
    def encode(value: Any) -> Any:
        index = _member_for(value, members)
        return [index, members[index].encode(value)]

    def decode(wire: Any) -> Any:
        if not isinstance(wire, list) or len(wire) != 2:
            raise mismatch(wire, name)
        return _decode_member(name, members, *wire)

    def accepts(value: Any) -> bool:
        return _any_accepts(members, value)

    return FieldCodec(name, accepts, encode, decode, parts=partial(_parts, members))


def _any_accepts(members: Sequence[FieldCodec], value: Any) -> bool:
    for member in members:  # noqa: SIM110  # This is a hot path, and a loop is faster than `any`.
        if member.accepts(value):
            return True
    return False


def _parts(members: Sequence[FieldCodec], value: Any) -> Sequence[Part]:
    """Return the parts of a value if only one member has its shape. Otherwise, the intended member is unknown."""
    candidates = [parts for member in members if (parts := member.parts(value))]
    return candidates[0] if len(candidates) == 1 else ()


def _names_a_member(wire: Any) -> bool:
    return isinstance(wire, dict) and MEMBER in wire and wire.keys() == {MEMBER, "value"}


def _decode_member(name: str, members: Sequence[FieldCodec], index: Any, wire: Any) -> Any:
    if type(index) is not int or not 0 <= index < len(members):
        raise mismatch([index, wire], name)
    return members[index].decode(wire)


def _can_decode(member: FieldCodec, wire: Any) -> bool:
    try:
        member.decode(wire)
    except DecodeError:
        return False
    return True


def _member_for(value: Any, members: Sequence[FieldCodec]) -> int:
    """Return the index of the first member that accepts the value, preferring one that keeps its named tuples."""
    candidates = [index for index, member in enumerate(members) if member.accepts(value)]
    if len(candidates) == 1:
        return candidates[0]
    types = _tuple_types(value)
    if all(kind is tuple for kind in types):
        return candidates[0]
    arrivals = ((index, members[index].decode(members[index].encode(value))) for index in candidates)
    return next((index for index, arrival in arrivals if _tuple_types(arrival) == types), candidates[0])


def _tuple_types(value: Any) -> list[type]:
    """Return the types of all tuples in a value."""
    parts: Any = ()
    if isinstance(value, dict | frozendict):
        parts = [*value, *value.values()]
    elif isinstance(value, list | tuple | set | frozenset):
        parts = value
    own = [type(value)] if isinstance(value, tuple) else []
    return own + [kind for part in parts for kind in _tuple_types(part)]
