"""The system clock of a node process, which follows the node's skew as it does in a simulation."""

import time
from functools import partial
from typing import Any

from ds101.introspection.shared_variables import Reach, entries
from ds101.introspection.substitutes import (
    CALENDARS,
    Input,
    InputSource,
    Substitution,
    convert_date,
    convert_time,
    input_of,
)
from ds101.units import Seconds
from ds101.world.clock import Clock

CLOCKS = (Input.CLOCK, Input.CALENDAR, Input.DATE)


class SkewedTime(InputSource):
    """The answers to `time.time()`, `datetime.now()` and the like in the user's code."""

    def __init__(self) -> None:
        self._wall: Clock | None = None  # Until the first skew, all calls are passed on.
        self._monotonic = Clock(time.monotonic)

    def install(self, node_class: type) -> None:
        """Put substitutes for the clocks into a node's code, for the rest of the process's life."""
        reach = Reach(node_class)
        substitution = Substitution(reach)
        for variable in reach.variables:
            clocks = {
                key: value for key, value in entries(variable.read()) if value is time or input_of(value) in CLOCKS
            }
            substitution.add(variable, clocks)
        substitution.__enter__()
        self.__enter__()

    def skew(self, offset: Seconds, rate: float, ago: Seconds) -> None:
        """Set the wall clock ahead of true time as of `ago` seconds ago. Monotonic clocks change only their rate."""
        self._wall = Clock(time.time)
        self._wall.skew_at(time.time() - ago, offset, rate)
        lead = self._monotonic.lead() - ago * (self._monotonic.rate - 1)
        self._monotonic.skew_at(time.monotonic() - ago, lead, rate)

    def read(self, kind: Input, call: partial[Any], variable: str) -> Any:
        name = call.func.__name__
        if self._wall is None or kind not in CLOCKS or name.startswith(("process_time", "thread_time")):
            return call()
        if kind is Input.DATE:
            return convert_date(call, self._wall.now())
        if kind is Input.CALENDAR:
            return convert_time(call, self._wall.now()) if len(call.args) == CALENDARS[name] else call()
        lead = (self._wall if name.startswith("time") else self._monotonic).lead()
        return call() + (int(lead * 1e9) if name.endswith("_ns") else lead)


SYSTEM_TIME = SkewedTime()  # A process runs only one node.
