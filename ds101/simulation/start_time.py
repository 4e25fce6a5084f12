"""The time at which a simulation begins, which also stands for the readings that a program took before that."""

import datetime
import time
from typing import Any

from ds101.introspection.substitutes import DATE_READERS
from ds101.units import Seconds

EPOCH = 1_800_000_000  # The Unix time at which every simulation begins.
UPTIME = 100_000  # The monotonic clocks begin here, because a program may use 0 to mean "long ago".
MAX_IMPORT_TIME = 600  # Seconds. A module may have read a clock this long before the simulator was imported.
MIN_READING = 10  # No computer runs Python this soon after booting, and smaller constants are common.
_AT_IMPORT = {clock.__name__: (clock, clock()) for clock in (time.time, time.monotonic, time.perf_counter)}


def on_simulated_clock(value: Any, names: set[str]) -> Any:
    """Replace a reading that was taken at import with the time at which a simulation begins.

    A number has no history, so we recognize a reading by its value and by the `names` that the code uses.
    """
    if type(value) is datetime.datetime and value.microsecond and 2000 < value.year < 3000:
        is_reading = _was_shown("time", value.timestamp()) and not names.isdisjoint(DATE_READERS)
        return datetime.datetime.fromtimestamp(EPOCH, value.tzinfo) if is_reading else value
    for clock in _AT_IMPORT if type(value) in (int, float) else ():
        start = EPOCH if clock == "time" else UPTIME
        if f"{clock}_ns" in names and type(value) is int and value % 10**4 and _was_shown(clock, value // 10**9):
            return start * 10**9
        # An uptime is a small number, so it must also look like whole nanoseconds, which hardly any constant does.
        if (
            clock in names
            and _was_shown(clock, value)
            and (clock == "time" or round(value, 4) != value == round(value, 9))
        ):
            return type(value)(start)
    return value


def _was_shown(clock: str, seconds: Seconds) -> bool:
    """Return whether a real clock has shown this time during the life of the process."""
    read, at_import = _AT_IMPORT[clock]
    return max(at_import - MAX_IMPORT_TIME, MIN_READING) < seconds <= read()
