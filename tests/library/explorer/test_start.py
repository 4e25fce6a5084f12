"""Searches that continue from a schedule. `test_differential.py` covers them on generated protocols."""

import pytest

from ds101 import Message, Mistake, Node, Timer, explore, on
from ds101.explorer import replay

NETWORKS = ["set", "multiset", "fifo"]


class Ping(Message):
    pass


class Tick(Timer):
    pass


class Pinger(Node):
    def start(self):
        self.pings = 0
        self.set_timer(Tick(), after=1)

    @on(Tick)
    def tick(self, _):
        self.broadcast(Ping())

    @on(Ping)
    def ping(self, _, sender):
        self.pings = min(2, self.pings + 1)


def all_are_up(view):
    return view.up == view.nodes


@pytest.mark.parametrize("network", NETWORKS)
@pytest.mark.parametrize("start", ["n1!Tick n1>n2.Ping", "n1!Tick@1 n1.restart", "n2.crash n2.restart n1!Tick"])
def test_no_node_crashes_after_the_start_without_a_budget(network, start):
    result = explore(Pinger, 3, network=network, timers=1, invariants=all_are_up, start=start)
    assert result.exhausted
    assert result.violation is None


def test_a_start_may_deliver_a_message_that_changes_nothing():
    start = "n1!Tick twice:n1>n2.Ping twice:n1>n2.Ping n1>n2.Ping"
    result = explore(
        Pinger, 2, network="multiset", start=start, goals={"ping": lambda view: view.state("n1")["pings"] > 0}
    )
    assert result.reached["ping"].schedule == f"{start} n2!Tick n2>n1.Ping"


def test_a_start_that_loops_gives_a_counterexample_with_one_loop():
    class Restless(Pinger):
        @on(Tick)
        def tick(self, _):
            self.set_timer(Tick(), after=1)

    options = {"network": "fifo", "eventually": lambda view: view.state("n1")["pings"] > 0}
    first = explore(Restless, 1, **options).violation
    assert explore(Restless, 1, start=first, **options).violation.schedule == "n1!Tick loop: n1!Tick"


class Fails(Pinger):
    @on(Tick)
    def tick(self, _):
        raise ValueError("no")


def test_a_start_in_which_a_node_fails_gives_the_same_failure_once():
    first = explore(Fails, 1).violation
    assert explore(Fails, 1, start=first).violation.schedule == first.schedule


def test_a_start_in_which_a_node_fails_never_holds():
    with pytest.raises(Mistake, match="start= is a run in which n1 crashed with ValueError"):
        explore(Fails, 1, start="n1!Tick", timers=0)


@pytest.mark.parametrize("network", NETWORKS)
def test_a_message_that_a_node_sends_to_itself_when_it_restarts_arrives(network):
    class PingsItself(Pinger):
        def start(self):
            self.pings = 0
            self.send(self.id, Ping())

    goals = {"ping": lambda view: view.state("n1").get("pings") == 1}
    witness = explore(PingsItself, 1, network=network, start="n1.crash", goals=goals).reached["ping"]
    assert witness.schedule == "n1.crash n1.restart n1>n1.Ping"
    kinds = [event.kind for event in replay(PingsItself, witness.schedule, 1, network=network).trace]
    assert "drop" not in kinds[kinds.index("restart") :]
