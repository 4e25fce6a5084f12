"""Wrong: a node serves one request at a time, so it refuses requests that have waited.

Two writes at one node can also get the same tag, for example across a restart. Only walks find that.
"""

# Task: ConsistentStore
from ds101 import Message, Node, Timer, on
from ds101.labs.lab10 import DEADLINE, Done, Read, Refused, Value, Write


class Ask(Message):
    rid: int
    key: str


class Answer(Message):
    rid: int
    ts: int
    wr: int
    value: str | None


class Impose(Message):
    rid: int
    key: str
    ts: int
    wr: int
    value: str | None


class Imposed(Message):
    rid: int


class Deadline(Timer):
    client: str


class ConsistentStore(Node):
    """Read-impose write-consult, with one operation at a time."""

    def start(self):
        self.everyone = sorted([self.id, *self.peers])
        self.rank = self.everyone.index(self.id) + 1
        self.rid = self.storage.get("rid", 0)
        self.acks = set()
        self.imposing = False
        self.answers = {}
        self.result = None
        self.current = None
        self.queue = []

    def replica(self, key):
        return tuple(self.storage.get("key " + key, (0, 0, None)))

    def to_all(self, message):
        for node in self.everyone:
            self.send(node, message)

    @on(Read, Write)
    def arrive(self, request, client):
        self.set_timer(Deadline(client), after=DEADLINE)
        self.begin(request, client)

    @on(Deadline)
    def give_up(self, timer):
        if self.current is not None and self.current[1] == timer.client:
            self.finish(Refused())
        else:
            self.queue = [item for item in self.queue if item[1] != timer.client]
            self.send(timer.client, Refused())

    def begin(self, request, client):
        if self.current is not None:
            self.queue.append((request, client))
            return
        self.current = (request, client)
        self.rid += 1
        self.storage["rid"] = self.rid
        self.acks = set()
        self.imposing = False
        self.answers = {}
        self.to_all(Ask(self.rid, request.key))

    @on(Ask)
    def tell(self, ask, node):
        self.send(node, Answer(ask.rid, *self.replica(ask.key)))

    @on(Impose)
    def keep(self, impose, node):
        if (impose.ts, impose.wr) > self.replica(impose.key)[:2]:
            self.storage["key " + impose.key] = (impose.ts, impose.wr, impose.value)
        self.send(node, Imposed(impose.rid))

    @on(Answer)
    def collect(self, answer, node):
        if answer.rid != self.rid or self.current is None or self.imposing:
            return
        self.answers[node] = answer
        if len(self.answers) > len(self.everyone) // 2:
            best = max(self.answers.values(), key=lambda a: (a.ts, a.wr))
            self.result = best.value
            self.imposing = True
            self.answers = {}
            request = self.current[0]
            if isinstance(request, Read):
                self.to_all(Impose(self.rid, request.key, best.ts, best.wr, best.value))
            else:
                self.to_all(Impose(self.rid, request.key, best.ts + 1, self.rank, request.value))

    @on(Imposed)
    def count(self, imposed, node):
        if imposed.rid != self.rid or self.current is None:
            return
        self.acks.add(node)
        if len(self.acks) > len(self.everyone) // 2:
            self.finish(Value(self.result) if isinstance(self.current[0], Read) else Done())

    def finish(self, reply):
        self.send(self.current[1], reply)
        self.cancel_timer(Deadline(self.current[1]))
        self.current = None
        if self.queue:
            self.begin(*self.queue.pop(0))
