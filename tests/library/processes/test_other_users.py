"""On Linux, the ports that execute requests refuse the computer's other users, and serve their own."""

import os
import socket
import subprocess
from contextlib import closing
from urllib.parse import urlsplit

import pytest
from cluster_nodes import Echo, Parrot
from survivors import TIMEOUT, wait_until

from ds101 import Cluster
from ds101.labs import operate
from ds101.processes import other_users
from ds101.processes.socket_table import ask_sock_diag, read_proc
from ds101.proxy import LineServer, Proxy
from ds101.proxy.tap import Tap

pytestmark = [pytest.mark.cluster, pytest.mark.needs("linux")]
needs_root = pytest.mark.needs("root")

NOBODY = 65534
ECHO = '{"type": "Echo"}'
REFUSAL = f"not from user ID {NOBODY}"


def ask_as(user, address, text):
    """Send a line from a process of this user, and return the first line of the reply."""
    script = 'trap "" PIPE; exec 3<>"/dev/tcp/$0/$1"; printf "%s\\n" "$2" >&3; read -r reply <&3; echo "$reply"'
    command = ["bash", "-c", script, address[0], str(address[1]), text]
    return subprocess.run(command, user=user, cwd="/", capture_output=True, text=True, timeout=TIMEOUT).stdout


def connect_as(user, address, family=socket.AF_INET):
    link = socket.socket(family)
    os.fchown(link.fileno(), user, -1)
    link.connect(address)
    return link


@needs_root
def test_a_node_runs_no_handler_for_another_user():
    with Cluster(Parrot, n=1) as world:
        assert REFUSAL in ask_as(NOBODY, world.address("n1"), ECHO)
        assert world.state("n1")["echoes"] == 0
        assert "Echoed" in ask_as(os.geteuid(), world.address("n1"), ECHO)


@needs_root
def test_a_node_refuses_another_user_who_has_left_before_it_looks():
    with Cluster(Parrot, n=1) as world:
        address = world.address("n1")
        world.pause("n1")
        with connect_as(NOBODY, address) as link:
            link.sendall(ECHO.encode() + b"\n")
            name = link.getsockname()
        wait_until(lambda: read_proc(name, address).timer == other_users.TIME_WAIT_TIMER)
        world.resume("n1")
        assert "Echoed" in ask_as(os.geteuid(), address, ECHO)
        assert world.state("n1")["echoes"] == 1


def test_a_node_serves_its_own_user_who_half_closed_while_it_was_paused():
    with Cluster(Parrot, n=1) as world:
        address = world.address("n1")
        world.pause("n1")
        with socket.create_connection(address, timeout=TIMEOUT) as link:
            link.sendall(ECHO.encode())
            link.shutdown(socket.SHUT_WR)
            world.resume("n1")
            assert b"Echoed" in link.recv(1000)


@needs_root
def test_the_ports_of_the_controller_refuse_another_user():
    with Cluster(Parrot, n=1) as world:
        for address in (world._engine.control_address, world._engine.clients_address):
            assert REFUSAL in ask_as(NOBODY, address, "")
        assert world.call("n1", Echo()).by == "n1"


@needs_root
def test_another_user_reaches_a_server_neither_directly_nor_through_a_relay():
    with LineServer(str.upper) as server, Proxy(server.address) as proxy, Tap(server.address) as tap:
        for address in (server.address, proxy.address, tap.address):
            assert REFUSAL in ask_as(NOBODY, address, "hello")
            assert ask_as(os.geteuid(), address, "hello") == "HELLO\n"


@needs_root
def test_a_panel_refuses_another_user_who_knows_its_secret():
    panel = operate(Parrot, n=1).panel
    try:
        panel.handle({})
        wait_until(lambda: "nodes" in panel.summary())
        url = urlsplit(panel.summary()["url"])
        request = f"POST {url.path}n1/Echo HTTP/1.0\r\nContent-Length: 2\r\n\r\n{{}}"
        assert " 403 " in ask_as(NOBODY, (url.hostname, url.port), request)
        assert " 200 " in ask_as(os.geteuid(), (url.hostname, url.port), request)
    finally:
        panel.close("The test has ended.")


@needs_root
@pytest.mark.parametrize("lookup", [pytest.param(ask_sock_diag, marks=pytest.mark.needs("sock_diag")), read_proc])
@pytest.mark.parametrize(("family", "host"), [(socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "::ffff:127.0.0.1")])
def test_both_lookups_find_the_owner_of_either_kind_of_socket(monkeypatch, lookup, family, host):
    if family == socket.AF_INET6 and not socket.has_dualstack_ipv6():
        pytest.skip("This test needs IPv6.")
    monkeypatch.setattr(other_users, "_working_lookup", lambda: lookup)
    with socket.create_server(("127.0.0.1", 0)) as server:
        for user in (NOBODY, os.geteuid()):
            with connect_as(user, (host, server.getsockname()[1]), family), closing(server.accept()[0]) as link:
                reason = other_users.refusal(link)
                assert REFUSAL in reason if user == NOBODY else reason == ""


def test_a_system_that_reports_no_owners_refuses_nobody(monkeypatch):
    monkeypatch.setattr(other_users, "_working_lookup", lambda: None)
    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()):
        with server.accept()[0] as link:
            assert other_users.refusal(link) == other_users.lenient_refusal(link) == ""
