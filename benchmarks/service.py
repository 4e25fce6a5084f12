"""A service that lasts: `python -m benchmarks.service [WRITES [SECONDS_BETWEEN_KILLS]]`.

`ds101 run` serves the reference `CompactStore` of lab13, while the story's clients run as usual. Four HTTP clients
write unique values to 25 keys each, and the leader is killed every minute and restarted five seconds later.

- **Every acknowledged write is accounted for.** Each key has one writer, which reads the key before its next write and
  once more at the end. The read must return the acknowledged value, or a later one whose outcome was unknown.
- **The cost is flat.** The writes are divided into ten parts, and the last is compared with the second, because the
  bounded buffers fill during the first. CPU time includes that of the reads and of the killed processes.
- **The check still works.** Halfway through, a read of a special key makes the leader answer one read with its key's
  previous value. The panel must report that read, and nothing before it.
"""

import json
import re
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlsplit

import psutil

from benchmarks.comparison import Comparison, show

NOTEBOOK = Path(__file__).parents[1] / "solutions/lab13-replicated-log/lab13-replicated-log.ipynb"
KEYS = 100
CLIENTS = 4
PARTS = 10
DOWNTIME = 5.0  # In seconds.
PLANTED_BUG = """

class CompactStore(CompactStore):
    @on(Request)
    def add(self, request, client):
        if request.key.startswith("stale:"):
            self.send(client, Reply(None))
            self.planted = request.key.split(":")[1:]
        elif request.value is None and getattr(self, "planted", [None])[0] == request.key:
            self.send(client, Reply(self.planted[1]))
            del self.planted
        else:
            super().add(request, client)
"""


class Usage(NamedTuple):
    """The CPU seconds of the command and of the nodes so far, and their current sizes in bytes."""

    command_cpu: float
    node_cpu: float
    command_memory: int
    node_memory: int
    storage: int


class Store:
    """The running service, and the values that each key may have."""

    def __init__(self, command: psutil.Process, url: str, output: Path) -> None:
        self.command = command
        self.output = output
        self.counts: Counter[str] = Counter()
        self._address = urlsplit(url)
        self._acknowledged: dict[str, str | None] = {}
        self._unknown: dict[str, set[str]] = {}
        self._node_cpu: dict[int, float] = {}  # By PID, including the processes that have been killed.

    def http(self, path: str, body: str | None = None) -> tuple[int, str]:
        with closing(HTTPConnection(self._address.netloc)) as connection:
            connection.request("GET" if body is None else "POST", self._address.path + path, body)
            response = connection.getresponse()
            return response.status, response.read().decode()

    def panel(self, **request: object) -> Any:
        return json.loads(self.http("", json.dumps(request))[1])

    def read(self, key: str) -> str | None:
        while (response := self.http(f"any/{key}"))[0] not in (200, 404):
            if response[0] != 504:
                raise SystemExit(f"The service has failed: {response}")
        return response[1] if response[0] == 200 else None

    def verify(self, key: str) -> list[str]:
        """Read a key, and return what became of its latest write if that was acknowledged."""
        value = self.read(key)
        if key not in self._acknowledged:
            return []
        expected = self._acknowledged.pop(key)
        return ["read back" if value == expected else "replaced" if value in self._unknown.get(key, ()) else "lost"]

    def write(self, numbers: range) -> Counter[str]:
        """Make the writes with these numbers, and count their outcomes and those of the writes that they replace."""
        counts: Counter[str] = Counter()
        for number in numbers:
            key = f"k{number % KEYS}"
            counts.update(self.verify(key))
            if self.http(f"any/{key}", value := f"{number:010}")[0] == 200:
                self._acknowledged[key] = value
                counts["acknowledged"] += 1
            else:
                self._unknown.setdefault(key, set()).add(value)
                counts["unknown"] += 1
        return counts

    def usage(self) -> Usage:
        memory, storage = [0], 0
        for node in self.panel()["nodes"]:
            with suppress(psutil.Error, OSError):
                process = psutil.Process(node["pid"])
                self._node_cpu[process.pid] = sum(process.cpu_times()[:2])
                memory.append(process.memory_info().rss)
                # The storage file has no name, so it can be found only among the process's descriptors.
                files = [path for path in Path(f"/proc/{process.pid}/fd").iterdir() if int(path.name) > 2]
                storage = max(storage, *(path.stat().st_size for path in files))
        cpu = sum(self.command.cpu_times()[:2])
        return Usage(cpu, sum(self._node_cpu.values()), self.command.memory_info().rss, max(memory), storage)

    def plant_stale_read(self, key: str) -> bool:
        """Make the store answer a read with an overwritten value, and return whether the command reports it."""
        if self.panel()["violation"]:
            return False
        self.counts.update(self.verify(key))
        for value in ("old", "new"):
            while self.http(f"any/{key}", value)[0] != 200:
                pass
        while self.read(key) != "old":
            self.read(f"stale:{key}:old")
        deadline = time.monotonic() + 10
        while f"a read of {key} with Reply(value='old')" not in self.output.read_text(encoding="utf-8"):
            if time.monotonic() > deadline:
                return False
            time.sleep(0.1)
        return True


