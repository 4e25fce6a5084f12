"""The bound on resending may find a violation, but it may not hide one."""

import subprocess
import sys
from itertools import chain, product

import pytest

from ds101 import Message, Mistake, Node, Timer, Verdict, explore, on, replay
from ds101.explorer.limits import Limits
from ds101.explorer.message_table import Envelope
from ds101.explorer.saturation import SaturatingNetwork
from ds101.explorer.spaces import resending
from ds101.explorer.spaces.networks import OrderedNetwork, UnorderedNetwork

on_both_networks = pytest.mark.parametrize("network", ["multiset", "fifo"])


class Data(Message):
    bit: int = 0


class Ack(Message):
    bit: int = 0


class Tick(Timer):
    pass


@pytest.fixture(autouse=True)
def early_bound(monkeypatch):
    monkeypatch.setattr(resending, "STATES_BEFORE_BOUND", 500)


class Sender(Node):
    def start(self):
        self.count = 0
        self.tick(Tick())

    @on(Tick)
    def tick(self, timer):
        self.send("receiver", Data())
        self.set_timer(timer, 1)

    @on(Ack)
    def acknowledge(self, ack, sender):
        self.count = 0


class Receiver(Node):
    @on(Data)
    def receive(self, data, sender):
        self.send(sender, Ack(data.bit))


class CountsRetries(Sender):
    def tick(self, timer):
        self.count += 1
        if self.count < 40:
            super().tick(timer)


class CountsCopies(Sender):
    def acknowledge(self, ack, sender):
        self.cancel_timer(Tick())
        self.count = min(self.count + 1, 40)


def pair(sender):
    return {"sender": sender, "receiver": Receiver}


def count(view):
    return view.state("sender")["count"]


@pytest.mark.parametrize("max_copies", [2, 3])
@pytest.mark.parametrize("in_order", [True, False])
@pytest.mark.parametrize("loose", [(), (1,)], ids=["none loose", "one loose"])
def test_a_saturated_queue_can_follow_every_step_of_a_real_one(loose, in_order, max_copies):
    envelopes = [Envelope("a", "b", name, b"") for name in "XYZ"]
    real = OrderedNetwork() if in_order else UnorderedNetwork()
    network = SaturatingNetwork(max_copies, in_order, loose.__contains__)
    for sent in product(range(3), repeat=6):
        arrivals = list(network.arrivals(network.put((), sent, envelopes)))
        for envelope, rest in real.arrivals(real.put((), sent, envelopes)):
            remaining = list(chain(*rest)) if in_order else rest
            assert (envelope, network.put((), remaining, envelopes)) in arrivals


# Each network and each kind of property occurs once. The next test has the other two pairs.
@pytest.mark.in_ci("invariants-multiset", "eventually_always-fifo")
@on_both_networks
@pytest.mark.parametrize("argument", ["invariants", "eventually_always"])
def test_a_sender_that_gives_up_far_beyond_the_bound_is_caught(network, argument):
    class Remembers(CountsRetries):
        def acknowledge(self, ack, sender):
            if self.count < 40:
                self.count = 0

    result = explore(pair(Remembers), network=network, states=2_000, **{argument: lambda view: count(view) < 40})
    assert count(replay(pair(Remembers), result.violation.schedule, network=network).view) == 40


@pytest.mark.in_ci("invariants-fifo", "eventually_always-multiset")
@on_both_networks
@pytest.mark.parametrize("argument", ["invariants", "eventually_always"])
def test_a_node_that_counts_more_copies_than_any_search_reaches_is_inconclusive(network, argument):
    result = explore(pair(CountsCopies), network=network, states=1_000, **{argument: lambda view: count(view) < 40})
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "could hide a violation" in result.why


def test_a_final_state_that_needs_many_copies_is_found_without_the_bound():
    class CountsToTwelve(CountsCopies):
        def acknowledge(self, ack, sender):
            super().acknowledge(ack, sender)
            self.count %= 13

    result = explore(pair(CountsToTwelve), network="fifo", eventually_always=lambda view: count(view) > 0, states=9_000)
    assert result.violation.schedule.count("Ack") == 13


# Each sender and each network occurs once.
@pytest.mark.in_ci("CountsRetries-multiset", "CountsCopies-fifo")
@on_both_networks
@pytest.mark.parametrize("sender", [CountsRetries, CountsCopies])
def test_a_correct_protocol_with_a_counter_holds(network, sender):
    result = explore(pair(sender), network=network, invariants=lambda view: count(view) <= 40)
    assert result.verdict is Verdict.HOLDS
    assert result.evidence.max_copies


def test_a_goal_beyond_the_bound_gets_a_real_witness():
    goals = {"many": lambda view: count(view) == 18}
    result = explore(pair(CountsRetries), network="fifo", invariants=lambda view: count(view) <= 40, goals=goals)
    assert result.verdict is Verdict.HOLDS
    assert count(result.reached["many"].view) == 18


