"""Checks that catch errors in a node class when it is defined, before anything runs."""

import inspect
from collections.abc import Sequence
from functools import lru_cache
from types import FunctionType
from typing import Any

from ds101.errors import Mistake
from ds101.introspection.annotations import signature_of
from ds101.introspection.bytecode import first_global_assignment, first_yield_line
from ds101.introspection.source_location import format_def_line, format_line_of, format_location
from ds101.model.messages import Timer

RESERVED_NAMES = frozenset(
    {"id", "peers", "random", "storage", "send", "broadcast", "set_timer", "cancel_timer", "now", "log"}
)
_SUSPENDS = inspect.CO_COROUTINE | inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR


def mistake_at(problem: str, where: str, remedy: str) -> Mistake:
    """Return an error that has the problem, the user's line and the remedy on one line each."""
    return Mistake(f"{problem}\n  {where}\n{remedy}", is_located=True)


def advice_on_reserved(name: str) -> str:
    """Say what to do instead of redefining one of `RESERVED_NAMES`."""
    if name == "storage":  # Under another name, the data would be lost in a crash.
        return (
            'To save a value, assign to a key instead, as in `self.storage["state"] = value`. '
            "If the line only creates an empty storage, delete it."
        )
    if name in ("id", "peers", "random"):
        return "It is already set, so delete your definition. If yours means something else, rename it and its uses."
    return "Rename yours, here and wherever you use it."


def check_signature(cls: type, name: str, events: Sequence[type]) -> None:
    """Raise `Mistake` if a handler cannot be called with the arguments for its events."""
    handler = getattr(cls, name)
    if not isinstance(handler, FunctionType):
        raise Mistake(f"{cls.__name__}.{name} overrides a handler, so it must be a method, but it is {handler!r}.")
    _check_synchronous(cls, handler, "a handler")
    for event in events:
        parameters = ("self", "timer") if issubclass(event, Timer) else ("self", "message", "sender")
        if not _can_bind(handler, len(parameters)):
            is_mixed = len({issubclass(each, Timer) for each in events}) > 1
            raise mistake_at(
                f"{cls.__name__}.{name} handles {event.__name__}, so its signature must be "
                f"`def {name}({', '.join(parameters)})`.",
                format_def_line(handler.__code__),
                "A timer has no sender, so write one method for the messages and another for the timers."
                if is_mixed
                else "Correct the number of parameters, whose names are up to you, or the type in its @on.",
            )


@lru_cache(1_024)  # Labs create subclasses for every trial, and each one inherits all the handlers.
def _can_bind(function: FunctionType, arguments: int) -> bool:
    try:
        signature_of(function).bind(*range(arguments))
    except TypeError:
        return False
    return True


def _check_synchronous(cls: type, function: FunctionType, role: str) -> None:
    code = function.__code__
    if not code.co_flags & _SUSPENDS:
        return
    if code.co_flags & inspect.CO_GENERATOR:
        line = first_yield_line(code)
        where = format_location((code.co_filename, line, code.co_name))
        remedy = "Remove `yield`. Send a message with `self.send(receiver, message)`."
    else:
        where = format_def_line(code)
        remedy = "Remove `async` and `await`."
    raise mistake_at(
        f"{cls.__name__}.{function.__name__} uses async or yield, but {role} must run to completion.",
        where,
        f"{remedy} To wait for something, set a timer and return.",
    )


def _can_call_without_arguments(method: Any) -> bool:
    """Return whether a method needs no argument other than `self`."""
    try:
        signature_of(method).bind("self")
    except TypeError:
        return False
    return True


def _check_start(cls: type, start: FunctionType) -> None:
    _check_synchronous(cls, start, "start")
    if not _can_call_without_arguments(start):
        raise mistake_at(
            f"{cls.__name__}.start is called without arguments, so its signature must be `def start(self)`.",
            format_def_line(start.__code__),
            "Remove the other parameters. A node finds its name in self.id and the other names in self.peers.",
        )


def check_member(cls: type, name: str, member: Any) -> None:
    """Raise `Mistake` if a method or class attribute cannot work in a node."""
    if name == "__init__" and not _can_call_without_arguments(member):
        raise Mistake(
            f"{cls.__name__}.__init__ has required parameters, but the runtime creates nodes without arguments. "
            "Write `def __init__(self)`, and use class attributes for settings."
        )
    if name in RESERVED_NAMES:
        raise Mistake(f"{cls.__name__}.{name} hides the built-in Node.{name}. {advice_on_reserved(name)}")
    check_no_global_assignment(cls, member)
    if name == "start" and isinstance(member, FunctionType):
        _check_start(cls, member)


def check_no_global_assignment(cls: type, member: Any) -> None:
    """Raise `Mistake` if a class member is a method that assigns to a global, which nodes would share."""
    if not isinstance(member, FunctionType):
        return
    if assignment := first_global_assignment(member.__code__):
        code, name = assignment
        raise Mistake(
            f"{cls.__name__}.{code.co_name} changes the global {name!r}, but nodes share no memory. "
            f"Use self.{name} instead, and assign its first value in `start`. "
            f"The function is defined in {format_line_of(code)}"
        )
