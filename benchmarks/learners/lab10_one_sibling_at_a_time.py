"""A model-written store that sends each sibling separately, so a context can cover a value that was lost."""

from ds101 import Message, Node, Timer, on
from ds101.labs.lab10 import PERIOD, Get, Put, Siblings, Stored


class Copy(Message):
    key: str
    clock: tuple[str, int, dict[str, int]]
    value: str


class AntiEntropy(Timer):
    pass


def older(a, b):
    return a[1] <= b[2].get(a[0], 0)


class AvailableStore(Node):
    def start(self):
        self.set_timer(AntiEntropy(), after=PERIOD)

    def insert(self, key, clock, value):
        versions = [(c, v) for c, v in self.storage.get(key, []) if not older(c, clock)]
        if not any(c == clock or older(clock, c) for c, v in versions):
            versions.append((clock, value))
        self.storage[key] = versions

    @on(Get)
    def answer(self, request, client):
        versions = self.storage.get(request.key, [])
        context = {}
        for (writer, count, past), value in versions:  # noqa: B007
            clock = {**past, writer: count}
            for node in clock:
                context[node] = max(context.get(node, 0), clock[node])
        self.send(client, Siblings([v for c, v in versions], context))

    @on(Put)
    def take(self, request, client):
        mine = [c[1] if c[0] == self.id else c[2].get(self.id, 0) for c, v in self.storage.get(request.key, [])]
        clock = (self.id, 1 + max(mine, default=0), request.context)
        self.insert(request.key, clock, request.value)
        self.send(client, Stored())

    @on(AntiEntropy)
    def tell(self, _):
        for key in self.storage:
            for node in self.peers:
                for clock, value in self.storage[key]:
                    self.send(node, Copy(key, clock, value))
        self.set_timer(AntiEntropy(), after=PERIOD)

    @on(Copy)
    def merge(self, copy, node):
        self.insert(copy.key, copy.clock, copy.value)
