"""A card about a limit on messages shows what they consist of, and the event that sent the most."""

import pytest

from ds101 import Message, Node, Simulation, Timer, on
from ds101.labs.stages.analysis.message_cost import busiest_handler, itemized


class Round(Timer):
    number: int


class Ping(Message):
    pass


class Pong(Message):
    pass


class Pinger(Node):
    def start(self):
        if self.id == "n1":
            self.set_timer(Round(1), after=1)

    @on(Round)
    def ping(self, timer):
        for peer in self.peers if timer.number == 2 else ["n2"]:
            self.send(peer, Ping())
        if timer.number < 3:
            self.set_timer(Round(timer.number + 1), after=1)

    @on(Ping)
    def answer(self, _, sender):
        if self.id == "n2":
            self.send(sender, Pong())

    @on(Pong)
    def ignore(self, *_):
        pass


@pytest.fixture
def trace_and_sends():
    with Simulation(Pinger, n=4) as world:
        world.wait(4)
        return world.trace, [event for event in world.trace if event.kind == "send"]


def test_the_messages_are_counted_by_their_type_and_their_cause(trace_and_sends):
    assert itemized(*trace_and_sends).splitlines() == [
        "5 × `Ping`, sent by the timer `Round`",
        "3 × `Pong`, sent on receiving `Ping`",
    ]


def test_the_event_that_sent_the_most_is_chosen(trace_and_sends):
    assert busiest_handler(*trace_and_sends).body == {"number": 2}
