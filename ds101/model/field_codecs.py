"""Validation and JSON encoding for every type that a message field may have.

None, bool, int, float, str, and lists and dicts of them are JSON already. Bytes become base64, tuples and sets become
arrays (sets sorted), an enum member becomes its name, a dataclass becomes an object, and a nested message becomes
`{"type": ..., "body": {...}}`. A value that would not arrive equal is rejected. The one conversion is that a subclass
of a built-in collection, such as a `Counter` in a `dict` field, arrives as the equal built-in.

>>> codec = codec_of(set[str])
>>> codec.encode({"b", "a"}), codec.decode(["a", "b"]) == {"a", "b"}, codec.accepts({1, 2})
(['a', 'b'], True, False)
"""

import base64
import math
from collections.abc import Callable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from enum import Enum, Flag
from operator import call
from typing import Any, Literal, NewType, TypeAliasType, TypeVar, Union, cast, get_args, get_origin

import msgspec

from ds101.errors import Mistake
from ds101.introspection.records import field_types, is_record, rebuilder
from ds101.introspection.state import frozendict
from ds101.model import untyped_values
from ds101.model.addresses import Address, plain_address
from ds101.model.codec_base import DecodeError, FieldCodec, Part, array_in, deferred, identity, mismatch, object_in
from ds101.model.unions import bare_union, union_codec

__all__ = ["INT_LIMIT", "DecodeError", "FieldCodec", "codec_of", "field_types"]

SCALARS: tuple[type, ...] = (type(None), bool, int, float, str)
SUPPORTED_TYPES = (
    "None, bool, int, float, str, bytes, list, tuple, set, dict, an Enum, a dataclass, a NamedTuple or another Message"
)
INT_LIMIT = 10**4299  # Python and msgspec refuse to convert longer integers to and from text.
_BUILT_AS = {list: list, Sequence: list, tuple: tuple, set: set, frozenset: frozenset, AbstractSet: frozenset}


def codec_of(annotation: Any, aliases: tuple[Any, ...] = ()) -> FieldCodec:
    """Return the codec for an annotation. `aliases` are the `type` statements that are being expanded.

    Raises:
        Mistake: If a message cannot have a field of this type.
    """
    origin = get_origin(annotation)
    arguments = get_args(annotation)
    if isinstance(annotation, NewType):
        return codec_of(annotation.__supertype__, aliases)
    if annotation in aliases:
        return deferred(annotation.__name__, lambda: codec_of(annotation))
    if isinstance(origin or annotation, TypeAliasType):
        return codec_of(_value_of_alias(annotation), (*aliases, annotation))
    if annotation is None or annotation in SCALARS:
        return _scalar(type(None) if annotation is None else annotation)
    if annotation is Any or annotation is object:
        return _anything
    if annotation is bytes:
        return _bytes
    name = annotation.__name__ if isinstance(annotation, type) else str(annotation).replace("typing.", "")
    if origin is Literal:
        return _literal(name, arguments)
    container = origin or annotation
    if container in (Union, dict, frozendict, Mapping, *_BUILT_AS):
        parts = [codec_of(argument, aliases) for argument in arguments if argument not in (..., ())]
        if origin is Union:
            return union_codec(name, parts, arguments)
        if container is tuple and arguments and arguments[-1] is not Ellipsis:
            return _fixed_tuple(name, parts)
        if container is dict and not parts:
            return _untyped_dict(name)
        if container in (dict, frozendict, Mapping) and len(parts) in (0, 2):
            return _dict(name, container, *(parts or (_scalar(str), _anything)))
        if container in _BUILT_AS:
            built_as = _BUILT_AS[container]
            element = parts[0] if parts else _anything
            return (_set if built_as in (set, frozenset) else _array)(name, built_as, element)
    if isinstance(annotation, type):
        return _class(annotation)
    raise Mistake(f"A message field can't have the type {name}. Use {SUPPORTED_TYPES}.")


