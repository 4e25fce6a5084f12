"""Measure round-trip latency: `python -m benchmarks.round_trip`.

It is measured between two nodes, and for a `call` from the main program. The peer is a bare asyncio protocol that
echoes bytes. Only one request is in flight at a time, and the median is reported.
"""

import asyncio
import multiprocessing
import time
from statistics import median
from typing import Any

from benchmarks.comparison import Comparison, measure_alternately, show
from ds101 import Cluster, Message, Node, on

ROUNDS = 2_000
PAYLOAD = "x" * 60
ECHO_PAYLOAD = b"x" * 90


class Measure(Message):
    rounds: int


class Measured(Message):
    median: float  # nanoseconds


class Ping(Message):
    text: str


class Pong(Message):
    text: str


class Pinger(Node):
    """A node that pings n2 again as soon as it gets a reply."""

    @on(Measure)
    def measure(self, request: Measure, client: str) -> None:
        self.remaining, self.client, self.times = request.rounds, client, []
        self.ping()

    @on(Pong)
    def record(self, _: Pong, __: str) -> None:
        self.times.append(time.perf_counter_ns() - self.sent_at)
        self.remaining -= 1
        if self.remaining:
            self.ping()
        else:
            self.send(self.client, Measured(float(median(self.times))))

    def ping(self) -> None:
        self.sent_at = time.perf_counter_ns()
        self.send("n2", Ping(PAYLOAD))


class Ponger(Node):
    @on(Ping)
    def answer(self, ping: Ping, sender: str) -> None:
        self.send(sender, Pong(ping.text))


class EchoServer(asyncio.Protocol):
    def connection_made(self, transport: Any) -> None:
        self.transport = transport

    def data_received(self, data: bytes) -> None:
        self.transport.write(data)


def serve(connection: Any) -> None:
    async def main() -> None:
        server = await asyncio.get_running_loop().create_server(EchoServer, "127.0.0.1", 0)
        connection.send(server.sockets[0].getsockname()[1])
        await asyncio.get_running_loop().run_in_executor(None, connection.recv)
        server.close()

    asyncio.run(main())


class EchoClient(asyncio.Protocol):
    def __init__(self, done: asyncio.Future[float]) -> None:
        self.times: list[int] = []
        self.done = done

    def connection_made(self, transport: Any) -> None:
        self.transport = transport
        self.ping()

    def ping(self) -> None:
        self.sent_at = time.perf_counter_ns()
        self.transport.write(ECHO_PAYLOAD)

    def data_received(self, _: bytes) -> None:
        self.times.append(time.perf_counter_ns() - self.sent_at)
        if len(self.times) < ROUNDS:
            self.ping()
        elif not self.done.done():
            self.done.set_result(float(median(self.times)))


def measure_echo() -> float:
    """Return the median round trip to an echo server in another process, in nanoseconds."""
    context = multiprocessing.get_context("spawn")
    parent_end, child_end = context.Pipe()
    process = context.Process(target=serve, args=(child_end,))
    process.start()
    port = parent_end.recv()

    async def ping() -> float:
        done = asyncio.get_running_loop().create_future()
        transport, _ = await asyncio.get_running_loop().create_connection(lambda: EchoClient(done), "127.0.0.1", port)
        result: float = await done
        transport.close()
        return result

    result = asyncio.run(ping())
    parent_end.send(None)
    process.join()
    return result


def compare() -> list[Comparison]:
    with Cluster({"n1": Pinger, "n2": Ponger}) as world:

        def between_nodes() -> float:
            return world.call("n1", Measure(ROUNDS), timeout=60.0).median

        def calls() -> float:
            times = []
            for _ in range(ROUNDS):
                begin = time.perf_counter_ns()
                world.call("n2", Ping(PAYLOAD))
                times.append(time.perf_counter_ns() - begin)
            return float(median(times))

        nodes, caller, peer = measure_alternately(between_nodes, calls, measure_echo)
    return [
        Comparison("round trip between nodes, vs. asyncio", "µs", nodes / 1e3, peer / 1e3, at_most=2.0),
        Comparison("round trip of a call, vs. asyncio", "µs", caller / 1e3, peer / 1e3, at_most=6.0),
    ]


if __name__ == "__main__":
    raise SystemExit(0 if show(compare()) else 1)
