"""Running a handler with an `Interval` in place of each number that the search only samples."""

import json
import math
import random
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from functools import partial, wraps
from types import CodeType, FrameType
from typing import Any

from ds101.explorer.handlers.recording_context import ClockOrDrawError
from ds101.explorer.probes.intervals import Interval, bounds, is_unknown, monotonic
from ds101.explorer.probes.log_flow import is_only_logged
from ds101.introspection.user_code import belongs_to_user

MAX_BRANCHES = 64  # Per run. This ends a loop whose condition depends on an interval.


class IntervalRun:
    """The intervals of one run.

    Args:
        script: The option to take at each branch. Any further branches take option 0.
        count: The number of samples that become intervals. Later ones keep their lowest value.
        converts: Whether to replace `int` and `float` in the user's code with classes that accept an interval.

    Attributes:
        options: The number of options at each branch.
        exceptions: The exceptions that reached the user's code, which may have caught them, with their places.
        has_given_up: Whether the handler did something that an interval cannot follow.
    """

    def __init__(self, script: Sequence[int], count: int, converts: bool) -> None:
        self._script = script
        self._remaining = count
        self._converts = converts
        self._undo = ExitStack()
        self.options: list[int] = []
        self.exceptions: set[tuple[CodeType, int, type]] = set()
        self.has_given_up = False
        self.is_running = False

    def number(self, low: float, high: float, frame: FrameType, method: str) -> Any:
        """Return the number for a sample that the user's code in `frame` takes by calling `method`."""
        self._remaining -= 1
        # A plain number works with any library that formats it. Later readings of the clock still cover its range.
        if self._remaining < 0 or (method != "shuffle" and is_only_logged(frame, method)):
            return low
        return Interval(self, low, high)

    def delay(self, after: Any) -> Any:
        """Return the range of plain numbers that covers a timer's delay."""
        shortest, longest = after if isinstance(after, tuple | list) else (after, after)
        if shortest > longest:
            raise self.give_up()
        low, _ = bounds(shortest)
        _, high = bounds(longest)
        return low, high

    def branch(self, options: int) -> int:
        """Return the next option from the script."""
        index = len(self.options)
        if index >= MAX_BRANCHES:
            raise self.give_up()
        self.options.append(options)
        return self._script[index] if index < len(self._script) else 0

    def give_up(self) -> BaseException:
        """Record that the run proves nothing, and return the error that ends it."""
        self.has_given_up = True
        return ClockOrDrawError()

    @contextmanager
    def running(self) -> Iterator[None]:
        """Return the context in which to run the handler and to encode its node."""
        # C code rejects an interval without calling it. If the handler catches that error, only a tracer sees it.
        previous = sys.gettrace()
        with self._undo:
            self.is_running = True
            sys.settrace(self._enter)
            try:
                yield
            finally:
                sys.settrace(previous)
                self.is_running = False

    def _enter(self, frame: FrameType, event: str, argument: Any) -> Any:
        """Replace the functions that a frame is about to use with versions that accept intervals."""
        namespace = frame.f_globals
        if namespace.get("__name__", "").startswith(_INTERNAL_MODULES):
            return None
        is_random = namespace is vars(random)
        if not (is_random or belongs_to_user(frame.f_code, namespace)):
            return None
        for name in frame.f_code.co_names:
            for holder in (namespace, vars(math), vars(json)):
                if substitute := _SUBSTITUTES.get(id(holder.get(name))):
                    self._undo.callback(holder.__setitem__, name, holder[name])
                    holder[name] = substitute
        if not is_random and (self._converts or "type" in frame.f_code.co_names):
            for name in (_CLASSES.keys() if self._converts else {"type"}) - namespace.keys():
                self._undo.callback(namespace.pop, name, None)
                namespace[name] = _CLASSES[name]
        frame.f_trace_lines = False
        return self._note_exception

    def _note_exception(self, frame: FrameType, event: str, argument: Any) -> Any:
        if event == "exception":
            self.exceptions.add((frame.f_code, frame.f_lineno, argument[0]))
        return self._note_exception


class _SubstituteClass(type):
    """The metaclass of the substitutes for `int` and `float`, which cannot return an interval, and for `type`."""

    def __call__(cls, *arguments: Any, **keywords: Any) -> Any:
        real = cls.__bases__[0]
        if real is type and len(arguments) == 1:
            kind = type(bounds(arguments[0])[0])
            # `type(delay) is float` must be true, whether or not the caller's `float` is a substitute.
            return sys._getframe(1).f_globals.get(kind.__name__, kind) if kind in (int, float) else kind
        return monotonic(real, *arguments) if any(map(is_unknown, arguments)) else real(*arguments, **keywords)

    def __instancecheck__(cls, instance: Any) -> bool:
        return isinstance(instance, cls.__bases__[0])

    def __eq__(cls, other: object) -> bool:
        return other is cls or other is cls.__bases__[0]

    def __hash__(cls) -> int:
        return hash(cls.__bases__[0])


def _accepting_intervals(real: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(real)
    def substitute(*arguments: Any) -> Any:
        if not any(map(is_unknown, arguments)):
            return real(*arguments)
        first, *rest = arguments
        match real.__name__:
            case "sin" | "cos":
                return Interval(first.owner, -1.0, 1.0)
            case "fabs":
                return abs(first * 1.0)
            case "pow":
                return (first * 1.0) ** rest[0]
        return monotonic(lambda number: real(number, *rest), first) if is_unknown(first) else real(*arguments)

    return substitute


def _as_json(value: Any) -> Any:
    return value.real if type(value) is Interval else json.JSONEncoder().default(value)


_INTERNAL_MODULES = ("ds101.explorer.", "ds101.canonical.", "ds101.model.", "ds101.introspection.")
_MONOTONIC = ("sqrt", "cbrt", "exp", "exp2", "expm1", "log", "log2", "log10", "log1p", "atan", "tanh")
_MATH_FUNCTIONS = [getattr(math, name) for name in (*_MONOTONIC, "sin", "cos", "fabs", "pow")]
_SUBSTITUTES = {id(real): _accepting_intervals(real) for real in _MATH_FUNCTIONS}
_SUBSTITUTES[id(json.dumps)] = partial(json.dumps, default=_as_json)
_CLASSES = {real.__name__: _SubstituteClass(real.__name__, (real,), {}) for real in (int, float, type)}