def _value_of_alias(alias: Any) -> Any:
    """Return the type that an alias stands for, with the arguments of a generic one in place of its parameters."""
    value = alias.__value__
    # An alias that has been pickled has other parameter objects than its value, so they are matched by name.
    names = (parameter.__name__ for parameter in alias.__type_params__)
    arguments = dict(zip(names, get_args(alias), strict=False))
    if isinstance(value, TypeVar):
        return arguments.get(value.__name__, Any)
    parameters = getattr(value, "__parameters__", ()) if alias.__type_params__ else ()
    return value[tuple(arguments.get(parameter.__name__, Any) for parameter in parameters)] if parameters else value


def _scalar(scalar: type) -> FieldCodec:
    special: dict[type, Callable[[Any], bool]] = {int: _is_int, float: _is_finite, str: _is_text}
    accepts = special.get(scalar, lambda value: type(value) is scalar)
    name = "None" if scalar is type(None) else scalar.__name__
    exact = frozenset(() if scalar in special else {scalar})
    trusted = frozenset({scalar})  # JSON has no infinities and no lone surrogates.
    decode = _checked(name, accepts)
    return FieldCodec(name, accepts, identity, decode, plain=True, exact=exact, trusted_wire_types=trusted)


def _is_int(value: Any) -> bool:
    return type(value) is int and abs(value) < INT_LIMIT


def _is_finite(value: Any) -> bool:
    try:
        return type(value) in (float, int) and math.isfinite(value)
    except OverflowError:  # An int that is too large for a float.
        return False


def _is_text(value: Any) -> bool:
    if type(value) is not str and type(value) is not Address:
        return False
    try:
        return value.isascii() or bool(value.encode())
    except UnicodeEncodeError:  # A lone surrogate, which JSON cannot hold.
        return False


def _checked(name: str, accepts: Callable[[Any], bool]) -> Callable[[Any], Any]:
    def decode(wire: Any) -> Any:
        if not accepts(wire):
            raise mismatch(wire, name)
        return wire

    return decode


def _is_scalar(value: Any) -> bool:
    return _is_text(value) or _is_int(value) or value is None or type(value) is bool or _is_finite(value)


def _untyped_parts(value: Any) -> list[Part]:
    if isinstance(value, untyped_values.DICTS):
        keys = [(" (a key)", _anything, key) for key in value]
        return [*keys, *((f"[{key!r}]", _anything, item) for key, item in value.items())]
    if isinstance(value, set | frozenset):
        return [(" (an element)", _anything, item) for item in sorted(value, key=repr)]
    if isinstance(value, list | tuple) and not hasattr(value, "_fields"):
        return [(f"[{index}]", _anything, item) for index, item in enumerate(value)]
    return []


_anything: FieldCodec = FieldCodec(
    "object",
    lambda value: untyped_values.accepts(value, _is_scalar),
    untyped_values.encode,
    untyped_values.decode,
    trusted_wire_types=frozenset(SCALARS),
    parts=_untyped_parts,
    untyped=True,
)


def _from_base64(wire: Any) -> bytes:
    try:
        return base64.b64decode(wire, validate=True)
    except TypeError, ValueError:
        raise mismatch(wire, "base64 string") from None


_bytes = FieldCodec("bytes", lambda v: type(v) is bytes, lambda v: base64.b64encode(v).decode(), _from_base64)


def _literal(name: str, choices: Sequence[Any]) -> FieldCodec:
    def accepts(value: Any) -> bool:
        return any(type(value) is type(choice) and value == choice for choice in choices)

    if all(type(choice) in SCALARS for choice in choices):
        return FieldCodec(name, accepts, identity, _checked(name, accepts), plain=True)
    scalars = _literal(name, [choice for choice in choices if type(choice) in SCALARS])
    others = dict.fromkeys(type(choice) for choice in choices if type(choice) not in SCALARS)
    union = bare_union(name, [scalars, *map(codec_of, others)])
    check = _checked(name, accepts)
    return FieldCodec(name, accepts, union.encode, lambda wire: check(union.decode(wire)))


