"""An interrupt at any point of a cluster's startup or shutdown is raised, and leaves no process behind."""

import json
import random
import signal
import subprocess
import sys
import time

import pytest
from paths import SUPPORT

pytestmark = [pytest.mark.cluster, pytest.mark.needs("posix")]

PROGRAM = SUPPORT / "interrupted_worlds.py"
HANG_TIMEOUT = 100.0  # seconds; far longer than any answer from the program takes


class Program:
    """A subprocess that starts and closes clusters, and reports what each interrupt left behind."""

    def __init__(self, *arguments: str) -> None:
        self._process = subprocess.Popen(
            [sys.executable, str(PROGRAM), *arguments], text=True, bufsize=1,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
        )  # fmt: skip

    def __enter__(self) -> "Program":
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.communicate()

    def receive(self):
        """Return the program's next JSON message."""
        assert self._process.stdout
        line = self._process.stdout.readline()
        return json.loads(line) if line else pytest.fail(self.kill_and_read_stderr())

    def kill_and_read_stderr(self) -> str:
        self._process.kill()
        return self._process.communicate()[1]

    def send(self, command: str) -> None:
        assert self._process.stdin
        self._process.stdin.write(f"{command}\n")

    def interrupt(self) -> None:
        self._process.send_signal(signal.SIGINT)


@pytest.fixture
def no_hang():
    """Provide a function that arms a watchdog, which fails the test if the program stops answering."""

    def fail(*_: object) -> None:
        raise AssertionError(f"no answer within {HANG_TIMEOUT:g} s")

    before = signal.signal(signal.SIGALRM, fail)
    yield lambda: signal.setitimer(signal.ITIMER_REAL, HANG_TIMEOUT)
    signal.setitimer(signal.ITIMER_REAL, 0)
    signal.signal(signal.SIGALRM, before)


@pytest.mark.extended
@pytest.mark.parametrize("phase", ["first start", "start", "end"])
def test_an_interrupt_at_any_moment_is_raised_and_leaves_no_process(phase, count, no_hang):
    moments = random.Random(f"interrupts of the {phase}")
    no_hang()
    with Program("moments") as program:
        for number in range(count(3 if phase == "first start" else 10, 300)):
            no_hang()
            program.send(phase)
            duration = program.receive()  # how long this phase took in earlier runs
            time.sleep(moments.uniform(0, 1.1) * duration)
            program.interrupt()
            assert program.receive() == ["raised", []], f"interrupt {number}: {program.kill_and_read_stderr()}"
        program.send("stop")
        assert program.receive() == ["Pong", "Pong", "Pong"]


def test_an_interrupt_between_any_two_steps_is_raised_and_leaves_no_process(count, no_hang):
    no_hang()
    with Program("steps") as program:
        program.send("count")
        steps = program.receive()
        for step in sorted(random.Random(1).sample(range(steps), count(20, 500))):
            no_hang()
            program.send(str(step))
            assert program.receive() == ["raised", []], f"step {step} of {steps}"
        program.send("stop")
        assert program.receive() == ["Pong", "Pong", "Pong"]
