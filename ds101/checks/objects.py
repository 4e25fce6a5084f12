"""Models of counters, queues and locks.

>>> Queue().step((1, 2), Dequeue(), 1)
(2,)
>>> Queue().step((1, 2), Dequeue(), 2)
REFUSED
>>> Lock().step("ada", Acquire("bob"), False), Lock().step("ada", Acquire("bob"), True)
('ada', REFUSED)
"""

from collections.abc import Hashable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, ClassVar

from ds101.checks.fields import Named, argument_of, arguments_of, format_value, key_of, reply_value, success_flag
from ds101.checks.message_mapping import MappedModel, Reader, RequestTypes, keyed
from ds101.checks.model import ANY, DEPENDS, REFUSED, SAME, Effect
from ds101.checks.registers import Read
from ds101.checks.unknown import UNKNOWN
from ds101.checks.values import hashable, unwrapped
from ds101.errors import Mistake


@dataclass(frozen=True)
class Add:
    """An addition to a counter. The reply is the new count, or None if the count is not reported."""

    amount: Any = 1
    key: Hashable = None


@dataclass(frozen=True)
class Enqueue:
    """The insertion of a value at the end of a queue. The reply has no value."""

    value: Any
    key: Hashable = None


@dataclass(frozen=True)
class Dequeue:
    """The removal of the first value from a queue. The reply is that value, or None if the queue is empty."""

    key: Hashable = None
    asks: ClassVar[bool] = True


@dataclass(frozen=True)
class Acquire:
    """An attempt to acquire a lock. The reply is True if it was granted. The owner defaults to the client."""

    owner: Hashable = None
    key: Hashable = None
    succeeds: ClassVar[bool] = True


@dataclass(frozen=True)
class Release:
    """The release of a lock. The reply is True if the owner held it."""

    owner: Hashable = None
    key: Hashable = None
    succeeds: ClassVar[bool] = True


def _add(request: Any, reply: Any, field: str) -> tuple[Any, Any]:
    amount = argument_of(request, field) if arguments_of(request, field) else 1
    return Add(amount, key_of(request, field)), None if isinstance(request, Named) else reply_value(reply, field)


def _sum(count: Any, amount: Any) -> Any:
    first, second = unwrapped(count), unwrapped(amount)
    if not isinstance(first, bool) and not isinstance(second, bool):
        with suppress(TypeError, ArithmeticError):
            return hashable(first + second)
    raise Mistake(f"Cannot add {format_value(amount)} to the count {format_value(count)}. Use numbers of one type.")


@dataclass(frozen=True, kw_only=True)
class Counter(MappedModel):
    """A counter for each key, with add and read operations. An add request without an argument adds 1."""

    add: RequestTypes = "add"
    read: RequestTypes = "read"
    initial: Any = 0
    READERS: ClassVar[dict[str, Reader]] = {"add": _add, "read": keyed(Read, reply_value)}

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        match request:
            case Read():
                return state if reply == state else REFUSED
            case Add(amount):
                total = _sum(state, amount)
                return total if reply is None or reply == total else REFUSED
        raise Mistake(f"A counter supports add and read, but not {request!r}.")

    def effect(self, request: Any, reply: Any) -> Effect:
        if isinstance(request, Read):
            return Effect(ANY if reply is UNKNOWN else reply, SAME)
        return Effect()

    def describe(self, state: Any) -> str:
        return f"the count is {format_value(state)}"


def _enqueue(request: Any, reply: Any, field: str) -> tuple[Any, Any]:
    return Enqueue(argument_of(request, field), key_of(request, field)), None


@dataclass(frozen=True, kw_only=True)
class Queue(MappedModel):
    """A first-in, first-out queue. A reply without fields to a dequeue means that the queue was empty."""

    enqueue: RequestTypes = "enqueue"
    dequeue: RequestTypes = "dequeue"
    initial: Any = ()
    READERS: ClassVar[dict[str, Reader]] = {"enqueue": _enqueue, "dequeue": keyed(Dequeue, reply_value)}

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        match request:
            case Enqueue(value):
                return (*state, value)
            case Dequeue():
                head = state[0] if state else None
                return state[1:] if reply == head else REFUSED
        raise Mistake(f"A queue supports enqueue and dequeue, but not {request!r}.")

    def effect(self, request: Any, reply: Any) -> Effect:
        return Effect((), SAME) if isinstance(request, Dequeue) and reply is None else Effect()

    def describe(self, state: Any) -> str:
        return f"the queue holds {', '.join(map(format_value, state))}" if state else "the queue is empty"


def _lock(make: type[Acquire] | type[Release]) -> Reader:
    return lambda request, reply, field: (make(None, key_of(request, field)), success_flag(reply))


@dataclass(frozen=True, kw_only=True)
class Lock(MappedModel):
    """A non-reentrant lock, which is granted only while it is free and can be released only by its holder.

    The owner is the client, unless `meaning` names another one. A reply's only Boolean field says whether the request
    succeeded. A reply without such a field means success.
    """

    acquire: RequestTypes = "acquire"
    release: RequestTypes = "release"
    READERS: ClassVar[dict[str, Reader]] = {"acquire": _lock(Acquire), "release": _lock(Release)}

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        match request:
            case Acquire(owner):
                free = state is None
                if reply == free:
                    return owner if free else state
                return REFUSED
            case Release(owner):
                is_holder = state == owner
                if reply == is_holder:
                    return None if is_holder else state
                return REFUSED
        raise Mistake(f"A lock supports acquire and release, but not {request!r}.")

    def effect(self, request: Any, reply: Any) -> Effect:
        if reply is False:
            return Effect(DEPENDS, SAME)
        return Effect(None, request.owner) if isinstance(request, Acquire) else Effect(request.owner, None)

    def describe(self, state: Any) -> str:
        return "the lock is free" if state is None else f"{format_value(state)} holds the lock"
