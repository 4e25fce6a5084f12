"""A correct solution of lab10 with a third design.

The consistent store uses one message for both phases, which merges the sender's register into the receiver's and
returns the result. The available store keeps every write with its context, and merges by taking the union.
"""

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


class Register(Message):
    """A value with its place in the order of all writes."""

    number: int = 0
    writer: str = ""
    value: str | None = None

    def newer(self, other: Register) -> Register:
        return self if (self.number, self.writer) > (other.number, other.writer) else other


class Merge(Message):
    call: str
    phase: int
    key: str
    register: Register


class Merged(Message):
    call: str
    phase: int
    register: Register


class Expire(Timer):
    call: str


class Operation(Message):
    """An operation in progress, with the newest register so far and the nodes that have replied in this phase."""

    request: Read | Write
    phase: int
    newest: Register
    merged: tuple[str, ...]


class ConsistentStore(Node):
    def start(self) -> None:
        self.in_progress: dict[str, Operation] = {}

    @on(Read, Write)
    def begin(self, request: Read | Write, call: str) -> None:
        self.set_timer(Expire(call), after=DEADLINE)
        self.enter(1, call, request, self.storage.get(request.key, Register()))

    def enter(self, phase: int, call: str, request: Read | Write, newest: Register) -> None:
        self.merge_here(request.key, newest)
        self.in_progress[call] = Operation(request, phase, newest, (self.id,))
        self.broadcast(Merge(call, phase, request.key, newest))

    def merge_here(self, key: str, register: Register) -> Register:
        local = self.storage.get(key, Register())
        newest = register.newer(local)
        if newest != local:
            self.storage[key] = newest
        return newest

    @on(Merge)
    def merge(self, merge: Merge, node: str) -> None:
        self.send(node, Merged(merge.call, merge.phase, self.merge_here(merge.key, merge.register)))

    @on(Merged)
    def count(self, merged: Merged, node: str) -> None:
        operation = self.in_progress.get(merged.call)
        if operation is None or operation.phase != merged.phase or node in operation.merged:
            return
        newest = operation.newest.newer(merged.register) if operation.phase == 1 else operation.newest
        operation = Operation(operation.request, operation.phase, newest, (*operation.merged, node))
        self.in_progress[merged.call] = operation
        if len(operation.merged) <= (len(self.peers) + 1) / 2:
            return
        if operation.phase == 2:
            self.end(merged.call, Done() if isinstance(operation.request, Write) else Value(newest.value))
        elif isinstance(operation.request, Write):
            self.enter(
                2, merged.call, operation.request, Register(newest.number + 1, merged.call, operation.request.value)
            )
        else:
            self.enter(2, merged.call, operation.request, newest)

    @on(Expire)
    def refuse(self, timer: Expire) -> None:
        if timer.call in self.in_progress:
            self.end(timer.call, Refused())

    def end(self, call: str, reply: Message) -> None:
        del self.in_progress[call]
        self.cancel_timer(Expire(call))
        self.send(call, reply)


class Written(Message):
    """A write, with its dot and the context that its client passed."""

    node: str
    number: int
    value: str
    read: dict[str, int]

    def covers(self, other: Written) -> bool:
        return self.read.get(other.node, 0) >= other.number


class WriteLog(Message):
    """All writes of one key that the sender knows."""

    key: str
    writes: tuple[Written, ...]


class Round(Timer):
    """The timer for the next round of anti-entropy."""


class AvailableStore(Node):
    def start(self) -> None:
        self.set_timer(Round(), after=PERIOD)

    def writes(self, key: str) -> tuple[Written, ...]:
        return tuple(self.storage.get(key, ()))

    @on(Get)
    def get(self, request: Get, client: str) -> None:
        writes = self.writes(request.key)
        current = [write for write in writes if not any(other.covers(write) for other in writes)]
        context: dict[str, int] = {}
        for write in writes:
            context[write.node] = max(context.get(write.node, 0), write.number)
        self.send(client, Siblings([write.value for write in current], context))

    @on(Put)
    def put(self, request: Put, client: str) -> None:
        writes = self.writes(request.key)
        number = 1 + sum(write.node == self.id for write in writes)
        self.storage[request.key] = (*writes, Written(self.id, number, request.value, dict(request.context)))
        self.send(client, Stored())

    @on(Round)
    def send_logs(self, due: Round) -> None:
        for key in self.storage:
            self.broadcast(WriteLog(key, self.writes(key)))
        self.set_timer(due, after=PERIOD)

    @on(WriteLog)
    def learn(self, log: WriteLog, _: str) -> None:
        local = self.writes(log.key)
        if new := tuple(write for write in log.writes if write not in local):
            self.storage[log.key] = (*local, *new)
