"""Checks for times, functions and options, which would otherwise be ignored or fail deep inside the library.

>>> check_seconds("timeout", float("nan"))
Traceback (most recent call last):
    ...
ds101.errors.Mistake: timeout=nan is not valid. Use a number of seconds.
"""

from annotationlib import Format
from collections.abc import Callable, Iterable
from inspect import signature
from math import isnan
from numbers import Real
from types import FunctionType
from typing import Any

from ds101.errors import Mistake
from ds101.introspection.annotations import signature_of


def check_seconds(name: str, value: Any, *, may_be_negative: bool = True) -> None:
    """Raise `Mistake` unless the value is a time. A negative one is usually a deadline that has already passed."""
    # The built-in types come first, because testing for `Real` is slow.
    if not isinstance(value, (float, int, Real)) or isnan(value) or (value < 0 and not may_be_negative):
        number = "number" if may_be_negative else "non-negative number"
        raise Mistake(f"{name}={value!r} is not valid. Use a {number} of seconds.")


def check_function(name: str, value: object) -> None:
    """Raise `Mistake` unless the value can be called."""
    if not callable(value):
        raise Mistake(f"The {name} must be a function, but it is {value!r}. Write `lambda: ...` so that it runs later.")


def accepts_arguments(function: Callable[..., Any], count: int) -> bool:
    """Return whether a function can be called with this many positional arguments."""
    # Every generated trial checks a dozen functions, and building their signatures took a third of its time.
    if isinstance(function, FunctionType) and not vars(function):
        code = function.__code__
        if code.co_argcount == count and not code.co_kwonlyargcount:
            return True
    try:
        signature(function, follow_wrapped=False, annotation_format=Format.FORWARDREF).bind(*range(count))
    except TypeError:
        return False
    except ValueError:  # Some built-in functions have no signature.
        pass
    return True


def check_options(options: Iterable[str], function: Callable[..., Any]) -> None:
    """Raise `Mistake` for an option that is not a keyword-only parameter of a function that draws a trace."""
    parameters = signature_of(function).parameters.values()
    known = [parameter.name for parameter in parameters if parameter.kind is parameter.KEYWORD_ONLY]
    for option in options:
        if option not in known:
            raise Mistake(
                f"There is no option {option!r}. The options are {', '.join(known)}. "
                "To select nodes or types, call trace.filter() first."
            )
