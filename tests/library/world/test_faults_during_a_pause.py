"""A fault that begins or ends while a node is paused or down has the same effect on processes as in a simulation."""

from contextlib import contextmanager

import pytest
from time_windows import growing_windows

from ds101 import Cluster, Message, Node, Simulation, Timer, on

OFFSET = 1e6
RATE = 1e6


class Arm(Message):
    seconds: float


class Read(Message):
    pass


class Reading(Message):
    now: float


class Alarm(Timer):
    pass


class Reporter(Node):
    def start(self):
        self.readings = []

    @on(Arm)
    def arm(self, request, sender):
        self.set_timer(Alarm(), request.seconds)
        self.send(sender, Reading(self.now()))

    @on(Alarm)
    def ring(self, timer):
        self.readings.append(self.now())
        self.send("n2", Reading(self.now()))

    @on(Read)
    def read(self, request, sender):
        self.readings.append(self.now())
        self.send(sender, Reading(self.now()))

    @on(Reading)
    def note(self, reading, sender):
        self.readings.append(reading.now)


@pytest.fixture(params=[Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
def runtime(request):
    return request.param


@contextmanager
def paused_past_an_alarm(runtime, before=lambda world: None):
    """Yield a world whose n1 is paused, and let that node's alarm come due before the block ends."""
    for window in growing_windows():
        with runtime(Reporter, n=2) as world:
            before(world)
            with window:
                world.call("n1", Arm(window.seconds))
                world.wait(window.seconds / 4)  # By then, the node is waiting for input again.
                world.pause("n1")
            if not window.missed:
                world.wait(window.seconds)
                yield world
                return


def first_reading(world, node):
    world.wait_until(lambda: world.state(node)["readings"])
    return world.state(node)["readings"][0]


def test_an_overdue_timer_sees_a_skew_and_still_precedes_the_waiting_messages(runtime):
    with paused_past_an_alarm(runtime) as world:
        world.skew("n1", OFFSET)
        world.send("n1", Reading(-1.0))
        world.resume("n1")
        assert first_reading(world, "n1") > OFFSET


def test_an_overdue_timer_reaches_a_crash_point(runtime):
    with paused_past_an_alarm(runtime) as world:
        world.crash("n1", before=Alarm)
        world.resume("n1")
        world.wait_until(lambda: world.condition("n1") == "crashed")


def test_an_overdue_timer_sends_over_a_healed_link(runtime):
    with paused_past_an_alarm(runtime, lambda world: world.partition(["n1"], ["n2"])) as world:
        world.heal()
        world.resume("n1")
        assert first_reading(world, "n2")


def test_a_waiting_message_sees_a_later_skew_and_a_later_partition(runtime):
    with runtime(Reporter, n=2) as world:
        world.pause("n2")
        world.call("n1", Arm(0.0))
        first_reading(world, "n1")
        world.send("n2", Read())
        world.wait(0.01)  # In a simulation, the messages take this long to arrive.
        world.skew("n2", OFFSET)
        world.partition(["n1"], ["n2"])
        world.resume("n2")
        world.wait_until(lambda: any(event.is_partition_drop for event in world.trace))
        assert first_reading(world, "n2") > OFFSET


@pytest.mark.parametrize(("stop", "revive"), [("pause", "resume"), ("crash", "restart")])
def test_a_rate_applies_from_the_moment_at_which_it_was_set(runtime, stop, revive):
    with runtime(Reporter, n=2) as world:
        world.wait(0.05)
        getattr(world, stop)("n1")
        world.skew("n1", rate=RATE)
        world.wait(0.05)
        getattr(world, revive)("n1")
        stopped, skewed = world.trace.filter(kinds=[stop, "skew"])
        reading = world.call("n1", Read()).now
        [call] = world.history
        assert call.began - skewed.at <= reading / RATE <= call.ended - stopped.at + 1e-3
