"""An interrupt that arrives just after a lock was acquired never blocks later work.

Python 3.14 can raise an interrupt between a lock's `__enter__` and the body of its `with` statement, which leaves the
lock held. Every version can do so inside `Condition.__enter__`, which a `Future` uses. A profiler reaches both points.
"""

import subprocess
import sys
import textwrap

import pytest

pytestmark = [pytest.mark.cluster, pytest.mark.needs("posix")]

# This runs in a subprocess, because a lock that stays held would block later tests. The classes must also be in
# `__main__`, so that they are pickled by value.
PROGRAM = """
import faulthandler, itertools, signal, sys
from ds101 import Cluster, Message, Node, Simulation, on

class Ping(Message):
    pass

class Ponger(Node):
    @on(Ping)
    def pong(self, request, client):
        self.storage["request"] = request
        self.send(client, request)

def interrupt_at_each_lock(action):
    '''Interrupt the action at its first lock, then at its second one, and so on. Return the number of interrupts.'''
    for number in itertools.count():
        entered = itertools.count()

        def interrupt(frame, event, function):
            if event == "c_return" and function.__name__ == "__enter__" and next(entered) == number:
                signal.raise_signal(signal.SIGINT)

        faulthandler.dump_traceback_later(60, exit=True)
        try:
            sys.setprofile(interrupt)
            action()
        except KeyboardInterrupt:
            continue
        finally:
            sys.setprofile(None)
        assert next(entered) <= number, "the interrupt was lost"
        return number
"""


def run(script: str) -> None:
    result = subprocess.run(
        [sys.executable, "-c", PROGRAM + textwrap.dedent(script)], capture_output=True, text=True, check=False
    )
    assert (result.returncode, result.stderr) == (0, ""), result.stderr


@pytest.mark.parametrize("world", ["Cluster", "Simulation"])
def test_a_new_world_works_after_an_interrupt_at_any_lock_of_an_earlier_one(world):
    run(f"""
    def start_and_end():
        with {world}(Ponger, n=1) as world:
            assert world.call("n1", Ping(), timeout=30) == Ping()

    assert interrupt_at_each_lock(start_and_end) > 3
    """)


@pytest.mark.in_make_test("pending.retry()")
@pytest.mark.parametrize(
    "action", ["pending.done", "pending.retry()", "pending.when_done(list)", "world.trace", "world.skew('n2', 1)"]
)
def test_a_reply_arrives_after_an_interrupt_at_any_lock_that_the_loop_thread_shares(action):
    run(f"""
    with Cluster(Ponger, n=2) as world:
        world.pause("n1")
        pending = world.client("ada").start("n1", Ping())
        interrupt_at_each_lock(lambda: {action})
        world.resume("n1")
        assert pending.result(timeout=30) == Ping()
    """)
