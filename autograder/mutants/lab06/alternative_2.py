"""A third correct design for lab06.

The store saves the whole last write. The service reads its clock, and chooses the next holder in a single method. The
holder forgets its lease when a timer fires.
"""

from ds101 import Timer, on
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


class Store(Server):
    def last(self) -> Write:
        last: Write = self.storage.get("last", Write("", 0, ""))
        return last

    @on(Write)
    def write(self, write: Write, holder: str) -> None:
        if self.last().token > write.token:
            self.send(holder, Refused(write.client))
        else:
            self.storage["last"] = write
            self.send(holder, Written(write.client))

    @on(Read)
    def read(self, _: Read, client: str) -> None:
        self.send(client, Text(self.last().text))


class LockService(Server):
    def start(self) -> None:
        self.requests: list[tuple[str, float]] = []
        self.holder, self.free_at = "", self.now() + self.LEASE

    @on(Acquire)
    def acquire(self, request: Acquire, client: str) -> None:
        if client == self.holder and self.now() < self.free_at:
            self.grant(request.asked_at)
        else:
            queue = [name for name, _ in self.requests]
            position = queue.index(client) if client in queue else len(queue)
            self.requests[position : position + 1] = [(client, request.asked_at)]
        self.decide(LeaseOver())

    @on(Release)
    def release(self, release: Release, client: str) -> None:
        if client == self.holder and release.token == self.storage.get("token"):
            self.free_at = self.now()
            self.decide(LeaseOver())

    @on(LeaseOver)
    def decide(self, timer: LeaseOver) -> None:
        left = self.free_at - self.now()
        if self.requests and left <= 0:
            self.holder, asked_at = self.requests.pop(0)
            self.storage["token"] = self.storage.get("token", 0) + 1
            self.grant(asked_at)
        if self.requests:
            self.set_timer(timer, after=max(left, self.RENEWAL / 10))

    def grant(self, asked_at: float) -> None:
        self.free_at = self.now() + self.LEASE
        self.send(self.holder, Granted(self.storage["token"], asked_at))


class Expired(Timer):
    """The lease may have expired."""


class Holder(Server):
    def start(self) -> None:
        self.tokens: list[int] = []  # This holds the token of the current lease, if there is one.
        self.asked_at = -1.0  # The first request may be sent when the clock reads 0.
        self.request(RenewalDue())

    @on(RenewalDue)
    def request(self, due: RenewalDue) -> None:
        self.set_timer(due, after=self.RENEWAL)
        self.send(LOCK, Acquire(self.now()))

    @on(Granted)
    def adopt(self, granted: Granted, _: str) -> None:
        left = granted.asked_at + self.LEASE / self.DRIFT - self.now()
        if left > 0 and granted.asked_at > self.asked_at:
            self.tokens, self.asked_at = [granted.token], granted.asked_at
            self.set_timer(Expired(), after=left)

    @on(Expired)
    def expire(self, _: Expired) -> None:
        self.tokens = []

    @on(Save)
    def save(self, save: Save, client: str) -> None:
        for token in self.tokens:
            self.send(STORE, Write(save.text, token, client))
        if not self.tokens:
            self.send(client, Refused(client))

    @on(Written, Refused)
    def relay(self, answer: Written | Refused, _: str) -> None:
        self.send(answer.client, answer)
