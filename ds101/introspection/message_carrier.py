"""The base of the records that carry a message: an item of `sent`, an operation and an event.

A report prints such a record as its message, so in the user's code, `isinstance`, `match` and field access see through
it. The library tells records from messages by their classes, and always gets the real ones.
"""

import sys
from functools import lru_cache
from types import FrameType
from typing import TYPE_CHECKING, Any

from ds101.introspection.user_code import belongs_to_user

# These modules ask on behalf of their callers, as in `reversed(trace)`, or `isinstance` with an abstract class.
_INTERMEDIARIES = frozenset({"abc", "collections.abc", "functools"})


def is_called_by_user() -> bool:
    """Return whether the user's code has called the function that asks."""
    frame: FrameType | None = sys._getframe(1).f_back
    while frame is not None and frame.f_globals.get("__name__") in _INTERMEDIARIES:
        frame = frame.f_back
    return frame is not None and _is_users(frame.f_code, frame.f_globals.get("__name__"))


@lru_cache(1024)
def _is_users(code: Any, module: Any) -> bool:
    return belongs_to_user(code, {"__name__": module})


def is_message_or_class(value: Any) -> bool:
    """Return whether a value is a message, a timer or one of their classes."""
    kind = type(value)
    return hasattr(value if issubclass(kind, type) else kind, "__ds101_value__")


class MessageCarrier:
    """A record that also behaves like the messages in it. Its own fields take precedence over theirs."""

    __slots__ = ()

    def _messages(self) -> tuple[Any, ...]:
        raise NotImplementedError

    def _classes(self) -> tuple[type, ...]:
        return tuple(filter(is_message_or_class, map(type, self._messages())))

    def _carries(self, wanted: Any) -> bool:
        """Return whether the record has this message, or one of this class."""
        if isinstance(wanted, type):
            return any(issubclass(cls, wanted) for cls in self._classes())
        return type(wanted) in self._classes() and wanted in self._messages()

    @property  # type: ignore[misc]  # `isinstance` and `match` consult this if the real class does not match.
    def __class__(self) -> Any:
        kind: Any = type(self)
        return _subclass_of_all(kind, *self._classes()) if is_called_by_user() else kind

    if not TYPE_CHECKING:  # Otherwise, a type checker would accept any attribute of a record.

        def __getattr__(self, name: str) -> Any:
            if not name.startswith("_") and is_called_by_user():
                for message in filter(is_message_or_class, self._messages()):
                    if hasattr(message, name):
                        return getattr(message, name)
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}", name=name, obj=self)

    def __reduce_ex__(self, protocol: Any) -> Any:
        if is_called_by_user():  # `pickle` refuses the usual form if `__class__` is not the real class.
            return object.__new__, (type(self),), *super().__reduce_ex__(protocol)[2:]
        return super().__reduce_ex__(protocol)


class _Unannounced:
    """A base class that keeps `Message` from treating a subclass as a new type of message."""

    def __init_subclass__(cls) -> None:
        pass


@lru_cache(256)
def _subclass_of_all(*classes: Any) -> type:
    """Return a class that `issubclass` accepts for all of these. Real bases would list it among their subclasses."""
    ancestors = dict.fromkeys(base for cls in classes for base in cls.__mro__ if base is not object)

    class WithAncestors(type):
        def mro(cls) -> list[type]:
            return [cls, _Unannounced, *ancestors, object]

    # The layout of the record's class is needed for its slots.
    return WithAncestors(classes[0].__name__, (_Unannounced, classes[0]), {})
