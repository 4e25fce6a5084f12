"""Measure the cost of reading and drawing a long trace: `python -m benchmarks.long_traces`.

The first figure varies enough to exceed its limit on a virtual machine, so repeat a run that fails.
"""

from functools import partial

from benchmarks.baseline import against_baseline, cpu_milliseconds
from benchmarks.comparison import Comparison, measure_alternately, show
from ds101 import Message, Node, Simulation, Timer, on

TICK = 0.1  # seconds
REPEATS = 3


class Tick(Timer):
    """The time for the next ping."""


class Ping(Message):
    """A request, which has a number so that a diagram cannot fold it with the others."""

    number: int


class Pong(Message):
    """The reply to a ping."""

    number: int


class Gossiper(Node):
    """A node that pings a random peer at every tick. Five of them exchange ten messages per tick."""

    def start(self) -> None:
        self.number = 0
        self.set_timer(Tick(), after=TICK)

    @on(Tick)
    def ping(self, _: Tick) -> None:
        self.number += 1
        self.send(self.random.choice(self.peers), Ping(self.number))
        self.set_timer(Tick(), after=TICK)

    @on(Ping, Pong)
    def answer(self, message: Ping | Pong, sender: str) -> None:
        if isinstance(message, Ping):
            self.send(sender, Pong(message.number))


def read_after_each_tick(ticks: int) -> float:
    """Return the CPU milliseconds of a simulation whose trace is read after every tick."""
    world = Simulation(Gossiper, n=5)

    def run() -> None:
        for _ in range(ticks):
            world.wait(TICK)
            len(world.trace)

    return cpu_milliseconds(run)


def compare() -> list[Comparison]:
    """Measure how the cost of reading grows with the length of a run, and the cost of one large diagram."""
    long_run, short_run = measure_alternately(
        partial(read_after_each_tick, 5_000), partial(read_after_each_tick, 500), repeats=REPEATS
    )
    world = Simulation(Gossiper, n=5)
    world.wait(2_000.5 * TICK)
    return [
        Comparison("read the trace 5,000 times, vs. 500 times", "ms", long_run, short_run, at_most=16),
        against_baseline("show 20,000 messages in a notebook", world.trace.html, at_most=3.5, repeats=REPEATS),
    ]


if __name__ == "__main__":
    raise SystemExit(0 if show(compare()) else 1)
