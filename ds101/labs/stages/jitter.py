"""Measure the machine's scheduling delays while a student's nodes run.

Two probe nodes send each other a message at a fixed interval. If their timers fire late or their messages arrive late,
the machine is too busy for any solution to meet its deadlines.
"""

from typing import Self

from ds101.cluster.cluster import Cluster
from ds101.event_pairs import messages
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

BEAT_INTERVAL = 0.020  # seconds


class Beat(Message):
    """A message from one probe node to the other."""


class BeatDue(Timer):
    """The timer for the next beat."""


class Metronome(Node):
    """A probe node that sends a beat at a fixed interval until it is stopped."""

    def start(self) -> None:
        self.set_timer(BeatDue(), after=BEAT_INTERVAL)

    @on(BeatDue)
    def beat(self, _: BeatDue) -> None:
        self.broadcast(Beat())
        self.set_timer(BeatDue(), after=BEAT_INTERVAL)

    @on(Beat)
    def ignore_beat(self, _: Beat, __: str) -> None:
        pass


class JitterProbe:
    """A context manager that runs the probe nodes. On exit, `max_delay` is the largest delay they saw, in seconds."""

    def __init__(self, slack: float) -> None:
        self.slack, self.max_delay = slack, 0.0

    def __enter__(self) -> Self:
        self.world = Cluster(Metronome, n=2)
        self.world.__enter__()
        return self

    def __exit__(self, *_: object) -> None:
        self.world.__exit__(None, None, None)
        self.max_delay = largest_delay(self.world)

    @property
    def within_slack(self) -> bool:
        """True if no delay exceeded the slack."""
        return self.max_delay <= self.slack


def largest_delay(world: Cluster) -> float:
    """Return the longest time, in seconds, that a message was in flight or that a timer was overdue."""
    trace = world.trace
    latencies = [end.at - send.at for send, end in messages(trace) if end.kind == "deliver"]
    delay = max([0.0, *latencies])
    fired_at: dict[str, float] = {}
    for event in trace:
        if event.kind == "fire":
            delay = max(delay, event.at - fired_at.get(event.node, event.at - BEAT_INTERVAL) - BEAT_INTERVAL)
            fired_at[event.node] = event.at
    return delay
