"""Small services whose bugs come from Python itself: clocks, generators, globals and the order of collections."""

import functools
import itertools
import logging
import random
import sched
import time
from contextvars import ContextVar

from ds101 import Message, Node, on

LEASE = 60  # seconds
COUNTER = itertools.count()
LAST_ID = ContextVar("last_id", default=0)


class Ask(Message):
    who: str


class Answer(Message):
    value: str


class Lock(Node):
    """A lock that its first client keeps forever."""

    def start(self):
        self.holder, self.until = "", 0.0

    @on(Ask)
    def acquire(self, ask, client):
        if not self.holder or self.has_expired():
            self.holder = ask.who
            self.renew()
        self.send(client, Answer(self.holder))

    def has_expired(self):
        return False

    def renew(self):
        logging.getLogger("lock").warning("%s has the lock", self.holder)


class ExpiringLock(Lock):
    def has_expired(self):
        return time.monotonic() > self.until

    def renew(self):
        self.until = time.monotonic() + LEASE


class LockOnALibraryClock(Lock):
    def has_expired(self):
        return sched.scheduler().timefunc() > self.until

    def renew(self):
        self.until = sched.scheduler().timefunc() + LEASE


class Router(Node):
    """A node that sends every client to the same peer."""

    @on(Ask)
    def route(self, _, client):
        self.send(client, Answer(self.choose()))

    def choose(self):
        return min(set(self.peers))


class RouterBySetOrder(Router):
    def choose(self):
        return next(iter(set(self.peers)))


class FlakyRouter(Router):
    def choose(self):
        return self.peers[random.random() < 0.02]


class Ids(Node):
    def start(self):
        self.count = 0

    @on(Ask)
    def generate(self, _, client):
        self.send(client, Answer(self.next_id()))

    def next_id(self):
        self.count += 1
        return f"{self.id}-{self.count}"


class IdsFromAGlobal(Ids):
    """On real processes, every node's counter begins at 0."""

    def next_id(self):
        return str(next(COUNTER))


class IdsFromAContext(Ids):
    def next_id(self):
        LAST_ID.set(LAST_ID.get() + 1)
        return str(LAST_ID.get())


class IdsFromACachedMethod(Ids):
    """A real node repeats its first ID, but a copy of the node has nothing in the cache."""

    def next_id(self):
        self.count += 1
        return self.label()

    @functools.lru_cache  # noqa: B019 (this is the bug)
    def label(self):
        return f"{self.id}-{self.count}"


@functools.cache
def issued():
    return []


class IdsFromACachedList(Ids):
    def next_id(self):
        issued().append(self.id)
        return str(len(issued()))


class Queue(Node):
    """A queue that lists its clients in descending order, which is not the order in which states are normalized."""

    def start(self):
        self.waiting = {}

    @on(Ask)
    def join(self, ask, client):
        self.waiting[ask.who] = True
        self.arrange()
        self.send(client, Answer(ask.who))

    def arrange(self):
        self.waiting = dict(sorted(self.waiting.items(), reverse=True))


class UnsortedQueue(Queue):
    def arrange(self):
        pass


def one_answer(view):
    """All clients get the same answer."""
    return len({sent.body.value for sent in view.sent(Answer)}) <= 1


def first_peer(view):
    """Every client is sent to n2."""
    return all(sent.body.value == "n2" for sent in view.sent(Answer))


def unique_answers(view):
    """No two calls get the same answer."""
    answers = [operation.reply.value for operation in view.history if operation.reply]
    return len(answers) == len(set(answers))


def descending_order(view):
    """The queue is in descending order."""
    waiting = list(view.state("n1")["waiting"])
    return waiting == sorted(waiting, reverse=True)
