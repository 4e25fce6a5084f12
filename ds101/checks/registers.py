"""The register model, with read, write, compare-and-set and append operations.

>>> from ds101.checks.fields import Named
>>> from ds101.history import Operation
>>> put = Operation("ada", "n1", Named("write", "x", (1,)), began=0.1, ended=0.2, outcome="ok")
>>> Register().translate(put)
ModelCall(request=Write(value=1, key='x'), reply=None)
"""

from collections.abc import Hashable
from dataclasses import dataclass
from typing import Any, ClassVar

from ds101.checks.fields import MEANING_HINT, argument_of, arguments_of, format_value, key_of, reply_value, success_flag
from ds101.checks.message_mapping import MappedModel, Reader, RequestTypes, keyed
from ds101.checks.model import ANY, DEPENDS, REFUSED, SAME, Effect
from ds101.checks.unknown import UNKNOWN
from ds101.errors import Mistake


@dataclass(frozen=True)
class Read:
    """A read. The reply is the current value."""

    key: Hashable = None
    asks: ClassVar[bool] = True


@dataclass(frozen=True)
class Write:
    """A write. The reply has no value."""

    value: Any
    key: Hashable = None


@dataclass(frozen=True)
class Cas:
    """A compare-and-set, which writes `new` if the value is `old`. The reply is True if it did."""

    old: Any
    new: Any
    key: Hashable = None
    succeeds: ClassVar[bool] = True


@dataclass(frozen=True)
class Append:
    """An append to a string or a tuple. The reply has no value."""

    value: Any
    key: Hashable = None


def write_of(request: Any, reply: Any, field: str) -> tuple[Any, Any]:
    return Write(argument_of(request, field), key_of(request, field)), None


def _append(request: Any, reply: Any, field: str) -> tuple[Any, Any]:
    return Append(argument_of(request, field), key_of(request, field)), None


def cas_of(request: Any, reply: Any, field: str) -> tuple[Any, Any]:
    arguments = arguments_of(request, field)
    if len(arguments) == 1 and isinstance(arguments[0], tuple):
        arguments = arguments[0]
    if len(arguments) != 2:
        raise Mistake(
            f"{request!r} must have two fields besides {field}: the expected value and the new value. {MEANING_HINT}"
        )
    return Cas(arguments[0], arguments[1], key_of(request, field)), success_flag(reply)


def _appended(state: Any, value: Any) -> Any:
    if any(isinstance(value, kind) and isinstance(state, kind | None) for kind in (str, bytes, tuple)):
        return value if state is None else state + value
    raise Mistake(
        f"Cannot append {format_value(value)} to {format_value(state)}. Append strings to strings, or lists to lists."
    )


READ = keyed(Read, reply_value)


@dataclass(frozen=True, kw_only=True)
class Register(MappedModel):
    """A register for each key, with read, write, compare-and-set and append operations.

    `Register(read=Get, write=Put)` is enough if the messages follow these conventions:

    - `Get` has no fields other than an optional `key`.
    - `Put` has a `value` field, or only one field besides its key.
    - The reply to `Get` has a `value` field, or only one field.
    - A `cas` request has the expected value and the new value. The only Boolean field of its reply indicates success.

    Without arguments, the model recognizes Jepsen's operation names: read, write, cas and append.
    """

    read: RequestTypes = "read"
    write: RequestTypes = "write"
    cas: RequestTypes = "cas"
    append: RequestTypes = "append"
    initial: Any = None
    READERS: ClassVar[dict[str, Reader]] = {"read": READ, "write": write_of, "cas": cas_of, "append": _append}

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        match request:
            case Read():
                return state if reply == state else REFUSED
            case Write(value):
                return value
            case Append(value):
                return _appended(state, value)
            case Cas(old, new):
                if reply == (state == old):
                    return new if state == old else state
                return REFUSED
        raise Mistake(f"A register supports read, write, compare-and-set and append, but not {request!r}.")

    def effect(self, request: Any, reply: Any) -> Effect:
        match request, reply:
            case Read(), _:
                return Effect(reply, SAME) if reply is not UNKNOWN else Effect(ANY, SAME)
            case Write(value), _:
                return Effect(ANY, value)
            case Cas(), False:
                return Effect(DEPENDS, SAME)
            case Cas(old, new), _:
                return Effect(old, new)
        return Effect()

    def describe(self, state: Any) -> str:
        return f"the value is {format_value(state)}"
