"""Blocking waits on the user's thread."""

import threading

import pytest

from ds101.cluster.main_thread_waits import RealTimeWaits

TIMEOUT = 60.0  # seconds; a test fails if it waits longer


@pytest.mark.slow
def test_a_wait_of_a_few_microseconds_does_not_hang():
    """The timeout may expire just before the thread begins to wait."""
    waits, done = RealTimeWaits(), []

    def wait_briefly():
        for number in range(20_000):
            waits.soon(lambda: done.append(None))
            waits.run_until(lambda number=number: len(done) > number, None)
            waits.run_until(lambda: False, number % 40 / 1e6)

    thread = threading.Thread(target=wait_briefly, daemon=True)
    thread.start()
    thread.join(TIMEOUT)
    assert not thread.is_alive()
    assert len(done) == 20_000