def _array(name: str, built_as: type, element: FieldCodec) -> FieldCodec:
    def accepts(value: Any) -> bool:
        return isinstance(value, built_as) and all(map(element.accepts, cast("Sequence[Any]", value)))

    def encode(value: Any) -> Any:
        return list(map(element.encode, value))

    def decode(wire: Any) -> Any:
        return built_as(map(element.decode, array_in(wire, name)))

    def parts(value: Any) -> list[Part]:
        items = cast(Sequence[Any], value) if isinstance(value, built_as) else ()
        return [(f"[{index}]", element, item) for index, item in enumerate(items)]

    plain = built_as is list and element.plain
    untyped = built_as is list and element.untyped
    return FieldCodec(name, accepts, identity if plain else encode, decode, plain, parts=parts, untyped=untyped)


def _set(name: str, built_as: type, element: FieldCodec) -> FieldCodec:
    """Return the codec of a set. Its elements have one type and are sorted, so equal sets encode to equal bytes."""

    def accepts(value: Any) -> bool:
        if not isinstance(value, set | frozenset) or not isinstance(value, built_as):
            return False
        return len(set(map(type, value))) <= 1 and all(map(element.accepts, value))

    def decode(wire: Any) -> Any:
        items = [element.decode(item) for item in array_in(wire, name)]
        try:
            return built_as(items)
        except TypeError:  # An element is not hashable.
            raise mismatch(wire, name) from None

    return FieldCodec(name, accepts, lambda value: sorted(map(element.encode, value), key=_sort_key), decode)


def _sort_key(wire: Any) -> Any:
    return (
        (0, wire, b"") if isinstance(wire, int | float) else (1, 0, msgspec.json.encode(wire, enc_hook=plain_address))
    )


def _fixed_tuple(name: str, elements: Sequence[FieldCodec], cls: type[tuple[Any, ...]] = tuple) -> FieldCodec:
    validators = [element.accepts for element in elements]
    encoders = [element.encode for element in elements]
    decoders = [element.decode for element in elements]

    def has_shape(value: Any) -> bool:
        return (isinstance(value, tuple) if cls is tuple else type(value) is cls) and len(value) == len(elements)

    def accepts(value: Any) -> bool:
        return has_shape(value) and all(map(call, validators, value))

    def parts(value: Any) -> list[Part]:
        return [(f"[{index}]", elements[index], item) for index, item in enumerate(value)] if has_shape(value) else []

    def encode(value: Any) -> Any:
        return list(map(call, encoders, value))

    def decode(wire: Any) -> Any:
        if len(array_in(wire, name)) != len(elements):
            raise mismatch(wire, name)
        return tuple.__new__(cls, map(call, decoders, wire))

    return FieldCodec(name, accepts, encode, decode, parts=parts)


def _untyped_dict(name: str) -> FieldCodec:
    """Return the codec of a plain `dict`, whose keys and values may be anything that `Any` accepts."""

    def accepts(value: Any) -> bool:
        return isinstance(value, dict) and _anything.accepts(value)

    def decode(wire: Any) -> Any:
        value = _anything.decode(wire)
        if type(value) is not dict:
            raise mismatch(wire, name)
        return value

    def parts(value: Any) -> Sequence[Part]:
        return _anything.parts(value) if isinstance(value, dict) else []

    return FieldCodec(name, accepts, _anything.encode, decode, parts=parts, untyped=True)


