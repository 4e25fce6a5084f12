"""Large clusters on a heavily loaded machine."""

import subprocess
import sys
import textwrap

import pytest

from ds101 import Cluster, Message, Node, on
from ds101.processes import spawn
from ds101.processes.capacity import capacity
from ds101.processes.launcher import MAX_PROCESSES

pytestmark = [pytest.mark.cluster, pytest.mark.timeout(600)]

TIMEOUT = 120.0  # seconds; generous, because the machine is overloaded on purpose


class Hello(Message):
    pass


class Ask(Message):
    """A request that is answered once `count` greetings have arrived."""

    count: int


class Greeted(Message):
    pass


class Again(Message):
    """A request to greet all peers again."""


class Greeter(Node):
    """A node that greets all its peers when it starts."""

    def start(self):
        self.greeted_by = []
        self.asked = {}
        self.broadcast(Hello())

    @on(Hello)
    def note(self, _, sender):
        self.greeted_by.append(sender)
        self.answer()

    @on(Again)
    def greet(self, _, __):
        self.broadcast(Hello())

    @on(Ask)
    def remember(self, ask, sender):
        self.asked[sender] = ask.count
        self.answer()

    def answer(self):
        for client, count in list(self.asked.items()):
            if len(self.greeted_by) >= count:
                del self.asked[client]
                self.send(client, Greeted())


def compute():
    while True:
        pass


@pytest.fixture
def busy_cores():
    """Overload every core. A test that does this is marked `realtime`, so that it does not starve the other tests."""
    processes = [spawn(compute) for _ in range(min(round(3 * capacity().cores), MAX_PROCESSES // 2))]
    yield
    for process in processes:
        process.kill()


def wait_for_all_greetings(world):
    pending = [world.start(node, Ask(len(world.nodes) - 1)) for node in world.nodes]
    for call in pending:
        call.result(TIMEOUT)


@pytest.mark.realtime
def test_no_startup_message_is_lost_on_a_busy_machine(busy_cores, count):
    n = count(40, 100)
    with Cluster(Greeter, n=n) as world:
        wait_for_all_greetings(world)
        trace = world.trace.filter(types=[Hello], kinds=["send", "deliver", "drop"])
        assert [event for event in trace if event.kind == "drop"] == []
        assert len(trace) == 2 * n * (n - 1)


@pytest.mark.realtime
def test_a_restarted_node_reconnects_in_both_directions_on_a_busy_machine(busy_cores, count):
    with Cluster(Greeter, n=count(8, 60)) as world:
        wait_for_all_greetings(world)
        world.crash("n2")
        world.restart("n2")
        for node in set(world.nodes) - {"n2"}:
            world.start(node, Ask(len(world.nodes))).result(TIMEOUT)  # The restarted node has sent a second greeting.
            world.send(node, Again())
        world.start("n2", Ask(len(world.nodes) - 1)).result(TIMEOUT)


def with_limits(soft, hard, n):
    """Return the output of a program that starts `n` nodes under the given limits on open files."""
    script = f"""
        import resource
        resource.setrlimit(resource.RLIMIT_NOFILE, ({soft}, {hard}))
        from ds101 import Cluster, Node
        from ds101.errors import LaunchError
        class Nothing(Node): pass
        try:
            with Cluster(Nothing, n={n}) as world: print(len(world.processes), "run")
        except LaunchError as error: print(error)
    """
    command = [sys.executable, "-c", textwrap.dedent(script)]
    return subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT, check=True).stdout


@pytest.mark.needs("posix")
def test_a_low_limit_on_open_files_is_raised_as_far_as_the_system_allows():
    assert with_limits(64, 1_000, n=12) == "12 run\n"
    assert with_limits(64, 100, n=12).startswith("This cluster needs 1")
