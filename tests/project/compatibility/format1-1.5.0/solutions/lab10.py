from ds101.labs.lab10 import cut_cable


from ds101 import Cluster, Message, Node, Timer, on
from ds101.labs import NotYet, check
from ds101.labs.lab10 import DEADLINE, PERIOD, Done, Get, Put, Read, Refused, Siblings, Stored, Value, Write


Tag = tuple[int, str]
class Query(Message):
    """Phase 1: a request for a replica's tag and value.
    `op` identifies the client's operation."""
    op: str
    key: str
class Found(Message):
    """The reply to `Query`."""
    op: str
    tag: Tag
    value: str | None


class Keep(Message):
    """Phase 2: a request to store this value,
    unless the replica has a newer one."""
    op: str
    key: str
    tag: Tag
    value: str | None
class Kept(Message):
    """The reply to `Keep`: the replica has durably stored this
    value or a newer one."""
    op: str
class Deadline(Timer):
    """The timer for an operation's deadline."""
    op: str


class ConsistentStore(Node):
    """A linearizable store that uses majority quorums and refuses requests
    that miss their deadline."""

    def start(self):
        """Initialize the in-memory state.
        This also runs after a crash, when only the storage is left."""
        ### BEGIN SOLUTION
        self.requests = {}  # operation -> the client's request
        self.found = {}  # operation in phase 1 -> the tag and value from each node
        self.kept = {}  # operation in phase 2 -> the nodes that have acknowledged
        self.results = {}  # operation in phase 2 -> the reply for the client
        ### END SOLUTION

    @on(Read, Write)
    def begin(self, request: Read | Write, client):
        """Start phase 1 of an operation.

        Other handlers continue it. The client receives Value or Done
        after phase 2, or Refused at the DEADLINE.
        """
        ### BEGIN SOLUTION
        self.requests[client] = request
        self.found[client] = {self.id: self.newest(request.key)}
        self.set_timer(Deadline(client), after=DEADLINE)
        self.broadcast(Query(client, request.key))

    @on(Query)
    def tell(self, query: Query, node):
        tag, value = self.newest(query.key)
        self.send(node, Found(query.op, tag, value))

    @on(Found)
    def hear(self, found: Found, node):
        if found.op in self.found:
            self.found[found.op][node] = (found.tag, found.value)
            if self.is_majority(self.found[found.op]):
                self.spread(found.op)

    def spread(self, op):
        """Start phase 2: store the newest value, or the client's new value, on a majority."""
        request, (tag, value) = self.requests[op], max(self.found.pop(op).values())
        if isinstance(request, Write):
            tag, value = (tag[0] + 1, op), request.value
        self.results[op] = Done() if isinstance(request, Write) else Value(value)
        self.keep(request.key, tag, value)
        self.kept[op] = {self.id}
        self.broadcast(Keep(op, request.key, tag, value))

    @on(Keep)
    def store(self, keep: Keep, node):
        self.keep(keep.key, keep.tag, keep.value)
        self.send(node, Kept(keep.op))

    @on(Kept)
    def count(self, kept: Kept, node):
        if kept.op in self.kept:
            self.kept[kept.op].add(node)
            if self.is_majority(self.kept[kept.op]):
                self.end(kept.op, self.results[kept.op])

    @on(Deadline)
    def refuse(self, deadline: Deadline):
        self.end(deadline.op, Refused())

    def end(self, op, reply):
        """Reply to the client and discard the operation's state."""
        self.send(op, reply)
        self.cancel_timer(Deadline(op))
        for about in (self.requests, self.found, self.kept, self.results):
            about.pop(op, None)

    def is_majority(self, nodes):
        return 2 * len(nodes) > len(self.peers) + 1

    def newest(self, key):
        return self.storage.get(key, ((0, ""), None))

    def keep(self, key, tag, value):
        if tag > self.newest(key)[0]:
            self.storage[key] = (tag, value)
        ### END SOLUTION


from ds101.labs import operate


Dot = tuple[str, int]
class Have(Message):
    """A node's state for one key: its siblings by dot,
    and the context of all writes that it has seen."""
    key: str
    siblings: dict[Dot, str]
    seen: dict[str, int]
class AntiEntropy(Timer):
    """The timer for the next round of anti-entropy."""


class AvailableStore(Node):
    """An eventually consistent store that answers every request
    from the local replica."""

    def start(self):
        """Schedule the first round of anti-entropy, one PERIOD from now."""
        ### BEGIN SOLUTION
        self.set_timer(AntiEntropy(), after=PERIOD)
        ### END SOLUTION

    @on(Get)
    def answer(self, request: Get, client):
        """Reply with the local Siblings and a context that covers them."""
        ### BEGIN SOLUTION
        siblings, seen = self.known(request.key)
        self.send(client, Siblings([siblings[dot] for dot in sorted(siblings)], dict(seen)))
        ### END SOLUTION

    @on(Put)
    def take(self, request: Put, client):
        """Give the write a dot, replace the siblings that its context covers,
        and reply Stored."""
        ### BEGIN SOLUTION
        siblings, seen = self.known(request.key)
        dot = (self.id, max(seen.get(self.id, 0), request.context.get(self.id, 0)) + 1)
        unread = {one: value for one, value in siblings.items() if not covers(request.context, one)}
        self.learn(request.key, {**unread, dot: request.value}, joined(seen, request.context, dict([dot])))
        self.send(client, Stored())
        ### END SOLUTION

    @on(AntiEntropy)
    def tell(self, _):
        """Send the state of every key to the other nodes,
        and schedule the next round."""
        ### BEGIN SOLUTION
        for key in self.storage:
            siblings, seen = self.known(key)
            self.broadcast(Have(key, dict(siblings), dict(seen)))
        self.set_timer(AntiEntropy(), after=PERIOD)
        ### END SOLUTION

    @on(Have)
    def merge(self, have: Have, node):
        """Merge another node's state,
        dropping only the values that one side has seen and no longer has."""
        ### BEGIN SOLUTION
        mine, seen = self.known(have.key)
        kept = {dot: value for dot, value in mine.items() if dot in have.siblings or not covers(have.seen, dot)}
        new = {dot: value for dot, value in have.siblings.items() if not covers(seen, dot)}
        if new or kept != mine or have.seen != seen:
            self.learn(have.key, {**kept, **new}, joined(seen, have.seen))

    def known(self, key):
        return self.storage.get(key, ({}, {}))

    def learn(self, key, siblings, seen):
        self.storage[key] = (siblings, seen)


def covers(context, dot):
    """Return whether a context includes the write with this dot."""
    node, number = dot
    return number <= context.get(node, 0)


def joined(*contexts):
    """Return the smallest context that covers all of the given ones."""
    nodes = sorted({node for context in contexts for node in context})
    return {node: max(context.get(node, 0) for context in contexts) for node in nodes}
    ### END SOLUTION
