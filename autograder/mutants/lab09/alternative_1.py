"""A correct solution of lab09 with a different design, on which no check may depend.

The primary executes each request at once and holds back the reply. It replicates by sending its whole state with a
version number, so forwarding and state transfer are the same thing. A retried get is executed again.
"""

from ds101 import on
from ds101.labs.lab09 import Ack, Reply, Request, Server, Transfer


class Store(Server):
    def start(self) -> None:
        super().start()
        self.values: dict[str, str] = {}
        self.results: dict[str, str] = {}

    def execute(self, request: Request) -> Reply:
        current = self.values.get(request.key, "")
        if request.op == "get":
            return Reply(request.client, request.seq, current)
        name = f"{request.client}/{request.seq}"
        if name not in self.results:
            self.results[name] = request.value if request.op == "put" else current + request.value
            self.values[request.key] = self.results[name]
        return Reply(request.client, request.seq, self.results[name])

    @on(Request)
    def serve(self, request: Request, sender: str) -> None:
        if self.view.primary == self.id:
            self.respond(self.execute(request), sender)

    def respond(self, reply: Reply, sender: str) -> None:
        self.send(sender, reply)


class Replica(Store):
    def view_changed(self) -> None:
        self.version = self.confirmed = 0  # Clients retry, so the held replies can be discarded.
        self.held: dict[int, tuple[str, Reply]] = {}
        if self.view.primary == self.id:
            self.version = 1

    def respond(self, reply: Reply, sender: str) -> None:
        if self.view.backup is None:
            self.send(sender, reply)
        else:
            self.version += 1
            self.held[self.version] = (sender, reply)
            self.tick()

    def tick(self) -> None:
        if self.view.primary == self.id and self.view.backup and self.confirmed < self.version:
            self.send(self.view.backup, Transfer(self.view.number, [self.version, self.values, self.results]))

    @on(Transfer)
    def install(self, transfer: Transfer, primary: str) -> None:
        if transfer.view == self.view.number:
            version, values, results = transfer.state
            if version > self.version:
                self.version, self.values, self.results = version, dict(values), dict(results)
            self.ready()
            self.send(primary, Ack(transfer.view, self.version))

    @on(Ack)
    def release(self, ack: Ack, _: str) -> None:
        if ack.view == self.view.number:
            self.confirmed = ack.index
            for version in [version for version in self.held if version <= ack.index]:
                self.send(*self.held.pop(version))


class RecoveringReplica(Replica):
    pass