def _dict(name: str, container: type, keys: FieldCodec, values: FieldCodec) -> FieldCodec:
    """Return the codec of a dict: a JSON object if its keys are strings, and otherwise an array of pairs."""
    pairs = _array(name, list, _fixed_tuple("pair", [keys, values]))
    accepted = untyped_values.DICTS if container is Mapping else (container,)
    built_as = dict if container is Mapping else container

    def has_shape(value: Any) -> bool:
        return isinstance(value, accepted)

    def accepts(value: Any) -> bool:
        return has_shape(value) and all(map(keys.accepts, value)) and all(map(values.accepts, value.values()))

    def encode_object(value: Any) -> Any:
        return {key: values.encode(item) for key, item in value.items()}

    def decode_object(wire: Any) -> Any:
        decoded = {key: values.decode(item) for key, item in object_in(wire, name).items()}
        return decoded if built_as is dict else built_as(decoded)

    def decode_pairs(wire: Any) -> Any:
        items = pairs.decode(wire)
        try:
            return built_as(items)
        except TypeError:  # A key is not hashable.
            raise mismatch(wire, name) from None

    def parts(value: Any) -> list[Part]:
        return [(f"[{key!r}]", values, item) for key, item in value.items()] if has_shape(value) else []

    if keys.name == "str" and container is frozendict:
        return FieldCodec(name, accepts, encode_object, decode_object, parts=parts)
    if keys.name == "str":
        encode = identity if values.plain else encode_object
        return FieldCodec(name, accepts, encode, decode_object, values.plain, parts=parts, untyped=values.untyped)
    return FieldCodec(name, accepts, lambda value: pairs.encode(value.items()), decode_pairs, parts=parts)


def _class(cls: type) -> FieldCodec:
    if issubclass(cls, Enum):
        return _flag(cls) if issubclass(cls, Flag) else _enum(cls)
    if hasattr(cls, "__ds101_codec__"):  # A message or timer class supplies its own codec.
        return cast(FieldCodec, cls.__ds101_codec__())
    if is_record(cls):
        return deferred(cls.__name__, lambda: _record(cls))
    raise Mistake(f"A message field can't have the type {cls.__name__}. Use {SUPPORTED_TYPES}.")


def _enum(cls: type[Enum]) -> FieldCodec:
    members = cls.__members__

    def accepts(value: Any) -> bool:
        return type(value) is cls and members.get(value._name_) is value  # `_missing_` can make nameless members.

    def decode(wire: Any) -> Any:
        if not isinstance(wire, str) or wire not in members:
            raise mismatch(wire, cls.__name__)
        return members[wire]

    return FieldCodec(cls.__name__, accepts, lambda value: value._name_, decode)


def _flag(cls: type[Flag]) -> FieldCodec:
    """Return the codec of a flag. It is encoded as a number, because a combination of flags has no name."""

    def decode(wire: Any) -> Any:
        try:
            return cls(_scalar(int).decode(wire))
        except ValueError:
            raise mismatch(wire, cls.__name__) from None

    return FieldCodec(cls.__name__, lambda value: type(value) is cls, lambda value: value.value, decode)


def _record(cls: type) -> FieldCodec:
    codecs = {name: codec_of(annotation) for name, annotation in field_types(cls).items()}
    if issubclass(cls, tuple):
        return _fixed_tuple(cls.__name__, list(codecs.values()), cls)
    rebuild = rebuilder(cls, runs_user_code=hasattr(cls, "__post_init__"))

    def accepts(value: Any) -> bool:
        return type(value) is cls and all(codec.accepts(getattr(value, name)) for name, codec in codecs.items())

    def encode(value: Any) -> Any:
        return {name: codec.encode(getattr(value, name)) for name, codec in codecs.items()}

    def decode(wire: Any) -> Any:
        if object_in(wire, cls.__name__).keys() != codecs.keys():
            raise mismatch(wire, cls.__name__)
        return rebuild({name: codec.decode(wire[name]) for name, codec in codecs.items()})

    def parts(value: Any) -> list[Part]:
        return [(f".{name}", codec, getattr(value, name)) for name, codec in codecs.items() if type(value) is cls]

    return FieldCodec(cls.__name__, accepts, encode, decode, parts=parts)
