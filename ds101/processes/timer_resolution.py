"""The resolution of the operating system's timers.

By default, Windows ends a timed wait only on a clock tick, so a 20 ms timer takes 31 ms. Each process has to request a
finer resolution for itself. Other systems have fine timers already.
"""

import ctypes
import struct
import sys
from contextlib import suppress
from functools import cache

WINDOWS_TICK = 0.015625  # seconds
PERIOD_MS = 1
CURRENT_PROCESS = -1  # the pseudo handle that GetCurrentProcess returns
PROCESS_POWER_THROTTLING = 4  # a PROCESS_INFORMATION_CLASS
# A PROCESS_POWER_THROTTLING_STATE: version 1, control the flag IGNORE_TIMER_RESOLUTION (4), and turn it off.
HONOR_TIMER_RESOLUTION = struct.pack("<III", 1, 4, 0)


@cache
def request_fine_timers() -> None:
    """Ask Windows for 1 ms timers until this process exits. Do nothing on other systems.

    A refusal is not an error: timers are then up to one tick late, which the labs allow for.
    """
    if sys.platform == "win32":
        with suppress(OSError, AttributeError):
            ctypes.WinDLL("winmm").timeBeginPeriod(PERIOD_MS)
            # Windows 11 may ignore the request of a process that has no visible window, unless the process opts out.
            state = ctypes.create_string_buffer(HONOR_TIMER_RESOLUTION, len(HONOR_TIMER_RESOLUTION))
            ctypes.WinDLL("kernel32").SetProcessInformation(
                ctypes.c_void_p(CURRENT_PROCESS), PROCESS_POWER_THROTTLING, state, len(state)
            )
