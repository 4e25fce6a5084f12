"""On Linux, the ports that execute requests refuse the computer's other users, and serve their own."""

import os
import socket
import subprocess
import sys
from contextlib import ExitStack, closing
from pathlib import Path
from urllib.parse import urlsplit

import psutil
import pytest
from cluster_nodes import Echo, Parrot
from survivors import TIMEOUT, wait_until

from ds101 import Cluster, Message, Node, on
from ds101.labs import operate
from ds101.processes import other_users
from ds101.processes.acceptor import MAX_WAITING
from ds101.processes.socket_table import ask_sock_diag, read_proc
from ds101.proxy import LineClient, LineServer, Proxy
from ds101.proxy.tap import Tap

pytestmark = [pytest.mark.cluster, pytest.mark.needs("linux")]
needs_root = pytest.mark.needs("root")
needs_closed_owners = pytest.mark.skipif(
    sys.platform != "linux" or not other_users._reports_closed_sockets(), reason="This kernel forgets owners at once."
)
races_the_kernel = pytest.mark.realtime  # The supervisor must get a turn in the 40 ms before the kernel forgets.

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


class Append(Message):
    number: int


class Hang(Message):
    until: str


class Collector(Node):
    def start(self):
        self.numbers = []

    @on(Append)
    def append(self, request, sender):
        self.numbers.append(request.number)

    @on(Hang)
    def hang(self, request, sender):
        Path(request.until).read_bytes()  # This is a named pipe.


def append(number):
    return b'{"type": "Append", "body": {"number": %d}}\n' % number


def send_and_leave(user, address, *payloads):
    """Send each payload from a socket that is closed at once, and wait until the kernel has forgotten the owners."""
    for payload in payloads:
        with connect_as(user, address) as link:
            link.sendall(payload)
            name = link.getsockname()
    wait_until(lambda: not (entry := read_proc(name, address)) or entry.timer == other_users.TIME_WAIT_TIMER)


def drops(world):
    return [(event.type, event.body, event.detail) for event in world.trace if event.kind == "drop"]


@needs_closed_owners
@races_the_kernel
@pytest.mark.parametrize("restarted", [False, True])
def test_a_paused_node_receives_the_messages_of_closed_sockets_in_order(restarted):
    with Cluster(Collector, n=1) as world:
        if restarted:
            world.crash("n1")
            world.restart("n1")
        world.pause("n1")
        send_and_leave(os.geteuid(), world.address("n1"), *map(append, range(10)))
        world.resume("n1")
        wait_until(lambda: world.state("n1")["numbers"] == list(range(10)))


@needs_closed_owners
@races_the_kernel
def test_a_busy_node_receives_the_message_of_a_closed_socket(tmp_path):
    os.mkfifo(pipe := tmp_path / "pipe")
    with Cluster(Collector, n=1) as world:
        world.send("n1", Hang(str(pipe)))
        with pipe.open("wb"):
            send_and_leave(os.geteuid(), world.address("n1"), append(1))
        wait_until(lambda: world.state("n1")["numbers"] == [1])


@needs_closed_owners
@races_the_kernel
@pytest.mark.needs("user namespaces")
def test_a_closed_socket_is_served_in_a_user_namespace(tmp_path):
    test = f"{__file__}::test_a_busy_node_receives_the_message_of_a_closed_socket"
    # By default, pytest would remove the folders of earlier runs, where a namespace cannot touch other users' files.
    options = ["-q", "-p", "no:cacheprovider", f"--basetemp={tmp_path / 'child'}"]
    command = ["unshare", "-r", sys.executable, "-m", "pytest", *options, test]
    child = subprocess.run(command, capture_output=True, text=True, timeout=4 * TIMEOUT)
    assert child.returncode == 0, child.stdout + child.stderr


@pytest.mark.needs("user namespaces")
def test_a_namespace_that_shows_all_users_alike_identifies_nobody():
    script = """if True:
        import socket
        from ds101.processes.other_users import UNKNOWN, peer_user
        with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()):
            assert peer_user(server.accept()[0]) == UNKNOWN
    """
    subprocess.run(["unshare", "-U", sys.executable, "-c", script], check=True, timeout=TIMEOUT)


