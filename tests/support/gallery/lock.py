"""A lock with a lease, which guards a store (Kleppmann, "How to do distributed locking", 2016).

A lease expires after a timeout, even if its holder believes that it still has the lock. Only the store can reject a
stale write, by checking the fencing token that came with the lock.
"""

from ds101 import Call, Message, Node, Timer, on


class Acquire(Message):
    pass


class Granted(Message):
    token: int  # Increases with every grant.


class Busy(Message):
    pass


class Write(Message):
    token: int


class Written(Message):
    number: int  # The position of this write in the store's sequence of writes.
    token: int


class TooLate(Message):
    pass


class LeaseExpired(Timer):
    """The current holder's lease has expired."""


class Lock(Node):
    def start(self):
        self.token, self.held = 0, False

    @on(Acquire)
    def grant(self, _, client):
        if self.held:
            self.send(client, Busy())
            return
        self.token, self.held = self.token + 1, True
        self.send(client, Granted(self.token))
        self.set_timer(LeaseExpired(), after=10)

    @on(LeaseExpired)
    def free(self, _):
        self.held = False


class FencedStore(Node):
    def start(self):
        self.writes, self.highest = 0, 0

    @on(Write)
    def write(self, write, client):
        if self.refuses(write.token):
            self.send(client, TooLate())
            return
        self.writes, self.highest = self.writes + 1, max(self.highest, write.token)
        self.send(client, Written(self.writes, write.token))

    def refuses(self, token):
        return token < self.highest


class Store(FencedStore):
    """A buggy store that accepts writes from any client that has ever held the lock."""

    def refuses(self, token):
        return False


def holder():
    """Act as a client that tries to acquire the lock, and writes if it succeeds."""
    reply = yield Call("lock", Acquire())
    if isinstance(reply, Granted):
        yield Call("store", Write(reply.token))


def no_late_write(view):
    """Once a later holder of the lock has written, no earlier holder's write is accepted."""
    writes = sorted((written.body.number, written.body.token) for written in view.sent(Written))
    tokens = [token for _, token in writes]
    return tokens == sorted(tokens)
