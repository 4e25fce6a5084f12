"""The readings that a handler takes from clocks, generators and shared iterators, which a probe records and forces.

>>> with Readings(forced=0.25) as readings:
...     substitutes.substitute_for(random).random()
0.25
>>> [reading.source for reading in readings.taken]
['random.random()']
"""

import datetime
import os
import random
import sys
import time
from collections.abc import Callable
from functools import partial
from operator import length_hint
from typing import Any, Literal, NamedTuple

from ds101.introspection import substitutes
from ds101.introspection.reading_flow import decides_a_condition
from ds101.introspection.source_location import SourceLocation
from ds101.introspection.substitutes import (
    CALENDARS,
    DEFAULT_GENERATOR,
    TOKENS,
    Input,
    InputSource,
    convert_time,
    has_seed,
    input_of,
)

Kind = Literal["clock", "random", "variable", "table", "cache", "environment", "file", "object", "default"]

HIGHEST = 10**10  # As seconds, this is three centuries. As a draw, it stands for the highest possible outcome.
MAX_FORCED = 8  # Later readings in a run are not forced, so a loop that waits for another value still ends.
MAX_EXHAUSTIBLE = 100_000  # An iterator with more items left than this is not expected to run out.
_GOLDEN_RATIO = (5**0.5 - 1) / 2  # Its multiples spread evenly between 0 and 1.


class Reading(NamedTuple):
    """One use of an input from outside the node. It has no `location` if it is a read of a plain variable."""

    kind: Kind
    source: str
    location: SourceLocation | None = None


class Readings(InputSource):
    """A context that records the readings that substitutes take in this thread.

    Args:
        forced: A number that determines the readings: seconds by which a clock is off, the outcome of a draw, or the
            next item of an iterator. If it is None, the readings are real.
        only: If given, the only reading that is forced.
        files: The files and cells that hold the user's code.

    Attributes:
        taken: The readings so far.
        unforceable: A reading that probes cannot clear, because it decides a condition or has no other values to try.
    """

    def __init__(self, forced: float | None = None, only: Reading | None = None, files: tuple[str, ...] = ()) -> None:
        self.forced = forced
        self.only = only
        self.files = files
        self.taken: list[Reading] = []
        self.unforceable: Reading | None = None
        self.seeded: set[int] = set()  # The IDs of the generators that this run has seeded, which are predictable.
        self.generator = None if forced is None else _ForcedRandom(forced)
        self.clock_readings = 0

    def read(self, kind: Input, call: partial[Any], variable: str) -> Any:
        return _READERS[kind](self, call, variable)

    def take(self, kind: Kind, source: str) -> float | None:
        """Record a reading by the calling line of user code, and return the number to force it to, if any."""
        frame = sys._getframe(1)
        while frame.f_back is not None and frame.f_code.co_filename in (__file__, substitutes.__file__):
            frame = frame.f_back
        reading = Reading(kind, source, (frame.f_code.co_filename, frame.f_lineno, frame.f_code.co_name))
        self.taken.append(reading)
        if self.forced is None and self.unforceable is None and decides_a_condition(frame, self.files):
            self.unforceable = reading
        return self.forced if self.only in (None, reading) else None

    def clock_offset(self, source: str) -> float:
        """Record a reading of a clock, and return the number of seconds to add to it."""
        offset = self.take("clock", source) or 0
        self.clock_readings += 1
        # A clock that is ahead jumps again at each reading, so that time also passes within the handler.
        jumps = min(self.clock_readings, MAX_FORCED)
        # The jumps get shorter after six centuries, because Windows cannot convert a time after the year 3000.
        return min(offset * jumps, 2 * HIGHEST + jumps * 10**9) if offset > 0 else offset


class _ForcedRandom(random.Random):
    """A generator whose first draws are determined by one number."""

    def __init__(self, number: float = 0) -> None:
        super().__init__(number)
        self.number = number
        self.draws = 0

    def seed(self, *arguments: Any, **keywords: Any) -> None:
        super().seed(*arguments, **keywords)
        self.draws = MAX_FORCED  # A generator that the code seeds is predictable.

    def _is_forced(self) -> bool:
        self.draws += 1
        return self.draws <= MAX_FORCED

    def random(self) -> float:
        if not self._is_forced():
            return super().random()
        if self.number == HIGHEST:
            return 1 - sys.float_info.epsilon
        return self.number if 0 <= self.number < 1 else self.number * _GOLDEN_RATIO % 1

    def _randbelow(self, n: int) -> int:
        if not self._is_forced():
            return super()._randbelow_with_getrandbits(n)  # type: ignore[misc, no-any-return]  # It is private.
        return n - 1 if self.number == HIGHEST else int(self.number) % n

    def getrandbits(self, k: int, /) -> int:
        return self._randbelow(1 << k) if self.draws < MAX_FORCED else super().getrandbits(k)


