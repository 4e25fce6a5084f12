"""The watchdog interrupts handlers that never return, and leaves slow ones alone."""

import re
import signal
import subprocess
import sys
import threading
import weakref
from contextlib import suppress
from time import monotonic, sleep

import pytest
from survivors import eventually

from ds101 import Call, Message, Node, NodeError, Simulation, explore, on
from ds101.errors import HandlerStuck, HandlerTimeout
from ds101.examples.ping_exercise import answers_a_ping
from ds101.gc_pause import gc_paused
from ds101.labs import check_exercise
from ds101.world.watchdog import MIN_HANDLER_TIMEOUT, POLL_INTERVAL, REPEAT_TIMEOUT, handler_timeout, raise_in, watchdog

pytestmark = pytest.mark.slow

LINE = r"It happened in test_watchdog\.py, line \d+, in "


class Go(Message):
    pass


class Done(Message):
    pass


class Spinning(Node):
    @on(Go)
    def take(self, _, __):
        self.spin()

    def spin(self):
        while True:
            pass


class Stubborn(Node):
    """A node whose infinite loop catches every `Exception`."""

    @on(Go)
    def take(self, _, __):
        while True:
            with suppress(Exception):
                self.work()

    def work(self):
        pass


def work_for(seconds):
    """Stay in user code, where the watchdog could interrupt, without occupying a core."""
    end = monotonic() + seconds
    while monotonic() < end:
        sleep(0.01)


class Slow(Node):
    """A node whose handler takes longer than the minimum timeout."""

    @on(Go)
    def take(self, _, sender):
        work_for(MIN_HANDLER_TIMEOUT + 3 * POLL_INTERVAL)
        self.send(sender, Done())


def error_from_call(node_class):
    world = Simulation(node_class, n=2)
    with pytest.raises(NodeError) as error:
        world.call("n1", Go(), timeout=1)
    assert world.condition("n1") == "crashed"
    assert world.condition("n2") == "running"
    return str(error.value)


STUCK = "so it is probably stuck in an infinite loop"
SPINS = rf"n1 crashed with HandlerStuck: take had not returned after 1 s, {STUCK}\. {LINE}spin:  \S.*"


def test_a_call_with_a_timeout_interrupts_a_stuck_handler():
    assert re.fullmatch(SPINS, error_from_call(Spinning))


def test_the_watchdog_works_on_any_thread():
    errors = []
    thread = threading.Thread(target=lambda: errors.append(error_from_call(Spinning)))
    thread.start()
    thread.join()
    assert re.fullmatch(SPINS, errors[0])


def test_a_loop_that_catches_every_exception_is_also_interrupted():
    assert error_from_call(Stubborn).startswith("n1 crashed with HandlerStuck: take had not returned after 1 s,")


def test_a_slow_handler_finishes_with_the_same_trace_under_the_default_timeout_and_a_long_one():
    digests = set()
    for options in ({}, {"timeout": 60}):
        world = Simulation(Slow, n=1, seed=3)
        assert world.call("n1", Go(), **options) == Done()
        digests.add(world.trace.digest())
    assert len(digests) == 1


def test_the_time_limit_of_a_search_interrupts_a_stuck_handler():
    with pytest.raises(HandlerTimeout) as error:
        explore(Spinning, 1, clients={"c": [Call("n1", Go())]}, seconds=0.1)
    assert re.fullmatch(
        rf"In n1, take had not returned when the time limit expired, {STUCK}\. {LINE}spin:  \S.*",
        str(error.value),
    )


def test_the_time_limit_of_a_search_interrupts_a_stuck_invariant():
    def never_returns(view):
        while True:
            pass

    with pytest.raises(HandlerTimeout, match=rf"^never_returns had not returned when .* {LINE}never_returns:"):
        explore(Spinning, 1, invariants=never_returns, seconds=0.1)


@pytest.mark.needs("posix")
def test_ctrl_c_stops_a_check_whose_handler_has_been_blocked_for_too_long():
    class Blocked(Node):
        @on(Go)
        def take(self, _, __):
            threading.Thread(target=interrupt).start()
            sleep(3600)

    def interrupt():
        eventually(lambda: guard._timeout == REPEAT_TIMEOUT)  # The watchdog has raised its exception.
        signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)

    guard = handler_timeout(0.1)
    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        with pytest.raises(KeyboardInterrupt), guard:
            check_exercise(Blocked, answers_a_ping, Go, Done)
    finally:
        signal.signal(signal.SIGINT, previous)


def test_only_the_outermost_of_nested_guards_applies():
    with pytest.raises(HandlerStuck, match="spin had not returned after"), handler_timeout(timeout=0.5):
        with handler_timeout(timeout=0.1):
            Spinning.spin(None)


def test_code_after_the_guard_is_never_interrupted():
    for _ in range(3):
        with handler_timeout(timeout=POLL_INTERVAL):
            pass
    work_for(4 * POLL_INTERVAL)


def test_an_exception_that_is_sent_while_the_guard_exits_does_not_hit_later_code():
    is_locked, guard = threading.Event(), handler_timeout()

    def poll_slowly():
        with watchdog._lock:
            is_locked.set()
            eventually(lambda: sys._current_frames()[guard.thread].f_code.co_name == "remove")
            raise_in(guard.thread, HandlerStuck)

    def exit_during_poll():
        with guard:
            threading.Thread(target=poll_slowly).start()
            is_locked.wait()

    with pytest.raises(HandlerStuck) as error:
        exit_during_poll()
    watchdog.remove(guard)
    assert error.traceback[-1].name == "remove"


def test_a_sample_does_not_keep_the_variables_of_a_function_alive():
    # Python prints a `BufferError` if it finds a view of a stream among such garbage.
    def sampled():
        variable = threading.Event()
        sampler = threading.Thread(target=watchdog._poll)
        sampler.start()
        sampler.join()
        return weakref.ref(variable)

    with gc_paused():
        with handler_timeout():
            reference = sampled()
        assert reference() is None


PROFILED = """
import sys
from contextlib import suppress
from ds101.world.watchdog import HandlerStuck, handler_timeout

def spin():
    while True:
        pass

with suppress(HandlerStuck), handler_timeout(timeout=0.1):
    spin()
sys.setprofile(lambda *_: None)  # Debuggers install a similar hook.
(lambda: print("continued"))()
"""


@pytest.mark.subprocess
def test_a_profiled_program_continues_after_an_interruption(tmp_path):
    program = tmp_path / "profiled.py"
    program.write_text(PROFILED, encoding="utf-8")
    result = subprocess.run([sys.executable, program], capture_output=True, text=True, timeout=60)
    assert result.stdout == "continued\n", result.stderr
