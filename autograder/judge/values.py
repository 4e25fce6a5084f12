"""Decoding plain data from a sandbox. Any other value is represented by opaque bytes and a display text.

>>> from ds101.canonical.binary import to_bytes
>>> decode_plain(to_bytes({"a": (1, {2})}))
{'a': (1, {2})}
>>> Opaque(b"...", "Role.LEADER")
Role.LEADER
"""

import struct
import zlib
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

import msgspec

from autograder.judge.errors import ProtocolError
from autograder.judge.untrusted_text import MAX_KINDS, MAX_SHOWN, printable, trusted_kind, trusted_location
from ds101.errors import Mistake
from ds101.introspection.source_location import SourceLocation
from ds101.labs.functions.isolated_call import Died, OpaqueObject, Raised, Returned, TimedOut
from ds101.model.messages import Message, Timer

MAX_DEPTH = 100
MAX_OBJECT_DEPTH = 50  # The contents of deeper objects, such as the tail of a linked list, are skipped.
MUTABLE_TAGS = ("l", "s", "d", "O")
MAX_PARTS = 1_000_000  # items per value, counting a shared item each time that it occurs
MAX_NAME = 80  # characters
_decode = msgspec.msgpack.Decoder().decode
_OUTCOMES = {f"{kind.__module__}:{kind.__name__}": kind for kind in (Returned, Raised, TimedOut, Died, OpaqueObject)}
_NEWOBJ = "copyreg:__newobj__"


@dataclass(frozen=True, slots=True, repr=False)
class Opaque:
    """A placeholder for a student's value. It compares by its bytes and displays as the text that came with them."""

    data: bytes
    text: str = field(default="…", compare=False)

    def __repr__(self) -> str:
        return self.text


def opaque(data: bytes, text: str) -> Opaque:
    """Create an `Opaque` value whose text is safe to display."""
    if len(text) > MAX_SHOWN:
        # Changes are detected by comparing strings, so a checksum stands in for the part that is left out.
        checksum = zlib.crc32(text.encode(errors="replace"))
        kept = MAX_SHOWN // 3
        text = f"{text[:kept]}…(checksum {checksum:08x})…{text[-kept:]}"
    return Opaque(data, printable(text))


def decode_plain(data: bytes, types: Mapping[str, type[Any]] | None = None) -> Any:
    """Decode canonical bytes into built-in containers, numbers, strings and known messages.

    Args:
        data: The bytes from a sandbox.
        types: The message and timer types that may be constructed, by name.

    Returns:
        The value, in which an `OpaqueObject` replaces each object of any other class.

    Raises:
        ProtocolError: The bytes are malformed, or the value is too large or too deeply nested.
    """
    try:
        return _Decoder(types or {}).value(_decode(data), 0)
    except (
        msgspec.MsgspecError,
        struct.error,
        RecursionError,
        ValueError,
        TypeError,
        LookupError,
        AttributeError,
        Mistake,
    ) as error:
        raise ProtocolError(f"the sandboxed process sent a value that is malformed ({type(error).__name__})") from None


