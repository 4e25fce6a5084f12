"""Interval arithmetic, with which one run of a handler stands for every value of a number.

An `Interval` is not a subclass of `float` or `int`, because C code would read such a number without calling any of its
methods. Arithmetic gives another interval, and a comparison that could go either way becomes a branch.
"""

import math
import operator
import sys
from collections.abc import Callable
from functools import partial
from itertools import product
from numbers import Number
from typing import Any, Protocol

from ds101.explorer.handlers.scripted_random import MAX_OUTCOMES
from ds101.explorer.probes.log_flow import is_only_logged


class Owner(Protocol):
    """The run that an interval belongs to."""

    is_running: bool

    def branch(self, options: int) -> int: ...

    def give_up(self) -> BaseException: ...


class Interval:
    """An unknown number from `low` to `high`, which is known to be no smaller than the intervals in `floors`."""

    __slots__ = ("floors", "high", "low", "owner")

    def __init__(self, owner: Owner, low: Any, high: Any) -> None:
        self.owner = owner
        self.low = low
        self.high = high
        self.floors: tuple[Interval, ...] = ()

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        return type(self.low)  # `isinstance` must take the same branch as for a real number.

    def __getattr__(self, name: str) -> Any:
        getattr(self.low, name)  # This raises AttributeError if a real number would.
        return getattr(_revealed(self), name)

    def __index__(self) -> int:
        return int(_revealed(self))  # `fromtimestamp` also calls this method for an interval of floats.

    def __reduce_ex__(self, protocol: Any) -> tuple[Any, ...]:
        return type(self.low), (_revealed(self),)


def bounds(number: Any) -> tuple[Any, Any]:
    """Return the lowest and the highest value of an interval or a plain number."""
    return (number.low, number.high) if type(number) is Interval else (number, number)


def monotonic(function: Callable[..., Any], *arguments: Any) -> Any:
    """Apply a function whose extremes lie at the ends of its arguments' ranges."""
    owner = _owner_of(*arguments)
    try:
        corners = [function(*corner) for corner in product(*map(bounds, arguments))]
        is_bounded = all(abs(corner) < math.inf for corner in corners)
        low = min(corners)
        high = max(corners)
    except ArithmeticError, TypeError, ValueError:
        raise owner.give_up() from None
    if not is_bounded or type(low) is not type(high):
        raise owner.give_up()
    return low if low == high else Interval(owner, low, high)


def is_unknown(value: Any) -> bool:
    """Return whether a value is an interval of a run that is still in progress."""
    return type(value) is Interval and value.owner.is_running


def _owner_of(*arguments: Any) -> Owner:
    owner: Owner = next(filter(is_unknown, arguments)).owner
    return owner


def _revealed(number: Interval) -> Any:
    """Return a plain number for an interval, which takes a branch for each value unless the result is only logged."""
    if not is_unknown(number) or is_only_logged(sys._getframe()):
        return number.low
    if type(number.low) is not int or number.high - number.low >= MAX_OUTCOMES:
        raise number.owner.give_up()
    number.low += number.owner.branch(number.high - number.low + 1)
    number.high = number.low
    return number.low


def _is_at_least(left: Any, right: Any) -> bool:
    return left is right or (type(left) is Interval and any(floor is right for floor in left.floors))


def _may_be_zero(number: Any) -> bool:
    low, high = bounds(number)
    return bool(low <= 0 <= high)


def _grow(function: Callable[..., Any], neutral: int, left: Any, right: Any) -> Any:
    """Add or multiply, and remember which operands the result cannot be below, as for two readings of a clock."""
    result = monotonic(function, left, right)
    for operand, other in ((left, right), (right, left)):
        if is_unknown(result) and is_unknown(operand):
            is_rounded = type(operand.low) is int and operand.high > 2**53
            if operand.low >= 0 and bounds(other)[0] >= neutral and not is_rounded:
                result.floors = (operand, *operand.floors)
                break
    return result


def _subtract(left: Any, right: Any) -> Any:
    result = monotonic(operator.sub, left, right)
    if _is_at_least(left, right):
        _narrow(result, 0, math.inf)
    return result


def _divide(function: Callable[..., Any], left: Any, right: Any) -> Any:
    if _may_be_zero(right):
        raise _owner_of(left, right).give_up()
    return monotonic(function, left, right)


def _remainder(left: Any, right: Any) -> Any:
    owner = _owner_of(left, right)
    if is_unknown(right) or right <= 0:
        raise owner.give_up()
    if left.low // right == left.high // right:
        return monotonic(operator.mod, left, right)
    if type(left.low % right) is int:
        return Interval(owner, 0, right - 1)
    return Interval(owner, 0.0, float(right))


