"""A launch that fails halfway is cleaned up while its first nodes are still starting."""

import socket

import pytest
from cluster_nodes import Parrot
from survivors import refuses, wait_until

from ds101.cluster.state import ClusterState


@pytest.fixture
def cluster():
    return ClusterState({"n1": Parrot}, seed=0, first_port=0, trace_limit=100)


@pytest.mark.parametrize("port", ["members", "clients"])
def test_a_connection_that_is_accepted_just_before_the_port_closes_is_not_leaked(cluster, port, monkeypatch):
    owner, accept, accepted = getattr(cluster, port), socket.socket.accept, []

    def accept_while_closing(listener):
        connection, address = accept(listener)
        cluster.thread.post(owner.close)  # The user's thread can do this during the system call.
        accepted.append(connection)
        return connection, address

    address = cluster.thread.run(owner.listen(print) if port == "members" else owner.listen())
    monkeypatch.setattr(socket.socket, "accept", accept_while_closing)
    socket.create_connection(address).close()
    wait_until(lambda: accepted and accepted[0].fileno() == -1)
    assert refuses(address[1])


def test_the_live_nodes_can_be_listed_while_the_loop_thread_adds_one(cluster):
    class Preempted:
        @property
        def dead(self):
            cluster.members.by_id["n2"] = self
            return False

    member = cluster.members.by_id["n1"] = Preempted()
    assert cluster.live_members() == [member]