def kind_of_input(function: Any, arguments: int) -> Kind | None:
    """Return whether calling a function with this number of arguments reads a clock, a generator or neither."""
    kind = input_of(function)
    if kind in (Input.CLOCK, Input.DATE) or (kind is Input.CALENDAR and arguments == CALENDARS[function.__name__]):
        return "clock"
    return "random" if kind in (Input.NEW_GENERATOR, Input.DRAW, Input.TOKEN, Input.NUMPY) else None


# Readers, each of which makes one kind of call for a substitute


def _name(call: partial[Any]) -> str:
    return str(call.func.__name__)


def _clock(readings: Readings, call: partial[Any], _: str) -> Any:
    offset = readings.clock_offset(f"time.{_name(call)}()")
    return call() + (int(offset * 1e9) if _name(call).endswith("_ns") else offset)


def _sleep(readings: Readings, call: partial[Any], _: str) -> None:
    if readings.forced is None:  # A duration that comes from a forced reading may be years.
        call()


def _calendar(readings: Readings, call: partial[Any], _: str) -> Any:
    name = _name(call)
    if len(call.args) != CALENDARS[name]:
        return call()
    return convert_time(call, time.time() + readings.clock_offset(f"time.{name}()"))


def _date(readings: Readings, call: partial[Any], _: str) -> Any:
    now = call()
    return now + datetime.timedelta(seconds=readings.clock_offset(f"{type(now).__name__}.{_name(call)}()"))


def _new_generator(readings: Readings, call: partial[Any], _: str) -> Any:
    is_seeded = call.func is random.Random and has_seed(call)
    forced = None if is_seeded else readings.take("random", f"an unseeded {_name(call)}()")
    if forced is not None:
        return _ForcedRandom(forced)
    return call() if is_seeded else random.Random()  # The draws of a `SystemRandom` would count as real inputs again.


def _draw(readings: Readings, call: partial[Any], variable: str) -> Any:
    generator = call.func.__self__  # type: ignore[attr-defined]  # It is a bound method.
    name = _name(call)
    if name == "seed" and has_seed(call):
        readings.seeded.add(id(generator))
    if id(generator) in readings.seeded or name in ("seed", "getstate", "setstate"):
        return call()
    is_default = generator is DEFAULT_GENERATOR
    source = f"random.{name}()" if is_default else f"{name}() of {variable or 'a shared generator'}"
    if readings.take("random", source) is None:
        return call()
    # A method that a subclass has added draws from the forced generator too.
    method = getattr(readings.generator, name, None) or partial(getattr(type(generator), name), readings.generator)
    return method(*call.args, **call.keywords)


def _token(readings: Readings, call: partial[Any], _: str) -> Any:
    real = call()
    module = "os" if call.func is os.urandom else call.func.__module__
    if readings.take("random", f"{module}.{_name(call)}()") is None:
        return real
    return TOKENS[_name(call)](readings.generator, real, call)


def _unforceable(readings: Readings, call: partial[Any], _: str) -> Any:
    if _name(call) != "default_rng" or not has_seed(call):
        readings.take("random", f"NumPy's {_name(call)}()")
        readings.unforceable = readings.taken[-1]
    return call()


def _next_item(readings: Readings, call: partial[Any], variable: str) -> Any:
    forced = readings.take("variable", variable or "a shared iterator")
    if forced == HIGHEST and 0 < length_hint(call.func.__self__) < MAX_EXHAUSTIBLE:  # type: ignore[attr-defined]
        raise StopIteration
    if forced is not None and len(readings.taken) <= MAX_FORCED:
        return abs(int(forced)) or 1  # Many counters start at 1, and the code may divide by them.
    item = call()
    if type(item) is not int:
        readings.unforceable = readings.taken[-1]
    return item


_READERS: dict[Input, Callable[[Readings, partial[Any], str], Any]] = {
    Input.CLOCK: _clock,
    Input.CALENDAR: _calendar,
    Input.DATE: _date,
    Input.SLEEP: _sleep,
    Input.NEW_GENERATOR: _new_generator,
    Input.DRAW: _draw,
    Input.TOKEN: _token,
    Input.NUMPY: _unforceable,
    Input.NEXT_ITEM: _next_item,
}