def _power(base: Any, exponent: Any) -> Any:
    if not is_unknown(exponent) and exponent > 0:
        return monotonic(pow, _absolute(base) if exponent % 2 == 0 else base, exponent)
    if bounds(base)[0] <= 0:
        raise _owner_of(base, exponent).give_up()
    return monotonic(pow, base, exponent)


def _mask(left: Any, right: Any) -> Interval:
    left_low, left_high = bounds(left)
    right_low, right_high = bounds(right)
    if min(left_low, right_low) < 0:
        raise _owner_of(left, right).give_up()
    return Interval(_owner_of(left, right), 0, min(left_high, right_high))


def _absolute(number: Interval) -> Interval:
    low, high = sorted(map(abs, bounds(number)))
    return Interval(number.owner, type(number.low)(0) if _may_be_zero(number) else low, high)


def _is_less(left: Any, right: Any) -> bool:
    left_low, left_high = bounds(left)
    right_low, right_high = bounds(right)
    if left_high < right_low:
        return True
    if left_low >= right_high or _is_at_least(left, right):
        return False
    is_less = bool(_owner_of(left, right).branch(2))
    # Narrowing the operands is what gives `min(cap, delay)` its upper bound.
    smaller, larger = (left, right) if is_less else (right, left)
    _, upper_bound = bounds(larger)
    _narrow(smaller, -math.inf, upper_bound)
    lower_bound, _ = bounds(smaller)
    _narrow(larger, lower_bound, math.inf)
    return is_less


def _is_equal(left: Any, right: Any) -> bool:
    return not _is_less(left, right) and not _is_less(right, left)


def _narrow(number: Any, low: Any, high: Any) -> None:
    if is_unknown(number):
        kind = type(number.low)
        number.low = kind(max(number.low, low))
        number.high = kind(min(number.high, high))


def _method(plain: Callable[..., Any], rule: Callable[..., Any], is_reflected: bool = False) -> Callable[..., Any]:
    def method(*arguments: Any) -> Any:
        # An interval can survive its run, in a log record or a global, and then acts as a plain number.
        operands = [value if is_unknown(value) else bounds(value)[0] for value in arguments]
        if is_reflected:
            operands.reverse()
        if not any(map(is_unknown, operands)):
            return plain(*operands)
        if all(isinstance(value, int | float) for value in operands):
            return rule(*operands)
        if all(isinstance(value, Number) for value in operands):
            raise _owner_of(*operands).give_up()
        return NotImplemented

    return method


def _conversion(plain: Callable[..., Any]) -> Callable[..., Any]:
    return lambda number, *arguments: plain(_revealed(number), *arguments)


def _define_operators() -> None:
    binary: dict[Any, Callable[..., Any]] = {
        operator.add: partial(_grow, operator.add, 0),
        operator.mul: partial(_grow, operator.mul, 1),
        operator.sub: _subtract,
        operator.truediv: partial(_divide, operator.truediv),
        operator.floordiv: partial(_divide, operator.floordiv),
        operator.mod: _remainder,
        divmod: lambda left, right: (left // right, left % right),
        operator.pow: _power,
        operator.lshift: partial(monotonic, operator.lshift),
        operator.rshift: partial(monotonic, operator.rshift),
        operator.and_: _mask,
    }
    others: dict[Any, Callable[..., Any]] = {
        operator.lt: _is_less,
        operator.gt: lambda left, right: _is_less(right, left),
        operator.le: lambda left, right: not _is_less(right, left),
        operator.ge: lambda left, right: not _is_less(left, right),
        operator.eq: _is_equal,
        bool: lambda number: not _is_equal(number, 0),
        abs: _absolute,
        round: lambda number, digits=None: monotonic(partial(round, ndigits=digits), number),
    }
    plain: Any
    for plain in (operator.neg, operator.pos, math.floor, math.ceil, math.trunc):
        others[plain] = partial(monotonic, plain)
    for plain, rule in (binary | others).items():
        name = plain.__name__.rstrip("_")
        setattr(Interval, f"__{name}__", _method(plain, rule))
        if plain in binary:
            setattr(Interval, f"__r{name}__", _method(plain, rule, is_reflected=True))
    for plain in (str, repr, format, int, float, hash):
        setattr(Interval, f"__{plain.__name__}__", _conversion(plain))


_define_operators()
