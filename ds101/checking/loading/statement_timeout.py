"""A time limit for a statement at the top level of a solution, which may start a server or wait forever."""

import contextvars
import signal
import threading
import time
from collections.abc import Callable

from ds101.world.watchdog import raise_in

STATEMENT_TIMEOUT = 20.0  # seconds
POLL_INTERVAL = 0.1  # seconds; on Windows, Ctrl-C takes effect only between two waits for a thread
CLEANUP_TIME = 1.0  # seconds that an interrupted thread gets to leave its `with` blocks


def run_with_timeout(statement: Callable[[], None]) -> None:
    """Run a statement, and interrupt it as Ctrl-C would if it takes too long.

    Raises:
        TimeoutError: If the statement was interrupted.
    """
    # Only a real signal ends a blocking call. Windows has none, and only the main thread receives one.
    has_signals = hasattr(signal, "pthread_kill") and threading.current_thread() is threading.main_thread()
    has_finished = _run_until_signal(statement) if has_signals else _run_in_thread(statement)
    if not has_finished:
        raise TimeoutError(f"this statement was still running after {STATEMENT_TIMEOUT:g} s")


def _run_until_signal(statement: Callable[[], None]) -> bool:
    expired = threading.Event()

    def interrupt() -> None:
        expired.set()
        signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGINT)

    timer = threading.Timer(STATEMENT_TIMEOUT, interrupt)
    handler = signal.signal(signal.SIGINT, signal.default_int_handler)  # A background job ignores this signal.
    timer.start()
    try:
        statement()
    except KeyboardInterrupt:
        if not expired.is_set():
            raise
        return False
    finally:
        timer.cancel()
        timer.join()
        signal.signal(signal.SIGINT, handler)
    return True


def _run_in_thread(statement: Callable[[], None]) -> bool:
    """Run a statement in a thread that is left behind if it stays in a blocking call, and return whether it ended."""
    errors: list[BaseException] = []
    finished = threading.Event()

    def run() -> None:
        try:
            statement()
        except BaseException as error:
            errors.append(error)
        finally:
            finished.set()

    thread = threading.Thread(target=contextvars.copy_context().run, args=(run,), name="statement", daemon=True)
    deadline = time.monotonic() + STATEMENT_TIMEOUT
    thread.start()
    try:
        while not finished.wait(POLL_INTERVAL):
            if time.monotonic() >= deadline:
                return False
    finally:
        if not finished.is_set():  # The thread raises this exception as soon as it runs Python code again.
            raise_in(thread.ident or 0, KeyboardInterrupt)
            finished.wait(CLEANUP_TIME)
    if errors:
        raise errors[0]
    return True
