"""Windows job objects, which contain a process and everything that it starts."""

import ctypes
import sys
import weakref
from ctypes import c_int64, c_size_t, c_uint32, c_uint64, c_void_p
from typing import Any

PROCESS_ID_LIST, EXTENDED_LIMITS = 3, 9  # values of JOBOBJECTINFOCLASS
KILL_ON_JOB_CLOSE = 0x2000
ASSIGN_RIGHTS = 0x0101  # PROCESS_SET_QUOTA and PROCESS_TERMINATE
MAX_LISTED = 4096  # processes

kernel32: Any = None
if sys.platform == "win32":
    kernel32 = ctypes.WinDLL("kernel32")
    kernel32.CreateJobObjectW.restype = kernel32.OpenProcess.restype = c_void_p


class ExtendedLimits(ctypes.Structure):
    """JOBOBJECT_EXTENDED_LIMIT_INFORMATION."""

    _fields_ = (
        ("time_limits", c_int64 * 2),
        ("flags", c_uint32),
        ("working_set_sizes", c_size_t * 2),
        ("active_process_limit", c_uint32),
        ("affinity", c_size_t),
        ("priority_and_scheduling_classes", c_uint32 * 2),
        ("io_counters", c_uint64 * 6),
        ("memory_sizes", c_size_t * 4),
    )


class ProcessIdList(ctypes.Structure):
    """JOBOBJECT_BASIC_PROCESS_ID_LIST."""

    _fields_ = (("assigned", c_uint32), ("listed", c_uint32), ("pids", c_size_t * MAX_LISTED))


class JobObject:
    """A job that contains the process `pid`. Windows kills its processes when this object or this program is gone.

    Raises:
        OSError: The job could not be created, or the process could not be added to it.
    """

    def __init__(self, pid: int) -> None:
        self._handle = c_void_p(_call("CreateJobObjectW", None, None))
        weakref.finalize(self, kernel32.CloseHandle, self._handle).atexit = False  # Other exit handlers still need it.
        limits = ExtendedLimits(flags=KILL_ON_JOB_CLOSE)
        _call("SetInformationJobObject", self._handle, EXTENDED_LIMITS, ctypes.byref(limits), ctypes.sizeof(limits))
        process = c_void_p(_call("OpenProcess", ASSIGN_RIGHTS, False, pid))
        try:
            _call("AssignProcessToJobObject", self._handle, process)
        finally:
            kernel32.CloseHandle(process)

    def pids(self) -> list[int]:
        """Return the IDs of the job's processes, or of the first `MAX_LISTED` of them."""
        result = ProcessIdList()
        size = ctypes.sizeof(result)
        kernel32.QueryInformationJobObject(self._handle, PROCESS_ID_LIST, ctypes.byref(result), size, None)
        return list(result.pids[: result.listed])


def _call(function: str, *arguments: Any) -> int:
    result: int | None = getattr(kernel32, function)(*arguments)
    if not result:
        raise OSError(f"{function} failed with Windows error {kernel32.GetLastError()}")
    return result
