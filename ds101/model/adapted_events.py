"""The copies of events that the user's code gets from a trace, in which the obvious comparisons are right.

The library itself reads the plain events, which are faster, and in which a call's address differs from its client.
"""

import re
import sys
from collections.abc import Collection, Mapping
from dataclasses import fields
from functools import lru_cache
from operator import attrgetter
from types import CodeType, FrameType
from typing import Any

from ds101.errors import Mistake
from ds101.event import Event
from ds101.introspection.bytecode import instructions_of
from ds101.introspection.message_carrier import MessageCarrier, is_message_or_class
from ds101.model.addresses import address_of, with_addresses
from ds101.model.field_codecs import DecodeError
from ds101.model.messages import Message, Timer, decode_body, with_subclasses

_END_OF_ADDRESS = re.compile(r"\.\d+'")
_values_of = attrgetter(*(field.name for field in fields(Event)))


class TypeName(str):
    """The `type` of an event, which also equals the class of that name and its base classes."""

    types: Mapping[str, type]
    clients: Collection[str]

    @property
    def named_class(self) -> type | None:
        """The class of this name. A loaded trace has no classes, so any that is defined has to do."""
        if self in self.types:
            return self.types[self]
        return {cls.__name__: cls for base in (Message, Timer) for cls in with_subclasses(base)}.get(self)

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, type):
            return str.__eq__(self, other)
        ancestors = getattr(self.named_class, "__mro__", ())
        return other.__name__ in (self, *(base.__name__ for base in ancestors))

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __reduce__(self) -> Any:
        return str, (str(self),)

    def __deepcopy__(self, memo: Any) -> TypeName:
        return self

    def __hash__(self) -> int:
        if _is_searching_classes(sys._getframe(1)):
            raise Mistake("A set or a dict cannot find `event.type` among classes. Use a tuple, as in `(Put, Get)`.")
        return str.__hash__(self)


def _is_searching_classes(frame: FrameType) -> bool:
    """Return whether a frame is running an `in` whose right side has message classes, whose hashes would differ."""
    for name in _container_names(frame.f_code, frame.f_lasti):
        value = frame.f_locals.get(name, frame.f_globals.get(name))
        if any(map(is_message_or_class, value if isinstance(value, set | frozenset | dict) else [value])):
            return True
    return False


@lru_cache(1024)
def _container_names(code: CodeType, offset: int) -> list[str]:
    """Return the variables on the right side of the `in` at an offset, which is a name or a set display."""
    *earlier, running = (step for step in instructions_of(code) if step.offset <= offset)
    if running.opname != "CONTAINS_OP":
        return []
    container = earlier.pop()
    operands = earlier[-container.argval :] if container.opname == "BUILD_SET" else [container]
    return [step.argval for step in operands if isinstance(step.argval, str) and step.opname != "LOAD_CONST"]


class AdaptedEvent(MessageCarrier, Event):
    """An event that also behaves like its message or timer in `isinstance`, `match`, `==` and field access."""

    __slots__ = ()

    def _classes(self) -> tuple[type, ...]:
        cls = self.type.named_class if isinstance(self.type, TypeName) else None
        return (cls,) if cls else ()

    def _messages(self) -> tuple[Any, ...]:
        name: Any = self.type
        body = copy_of_json(self.body)
        try:
            return tuple(with_addresses(decode_body(cls, body), name.clients) for cls in self._classes())
        except DecodeError:
            raise Mistake(
                f"This {self.kind!r} event does not record the fields of its {name}. Use the 'send' event of a message "
                "that is not too long for the trace, or compare `event.type`."
            ) from None

    def __eq__(self, other: Any) -> bool:
        if is_message_or_class(other):
            return self._carries(other)
        return bool(_values_of(self) == _values_of(other)) if isinstance(other, Event) else NotImplemented


def copy_of_json(data: Any) -> Any:
    """Return a deep copy of JSON data, in which all strings are plain."""
    if isinstance(data, str):
        return str.__str__(data)
    if isinstance(data, dict):
        return {copy_of_json(key): copy_of_json(item) for key, item in data.items()}
    return type(data)(map(copy_of_json, data)) if type(data) in (list, tuple) else data


def adapted(event: Event, clients: Collection[str], types: Mapping[str, type]) -> Event:
    """Return a copy of an event for the user's code, given the clients and the types of its run."""
    name = event.type
    if name:
        name = TypeName(name)
        name.types = types
        name.clients = clients
    src = address_of(event.src, clients)
    dst = address_of(event.dst, clients)
    body = copy_of_json(event.body)
    if _END_OF_ADDRESS.search(repr(body)):  # This is much faster than searching the body itself.
        body = with_addresses(body, clients)
    return AdaptedEvent(
        event.id, event.kind, event.at, event.node, event.clock, event.cause, src, dst, name, body, event.detail
    )


def plain(event: Event) -> Event:
    """Return the event that the library works with, if this is a copy that `adapted` has made."""
    return Event(*map(copy_of_json, _values_of(event))) if type(event) is AdaptedEvent else event
