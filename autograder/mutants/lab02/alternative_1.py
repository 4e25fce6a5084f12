"""A correct solution of lab02 with a different design from the reference.

The server has no attributes and reads its storage for every message. The client has a single timer, which counts its
attempts. The volatile server numbers its incarnations in steps of ten.
"""

from dataclasses import dataclass, replace
from typing import Any

from ds101 import Node, Timer, on
from ds101.labs.lab02 import (
    SERVER,
    Cancel,
    Cancelled,
    Charge,
    Charges,
    Done,
    Failed,
    Read,
    Refused,
    Reply,
    Request,
    Unknown,
)

TRIES = 8
REQUEST_TRIES = 6  # The first tries send Request, and the others send Cancel.


class Server(Node):
    @on(Request, Cancel)
    def handle(self, request: Request | Cancel, client: str) -> None:
        cards, seen = self.storage.get("ledger", ((), ()))
        latest = dict(seen).get(request.client, (0, None))
        if request.number > latest[0]:
            totals = dict(cards)
            if isinstance(request, Request):
                totals[request.card] = totals.get(request.card, 0) + 1
                latest = (request.number, (request.card, totals[request.card]))
            else:
                latest = (request.number, None)
            seen = {**dict(seen), request.client: latest}
            self.storage["ledger"] = (tuple(sorted(totals.items())), tuple(sorted(seen.items())))
        if request.number == latest[0]:
            result = latest[1]
            self.send(client, Reply(request.number, *result) if result else Cancelled(request.number))

    @on(Read)
    def read(self, request: Read, reader: str) -> None:
        cards, _ = self.storage.get("ledger", ((), ()))
        self.send(reader, Charges(request.card, dict(cards).get(request.card, 0)))


class Try(Timer):
    number: int
    count: int
    pause: float


@dataclass(frozen=True)
class Operation:
    number: int
    passenger: str
    card: str
    incarnation: int


class Client(Node):
    def start(self) -> None:
        self.operation: Operation | None = None
        self.last = 0
        self.incarnation = 0

    @on(Charge)
    def begin(self, charge: Charge, passenger: str) -> None:
        self.last += 1
        self.operation = Operation(self.last, passenger, charge.card, self.incarnation)
        self.attempt(Try(self.last, 0, charge.within / TRIES))

    @on(Try)
    def attempt(self, timer: Try) -> None:
        if self.operation is None or self.operation.number != timer.number:
            return
        if timer.count == TRIES:
            self.end(Unknown())
            return
        self.send_attempt(timer.count < REQUEST_TRIES)
        self.set_timer(Try(timer.number, timer.count + 1, timer.pause), after=timer.pause)

    def send_attempt(self, is_request: bool) -> None:
        operation = self.operation
        assert operation is not None
        if is_request:
            self.send(SERVER, Request(self.id, operation.number, operation.card, operation.incarnation))
        else:
            self.send(SERVER, Cancel(self.id, operation.number, operation.incarnation))

    def end(self, outcome: Any) -> None:
        assert self.operation is not None
        self.send(self.operation.passenger, outcome)
        self.operation = None

    @on(Reply, Cancelled)
    def receive_answer(self, answer: Reply | Cancelled, _: str) -> None:
        if self.operation is not None and self.operation.number == answer.number:
            self.end(Done(answer.card, answer.charges) if isinstance(answer, Reply) else Failed())

    @on(Refused)
    def receive_refusal(self, refused: Refused, _: str) -> None:
        if refused.incarnation > self.incarnation:
            self.incarnation = refused.incarnation
        operation = self.operation
        if operation is None or operation.number != refused.number:
            return
        if operation.incarnation == 0:
            self.operation = replace(operation, incarnation=self.incarnation)
            self.send_attempt(is_request=True)


class VolatileServer(Node):
    def start(self) -> None:
        self.incarnation = self.storage.setdefault("incarnation", 0) + 10
        self.storage["incarnation"] = self.incarnation
        self.totals: dict[str, int] = {}
        self.latest: dict[str, Reply | Cancelled] = {}

    @on(Request, Cancel)
    def handle(self, request: Request | Cancel, client: str) -> None:
        if request.incarnation != self.incarnation:
            self.send(client, Refused(request.number, self.incarnation))
            return
        latest = self.latest.get(request.client)
        if latest is None or latest.number < request.number:
            if isinstance(request, Request):
                self.totals[request.card] = self.totals.get(request.card, 0) + 1
                latest = Reply(request.number, request.card, self.totals[request.card])
            else:
                latest = Cancelled(request.number)
            self.latest[request.client] = latest
        if latest.number == request.number:
            self.send(client, latest)

    @on(Read)
    def read(self, request: Read, reader: str) -> None:
        self.send(reader, Charges(request.card, self.totals.get(request.card, 0)))
