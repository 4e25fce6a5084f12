"""Loops in which virtual time does not advance, holding messages in flight, and debugging a handler."""

import subprocess
import sys

import pytest
from time_windows import growing_windows

from ds101 import Call, Cluster, Message, Node, NodeError, Simulation, Timer, on
from ds101.errors import MessageStorm


class Go(Message):
    pass


class Ball(Message):
    pass


class Number(Message):
    value: int


class Tick(Timer):
    pass


class Player(Node):
    DELAY = 0.0

    def start(self):
        self.numbers = []

    @on(Go)
    def go(self, _, client):
        self.set_timer(Tick(), self.DELAY)

    @on(Tick)
    def tick(self, tick):
        self.set_timer(tick, self.DELAY)

    @on(Ball)
    def bounce(self, ball, _):
        self.broadcast(ball)

    @on(Number)
    def note(self, number, client):
        self.numbers = [*self.numbers[-9:], number.value]
        self.send(client, number)


@pytest.fixture
def low_limit(monkeypatch):
    monkeypatch.setattr("ds101.simulation.storm_limits.MAX_ZERO_DELAY_ACTIONS", 500)


@pytest.mark.usefixtures("low_limit")
@pytest.mark.parametrize("start", [0, 1e9])
@pytest.mark.parametrize(
    ("n", "delay", "message", "culprit"),
    [(1, 0, Go(), "Tick at n1"), (1, 1e-15, Go(), "Tick at n1"), (2, 0, Ball(), "Ball at n2"), (9, 0, Ball(), "Ball")],
    ids=["zero timer", "tiny timer", "ping-pong", "broadcast storm"],
)
def test_a_loop_without_delay_is_an_error(n, delay, message, culprit, start):
    world = Simulation(type("Player", (Player,), {"DELAY": delay}), n=n, latency=0)
    world.wait(start)
    world.send("n1", message)
    with pytest.raises(MessageStorm, match=f"Virtual time does not advance.*{culprit}"):
        world.wait(1)


@pytest.mark.usefixtures("low_limit")
def test_an_action_that_reschedules_itself_without_delay_is_an_error():
    def again():
        world.later(0, again)

    world = Simulation(Player)
    again()
    with pytest.raises(MessageStorm, match=r"later\(\)"):
        world.wait(1)


@pytest.mark.usefixtures("low_limit")
def test_a_long_workload_without_latency_is_not_a_loop():
    with Simulation(Player, latency=0) as world:
        assert world.run({"ada": [Call("n1", Number(1))] * 1_000}).answered == 1


@pytest.mark.usefixtures("low_limit")
def test_a_higher_event_limit_lets_a_long_but_finite_loop_finish():
    with Simulation(Player, latency=0, most_events=10_000) as world:
        world.send("n1", Go())
        steps = iter(range(2_000))
        world.wait_until(lambda: next(steps, None) is None)
        assert world.now == 0


@pytest.mark.parametrize("kind", [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
@pytest.mark.parametrize("delays_held", [0, 1.3])
def test_hold_back_holds_messages_in_flight_and_keeps_their_order(kind, delays_held):
    for window in growing_windows():
        with kind(Player) as world:
            with window:
                with world.link("c1", "n1", delay=window.seconds):
                    world.send("n1", Number(1))
                hold = world.hold_back("c1", "n1")
            if window.missed:
                continue
            with hold:
                world.send("n1", Number(2))
                world.wait(delays_held * window.seconds)
                assert world.state("n1")["numbers"] == []
            world.call("n1", Number(3), timeout=30)
            assert world.state("n1")["numbers"] == [1, 2, 3]


def test_a_released_message_is_not_overtaken_by_one_that_is_due_at_that_moment():
    with Simulation(Player, latency=1) as world:
        world.later(1.5, lambda: hold.end())
        world.send("n1", Number(1))
        world.wait(0.5)
        world.send("n1", Number(2))
        hold = world.hold_back("c1", "n1")
        world.wait(2)
        assert world.state("n1")["numbers"] == [1, 2]


def test_hold_back_holds_a_reply_in_flight_but_not_the_other_direction():
    with Simulation(Player, latency=1) as world:
        call = world.start("n1", Number(1))
        world.wait(1.5)
        with world.hold_back("n1", "c1", one_way=True):
            world.send("n1", Number(2))
            world.wait(5)
            assert (call.done, world.state("n1")["numbers"]) == (False, [1, 2])
        assert call.result() == Number(1)


@pytest.mark.cluster
def test_a_breakpoint_in_a_cluster_points_to_simulation():
    class Stops(Node):
        @on(Go)
        def go(self, *_):
            breakpoint()  # noqa: T100

    with Cluster(Stops) as world, pytest.raises(NodeError, match=r"Replace Cluster with Simulation.*in go:"):
        world.call("n1", Go(), timeout=30)


@pytest.mark.subprocess
def test_a_breakpoint_in_a_simulation_prompts_and_continues():
    program = (
        "from ds101 import *\n"
        "class Go(Message): pass\n"
        "class Stops(Node):\n"
        "    @on(Go)\n"
        "    def go(self, message, client):\n"
        "        breakpoint()\n"
        "        self.send(client, message)\n"
        "print(Simulation(Stops).call('n1', Go()))"
    )
    result = subprocess.run([sys.executable, "-c", program], input="p client\nc\n", capture_output=True, text=True)
    assert result.stdout.endswith("(Pdb) n1 | 'c1.1'\n(Pdb) Go()\n"), result.stderr
