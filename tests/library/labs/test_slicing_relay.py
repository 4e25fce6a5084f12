"""The relay that lab01's checks put between a solution and its peer."""

import socket
from contextlib import ExitStack

import pytest

from ds101.labs.lab01.harness import CLOSED, RESET, sliced_client


@pytest.fixture
def listener():
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(30)
        yield server


def read_to_end(connection):
    connection.settimeout(30)
    return list(iter(lambda: connection.recv(100), b""))


@pytest.mark.needs("linux")  # Only Linux reports when a slice has been read.
def test_each_slice_arrives_as_a_separate_read_in_both_directions(listener):
    with sliced_client(listener.getsockname(), 2, 0) as client:
        with listener.accept()[0] as served:
            client.send(b"hello")
            client.connection.shutdown(socket.SHUT_WR)
            assert read_to_end(served) == [b"he", b"ll", b"o"]
            served.sendall(b"bye")
        assert read_to_end(client.connection) == [b"by", b"e"]


def test_connections_reach_the_server_in_the_order_in_which_they_were_made(listener):
    with ExitStack() as stack:
        for number in range(20):
            stack.enter_context(sliced_client(listener.getsockname(), number % 3, 0)).send(bytes([number]))
        served = [stack.enter_context(listener.accept()[0]) for _ in range(20)]
        assert [connection.recv(1)[0] for connection in served] == list(range(20))


def test_a_client_is_disconnected_if_the_server_is_gone(listener):
    address = listener.getsockname()
    listener.close()
    with sliced_client(address, 1, 0) as client:
        assert client.receive(1) == b""
        assert client.problem in (CLOSED, RESET)
