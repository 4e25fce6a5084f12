"""A cluster never hangs because of its event loop: too many sockets are refused, and a failure ends every wait."""

import subprocess
import sys

import pytest
from cluster_nodes import Parrot
from survivors import TIMEOUT, wait_until

from ds101 import Cluster
from ds101.cluster import controller, loop
from ds101.errors import LaunchError

pytestmark = pytest.mark.cluster


@pytest.fixture
def thread(monkeypatch):
    """Provide a new loop thread, which no other test's cluster shares."""
    thread = loop.LoopThread()
    monkeypatch.setattr(loop.LoopThread, "_current", thread)
    yield thread
    thread.post(thread.loop.stop)
    thread._thread.join()
    thread.loop.close()


def test_a_cluster_that_windows_could_not_watch_is_refused_before_any_process_starts(thread, monkeypatch):
    monkeypatch.setattr(loop, "MAX_SOCKETS", 512)
    monkeypatch.setattr(controller, "launch", lambda *_, **__: pytest.fail("The nodes were started."))
    with pytest.raises(LaunchError, match=r"at most 169 nodes, not 170, .* 512 sockets\. Use fewer nodes"):
        Cluster(Parrot, n=170)


def test_open_clusters_share_the_limit_on_sockets(thread, monkeypatch):
    monkeypatch.setattr(loop, "MAX_SOCKETS", 9)
    with Cluster(Parrot, n=2):
        wait_until(lambda: len(thread.loop._selector.get_map()) == loop.MAX_SOCKETS)  # The estimate is exact.
        with pytest.raises(LaunchError, match="Close another cluster"):
            Cluster(Parrot)
    Cluster(Parrot).close()


# A failed loop cannot close its sockets, so this runs in a process of its own.
FAILING_LOOP = """
import asyncio, psutil
from ds101 import Cluster, Message, Node, on
from ds101.errors import LaunchError

class Ping(Message):
    pass

class Silent(Node):
    @on(Ping)
    def ignore(self, request, sender):
        pass

def fail(timeout):
    raise ValueError("too many file descriptors in select()")

def fail_in_a_moment():
    event_loop.call_later(0.1, setattr, event_loop._selector, "select", fail)

for wait in (
    lambda: world._engine.thread.run(asyncio.Event().wait()),
    lambda: world.call("n1", Ping(), timeout=3600),
    lambda: world.wait(3600),
):
    try:
        with Cluster(Silent) as world:
            pid = world.processes["n1"]
            event_loop = world._engine.thread.loop
            world._engine.do(fail_in_a_moment)
            wait()
    except LaunchError as error:
        print(error)
    assert not psutil.pid_exists(pid)
"""


def test_every_wait_fails_if_the_loop_thread_dies_and_a_new_cluster_works():
    output = subprocess.check_output([sys.executable, "-c", FAILING_LOOP], text=True, timeout=3 * TIMEOUT)
    assert output.count("background thread failed with ValueError('too many file descriptors") == 3
