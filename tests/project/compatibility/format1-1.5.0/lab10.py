"""Counts replies: a duplicated reply counts as another node."""
# Breaks: linearizable

from ds101 import Message, Node, Timer, on
from ds101.labs.lab10 import DEADLINE, Done, Read, Refused, Value, Write
Tag = tuple[int, str]

class Query(Message):
    op: str
    key: str

class Found(Message):
    op: str
    tag: Tag
    value: str | None

class Keep(Message):
    op: str
    key: str
    tag: Tag
    value: str | None

class Kept(Message):
    op: str

class Deadline(Timer):
    op: str

class ConsistentStore(Node):

    def start(self):
        self.requests = {}
        self.found = {}
        self.kept = {}
        self.results = {}

    @on(Read, Write)
    def begin(self, request, client):
        self.requests[client] = request
        self.found[client] = [self.newest(request.key)]
        self.set_timer(Deadline(client), after=DEADLINE)
        self.broadcast(Query(client, request.key))

    @on(Query)
    def tell(self, query, node):
        tag, value = self.newest(query.key)
        self.send(node, Found(query.op, tag, value))

    @on(Found)
    def hear(self, found, node):
        if found.op in self.found:
            self.found[found.op].append((found.tag, found.value))
            if self.is_majority(self.found[found.op]):
                self.spread(found.op)

    def spread(self, op):
        request, (tag, value) = (self.requests[op], max(self.found.pop(op)))
        if isinstance(request, Write):
            tag, value = ((tag[0] + 1, op), request.value)
        self.results[op] = Done() if isinstance(request, Write) else Value(value)
        self.keep(request.key, tag, value)
        self.kept[op] = [self.id]
        self.broadcast(Keep(op, request.key, tag, value))

    @on(Keep)
    def store(self, keep, node):
        self.keep(keep.key, keep.tag, keep.value)
        self.send(node, Kept(keep.op))

    @on(Kept)
    def count(self, kept, node):
        if kept.op in self.kept:
            self.kept[kept.op].append(node)
            if self.is_majority(self.kept[kept.op]):
                self.end(kept.op, self.results[kept.op])

    @on(Deadline)
    def refuse(self, deadline):
        self.end(deadline.op, Refused())

    def end(self, op, reply):
        self.send(op, reply)
        self.cancel_timer(Deadline(op))
        for about in (self.requests, self.found, self.kept, self.results):
            about.pop(op, None)

    def is_majority(self, nodes):
        return 2 * len(nodes) > len(self.peers) + 1

    def newest(self, key):
        return self.storage.get(key, ((0, ''), None))

    def keep(self, key, tag, value):
        if tag > self.newest(key)[0]:
            self.storage[key] = (tag, value)
