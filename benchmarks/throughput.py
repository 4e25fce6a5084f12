"""Measure one-way message throughput between two nodes: `python -m benchmarks.throughput`.

Both sides send JSON messages of about 90 bytes from one process to another. The peer is a pyzmq PUSH/PULL pair that
uses `send_json` and `recv_json`. ds101 also validates and numbers each message, consults its fault table, and records
the message in the trace at both ends. A second row, without a limit, shows pyzmq sending raw bytes.
"""

import multiprocessing
import time
from collections.abc import Callable
from typing import Any

import zmq

from benchmarks.comparison import Comparison, measure_alternately, show
from ds101 import Cluster, Message, Node, Timer, on

MESSAGES = 50_000
BATCH = 100  # messages per handler call
PAYLOAD = "x" * 60
MESSAGE = {"type": "Note", "body": {"number": 12345, "text": PAYLOAD}}
BYTES = b"x" * 90


class Go(Message):
    pass


class More(Timer):
    pass


class Note(Message):
    number: int
    text: str


class Sender(Node):
    """A node that sends one batch of messages per handler call."""

    def start(self) -> None:
        self.sent, self.began = 0, 0

    @on(Go)
    def go(self, _: Go, __: str) -> None:
        self.sent, self.began = 0, time.monotonic_ns()
        self.send_batch(More())

    @on(More)
    def send_batch(self, _: More) -> None:
        for number in range(self.sent, self.sent + BATCH):
            self.send("n2", Note(number, PAYLOAD))
        self.sent += BATCH
        if self.sent < MESSAGES:
            self.set_timer(More(), after=0)


class Receiver(Node):
    def start(self) -> None:
        self.received, self.ended = 0, 0

    @on(Note)
    def count(self, _: Note, __: str) -> None:
        self.received += 1
        if self.received % MESSAGES == 0:
            self.ended = time.monotonic_ns()


def messages_between_nodes(world: Cluster) -> Callable[[], float]:
    rounds = 0

    def measure() -> float:
        nonlocal rounds
        rounds += 1
        world.send("n1", Go())
        world.wait_until(lambda: world.state("n2")["received"] == rounds * MESSAGES, timeout=60.0)
        seconds = (world.state("n2")["ended"] - world.state("n1")["began"]) / 1e9
        return MESSAGES / seconds

    return measure


def push(port: int, connection: Any, as_json: bool) -> None:
    with zmq.Context() as context, context.socket(zmq.PUSH) as socket:
        socket.connect(f"tcp://127.0.0.1:{port}")
        connection.recv()
        began = time.monotonic_ns()
        for _ in range(MESSAGES):
            if as_json:
                socket.send_json(MESSAGE)
            else:
                socket.send(BYTES)
        connection.send(began)


def pull(connection: Any, as_json: bool) -> None:
    with zmq.Context() as context, context.socket(zmq.PULL) as socket:
        connection.send(socket.bind_to_random_port("tcp://127.0.0.1"))
        for _ in range(MESSAGES):
            if as_json:
                socket.recv_json()
            else:
                socket.recv()
        connection.send(time.monotonic_ns())


def messages_over_pyzmq(as_json: bool) -> float:
    context = multiprocessing.get_context("spawn")
    puller, pusher = context.Pipe(), context.Pipe()
    receiving = context.Process(target=pull, args=(puller[1], as_json))
    receiving.start()
    sending = context.Process(target=push, args=(puller[0].recv(), pusher[1], as_json))
    sending.start()
    pusher[0].send(None)
    seconds = (puller[0].recv() - pusher[0].recv()) / 1e9
    receiving.join()
    sending.join()
    return MESSAGES / seconds


def compare() -> list[Comparison]:
    with Cluster({"n1": Sender, "n2": Receiver}) as world:
        world.link("n2", "n1", delay=0.001, one_way=True)  # an unrelated fault, which forces a lookup for each message
        ours, peer, raw_bytes = measure_alternately(
            messages_between_nodes(world), lambda: messages_over_pyzmq(True), lambda: messages_over_pyzmq(False)
        )
    return [
        Comparison("one-way messages, vs. pyzmq with JSON", "/s", ours, peer, at_least=0.8),
        Comparison("one-way messages, vs. pyzmq with raw bytes", "/s", ours, raw_bytes),
    ]


if __name__ == "__main__":
    raise SystemExit(0 if show(compare()) else 1)
