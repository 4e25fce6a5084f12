"""A cluster leaks no processes, sockets or memory, and its storage is durable."""

import gc
import subprocess
import weakref
from collections.abc import Callable

import psutil
import pytest
from survivors import eventually, is_alive, survivors

from ds101 import Cluster, Message, Node, Timer, on

pytestmark = [pytest.mark.cluster, pytest.mark.needs("posix")]


class Nap(Message):
    pass


class Sleeper(Node):
    @on(Nap)
    def nap(self, request: Nap, client: str) -> None:
        self.send(client, Nap())


def test_a_closed_cluster_leaves_no_finalizer_that_could_swallow_an_interrupt() -> None:
    earlier = set(weakref.finalize._registry)
    with Cluster(Sleeper, n=3) as world:
        assert len(set(weakref.finalize._registry) - earlier) >= 4
    assert [finalizer.peek() for finalizer in set(weakref.finalize._registry) - earlier] == []
    assert len(world.trace) > 0


def test_repeated_clusters_leak_no_file_descriptors_threads_or_memory(
    count: Callable[[int, int], int],
) -> None:
    this_process = psutil.Process()

    def run_cluster() -> None:
        with Cluster(Sleeper, n=3) as world:
            world.call("n1", Nap())
            assert len(world.trace) > 0

    for _ in range(5):  # Warm up, because the supervisor, the loop thread and the caches are created once and kept.
        run_cluster()
    gc.collect()
    before = this_process.num_fds(), this_process.num_threads(), this_process.memory_info().rss
    for _ in range(count(20, 100)):
        run_cluster()
    gc.collect()
    assert eventually(lambda: this_process.num_fds() <= before[0])
    assert this_process.num_threads() <= before[1]
    assert this_process.memory_info().rss - before[2] < 20 * 2**20


class Ring(Timer):
    pass


class Writer(Node):
    """A node that writes continuously and logs its progress, so that a kill can arrive at any point."""

    def start(self) -> None:
        self.number = self.storage.get("number", 0)
        self.set_timer(Ring(), after=0)

    @on(Ring)
    def write(self, _: Ring) -> None:
        for _ in range(20):
            self.number += 1
            self.storage["number"] = self.number
        self.log(str(self.number))
        self.set_timer(Ring(), after=0)


def test_every_logged_write_survives_a_kill_at_any_moment(count: Callable[[int, int], int]) -> None:
    with Cluster(Writer, n=1, trace_limit=1_000) as world:  # The node logs a lot.
        for _ in range(count(5, 60)):
            world.wait_until(lambda: bool(world.trace.filter(kinds=["log"])))
            world.crash("n1")
            logged = max(int(event.detail) for event in world.trace if event.kind == "log")
            world.restart("n1")
            assert world.state("n1")["number"] >= logged


def test_closing_one_cluster_leaves_the_others_running() -> None:
    worlds = [Cluster(Sleeper, n=2) for _ in range(3)]
    assert [world.call("n2", Nap()) for world in worlds] == [Nap()] * 3
    first = [psutil.Process(pid) for pid in worlds[0].processes.values()]
    worlds[0].close()
    assert survivors(first) == []
    assert worlds[1].call("n1", Nap()) == Nap()
    for world in worlds[1:]:
        world.close()
    assert not any(is_alive(process) for process in first)


class Started(Message):
    pid: int


class Launcher(Node):
    @on(Nap)
    def launch(self, request: Nap, client: str) -> None:
        self.send(client, Started(subprocess.Popen(["sleep", "60"]).pid))


def test_a_program_that_a_node_starts_ends_with_that_node() -> None:
    with Cluster(Launcher, n=2) as world:
        first, second = (psutil.Process(world.call(node, Nap(), timeout=30).pid) for node in world.nodes)
        world.crash("n1")
        assert (is_alive(first), is_alive(second)) == (False, True)
    assert not is_alive(second)
