"""The gateway, which numbers the clients' operations and retries them at all servers."""

from __future__ import annotations

from ds101.labs.lab09.given import Reply, Request, Server
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

GATEWAY, AUDITOR = "n2", "audit"
ATTEMPTS, AUDIT_ATTEMPTS = 8, 20
MAX_REDELIVERED = 6


class Perform(Message):
    """An operation for the gateway to perform. The reply is `Result`."""

    op: str
    key: str
    value: str = ""

    __ds101_shown_as__ = ("operation", "op", "key", "value")


class Repeat(Message):
    """A command to retry the latest request, as if its reply had been lost. The reply is `Result`."""

    __ds101_shown_as__ = ("retry the last request",)


class Redeliver(Message):
    """A command to send some old requests again, as a network with long delays would. The reply is `Result`."""

    __ds101_shown_as__ = ("resend old requests",)


class Result(Message):
    """The value that a server returned, or None if there is none."""

    value: str | None = None

    __ds101_shown_as__ = ("result", "value")


class Retry(Timer):
    """The timer for a client's next attempt."""

    client: str


class Gateway(Node):
    """The node that acts for all clients. A client's new operation replaces its previous one."""

    SERVERS: tuple[str, ...] = ()

    def start(self) -> None:
        self.requests: dict[str, list[Request]] = {}
        self.waiting: dict[str, tuple[str, int]] = {}  # The address of each client's call, and its remaining attempts.

    @on(Perform, Repeat)
    def perform(self, operation: Perform | Repeat, caller: str) -> None:
        client = caller.partition(".")[0]
        if client == AUDITOR and client in self.waiting:  # The service is down, so more reads would only waste time.
            self.send(caller, Result())
            return
        earlier = self.requests.setdefault(client, [])
        if isinstance(operation, Perform):
            # A gap in the numbers is what the servers see when all copies of an abandoned request are lost.
            seq = (earlier[-1].seq if earlier else 0) + self.random.choice((1, 1, 1, 1, 2, 9))
            earlier.append(Request(client, seq, operation.op, operation.key, operation.value))
        self.waiting[client] = caller, AUDIT_ATTEMPTS if client == AUDITOR else ATTEMPTS
        self.attempt(Retry(client))

    @on(Retry)
    def attempt(self, retry: Retry) -> None:
        caller, attempts = self.waiting[retry.client]
        self.waiting[retry.client] = caller, attempts - 1
        self._send_to_servers(self.requests[retry.client][-1])
        if attempts > 1:
            self.set_timer(retry, after=Server.PERIOD)

    @on(Reply)
    def finish(self, reply: Reply, _: str) -> None:
        if reply.client in self.waiting and reply.seq == self.requests[reply.client][-1].seq:
            self.send(self.waiting.pop(reply.client)[0], Result(reply.value))
            self.cancel_timer(Retry(reply.client))

    @on(Redeliver)
    def redeliver(self, _: Redeliver, caller: str) -> None:
        old = [request for sent in self.requests.values() for request in (self.random.choice(sent), sent[-1])]
        for request in self.random.sample(old, min(len(old), MAX_REDELIVERED)):
            self._send_to_servers(request)
        self.send(caller, Result())

    def _send_to_servers(self, request: Request) -> None:
        for server in self.SERVERS:
            self.send(server, request)
