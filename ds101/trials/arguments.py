"""Checks for the plain arguments of this package: numbers, lists and functions.

>>> check_number("unit", -1, positive=True)
Traceback (most recent call last):
    ...
ds101.errors.Mistake: unit=-1 is not valid. Use a finite number above 0.
"""

import reprlib
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from math import inf
from numbers import Integral, Real
from random import Random
from typing import Any

from ds101.errors import Mistake
from ds101.model.arguments import accepts_arguments
from ds101.model.messages import Message
from ds101.model.node import Node

_tolerated: ContextVar[list[str] | None] = ContextVar("tolerated", default=None)
_short = reprlib.Repr()
_short.maxother = 60


def tolerating_mistakes(messages: list[str]) -> AbstractContextManager[object]:
    """Add the mistakes of `tolerable` blocks to a list instead of raising them.

    A lab generates its trials this way, because a student must not lose points for a mistake of the lab's author.
    """
    return _tolerated.set(messages)


@contextmanager
def tolerable() -> Iterator[None]:
    """Mark a block that only validates arguments, so that `tolerating_mistakes` applies to it."""
    try:
        yield
    except Mistake as mistake:
        messages = _tolerated.get()
        if messages is None:
            raise
        if str(mistake) not in messages:
            messages.append(str(mistake))


def invalid(name: str, value: object, remedy: str) -> Mistake:
    """Return the error for an argument."""
    shown = getattr(value, "__name__", None) or _short.repr(value)
    return Mistake(f"{name}={shown} is not valid. {remedy}")


def check_number(name: str, value: Any, *, positive: bool = False, finite: bool = True) -> None:
    """Raise `Mistake` unless the value is a number that is not negative."""
    is_number = isinstance(value, Real) and not isinstance(value, bool)
    if not (is_number and value >= 0) or (positive and value == 0) or (finite and value == inf):
        bound = "above 0" if positive else "of at least 0"
        raise invalid(name, value, f"Use a {'finite ' if finite else ''}number {bound}.")


def check_count(name: str, value: Any, minimum: int = 0) -> None:
    """Raise `Mistake` unless the value is an integer of at least `minimum`."""
    if isinstance(value, bool) or not isinstance(value, Integral) or int(value) < minimum:
        raise invalid(name, value, f"Use an integer of at least {minimum}.")


def check_list(name: str, value: Any, kind: type, remedy: str, container: type = Sequence) -> None:
    """Raise `Mistake` unless the value is a flat list of items of this kind. A string is not a list."""
    if isinstance(value, str) or not isinstance(value, container):
        raise invalid(name, value, remedy)
    items: Any = value
    for index, item in enumerate(items):
        if not isinstance(item, kind):
            raise invalid(f"{name}[{index}]", item, remedy)


def check_function(name: str, value: Any, remedy: str, parameters: int = 1) -> None:
    """Raise `Mistake` unless the value is a function that accepts this many arguments."""
    is_protocol_class = isinstance(value, type) and issubclass(value, Message | Node)
    if not callable(value) or is_protocol_class or not accepts_arguments(value, parameters):
        raise invalid(name, value, remedy)


def check_random(random: object) -> None:
    """Raise `Mistake` unless the value is a random generator."""
    # The module `random` has the same methods as an instance, and works too.
    if not isinstance(random, Random) and getattr(random, "Random", None) is not Random:
        raise invalid("random", random, "Pass a random generator, such as Random(1) from the module random.")
