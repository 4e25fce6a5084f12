"""`FieldCodec`, which validates, encodes and decodes the values of one type annotation."""

import reprlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Any


def _no_parts(value: Any) -> Sequence[Part]:
    return ()


@dataclass(frozen=True)
class FieldCodec:
    """The codec for one annotation. If `accepts(value)` is true, `decode(encode(value))` equals the value.

    Attributes:
        name: The annotation as error messages show it.
        plain: Whether the values are already valid JSON, so that encoding can be skipped.
        exact: Types whose values are accepted without calling `accepts`.
        trusted_wire_types: Types whose values are accepted without calling `decode` if they come from the JSON parser.
        parts: Returns the items or fields of a container, so that an error message can point to the invalid one.
        untyped: Whether the codec would be plain if it did not involve `Any`. It then leaves JSON data unchanged.
    """

    name: str
    accepts: Callable[[Any], bool]
    encode: Callable[[Any], Any]
    decode: Callable[[Any], Any]
    plain: bool = False
    exact: frozenset[type] = frozenset()
    trusted_wire_types: frozenset[type] = frozenset()
    parts: Callable[[Any], Sequence[Part]] = _no_parts
    untyped: bool = False

    @property
    def keeps_json(self) -> bool:
        """Whether JSON data is encoded as itself. This determines how a union with this member is written."""
        return self.plain or self.untyped


Part = tuple[str, FieldCodec, Any]  # A path such as "[0]" or ".term", the codec there, and the value there.


def find_invalid_part(path: str, codec: FieldCodec, value: Any) -> Part:
    """Return the innermost invalid part of a value that the codec rejects, which may be the value itself."""
    for step, part_codec, part in codec.parts(value):
        if not part_codec.accepts(part):
            return find_invalid_part(path + step, part_codec, part)
    return path, codec, value


class DecodeError(ValueError):
    """The received JSON does not match the expected type."""


class _MismatchError(DecodeError):
    """The message is formatted on demand, because decoding a union may create and discard an error for each member."""

    def __str__(self) -> str:
        wire, name = self.args
        return f"{reprlib.repr(wire)} is not a valid {name}"


def mismatch(wire: Any, name: str) -> DecodeError:
    """Return the error for JSON that is not of the named type."""
    return _MismatchError(wire, name)


def identity(value: Any) -> Any:
    return value


def array_in(wire: Any, name: str) -> list[Any]:
    """Return the JSON array, or raise `DecodeError` if it is something else."""
    if not isinstance(wire, list):
        raise mismatch(wire, name)
    return wire


def object_in(wire: Any, name: str) -> dict[str, Any]:
    """Return the JSON object, or raise `DecodeError` if it is something else."""
    if not isinstance(wire, dict):
        raise mismatch(wire, name)
    return wire


def deferred(name: str, make: Callable[[], FieldCodec]) -> FieldCodec:
    """Return a codec that is built on first use, for types that contain themselves."""
    codec = cache(make)
    return FieldCodec(
        name,
        lambda value: codec().accepts(value),
        lambda value: codec().encode(value),
        lambda wire: codec().decode(wire),
        parts=lambda value: codec().parts(value),
    )
