"""Machines on a private network, built from Linux network namespaces.

Each machine is a namespace with a veth link to a bridge, and the bridge has a namespace of its own. No link or address
is ever created in the host's namespace, and there is no route to any other network.
"""

import subprocess
import uuid
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import psutil


def ip(*arguments: str) -> None:
    subprocess.run(["ip", *arguments], check=True, capture_output=True, text=True)


@dataclass
class Program:
    """A shell script that runs on a machine."""

    process: subprocess.Popen[bytes]
    log: Path

    def output(self) -> str:
        return self.log.read_text(errors="replace", encoding="utf-8")

    def finished(self) -> bool:
        return self.process.poll() is not None

    def descendants(self) -> list[psutil.Process]:
        return [] if self.finished() else psutil.Process(self.process.pid).children(recursive=True)

    def kill(self) -> None:
        """Kill the script and everything that it has started."""
        if self.finished():
            return
        psutil.Process(self.process.pid).suspend()  # Otherwise, a loop in the script could start another child.
        for process in self.descendants():
            with suppress(psutil.NoSuchProcess):
                process.kill()
        self.process.kill()
        self.process.wait()


class Network:
    """A switch and the machines that are connected to it. `stack` kills their programs and deletes the namespaces."""

    def __init__(self, stack: ExitStack, logs: Path) -> None:
        self._stack, self._logs = stack, logs
        self._prefix = f"ds101-{uuid.uuid4().hex[:12]}-"
        self.programs: list[Program] = []
        self._switch = self._add_namespace("switch")
        ip("-n", self._switch, "link", "add", "bridge0", "up", "type", "bridge")

    def _add_namespace(self, name: str) -> str:
        ip("netns", "add", self._prefix + name)
        self._stack.callback(ip, "netns", "delete", self._prefix + name)
        return self._prefix + name

    def add_machine(self, machine: str, address: str) -> None:
        namespace = self._add_namespace(machine)
        ip("-n", self._switch, "link", "add", machine, "up", "type", "veth", "peer", "name", "eth0", "netns", namespace)
        ip("-n", namespace, "address", "add", f"{address}/24", "dev", "eth0")
        for link in ("lo", "eth0"):
            ip("-n", namespace, "link", "set", link, "up")
        self.heal(machine)

    def partition(self, machine: str) -> None:
        """Drop a machine's packets silently. Its own link stays up, so it notices nothing until a timeout expires."""
        ip("-n", self._switch, "link", "set", machine, "nomaster")

    def heal(self, machine: str) -> None:
        ip("-n", self._switch, "link", "set", machine, "master", "bridge0")

    def start(self, machine: str, script: str, folder: Path, environment: Mapping[str, str]) -> Program:
        log = self._logs / f"{len(self.programs)}-{machine}.log"
        command = ["ip", "netns", "exec", self._prefix + machine, "sh", "-c", script]
        with log.open("wb") as file:
            process = subprocess.Popen(
                command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=file, stderr=file
            )
        program = Program(process, log)
        self._stack.callback(program.kill)
        self.programs.append(program)
        return program


@contextmanager
def private_network(addresses: Mapping[str, str], logs: Path) -> Iterator[Network]:
    """Yield a network with a machine for each name and address."""
    with ExitStack() as stack:
        network = Network(stack, logs)
        for machine, address in addresses.items():
            network.add_machine(machine, address)
        yield network
