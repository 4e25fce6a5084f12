"""Interrupts are deferred until a critical section ends."""

import os
import queue
import signal
import sys
import threading
import weakref
from collections.abc import Iterator
from concurrent.futures import Future
from types import FrameType

import pytest
from survivors import wait_until

from ds101.processes.interrupts import InterruptSafeLock, OneShotEvent, done_event, uninterrupted


@pytest.fixture(autouse=True)
def restores_signal_handler() -> Iterator[None]:
    before = signal.getsignal(signal.SIGINT)
    yield
    after, _ = signal.getsignal(signal.SIGINT), signal.signal(signal.SIGINT, before)
    assert after is before


def test_an_interrupt_is_deferred_until_the_outermost_block_ends() -> None:
    steps = []

    def work() -> None:
        with uninterrupted:
            with uninterrupted:
                signal.raise_signal(signal.SIGINT)
                steps.append("inner")
            steps.append("outer")
        steps.append("after")

    with pytest.raises(KeyboardInterrupt):
        work()
    assert steps == ["inner", "outer"]


def test_a_deferred_interrupt_is_raised_only_once() -> None:
    with pytest.raises(KeyboardInterrupt), uninterrupted:
        signal.raise_signal(signal.SIGINT)
    with uninterrupted:
        pass


def test_a_lock_is_released_before_a_deferred_interrupt_is_raised() -> None:
    lock = InterruptSafeLock()
    with pytest.raises(KeyboardInterrupt), lock, lock:
        signal.raise_signal(signal.SIGINT)
    acquired = []

    def take() -> None:
        with lock:
            acquired.append(True)

    thread = threading.Thread(target=take)
    thread.start()
    thread.join(10.0)
    assert acquired == [True]


def test_a_lock_held_by_another_thread_does_not_defer_interrupts() -> None:
    inside, leave = threading.Event(), threading.Event()

    def stay() -> None:
        with InterruptSafeLock():
            inside.set()
            leave.wait(10.0)

    thread = threading.Thread(target=stay)
    thread.start()
    inside.wait(10.0)
    with pytest.raises(KeyboardInterrupt):
        signal.raise_signal(signal.SIGINT)
    leave.set()
    thread.join(10.0)


def test_an_exception_in_the_block_propagates() -> None:
    with pytest.raises(ZeroDivisionError), uninterrupted:
        1 / 0  # noqa: B018


@pytest.mark.parametrize("handler", [signal.SIG_IGN, lambda *_: None], ids=["ignored", "handled"])
def test_a_custom_interrupt_handler_stays_in_effect(handler) -> None:
    before = signal.signal(signal.SIGINT, handler)
    try:
        with uninterrupted:
            signal.raise_signal(signal.SIGINT)
        assert signal.getsignal(signal.SIGINT) is handler
    finally:
        signal.signal(signal.SIGINT, before)


# Events


def test_setting_an_event_releases_current_and_future_waiters() -> None:
    event, woken = OneShotEvent(), queue.SimpleQueue[bool]()
    threads = [threading.Thread(target=lambda: woken.put(event.wait(10.0))) for _ in range(3)]
    for thread in threads:
        thread.start()
    assert not event.wait(0)
    event.set()
    event.set()
    for thread in threads:
        thread.join(10.0)
    assert [woken.get_nowait() for _ in threads] == [True, True, True]
    assert event.wait(0)


def test_a_deferred_interrupt_is_raised_by_the_next_wait_in_the_block() -> None:
    steps = []
    with uninterrupted:
        signal.raise_signal(signal.SIGINT)
        steps.append("held off")
        with pytest.raises(KeyboardInterrupt):
            OneShotEvent().wait(10.0)
        signal.raise_signal(signal.SIGINT)
        steps.append("held off again")
        with pytest.raises(KeyboardInterrupt):
            OneShotEvent().wait(10.0)
    assert steps == ["held off", "held off again"]


