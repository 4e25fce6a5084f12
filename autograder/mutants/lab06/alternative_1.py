"""A correct solution of lab06 whose design differs from the reference solution.

The service keeps its whole queue in storage, so it continues where it left off after a crash. The holder never reads
its clock. It numbers its requests, and sets a timer for the expiry of each one.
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
    def start(self) -> None:
        self.token, self.text = self.storage.get("latest", (0, ""))

    @on(Write)
    def write(self, write: Write, holder: str) -> None:
        if write.token >= self.token:
            self.token, self.text = write.token, write.text
            self.storage["latest"] = (self.token, self.text)
            self.send(holder, Written(write.client))
        else:
            self.send(holder, Refused(write.client))

    @on(Read)
    def read(self, _: Read, client: str) -> None:
        self.send(client, Text(self.text))


class LockService(Server):
    def start(self) -> None:
        self.set_timer(LeaseOver(), after=self.LEASE)

    def turn(self) -> tuple[int, tuple[str, ...]]:
        """Return the current token, and the queue with the holder at its head."""
        token, queue = self.storage.get("turn", (1, ()))
        return token, queue

    @on(Acquire)
    def acquire(self, request: Acquire, client: str) -> None:
        token, queue = self.turn()
        self.storage[client] = request.asked_at
        if client not in queue:
            queue = (*queue, client)
            self.storage["turn"] = (token, queue)
        if client == queue[0]:
            self.grant(token, client)

    def grant(self, token: int, client: str) -> None:
        self.set_timer(LeaseOver(), after=self.LEASE)
        self.send(client, Granted(token, self.storage[client]))

    @on(Release)
    def release(self, release: Release, _: str) -> None:
        if release.token == self.turn()[0]:
            self.next_turn(LeaseOver())

    @on(LeaseOver)
    def next_turn(self, _: LeaseOver) -> None:
        token, queue = self.turn()
        self.storage["turn"] = (token + 1, queue[1:])
        if len(queue) > 1:
            self.grant(token + 1, queue[1])


class Expired(Timer):
    """The leases for this request and all earlier ones have expired."""

    number: float


class Holder(Server):
    def start(self) -> None:
        self.expired = self.storage.get("asked", 0.0)
        self.lease = Granted(0, self.expired)
        self.ask(RenewalDue())

    @on(RenewalDue)
    def ask(self, due: RenewalDue) -> None:
        number = self.storage.get("asked", 0.0) + 1.0
        self.storage["asked"] = number
        self.set_timer(Expired(number), after=self.LEASE / self.DRIFT)
        self.set_timer(due, after=self.RENEWAL)
        self.send(LOCK, Acquire(number))

    @on(Expired)
    def expire(self, timer: Expired) -> None:
        self.expired = timer.number

    @on(Granted)
    def adopt(self, granted: Granted, _: str) -> None:
        if granted.asked_at > self.lease.asked_at:
            self.lease = granted

    @on(Save)
    def save(self, save: Save, client: str) -> None:
        if self.lease.asked_at > self.expired:
            self.send(STORE, Write(save.text, self.lease.token, client))
        else:
            self.send(client, Refused(client))

    @on(Written, Refused)
    def relay(self, answer: Written | Refused, _: str) -> None:
        self.send(answer.client, answer)
