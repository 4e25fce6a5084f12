"""The user's actions in a live view, recorded as a Python script. For a simulation, it reproduces the run.

>>> script = Script("world = Simulation(Heart, n=2, seed=1)", 0.0)
>>> script.record(0.25, "crash", "n2")
>>> script.record(0.25, "heal")
>>> print(script)
world = Simulation(Heart, n=2, seed=1)
world.wait(0.25)
world.crash('n2')
world.heal()
"""

from functools import partial
from inspect import signature
from math import ceil
from typing import Any

from ds101.units import Seconds

TICKS_PER_SECOND = 2**40


def first_line(factory: partial[Any]) -> str:
    """Return the statement that creates a world, omitting arguments that have their default values."""
    (classes,), parameters = factory.args, signature(factory.func).parameters
    distinct = set(classes.values())
    if len(distinct) == 1 and list(classes) == [f"n{number}" for number in range(1, len(classes) + 1)]:
        nodes = f"{distinct.pop().__name__}, n={len(classes)}"
    else:
        nodes = f"{{{', '.join(f'{name!r}: {cls.__name__}' for name, cls in classes.items())}}}"
    arguments_text = ", ".join(
        [nodes, *(f"{name}={value!r}" for name, value in factory.keywords.items() if value != parameters[name].default)]
    )
    return f"world = {getattr(factory.func, '__name__', 'World')}({arguments_text})"


def format_call(method: str, *arguments: Any) -> str:
    """Return the statement that calls a method of the world."""
    return f"world.{method}({', '.join(map(repr, arguments))})"


class Script:
    """A sequence of calls, with waits in between. It begins with the statement `first`."""

    def __init__(self, first: str, now: Seconds) -> None:
        self.lines = [first]
        self._now = now

    def record(self, now: Seconds, method: str, *arguments: Any) -> None:
        """Append a method call that was made at time `now`."""
        if now > self._now:
            self.lines.append(f"world.wait({now - self._now!r})")
        self.lines.append(format_call(method, *arguments))
        self._now = now

    def __str__(self) -> str:
        return "\n".join(self.lines)


def next_tick(when: Seconds) -> Seconds:
    """Round a time up to a whole number of ticks, of which there are about a trillion per second.

    A view pauses its simulation only at such times. Differences between them are exact in floating point, so the waits
    in the script add up to exactly the same times.
    """
    return ceil(when * TICKS_PER_SECOND) / TICKS_PER_SECOND