@pytest.mark.needs("posix")
def test_a_future_can_still_be_set_after_a_wait_for_it_is_interrupted() -> None:
    future: Future[int] = Future()
    event = done_event(future)

    def interrupt() -> None:
        wait_until(lambda: uninterrupted._interruptible)
        os.kill(os.getpid(), signal.SIGINT)  # On Windows, this would end the whole test run.

    threading.Thread(target=interrupt).start()
    with pytest.raises(KeyboardInterrupt):
        event.wait(10.0)
    setting = threading.Thread(target=future.set_result, args=(1,), daemon=True)
    setting.start()
    setting.join(10.0)
    assert future.result(0) == 1


# Cleanup methods


class Door:
    """A resource that is open from its creation until `close` is called."""

    closed = False

    def __init__(self) -> None:
        uninterrupted.open_resources.add(self)
        with uninterrupted:
            pass

    def __enter__(self) -> None:
        pass

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        with uninterrupted:
            self.closed = True
            uninterrupted.open_resources.discard(self)


@pytest.mark.parametrize("method", [Door.__enter__, Door.__exit__, Door.close], ids=lambda method: method.__name__)
def test_an_interrupt_on_entry_to_a_cleanup_method_closes_the_resource(method, monkeypatch) -> None:
    def interrupt(frame: FrameType, event: str, _: object) -> None:
        if event == "call" and frame.f_code is method.__code__:
            sys.setprofile(None)
            signal.raise_signal(signal.SIGINT)

    monkeypatch.setattr(uninterrupted, "cleanup_methods", {method.__code__})
    door, before = Door(), sys.getprofile()
    sys.setprofile(interrupt)
    try:
        with pytest.raises(KeyboardInterrupt), door:
            pass
    finally:
        sys.setprofile(before)
    assert door.closed
    with uninterrupted:
        pass  # Nothing is open now, so this restores the original handler.


def test_an_interrupt_outside_a_cleanup_method_does_not_close_the_resource() -> None:
    with Door(), pytest.raises(KeyboardInterrupt):
        signal.raise_signal(signal.SIGINT)
    door = Door()
    with pytest.raises(KeyboardInterrupt):
        signal.raise_signal(signal.SIGINT)
    assert not door.closed
    door.close()


class Forgotten:
    """An unreferenced object, whose finalizer runs in the middle of other code."""


def interrupt_inside() -> None:
    with uninterrupted:
        signal.raise_signal(signal.SIGINT)


def interrupt_immediately() -> None:
    signal.raise_signal(signal.SIGINT)


@pytest.mark.parametrize("finalizer", [interrupt_inside, interrupt_immediately])
def test_an_interrupt_in_a_finalizer_is_raised_after_it_returns(finalizer) -> None:
    def trigger_finalizer() -> None:
        weakref.finalize(Forgotten(), finalizer)
        wait_until(lambda: False)  # One long wait could miss a signal that arrives just before it blocks.

    with pytest.raises(KeyboardInterrupt), Door():  # An open resource keeps our handler installed.
        trigger_finalizer()


def collect_with_a_destructor(action) -> None:
    type("Destructible", (), {"__del__": lambda self: action()})()


def collect_with_a_callback(action) -> None:
    forgotten = Forgotten()
    reference = weakref.ref(forgotten, lambda _: action())
    del forgotten
    assert reference() is None


@pytest.mark.parametrize("collect", [collect_with_a_destructor, collect_with_a_callback])
def test_an_interrupt_during_garbage_collection_is_not_lost_after_everything_is_closed(collect) -> None:
    def collect_and_wait() -> None:
        collect(interrupt_immediately)
        wait_until(lambda: False)

    Door().close()
    with pytest.raises(KeyboardInterrupt):
        collect_and_wait()


def test_another_exception_during_garbage_collection_still_reaches_the_previous_hook(monkeypatch) -> None:
    ignored = []
    monkeypatch.setattr(sys, "unraisablehook", lambda report: ignored.append(report.exc_type))
    Door().close()
    collect_with_a_destructor(lambda: 1 / 0)
    assert ignored == [ZeroDivisionError]
