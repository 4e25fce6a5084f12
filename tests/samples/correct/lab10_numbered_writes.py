"""A consistent store whose tag is a timestamp and the writer's rank. A writer never uses a timestamp twice."""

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
    rid: int


class ConsistentStore(Node):
    def start(self):
        self.everyone = sorted([self.id, *self.peers])
        self.rank = self.everyone.index(self.id) + 1
        self.rid = self.storage.get("rid", 0)
        self.last_ts = self.storage.get("last ts", 0)
        self.requests = {}
        self.answers = {}
        self.acks = {}
        self.results = {}

    def replica(self, key):
        return tuple(self.storage.get("key " + key, (0, 0, None)))

    def to_all(self, message):
        for node in self.everyone:
            self.send(node, message)

    @on(Read, Write)
    def arrive(self, request, client):
        self.rid += 1
        self.storage["rid"] = self.rid
        self.requests[self.rid] = (request, client)
        self.answers[self.rid] = {}
        self.set_timer(Deadline(self.rid), after=DEADLINE)
        self.to_all(Ask(self.rid, request.key))

    @on(Deadline)
    def give_up(self, timer):
        self.finish(timer.rid, Refused())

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
        rid = answer.rid
        if rid not in self.answers:
            return
        self.answers[rid][node] = answer
        if len(self.answers[rid]) > len(self.everyone) // 2:
            best = max(self.answers.pop(rid).values(), key=lambda a: (a.ts, a.wr))
            self.acks[rid] = set()
            request, _ = self.requests[rid]
            if isinstance(request, Read):
                self.results[rid] = Value(best.value)
                self.to_all(Impose(rid, request.key, best.ts, best.wr, best.value))
            else:
                self.results[rid] = Done()
                self.last_ts = max(self.last_ts, best.ts) + 1
                self.storage["last ts"] = self.last_ts
                self.to_all(Impose(rid, request.key, self.last_ts, self.rank, request.value))

    @on(Imposed)
    def count(self, imposed, node):
        rid = imposed.rid
        if rid not in self.acks:
            return
        self.acks[rid].add(node)
        if len(self.acks[rid]) > len(self.everyone) // 2:
            self.finish(rid, self.results[rid])

    def finish(self, rid, reply):
        _, client = self.requests.pop(rid)
        for table in (self.answers, self.acks, self.results):
            table.pop(rid, None)
        self.cancel_timer(Deadline(rid))
        self.send(client, reply)