class _Decoder:
    """The decoder for one value. It tracks the mutable objects seen so far, and their sizes, to resolve references."""

    def __init__(self, types: Mapping[str, type[Any]]) -> None:
        self.types = types
        self.seen: list[Any] = []
        self.sizes: list[int] = []  # The size of an object is 0 until it is complete.
        self.parts = 0

    def value(self, tree: Any, depth: int) -> Any:
        self._count(1)
        if type(tree) is not list:
            return tree
        if depth > MAX_DEPTH:
            raise ProtocolError("the sandboxed process sent a value that is nested too deeply")
        tag, *parts = tree
        if tag == "=":
            return self._resolve(parts[0])
        read = getattr(self, f"_read_{tag}", None) if isinstance(tag, str) and len(tag) == 1 else None
        return OpaqueObject("object") if read is None else read(parts, depth + 1)

    def _count(self, parts: int) -> None:
        self.parts += parts
        if self.parts > MAX_PARTS:
            raise ProtocolError(f"the sandboxed process sent a value with more than {MAX_PARTS:,} items")

    def _resolve(self, number: int) -> Any:
        """Resolve a reference to an earlier object. A cyclic reference is not followed."""
        if not self.sizes[number]:
            return OpaqueObject("…")
        self._count(self.sizes[number])
        return self.seen[number]

    def _register(self, container: Any) -> Callable[[], None]:
        """Register a mutable object, and return a function to call once it is complete."""
        number, before = len(self.seen), self.parts
        self.seen.append(container)
        self.sizes.append(0)

        def complete() -> None:
            self.sizes[number] = self.parts - before + 1

        return complete

    def _read_i(self, parts: list[Any], _: int) -> int:
        return int(parts[0])

    def _read_b(self, parts: list[Any], _: int) -> bool:
        return bool(parts[0])

    def _read_f(self, parts: list[Any], _: int) -> float:
        return float(struct.unpack(">d", parts[0])[0] if isinstance(parts[0], bytes) else parts[0])

    def _read_t(self, parts: list[Any], depth: int) -> tuple[Any, ...]:
        return tuple(self.value(part, depth) for part in parts)

    def _read_l(self, parts: list[Any], depth: int) -> list[Any]:
        container: list[Any] = []
        complete = self._register(container)
        if list in map(type, parts):
            container += [self.value(part, depth) for part in parts]
        else:  # Strings and numbers need no decoding, and a check may ask for tens of thousands of them.
            self._count(len(parts))
            container += parts
        complete()
        return container

    def _read_s(self, parts: list[Any], depth: int) -> set[Any]:
        container: set[Any] = set()
        complete = self._register(container)
        container.update(self.value(part, depth) for part in parts)
        complete()
        return container

    def _read_z(self, parts: list[Any], depth: int) -> frozenset[Any]:
        return frozenset(self.value(part, depth) for part in parts)

    def _read_d(self, parts: list[Any], depth: int) -> dict[Any, Any]:
        container: dict[Any, Any] = {}
        complete = self._register(container)
        container.update(self._pairs(parts, depth))
        complete()
        return container

    def _read_L(self, parts: list[Any], depth: int) -> list[Any]:  # noqa: N802  # L, S and D tag values from storage.
        return [self.value(part, depth) for part in parts[1:]]

    def _read_S(self, parts: list[Any], depth: int) -> set[Any]:  # noqa: N802
        return {self.value(part, depth) for part in parts[1:]}

    def _read_D(self, parts: list[Any], depth: int) -> dict[Any, Any]:  # noqa: N802
        return dict(self._pairs(parts[1:], depth))

    def _pairs(self, parts: list[Any], depth: int) -> Iterator[tuple[Any, Any]]:
        for key, value in zip(parts[::2], parts[1::2], strict=True):
            yield self.value(key, depth), self.value(value, depth)

    def _read_o(self, parts: list[Any], depth: int) -> Any:
        """Decode an object. Only frozen dicts, messages, timers and call outcomes are ever constructed."""
        constructor, arguments, state, items, pairs = parts
        if constructor != _NEWOBJ or items is not None or pairs is not None:
            return self._foreign(parts, depth)
        name = arguments[1][1]
        if name == "builtins:frozendict":
            return frozendict(self.value(arguments[2], depth))
        event_type = self.types.get(name.rpartition(":")[2])
        if name in _OUTCOMES:
            return _outcome(_OUTCOMES[name], self.value(state, depth))
        if event_type is None or not issubclass(event_type, Message | Timer):
            return self._foreign(parts, depth)
        return event_type(**self.value(state, depth))

    def _read_O(self, parts: list[Any], depth: int) -> OpaqueObject:  # noqa: N802  # O tags a mutable object.
        number, complete = len(self.seen), self._register(OpaqueObject("…"))
        placeholder = self.seen[number] = self._foreign(parts, depth)
        complete()
        return placeholder

    def _foreign(self, parts: list[Any], depth: int) -> OpaqueObject:
        """Return a placeholder for an unknown object. Read its contents anyway, as later values may use them."""
        constructor, arguments, state, items, pairs = parts
        contents = [arguments, state, items, *(pairs[1:] if pairs else [])]
        if depth > MAX_OBJECT_DEPTH:
            self._skip(contents)
        else:
            for part in contents:
                self.value(part, depth)
        try:
            name = str(arguments[1][1] if constructor == _NEWOBJ else constructor)
        except LookupError, TypeError:
            name = "object"
        return _foreign_named(name)

    def _skip(self, trees: list[Any]) -> None:
        """Count the mutable objects in these values without decoding them, so that later references stay valid."""
        while trees:
            tree = trees.pop()
            self._count(1)
            if type(tree) is list:
                if tree[0] in MUTABLE_TAGS:
                    self._register(OpaqueObject("…"))
                trees += tree[1:]


def _outcome(kind: Any, fields: Any) -> Any:
    """Build the outcome of a call, validating the types of its fields."""
    outcome = kind(**fields) if isinstance(fields, dict) else kind(*fields)
    match outcome:
        case Returned():
            return outcome
        case Raised(kinds=(str(), *_), message=str(), module=str(), remedy=str(), subject=str()):
            return Raised(
                tuple(map(printable, outcome.kinds[:MAX_KINDS])),
                printable(outcome.message),
                trusted_location(msgspec.convert(outcome.place, SourceLocation | None)),
                printable(outcome.module),
                trusted_kind(outcome.kind).value,
                printable(outcome.remedy),
                printable(outcome.subject),
            )
        case TimedOut(after=float() | int()):
            return outcome
        case Died(exit_code=int()):
            return outcome
        case OpaqueObject(kind=str(name)):
            return OpaqueObject(printable(name)[:MAX_NAME])
    raise ValueError


def _foreign_named(name: str) -> OpaqueObject:
    return OpaqueObject(printable(name.rpartition(":")[2])[:MAX_NAME])


__all__ = ["Opaque", "decode_plain", "opaque", "printable"]
