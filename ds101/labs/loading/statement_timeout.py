"""A time limit for a statement at the top level of a solution, which may start a server or wait forever."""

from __future__ import annotations

import _thread
import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager

STATEMENT_TIMEOUT = 20.0  # seconds


@contextmanager
def statement_timeout() -> Iterator[None]:
    """Interrupt the block as Ctrl-C would if it runs for too long. Only the main thread can be interrupted.

    Raises:
        TimeoutError: If the block was interrupted.
    """
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    expired = threading.Event()

    def interrupt() -> None:
        expired.set()
        if hasattr(signal, "pthread_kill"):  # Unlike `interrupt_main`, a real signal also ends a blocking call.
            signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGINT)
        else:
            _thread.interrupt_main()

    timer = threading.Timer(STATEMENT_TIMEOUT, interrupt)
    handler = signal.signal(signal.SIGINT, signal.default_int_handler)  # A background job ignores this signal.
    timer.start()
    try:
        yield
    except KeyboardInterrupt:
        if not expired.is_set():
            raise
        raise TimeoutError(f"this statement was still running after {STATEMENT_TIMEOUT:g} s") from None
    finally:
        timer.cancel()
        timer.join()
        signal.signal(signal.SIGINT, handler)
