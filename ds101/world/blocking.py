"""Intercepting `time.sleep` and `input` in the handlers of a lab's solution, so that a check never waits for them.

No simulated time passes during a handler, so skipping a sleep changes nothing about a run. A short sleep is simply
skipped. Longer ones are added up, and the handler counts as stuck once they would have made the check unbearably slow.
The limits apply to the requested durations, so every machine reaches the same verdict.
"""

import builtins
import importlib
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, contextmanager
from contextvars import ContextVar
from math import inf
from types import FrameType, FunctionType
from typing import Any

from ds101.errors import HANDLER_TIMEOUT, HandlerStuck
from ds101.introspection.bytecode import names_used_by
from ds101.introspection.code_transfer import Reference
from ds101.introspection.user_code import is_user_code
from ds101.model.node import Node
from ds101.world.effects import Blocked

SHORT_SLEEP = 0.01  # In seconds. Sleeps up to this length are not added up.
MAX_TOTAL_SLEEP = 60.0  # The seconds that the longer sleeps of one check may add up to.
REAL_SLEEP = time.sleep

Listener = Callable[[Node, Blocked], None]


class BlockingCalls:
    """The blocking calls of one check, apart from short sleeps.

    Attributes:
        count: The number of calls.
        seconds: The time that they would have taken.
        last: The most recent call.
    """

    def __init__(self) -> None:
        self.count = 0
        self.seconds = 0.0
        self.last: Blocked | None = None

    @property
    def is_over_limit(self) -> bool:
        """Whether a handler has been stopped, as opposed to having its sleep skipped."""
        return self.seconds > MAX_TOTAL_SLEEP

    @contextmanager
    def counting(self) -> Iterator[None]:
        """Count the calls that handlers make inside the block."""
        with _counted.set(self):
            yield


_counted: ContextVar[BlockingCalls | None] = ContextVar("blocking_calls", default=None)


def count_call(call: Blocked) -> None:
    """Add a call to the current check's total.

    Raises:
        HandlerStuck: If the total is over the limit.
    """
    if calls := _counted.get():
        calls.count += 1
        calls.seconds += call.seconds
        calls.last = call
        if calls.is_over_limit:
            raise _stuck(call)


def _stuck(call: Blocked) -> HandlerStuck:
    error = HandlerStuck()
    error.message = f"{call.function} blocks the node, but a handler must return promptly. Set a timer instead"
    return error


@contextmanager
def intercepting(reached: Iterable[Reference], listener: Listener) -> Iterator[bool]:
    """Replace the blocking functions while the block runs, if the code that `walk` has reached mentions any of them.

    Args:
        reached: Everything that is reachable from a solution's nodes.
        listener: Receives each call that a handler makes, apart from short sleeps.

    Yields:
        Whether anything was replaced.
    """
    values = [reference.value for reference in reached]
    functions = [each for each in values if isinstance(each, FunctionType) and is_user_code(each.__code__.co_filename)]
    names = {name for function in functions for name in names_used_by(function.__code__)}
    if names.isdisjoint({"sleep", "input"}) and not any(map(blocking_name, values)):
        yield False
        return
    if isinstance(time.sleep, _Replacement):  # An enclosing block has already replaced the functions.
        yield True
        return
    originals: dict[str, Any] = {"time.sleep": time.sleep, "input": builtins.input}
    namespaces = [vars(time), vars(builtins), *(function.__globals__ for function in functions)]
    if "asyncio" in names or "asyncio.sleep" in map(blocking_name, values):  # This module is slow to import.
        asyncio = importlib.import_module("asyncio")
        originals["asyncio.sleep"] = asyncio.sleep
        namespaces.append(vars(asyncio))
    with ExitStack() as stack:
        for name, original in originals.items():
            replacement = _Replacement(name, original, listener)
            for namespace in namespaces:
                # Comparing the values also finds an alias, as in `from time import sleep as wait`.
                for key in [key for key, value in namespace.items() if value is original]:
                    namespace[key] = replacement
                    stack.callback(namespace.__setitem__, key, original)
        yield True


class _Replacement:
    """A stand-in for a blocking function. It behaves like the original unless a handler's own code calls it."""

    def __init__(self, name: str, original: Callable[..., Any], listener: Listener) -> None:
        self.name = name
        self._original = original
        self._listener = listener
        self._handler: FrameType | None = None  # Keeping the frame alive tells one call of a handler from the next.
        self._slept = 0.0  # The total of that call.

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle as the original, because a node on a real process really waits."""
        module, _, name = self.name.rpartition(".")
        return _function_named, (module or "builtins", name)

    def __call__(self, *arguments: Any, **options: Any) -> Any:
        caller = sys._getframe(1)
        handler, node = _running_handler(caller)
        seconds = inf if self.name == "input" else next(iter(arguments), None)
        if node is None or not isinstance(seconds, int | float) or not seconds >= 0:
            return self._original(*arguments, **options)
        self._slept = seconds + (self._slept if handler is self._handler else 0.0)
        self._handler = handler
        location = (caller.f_code.co_filename, caller.f_lineno, caller.f_code.co_name)
        # `asyncio.sleep` only creates a coroutine, which takes no time unless the caller runs it.
        waits = self.name != "asyncio.sleep" or "run" in caller.f_code.co_names
        if waits and self._slept >= HANDLER_TIMEOUT:
            call = Blocked(self.name, inf, location)
            self._listener(node, call)
            raise _stuck(call)
        if seconds > SHORT_SLEEP:
            self._listener(node, Blocked(self.name, float(seconds) if waits else 0.0, location))
        return self._original(0, *arguments[1:], **options) if self.name == "asyncio.sleep" else None


def blocking_name(value: Any) -> str:
    """Return the name of a function that sleeps, whether or not it has been replaced, or else an empty string."""
    if isinstance(value, _Replacement):
        return value.name
    if isinstance(value, FunctionType) and (value.__module__, value.__name__) == ("asyncio.tasks", "sleep"):
        return "asyncio.sleep"
    return "time.sleep" if value is REAL_SLEEP else ""


def _function_named(module: str, name: str) -> Any:
    return getattr(importlib.import_module(module), name)


def _running_handler(caller: FrameType) -> tuple[FrameType | None, Node | None]:
    """Return the outermost frame of a node's method and that node, if the caller is user code inside a handler."""
    handler = None
    node = None
    frame = caller if is_user_code(caller.f_code.co_filename) else None
    while frame is not None:
        code = frame.f_code
        first = frame.f_locals.get(code.co_varnames[0]) if code.co_argcount else None
        if issubclass(type(first), Node):
            handler = frame
            node = first
        frame = frame.f_back
    return handler, node
