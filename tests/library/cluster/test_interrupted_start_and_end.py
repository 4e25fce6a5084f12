"""An interrupt at any point of a cluster's startup or shutdown is raised, and leaves no process behind."""

import json
import random
import signal
import subprocess
import sys
import threading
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
        self._commands: list[str] = []  # A hang may be caused by an earlier interrupt.

    def __enter__(self) -> "Program":
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.communicate()

    def receive(self):
        """Return the program's next JSON message, or fail with its stacks if it stops answering."""
        assert self._process.stdout
        watchdog = threading.Timer(HANG_TIMEOUT, self._process.terminate)  # The program prints its stacks and exits.
        watchdog.start()
        try:
            line = self._process.stdout.readline()
        finally:
            watchdog.cancel()
        if not line:
            problem = f"The program exited or was silent for {HANG_TIMEOUT:g} s after the commands {self._commands}."
            pytest.fail(f"{problem}\n{self.kill_and_read_stderr()}")
        return json.loads(line)

    def kill_and_read_stderr(self) -> str:
        self._process.kill()
        return self._process.communicate()[1]

    def send(self, command: str) -> None:
        assert self._process.stdin
        self._commands.append(command)
        self._process.stdin.write(f"{command}\n")

    def interrupt(self) -> None:
        self._process.send_signal(signal.SIGINT)


@pytest.mark.extended
@pytest.mark.parametrize("phase", ["first start", "start", "end"])
def test_an_interrupt_at_any_moment_is_raised_and_leaves_no_process(phase, count):
    moments = random.Random(f"interrupts of the {phase}")
    with Program("moments") as program:
        for number in range(count(3 if phase == "first start" else 5, 300)):
            program.send(phase)
            duration = program.receive()  # how long this phase took in earlier runs
            time.sleep(moments.uniform(0, 1.1) * duration)
            program.interrupt()
            assert program.receive() == ["raised", []], f"interrupt {number}: {program.kill_and_read_stderr()}"
        program.send("stop")
        assert program.receive() == ["Pong", "Pong", "Pong"]


def test_an_interrupt_between_any_two_steps_is_raised_and_leaves_no_process(count):
    with Program("steps") as program:
        program.send("count")
        steps = program.receive()
        for step in sorted(random.Random(1).sample(range(steps), count(20, 500))):
            program.send(str(step))
            assert program.receive() == ["raised", []], f"step {step} of {steps}"
        program.send("stop")
        assert program.receive() == ["Pong", "Pong", "Pong"]