def test_a_misspelled_storage_key_is_still_an_error():
    with pytest.raises(Mistake, match="cuont"):
        explore(pair(Sender), network="fifo", invariants=lambda view: not view.storage("sender").get("cuont"))


def test_the_alternating_bit_protocol_holds_only_if_messages_stay_in_order():
    class BitSender(Sender):
        def tick(self, timer):
            if self.count < 3:
                self.send("receiver", Data(self.count % 2))
                self.set_timer(timer, 1)

        def acknowledge(self, ack, sender):
            self.count += ack.bit == self.count % 2 and self.count < 3

    class BitReceiver(Receiver):
        def start(self):
            self.count = 0

        def receive(self, data, sender):
            self.count += data.bit == self.count % 2
            super().receive(data, sender)

    nodes = {"sender": BitSender, "receiver": BitReceiver}
    properties = {
        "invariants": lambda view: view.state("receiver")["count"] - count(view) in (0, 1),
        "eventually": lambda view: count(view) == 3,
    }
    assert explore(nodes, network="fifo", drops=1, **properties)
    assert not explore(nodes, network="multiset", **properties)


def test_resending_a_window_of_messages_needs_few_states():
    class GoesBack(Sender):
        def tick(self, timer):
            for number in range(self.count, 4):
                self.send("receiver", Data(number))
                self.set_timer(timer, 1)

        def acknowledge(self, ack, sender):
            self.count += ack.bit == self.count

    assert explore(pair(GoesBack), network="fifo", eventually=lambda view: count(view) == 4, states=3_000)


def test_a_message_behind_endless_heartbeats_arrives():
    class Announce(Timer):
        pass

    class Leader(Sender):
        def start(self):
            super().start()
            self.set_timer(Announce(), 5)

        @on(Announce)
        def announce(self, timer):
            self.send("receiver", Data(1))

        def acknowledge(self, ack, sender):
            self.count |= ack.bit

    assert explore(pair(Leader), network="fifo", eventually=lambda view: count(view) == 1)


@pytest.mark.parametrize("argument", ["eventually", "eventually_always"])
def test_reaching_the_goals_does_not_end_a_search_with_a_liveness_property(argument):
    class Fails(Sender):
        def tick(self, timer):
            self.count += 1
            assert self.count < 5
            self.set_timer(timer, 1)

    properties = dict.fromkeys(["goals", argument], lambda view: count(view) > 1)
    assert explore(pair(Fails), network="fifo", **properties).violation.kind == "died"


GROWING_SEARCH = """
from pathlib import Path
from ds101 import Message, Node, Timer, explore, on

class Beat(Message): pass
class Tick(Timer): pass

class Grows(Node):
    def start(self):
        self.ticks = 0
        self.set_timer(Tick(), 1)

    @on(Tick)
    def tick(self, timer):
        {growth}
        self.set_timer(timer, 1)

    @on(Beat)
    def beat(self, beat, sender):
        for _ in range(500):
            self.send(sender, beat)

def peak():
    # Unlike getrusage, this does not include the peak of the parent process.
    return int(Path("/proc/self/status").read_text().split("VmHWM:")[1].split()[0]) * 1024

explore(Grows, 1, network="fifo", depth=1)
before = peak()
result = explore(Grows, 1, network="fifo", memory=100_000_000, eventually=lambda view: view.state("n1")["ticks"] > 0)
assert "memory limit" in result.why, result
assert peak() - before < 100_000_000, peak() - before
"""


# Either the network or a node grows.
@pytest.mark.in_ci("long queues", "huge states")
@pytest.mark.subprocess
@pytest.mark.needs("linux")
@pytest.mark.parametrize(
    "growth",
    [
        "self.ticks = 1; self.send(self.id, Beat()); return",
        "self.ticks += 1; self.data = str(self.ticks) * 200_000",
        "self.ticks += 1; self.data = str(self.ticks) * 3_000_000",
    ],
    ids=["long queues", "large states", "huge states"],
)
def test_a_search_stays_within_its_memory_limit(growth, tmp_path):
    program = tmp_path / "search.py"
    program.write_text(GROWING_SEARCH.format(growth=growth), encoding="utf-8")
    subprocess.run([sys.executable, program], check=True)


def test_a_memory_limit_stays_reached_until_memory_is_freed(monkeypatch):
    sizes = iter([0, 40_000_000, 40_000_000, 10_000_000])
    monkeypatch.setattr(Limits, "_memory_usage", lambda self: (next(sizes), 0))
    limits = Limits(states=100, depth=None, seconds=None, memory=100_000_000)
    assert "memory limit" in limits.memory_problem()
    assert "memory limit" in limits.memory_problem()
    assert limits.memory_problem() == ""
