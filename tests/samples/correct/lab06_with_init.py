import heapq
import logging
import math
from collections import Counter, defaultdict
from dataclasses import asdict, dataclass, field
from enum import Enum, auto
from typing import NamedTuple

from ds101 import on
from ds101.labs.lab06 import (
    LOCK,
    STORE,
    Acquire,
    Granted,
    LeaseOver,
    Read,
    Refused,
    Release,
    RenewalDue,
    Save,
    Server,
    Text,
    Write,
    Written,
)

log = logging.getLogger(__name__)


class Record(NamedTuple):
    token: int = 0
    text: str = ""


class Store(Server):
    @property
    def record(self) -> Record:
        return Record(*self.storage.get("record", ()))

    @on(Write)
    def write(self, request, holder):
        if ok := request.token >= self.record.token:
            self.storage["record"] = Record(request.token, request.text)
        self.send(holder, (Written if ok else Refused)(request.client))

    @on(Read)
    def read(self, request, client):
        self.send(client, Text(self.record.text))


@dataclass
class Lease:
    owner: str | None = None
    token: int = 0
    deadline: float = 0.0


@dataclass(order=True)
class Ticket:
    number: int
    client: str = field(compare=False)


class Line:
    def __init__(self):
        self.heap = []

    def join(self, client):
        if all(t.client != client for t in self.heap):
            heapq.heappush(self.heap, Ticket(max((t.number for t in self.heap), default=0) + 1, client))

    def pop(self):
        return heapq.heappop(self.heap).client

    def __len__(self):
        return len(self.heap)


class LockService(Server):
    def start(self):
        self.line = Line()
        self.latest = defaultdict(lambda: -math.inf)
        self.lease = Lease(**self.storage.get("lease", {}))
        if self.lease.owner:
            self.set_timer(LeaseOver(), after=max(0, self.lease.deadline - self.now()))

    def _grant(self):
        self.lease.deadline = self.now() + self.LEASE
        self.storage["lease"] = asdict(self.lease)
        self.send(self.lease.owner, Granted(self.lease.token, self.latest[self.lease.owner]))
        self.set_timer(LeaseOver(), after=self.LEASE)

    def _next(self):
        self.cancel_timer(LeaseOver())
        if self.line:
            self.lease = Lease(self.line.pop(), self.lease.token + 1)
            print("new turn", self.lease)
            self._grant()
        else:
            self.lease.owner = None
            self.storage["lease"] = asdict(self.lease)

    @on(Acquire)
    def acquire(self, request, client):
        self.latest[client] = max(self.latest[client], request.asked_at)
        if client == self.lease.owner:
            return self._grant()
        self.line.join(client)
        if self.lease.owner is None:
            self._next()
        return None

    @on(Release)
    def release(self, release, client):
        if (client, release.token) == (self.lease.owner, self.lease.token):
            self._next()

    @on(LeaseOver)
    def take_back(self, timer):
        log.debug("expired: %s", self.lease)
        self._next()


class Role(Enum):
    WAITING = auto()
    HOLDING = auto()


class Holder(Server):
    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.best = None
        self.stats = Counter()

    def start(self):
        self.ask(RenewalDue())

    @property
    def role(self):
        alive = self.best is not None and (self.now() - self.best.asked_at) * self.DRIFT < self.LEASE
        return Role.HOLDING if alive else Role.WAITING

    @on(RenewalDue)
    def ask(self, timer):
        self.send(LOCK, Acquire(asked_at=self.now()))
        self.set_timer(timer, after=self.RENEWAL)

    @on(Granted)
    def hold(self, granted, service):
        self.best = max(filter(None, [self.best, granted]), key=lambda g: (g.token, g.asked_at))

    @on(Save)
    def save(self, request, client):
        self.stats[self.role] += 1
        match self.role:
            case Role.HOLDING:
                self.send(STORE, Write(request.text, self.best.token, client))
            case _:
                self.send(client, Refused(client))

    @on(Written, Refused)
    def report(self, answer, store):
        self.send(answer.client, answer)