@needs_root
@pytest.mark.needs("mount namespaces")
def test_in_gvisor_a_forgotten_owner_is_this_user_only_while_no_other_has_a_process():
    script = """if True:
        import os, subprocess
        from ds101.processes import other_users
        assert other_users._user_by_elimination() == other_users.UNKNOWN
        other_users.GVISOR_VERSION = os.uname().version
        assert other_users._user_by_elimination() == os.geteuid()
        with subprocess.Popen(["sh", "-c", "echo; cat"], user=1234, stdin=-1, stdout=-1) as other:
            other.stdout.readline()
            assert other_users._user_by_elimination() == other_users.UNKNOWN
    """
    own_processes_only = ["unshare", "--pid", "--fork", "--mount-proc"]
    subprocess.run([*own_processes_only, sys.executable, "-c", script], check=True, timeout=TIMEOUT)


def test_more_connections_than_the_supervisor_passes_on_can_wait_for_a_paused_node():
    numbers = list(range(MAX_WAITING + 20))
    with Cluster(Collector, n=1) as world, ExitStack() as links:
        world.pause("n1")
        for number in numbers:
            links.enter_context(socket.create_connection(world.address("n1"))).sendall(append(number))
        world.resume("n1")
        wait_until(lambda: world.state("n1")["numbers"] == numbers)


def test_the_port_of_a_crashed_node_refuses_connections_at_once():
    with Cluster(Collector, n=1) as world:
        address = world.address("n1")
        world.crash("n1")
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection(address)


@needs_root
def test_a_node_refuses_another_user_who_has_left_and_records_drops_without_their_text():
    with Cluster(Collector, n=1) as world:
        world.pause("n1")
        send_and_leave(NOBODY, world.address("n1"), append(1) + b'nonsense\n{"type": "Insult"}')
        world.resume("n1")
        wait_until(lambda: drops(world))
        assert [drop[:2] for drop in drops(world)] == [("Append", {}), ("Message", {})]
        assert world.state("n1")["numbers"] == []
        assert "Append" in world.trace.text()


def test_a_message_whose_owner_is_unknown_is_recorded_as_dropped():
    with Cluster(Collector, n=1) as world:
        supervisor = psutil.Process(world.processes["n1"]).parent()
        supervisor.suspend()
        try:
            wait_until(lambda: supervisor.status() == psutil.STATUS_STOPPED)
            send_and_leave(os.geteuid(), world.address("n1"), append(1))
        finally:
            supervisor.resume()
        wait_until(lambda: drops(world) == [("Append", {}, "unknown user")])
        assert world.state("n1")["numbers"] == []


@needs_root
@needs_closed_owners
@races_the_kernel
def test_a_busy_line_server_tells_the_users_of_closed_sockets_apart():
    lines = []
    with LineServer(lambda line: lines.append(line) or " ".join(lines)) as server:
        with LineClient(server.address) as first:
            first.ask("first")
            send_and_leave(NOBODY, server.address, b"other\n")
            send_and_leave(os.geteuid(), server.address, b"own\n")
        assert server.ask("last") == "first own last"


@needs_root
def test_a_closed_socket_of_another_user_is_never_attributed_to_root():
    with socket.create_server(("127.0.0.1", 0)) as server:
        connect_as(NOBODY, server.getsockname()).close()
        with server.accept()[0] as link:
            assert other_users.peer_user(link) in (NOBODY, other_users.UNKNOWN)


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
                reason = other_users.refusal(other_users.peer_user(link))
                assert REFUSAL in reason if user == NOBODY else reason == ""


def test_a_system_that_reports_no_owners_refuses_nobody(monkeypatch):
    monkeypatch.setattr(other_users, "_working_lookup", lambda: None)
    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()):
        with server.accept()[0] as link:
            assert other_users.refusal(other_users.peer_user(link)) == other_users.lenient_refusal(link) == ""
