"""Polling helpers, and checks for processes and listening ports that should be gone."""

import socket
import time
from collections.abc import Callable, Iterable

import psutil

TIMEOUT = 20.0  # seconds; a test fails if it waits longer
LONG_TIMEOUT = 180.0  # The timeout for a browser or a Jupyter server, which are slow on a busy machine.


def eventually(condition: Callable[[], object], timeout: float = TIMEOUT) -> object:
    """Poll a condition until it is true or the timeout expires, and return its last value."""
    deadline = time.monotonic() + timeout
    while not (value := condition()) and time.monotonic() < deadline:
        time.sleep(0.005)
    return value


def wait_until(condition: Callable[[], object], timeout: float = TIMEOUT) -> None:
    """Poll a condition until it is true, and fail the test if the timeout expires first."""
    assert eventually(condition, timeout), f"the condition was still false after {timeout:g} s"


def survivors(processes: Iterable[psutil.Process]) -> list[psutil.Process]:
    """Wait for the processes to exit, and return those that are still running after the timeout."""
    processes = list(processes)
    eventually(lambda: not any(map(is_alive, processes)))
    return [process for process in processes if is_alive(process)]


def refuses(port: int) -> bool:
    """Return whether connections to this loopback port are refused."""
    try:
        socket.create_connection(("127.0.0.1", port), timeout=TIMEOUT).close()
    except ConnectionRefusedError:
        return True
    except ConnectionResetError:  # The listener closed during the handshake.
        return False
    return False


def is_alive(process: psutil.Process) -> bool:
    """Return whether a process is running. A zombie does not count."""
    try:
        return process.is_running() and process.status() != psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return False
