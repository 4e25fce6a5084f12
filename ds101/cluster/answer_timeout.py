"""Timeouts for commands to a node, which are extended while the node's process is waiting for a CPU.

A node that uses the CPU without answering is stuck in a long handler. On a busy machine, however, a node may be silent
only because it has not been scheduled. Giving up on it then would let a method such as `partition` return before the
fault has taken effect.
"""

import asyncio
from typing import Any

import psutil

POLLS_PER_TIMEOUT = 4
MAX_TIMEOUTS = 20  # After this many timeout periods, the wait ends even if the process never ran.


async def wait_for_answer(answer: asyncio.Future[Any], pid: int, timeout: float) -> bool:
    """Wait for an answer, allowing extra time if the process is ready to run but is not being scheduled.

    After the first half of `timeout`, the wait ends once the process has used the other half in CPU time, or has been
    found asleep at two consecutive polls. Only Linux reports reliably whether a process is sleeping, so the wait can be
    longer on other systems.

    Returns:
        True if the answer has arrived.
    """
    await asyncio.wait({answer}, timeout=timeout / 2)
    cpu_before = 0.0 if answer.done() else _cpu_seconds(pid)
    was_sleeping = False
    for _ in range(POLLS_PER_TIMEOUT * MAX_TIMEOUTS):
        if answer.done():
            break
        await asyncio.wait({answer}, timeout=timeout / POLLS_PER_TIMEOUT)
        is_sleeping = not _is_ready_to_run(pid)
        # Finding the process asleep once is not enough, because its answer may still be in flight.
        if _cpu_seconds(pid) - cpu_before >= timeout / 2 or (is_sleeping and was_sleeping):
            break
        was_sleeping = is_sleeping
    return answer.done()


def _cpu_seconds(pid: int) -> float:
    """Return the CPU time that a process has used, or infinity if it has exited."""
    try:
        times = psutil.Process(pid).cpu_times()
    except psutil.Error:
        return float("inf")
    return float(times.user + times.system)


def _is_ready_to_run(pid: int) -> bool:
    try:
        return bool(psutil.Process(pid).status() == psutil.STATUS_RUNNING)
    except psutil.Error:
        return False
