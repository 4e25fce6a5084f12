"""A correct solution of lab10 whose design differs from the reference solution.

The consistent store keeps an object for each operation, retransmits lost messages, breaks ties with a durable counter,
and skips the write-back if a majority agrees. The available store keeps a dotted version vector for each value
(Preguiça et al. 2010), and pulls from its peers in round-robin order.
"""

from dataclasses import dataclass, field

from ds101 import Message, Node, Timer, on
from ds101.labs.lab10 import (
    DEADLINE,
    PERIOD,
    Done,
    Get,
    Put,
    Read,
    Refused,
    Siblings,
    Stored,
    Value,
    Write,
)

RETRY_INTERVAL = DEADLINE / 8  # The time between retransmissions, in seconds.
Stamp = tuple[int, int, str]  # A counter, the node's count of its own writes, and the node's name.


class Query(Message):
    call: str
    key: str


class QueryReply(Message):
    call: str
    stamp: Stamp
    value: str | None


class Update(Message):
    call: str
    key: str
    stamp: Stamp
    value: str | None


class Ack(Message):
    call: str


class Retry(Timer):
    call: str


class Expire(Timer):
    call: str


@dataclass
class Task:
    """An operation in progress. `chosen` is None until phase 2."""

    key: str
    written: str | None
    replies: dict[str, tuple[Stamp, str | None]] = field(default_factory=dict)
    chosen: tuple[Stamp, str | None] | None = None
    acks: list[str] = field(default_factory=list)


class ConsistentStore(Node):
    def start(self) -> None:
        self.tasks: dict[str, Task] = {}
        self.cluster_size = len(self.peers) + 1

    @on(Read)
    def read(self, request: Read, call: str) -> None:
        self.open(call, Task(request.key, None))

    @on(Write)
    def write(self, request: Write, call: str) -> None:
        self.open(call, Task(request.key, request.value))

    def open(self, call: str, task: Task) -> None:
        self.tasks[call] = task
        self.set_timer(Expire(call), after=DEADLINE)
        task.replies[self.id] = self.local(task.key)
        self.send_requests(Retry(call))

    @on(Retry)
    def send_requests(self, timer: Retry) -> None:
        task = self.tasks[timer.call]
        if task.chosen is None:
            for node in sorted(set(self.peers) - set(task.replies)):
                self.send(node, Query(timer.call, task.key))
        else:
            for node in sorted(set(self.peers) - set(task.acks)):
                self.send(node, Update(timer.call, task.key, *task.chosen))
        self.set_timer(timer, after=RETRY_INTERVAL)

    @on(Query)
    def answer(self, query: Query, node: str) -> None:
        stamp, value = self.local(query.key)
        self.send(node, QueryReply(query.call, stamp, value))

    @on(QueryReply)
    def collect(self, reply: QueryReply, node: str) -> None:
        task = self.tasks.get(reply.call)
        if task is not None and task.chosen is None:
            task.replies[node] = (reply.stamp, reply.value)
            if len(task.replies) > self.cluster_size // 2:
                self.second_phase(reply.call, task)

    def second_phase(self, call: str, task: Task) -> None:
        newest = max(task.replies.values(), key=lambda reply: reply[0])
        if task.written is None and all(reply == newest for reply in task.replies.values()):
            self.close(call, Value(newest[1]))
            return
        if task.written is not None:
            count = self.storage.get("#writes", 0) + 1
            self.storage["#writes"] = count
            newest = ((newest[0][0] + 1, count, self.id), task.written)
        task.chosen = newest
        self.store(Update(call, task.key, *newest), self.id)
        self.send_requests(Retry(call))

    @on(Update)
    def store(self, update: Update, node: str) -> None:
        if self.local(update.key)[0] < update.stamp:
            self.storage[f"={update.key}"] = [update.stamp, update.value]
        if node == self.id:
            self.tasks[update.call].acks.append(node)
        else:
            self.send(node, Ack(update.call))

    @on(Ack)
    def count(self, ack: Ack, node: str) -> None:
        task = self.tasks.get(ack.call)
        if task is not None and task.chosen is not None and node not in task.acks:
            task.acks.append(node)
            if len(task.acks) > self.cluster_size // 2:
                self.close(ack.call, Value(task.chosen[1]) if task.written is None else Done())

    @on(Expire)
    def expire(self, timer: Expire) -> None:
        self.close(timer.call, Refused())

    def close(self, call: str, reply: Message) -> None:
        del self.tasks[call]
        self.cancel_timer(Expire(call))
        self.cancel_timer(Retry(call))
        self.send(call, reply)

    def local(self, key: str) -> tuple[Stamp, str | None]:
        stamp, value = self.storage.get(f"={key}", ((0, 0, ""), None))
        return tuple(stamp), value


class Version(Message):
    """A value, its dot, and the context that its client passed."""

    node: str
    number: int
    context: dict[str, int]
    value: str


class Pull(Message):
    pass


class Push(Message):
    key: str
    versions: list[Version]


class PullRound(Timer):
    turn: int


class AvailableStore(Node):
    def start(self) -> None:
        self.set_timer(PullRound(0), after=PERIOD)

    @on(Get)
    def get(self, request: Get, client: str) -> None:
        versions = self.versions(request.key)
        context: dict[str, int] = {}
        for version in versions:
            for node, number in [*version.context.items(), (version.node, version.number)]:
                context[node] = max(context.get(node, 0), number)
        self.send(client, Siblings([version.value for version in versions], context))

    @on(Put)
    def put(self, request: Put, client: str) -> None:
        number = self.storage.get("#writes", 0) + 1
        self.storage["#writes"] = number
        self.keep(request.key, [Version(self.id, number, request.context, request.value)])
        self.send(client, Stored())

    @on(PullRound)
    def pull(self, timer: PullRound) -> None:
        if self.peers:
            self.send(self.peers[timer.turn % len(self.peers)], Pull())
        self.set_timer(PullRound(timer.turn + 1), after=PERIOD)

    @on(Pull)
    def push(self, pull: Pull, node: str) -> None:
        for name in self.storage:
            if name.startswith("="):
                self.send(node, Push(name[1:], self.versions(name[1:])))

    @on(Push)
    def merge(self, push: Push, node: str) -> None:
        self.keep(push.key, push.versions)

    def versions(self, key: str) -> list[Version]:
        return list(self.storage.get(f"={key}", []))

    def keep(self, key: str, new: list[Version]) -> None:
        """Store each known version once, unless the context of another version covers it."""
        by_dot = {(version.node, version.number): version for version in [*self.versions(key), *new]}
        self.storage[f"={key}"] = [
            by_dot[dot] for dot in sorted(by_dot) if not any(covers(other, by_dot[dot]) for other in by_dot.values())
        ]


def covers(newer: Version, older: Version) -> bool:
    return newer is not older and older.number <= newer.context.get(older.node, 0)