@contextmanager
def running_store() -> Iterator[Store]:
    with tempfile.TemporaryDirectory() as folder, Path(folder, "output").open("w", encoding="utf-8") as output:
        notebook = json.loads(NOTEBOOK.read_text(encoding="utf-8"))
        cell = next(cell for cell in notebook["cells"] if "class CompactStore" in "".join(cell["source"]))
        cell["source"] = "".join(cell["source"]) + PLANTED_BUG
        Path(folder, NOTEBOOK.name).write_text(json.dumps(notebook), encoding="utf-8")
        arguments = [sys.executable, "-m", "ds101", "run", "lab13", NOTEBOOK.name, "--only", "CompactStore"]
        with psutil.Popen(arguments, cwd=folder, stdout=output, stderr=subprocess.STDOUT) as command:
            try:
                while not (url := re.search(r"Watch: (\S+)", text := Path(output.name).read_text(encoding="utf-8"))):
                    if command.poll() is not None:
                        raise SystemExit(text)
                    time.sleep(0.2)
                yield Store(command, url[1], Path(output.name))
            finally:
                with suppress(psutil.NoSuchProcess):
                    command.terminate()


def measure(store: Store, writes: int, interval: float) -> tuple[list[list[Usage]], bool]:
    """Return the samples of each part of the writes, and whether the stale read was reported."""
    parts = []
    is_reported = False
    victim, killed_at = "", time.monotonic()
    for part in range(PARTS):
        samples = [store.usage()]
        numbers = range(part * writes // PARTS, (part + 1) * writes // PARTS)
        with ThreadPoolExecutor(CLIENTS) as pool:
            clients = [pool.submit(store.write, numbers[client::CLIENTS]) for client in range(CLIENTS)]
            while wait(clients, timeout=1).not_done:
                samples.append(store.usage())
                if victim and time.monotonic() > killed_at + DOWNTIME:
                    store.panel(act=["restart", victim])
                    victim = ""
                elif not victim and time.monotonic() > killed_at + interval:
                    victim, killed_at = store.panel()["server"], time.monotonic()
                    store.panel(act=["crash", victim])
                    store.counts["kills"] += 1
        for client in clients:
            store.counts += client.result()
        parts.append([*samples, store.usage()])
        figures = ", ".join(f"{name} {value:,.0f} {unit}" for name, unit, value in _figures(parts[-1], len(numbers)))
        print(f"{numbers.stop:,} writes: {figures}", flush=True)
        if part + 1 == PARTS // 2:
            is_reported = store.plant_stale_read("k0")
    for number in range(KEYS):
        store.counts.update(store.verify(f"k{number}"))
    return parts, is_reported


def _figures(samples: list[Usage], writes: int) -> Iterator[tuple[str, str, float]]:
    first, last = samples[0], samples[-1]
    yield "command's CPU per write", "µs", (last.command_cpu - first.command_cpu) / writes * 1e6
    yield "nodes' CPU per write", "µs", (last.node_cpu - first.node_cpu) / writes * 1e6
    yield "command's memory", "kB", max(sample.command_memory for sample in samples) / 1e3
    yield "largest node's memory", "kB", max(sample.node_memory for sample in samples) / 1e3
    yield "largest storage file", "kB", max(sample.storage for sample in samples) / 1e3


def main(writes: int = 100_000, interval: int = 60) -> bool:
    """Run the benchmark, and return whether it meets every limit."""
    if writes <= 0 or writes % (PARTS * CLIENTS):
        raise SystemExit(f"The number of writes must be a multiple of {PARTS * CLIENTS}.")
    with running_store() as store:
        parts, is_reported = measure(store, writes, interval)
    counts = store.counts
    print(", ".join(f"{name}: {number:,}" for name, number in counts.items()))
    print(f"The stale read was {'' if is_reported else 'NOT '}reported. The peer is the second tenth of the writes.")
    ends = zip(_figures(parts[-1], writes // PARTS), _figures(parts[1], writes // PARTS), strict=True)
    limits = {"µs": 1.3, "kB": 1.1}
    is_flat = show([Comparison(name, unit, end, start, limits[unit]) for (name, unit, end), (*_, start) in ends])
    return is_flat and is_reported and counts["read back"] + counts["replaced"] == counts["acknowledged"]


if __name__ == "__main__":
    raise SystemExit(0 if main(*map(int, sys.argv[1:])) else 1)
