"""The program that `test_windows.py` runs on Windows. Each function checks one feature, and raises if it is broken."""

import locale
import socket
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

from ds101 import Call, Cluster, Message, Node, Proxy, Simulation, Timeout, Unreachable, Verdict, explore, on
from ds101.checking.loading.submission import loading
from ds101.cluster import launch
from ds101.labs.lab01.given import PartialSocket
from ds101.output.console import shell_command
from ds101.processes import launcher
from ds101.proxy import proxy as proxy_module

# Under Wine on a busy machine, starting a process can take as long as the library's own limits allow.
TIMEOUT = launcher.STARTUP_TIMEOUT = launch.ARRIVAL_TIMEOUT = proxy_module.TIMEOUT = 300.0
# Only the last statement has a short limit, so a stall cannot make an earlier one fail.
BLOCKED_SOLUTION = """
def encode(message): ...
import socket
from ds101.checking.loading import statement_timeout
server = socket.create_server(("127.0.0.1", 0))
statement_timeout.STATEMENT_TIMEOUT = 1.0
server.accept()
"""


class Command(Message):
    pass


class Put(Command):
    value: int


class Get(Command):
    pass


class Value(Message):
    value: int


class Store(Node):
    def start(self):
        self.value = self.storage.get("value", 0)

    @on(Command)
    def execute(self, command, client):
        if isinstance(command, Put):
            self.value = self.storage["value"] = command.value
            self.broadcast(Value(command.value))
        self.send(client, Value(self.value))

    @on(Value)
    def copy(self, message, node):
        self.value = self.storage["value"] = message.value


class LoggingStore(Store):
    def copy(self, message, node):
        for _ in range(10):
            self.log(time.strftime("%H:%M:%S"))
        self.value = message.value


def raises(error, function, *arguments, **options):
    try:
        function(*arguments, **options)
    except error:
        return True
    return False


def state_of(world, node):
    """Return a node's attributes, or nothing if it was too slow. `state` always allows only about a second."""
    with suppress(Timeout):
        return world.state(node)
    return {}


def cluster():
    with Cluster(Store, n=2) as world:
        world.call("n1", Put(7), timeout=TIMEOUT)
        world.wait_until(lambda: state_of(world, "n2").get("value") == 7, timeout=TIMEOUT)
        address = world.address("n2")
        world.pause("n2")
        assert raises(Timeout, world.call, "n2", Get(), timeout=0.3)
        world.resume("n2")
        assert world.call("n2", Get(), timeout=TIMEOUT) == Value(7)
        world.pause("n2")
        world.crash("n2")
        assert raises(Unreachable, world.call, "n2", Get(), timeout=TIMEOUT)
        world.partition(["n1"], ["n2"])
        world.restart("n2")
        world.call("n1", Put(8), timeout=TIMEOUT)
        assert (world.call("n2", Get(), timeout=TIMEOUT), world.address("n2")) == (Value(7), address)
        print(world.trace.text())


def proxy():
    with socket.create_server(("127.0.0.1", 0)) as server, Proxy(server.getsockname()) as middle:
        with socket.create_connection(middle.address, TIMEOUT) as client, server.accept()[0] as served:
            client.sendall(b"x")
            assert served.recv(1) == b"x"


def simulation():
    with Simulation(Store, n=2, seed=1) as world:
        world.run({"ada": [Call("n1", Put(1)), Call("n1", Get())]})
        assert world.history[-1].reply == Value(1)


def model_checker():
    def check(node_class, values):
        clients = {"ada": [Call("n1", Put(1))]}
        return explore(
            node_class,
            2,
            clients=clients,
            network="multiset",
            invariants=lambda view: view.state("n2")["value"] in values,
        )

    assert check(LoggingStore, (0, 1)).verdict is Verdict.HOLDS
    print(check(Store, (0,)).violation)  # The output is a pipe, and the report has symbols that are not ASCII.


def blocked_statement():
    Path("waits.py").write_text(BLOCKED_SOLUTION, encoding="utf-8")
    with loading(Path("waits.py"), "lab01") as loader:
        list(loader.tasks())
    assert "TimeoutError" in loader.errors[-1], loader.errors


def client_that_has_left():
    with PartialSocket.wrap(socket.create_server(("127.0.0.1", 0))) as listener:
        with socket.create_connection(listener.getsockname()) as rude:
            rude.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, b"\1\0\0\0\0\0\0\0")
        with socket.create_connection(listener.getsockname()):
            listener.accept()[0].close()


def pasted_command():
    words = ["store\\run 1\\history.edn", "a,b", "folder\\", "it's", "R&D"]
    command = shell_command([sys.executable, "-Sc", "import sys; print(sys.argv[1:])", *words])
    assert subprocess.check_output(command, shell=True, text=True).strip() == str(words)


if __name__ == "__main__":
    assert (sys.platform, locale.getencoding()) == ("win32", "cp1252")
    for name in sys.argv[1:]:
        globals()[name]()
        print(f"Passed: {name}", flush=True)
