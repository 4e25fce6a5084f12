"""The course's own code that surrounds a solution of lab09."""

from ds101.labs.lab09.given import Ping, Reply, Request, Server, View, ViewUpdate
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

# The gateway, which numbers the clients' operations and retries them at all servers.

GATEWAY, AUDITOR = "n2", "audit"
PATIENT = "patient"  # A client whose name begins with this makes as many attempts as the auditor, and is timed too.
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


class Resume(Message):
    """A command to retry one client's latest request that has no reply, if there is one. The reply is `Result`."""

    __ds101_shown_as__ = ("retry an unanswered request",)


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
        if client == AUDITOR and self._is_audit_stuck():
            self.send(caller, Result())
            return
        earlier = self.requests.setdefault(client, [])
        if isinstance(operation, Perform):
            # A gap in the numbers is what the servers see when all copies of an abandoned request are lost.
            seq = (earlier[-1].seq if earlier else 0) + self.random.choice((1, 1, 1, 1, 2, 9))
            earlier.append(Request(client, seq, operation.op, operation.key, operation.value))
        self.waiting[client] = caller, AUDIT_ATTEMPTS if client == AUDITOR or client.startswith(PATIENT) else ATTEMPTS
        self.attempt(Retry(client))

    @on(Resume)
    def resume(self, _: Resume, caller: str) -> None:
        if not self.waiting or self._is_audit_stuck():
            self.send(caller, Result())
            return
        client = min(self.waiting)
        self.waiting[client] = caller, AUDIT_ATTEMPTS
        self.attempt(Retry(client))

    def _is_audit_stuck(self) -> bool:
        """Return whether a call of the audit got no reply, in which case more calls would only waste time."""
        return any(caller.partition(".")[0] == AUDITOR for caller, _ in self.waiting.values())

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


# The view service, which decides which server is the primary and which is the backup.

DATA_LOST = "the primary restarted, and no backup can take over"


class Suspect(Message):
    """A command to replace the "primary" or the "backup" as soon as that is safe, even if it is healthy."""

    role: str

    __ds101_shown_as__ = ("replace", "role")


class ViewService(Node):
    """A view service that promotes only a backup that is ready. It logs every change of view."""

    SERVERS: tuple[str, ...] = ()
    BACKUPS = "always"  # The views that get a backup: "never", only the "first", or "always".
    TIMEOUT = 4  # The number of periods without a heartbeat after which a server is suspected.

    def start(self) -> None:
        self.view = View(0, None, None)
        self.is_ready = False
        self.is_lost = False
        self.incarnations: dict[str, int] = {}
        self.heard_at: dict[str, float] = {}
        self.members: dict[str, int] = {}  # The incarnations of the current view's primary and backup.
        self.ignored_until: dict[str, float] = {}  # A falsely suspected server does not find out at once.
        self.callers: list[str] = []  # The senders of `Suspect("primary")` that are waiting for a failover.

    @on(Ping)
    def heartbeat(self, ping: Ping, server: str) -> None:
        if ping.incarnation < self.incarnations.get(server, 0):
            return
        self.incarnations[server], self.heard_at[server] = ping.incarnation, self.now()
        self.is_ready |= server == self.view.backup and ping.ready == self.view.number
        self._reconfigure()
        if ping.known < self.view.number:
            self._inform(server)

    @on(Suspect)
    def suspect(self, command: Suspect, caller: str) -> None:
        if command.role == "primary":
            self.callers.append(caller)
        else:
            self._ignore(self.view.backup)
            self.send(caller, Result())
        self._reconfigure()

    def _reconfigure(self) -> None:
        primary, backup = self.view.primary, self.view.backup
        if primary is None:
            first = self.SERVERS[: 1 if self.BACKUPS == "never" else 2]
            if all(map(self._is_alive, first)):
                self._announce(first[0], first[1] if first[1:] else None)
        elif backup and self.is_ready and self._is_intact(backup) and (self.callers or not self._is_intact(primary)):
            self._ignore(primary if self.callers else None)
            self._release_callers()
            self._announce(backup, self._spare(backup))
        elif self._is_intact(primary):
            if not self._is_intact(backup) and ((spare := self._spare(primary)) or backup):
                self._announce(primary, spare)
        elif self._has_restarted(primary) and not self.is_lost:
            self.is_lost = True
            self.log(DATA_LOST)
        if self.is_lost or (self.BACKUPS != "always" and not self.view.backup):
            self._release_callers()

    def _announce(self, primary: str, backup: str | None) -> None:
        self.view = View(self.view.number + 1, primary, backup)
        self.members = {server: self.incarnations[server] for server in (primary, backup) if server}
        self.is_ready, self.is_lost = self.view.number == 1, False
        self.log(f"view {self.view.number}: primary {primary}, backup {backup}")
        for server in self.members:
            if self.random.random() < 0.5:  # The others find out with their next heartbeat.
                self._inform(server)

    def _inform(self, server: str) -> None:
        if self._is_alive(server) and not self._has_restarted(server):
            self.send(server, ViewUpdate(self.incarnations[server], self.view))

    def _spare(self, primary: str) -> str | None:
        spares = [server for server in self.SERVERS if server != primary and self._is_alive(server)]
        return self.random.choice(spares) if spares and self.BACKUPS == "always" else None

    def _ignore(self, server: str | None) -> None:
        if server:
            self.ignored_until[server] = self.now() + self.random.choice((0.2, 1, 3)) * Server.PERIOD

    def _release_callers(self) -> None:
        while self.callers:
            self.send(self.callers.pop(), Result())

    def _is_alive(self, server: str) -> bool:
        deadline = self.heard_at[server] + self.TIMEOUT * Server.PERIOD if server in self.heard_at else 0.0
        return self.ignored_until.get(server, 0.0) <= self.now() < deadline

    def _has_restarted(self, server: str) -> bool:
        return server in self.members and self.members[server] != self.incarnations[server]

    def _is_intact(self, server: str | None) -> bool:
        return server is not None and self._is_alive(server) and not self._has_restarted(server)
