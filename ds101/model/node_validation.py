"""Checks that catch errors in a node class when it is defined, before anything runs."""

from __future__ import annotations

import dis
import inspect
from collections.abc import Sequence
from functools import lru_cache
from types import CodeType, FunctionType
from typing import Any

from ds101.errors import Mistake
from ds101.model.annotations import signature_of
from ds101.model.messages import Timer
from ds101.model.source_location import format_line_of

RESERVED_NAMES = frozenset(
    {"id", "peers", "random", "storage", "send", "broadcast", "set_timer", "cancel_timer", "now", "log"}
)
_SUSPENDS = inspect.CO_COROUTINE | inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR
_GLOBAL_ASSIGNMENTS = frozenset({dis.opmap["STORE_GLOBAL"], dis.opmap["DELETE_GLOBAL"]})


def check_signature(cls: type, name: str, events: Sequence[type]) -> None:
    """Raise `Mistake` if a handler cannot be called with the arguments for its events."""
    handler = getattr(cls, name)
    if not isinstance(handler, FunctionType):
        raise Mistake(f"{cls.__name__}.{name} overrides a handler, so it must be a method, but it is {handler!r}.")
    _check_synchronous(cls, handler, "a handler")
    for event in events:
        parameters = ("self", "timer") if issubclass(event, Timer) else ("self", "message", "sender")
        if not _can_bind(handler, len(parameters)):
            raise Mistake(
                f"{cls.__name__}.{name} handles {event.__name__}, so its signature must be "
                f"`def {name}({', '.join(parameters)})`. It is defined in {format_line_of(handler.__code__)}"
            )


@lru_cache(1_024)  # Labs create subclasses for every trial, and each one inherits all the handlers.
def _can_bind(function: FunctionType, arguments: int) -> bool:
    try:
        signature_of(function).bind(*range(arguments))
    except TypeError:
        return False
    return True


def _check_synchronous(cls: type, function: FunctionType, role: str) -> None:
    if function.__code__.co_flags & _SUSPENDS:
        raise Mistake(
            f"{cls.__name__}.{function.__name__} uses async or yield, but {role} must run to completion. "
            "To wait for something, send a message or set a timer, and then return. "
            "Only self.send(receiver, message) sends a message. "
            f"The method is defined in {format_line_of(function.__code__)}"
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
        raise Mistake(
            f"{cls.__name__}.start is called without arguments, so its signature must be `def start(self)`. "
            f"It is defined in {format_line_of(start.__code__)}"
        )


def check_member(cls: type, name: str, member: Any) -> None:
    """Raise `Mistake` if a method or class attribute cannot work in a node."""
    if name == "__init__" and not _can_call_without_arguments(member):
        raise Mistake(
            f"{cls.__name__}.__init__ has required parameters, but the runtime creates nodes without arguments. "
            "Write `def __init__(self)`, and use class attributes for settings."
        )
    if name in RESERVED_NAMES:
        raise Mistake(f"{cls.__name__}.{name} hides the built-in Node.{name}. Use another name.")
    check_no_global_assignment(cls, member)
    if name == "start" and isinstance(member, FunctionType):
        _check_start(cls, member)


def check_no_global_assignment(cls: type, member: Any) -> None:
    """Raise `Mistake` if a class member is a method that assigns to a global, which nodes would share."""
    if isinstance(member, FunctionType):
        _check_code(cls, member.__code__)


def _check_code(cls: type, code: CodeType) -> None:
    may_assign = not _GLOBAL_ASSIGNMENTS.isdisjoint(code.co_code[::2])  # This is much faster than disassembling.
    for instruction in dis.get_instructions(code) if may_assign else ():
        if instruction.opcode in _GLOBAL_ASSIGNMENTS:
            name = instruction.argval
            raise Mistake(
                f"{cls.__name__}.{code.co_name} changes the global {name!r}, but nodes share no memory. "
                f"Use self.{name} instead. The function is defined in {format_line_of(code)}"
            )
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            _check_code(cls, constant)
