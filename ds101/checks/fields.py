"""Conventions for the fields of requests and replies, which spare a lab from describing its messages to a model.

- The key is the field named `key`. If there is no such field, there is a single object.
- A request's arguments are its other fields, in order. If a model expects one argument, a `value` field takes priority.
- A reply's value is its `value` field, or else its only field. The value of a reply without fields is None.

>>> from ds101 import Message
>>> class Put(Message):
...     key: str
...     value: int
>>> key_of(Put("x", 1)), arguments_of(Put("x", 1))
('x', (1,))
>>> arguments_of(Named("cas", "x", (1, 2)))
(1, 2)
>>> class Got(Message):
...     value: int
>>> reply_value(Got(3)), reply_value(3)
(3, 3)
"""

from collections.abc import Hashable
from dataclasses import dataclass, fields, is_dataclass
from typing import Any

from ds101.checks.unknown import UNKNOWN
from ds101.checks.values import FrozenMap, unwrapped
from ds101.checks.values import hashable as hashable
from ds101.errors import Mistake
from ds101.text import truncate, value_text

KEY = "key"
MAX_LABEL_VALUE_LENGTH = 20
MEANING_HINT = "Otherwise, pass the model a function that interprets it: `meaning=lambda request, reply: ...`."


@dataclass(frozen=True)
class Named:
    """A request that is identified by a name instead of a class, as in Jepsen's histories: `cas("x", 1, 2)`."""

    name: str
    key: Any = None
    arguments: tuple[Any, ...] = ()

    def __repr__(self) -> str:
        values = self.arguments if self.key is None else (self.key, *self.arguments)
        return f"{self.name}({', '.join(map(repr, values))})"


def _fields_of(value: Any) -> dict[str, Any]:
    if not is_dataclass(value) or isinstance(value, type):
        return {}
    return {field.name: getattr(value, field.name) for field in fields(value)}


def key_of(request: Any, field: str = KEY) -> Hashable:
    """Return a request's key, or None if it has none."""
    key: Hashable = hashable(request.key if isinstance(request, Named) else _fields_of(request).get(field))
    return key


def arguments_of(request: Any, field: str = KEY) -> tuple[Any, ...]:
    """Return the values of a request's fields, except for the key."""
    if isinstance(request, Named):
        return tuple(hashable(value) for value in request.arguments)
    return tuple(hashable(value) for name, value in _fields_of(request).items() if name != field)


def argument_of(request: Any, field: str = KEY) -> Any:
    """Return a request's single argument, and raise `Mistake` if it is ambiguous."""
    values = _fields_of(request)
    if not isinstance(request, Named) and "value" in values:
        return hashable(values["value"])
    arguments = arguments_of(request, field)
    if len(arguments) != 1:
        raise Mistake(
            f"{request!r} has {len(arguments)} fields besides {field}, so its argument is unclear. "
            f"Put the argument in a field named value. {MEANING_HINT}"
        )
    return arguments[0]


def reply_value(reply: Any, field: str = KEY) -> Any:
    """Return the value in a reply, and raise `Mistake` if it is ambiguous."""
    if reply is UNKNOWN or not is_dataclass(reply):
        return hashable(reply)
    values = _fields_of(reply)
    if "value" in values:
        return hashable(values["value"])
    rest = [value for name, value in values.items() if name != field]
    if len(rest) > 1:
        raise Mistake(
            f"{reply!r} has several fields, so its result is unclear. "
            f"Put the result in a field named value. {MEANING_HINT}"
        )
    return hashable(rest[0]) if rest else None


def success_flag(reply: Any) -> Any:
    """Return a reply's only Boolean field, or True if it has none. Raise `Mistake` if it has several."""
    if reply is UNKNOWN:
        return UNKNOWN
    if isinstance(reply, bool):
        return reply
    flags = [value for value in _fields_of(reply).values() if isinstance(value, bool)]
    if len(flags) > 1:
        raise Mistake(
            f"{reply!r} has {len(flags)} Boolean fields, so it is unclear whether the request succeeded. "
            f"Use at most one. {MEANING_HINT}"
        )
    return flags[0] if flags else True


def format_value(value: Any) -> str:
    """Format a value like `repr`, truncated to 60 characters."""
    return value_text(dict(value) if isinstance(value, FrozenMap) else value, 60)


def format_key(key: Any) -> str:
    """Format a key, without quotation marks if it is a string that is not blank: `x` or `('a', 1)`."""
    name = unwrapped(key)
    return truncate(str(name), 60) if isinstance(name, str) and name.strip() else format_value(key)


def key_prefix(key: Any) -> str:
    """Return the beginning of a headline about one key, such as `Key 'x': `. It is empty if the key is None."""
    return "" if key is None else f"Key {format_value(unwrapped(key))}: "


def short_text(request: Any, reply: Any, outcome: str, field: str = KEY) -> str:
    """Format an operation as a short label without its key: `Put(1)`, `Get() → 1` or `Put(1) → ?`."""
    if isinstance(request, Named):
        name, arguments = request.name, request.arguments
    elif is_dataclass(request):
        name, arguments = type(request).__name__, tuple(v for n, v in _fields_of(request).items() if n != field)
    else:
        return f"{label_text(request)}{_reply_suffix(reply, outcome)}"
    return f"{name}({', '.join(map(label_text, arguments))}){_reply_suffix(reply, outcome)}"


def label_text(value: Any) -> str:
    """Format a value briefly enough for a label."""
    return value_text(value, MAX_LABEL_VALUE_LENGTH)


def _reply_suffix(reply: Any, outcome: str) -> str:
    if outcome == "fail":
        return " → failed"
    if outcome != "ok":
        return " → ?"
    if not is_dataclass(reply):
        return "" if reply is None else f" → {label_text(reply)}"
    values = list(_fields_of(reply).values())
    if len(values) == 1:
        return f" → {label_text(values[0])}"
    return f" → {type(reply).__name__}" + (f"({', '.join(map(label_text, values))})" if values else "")
