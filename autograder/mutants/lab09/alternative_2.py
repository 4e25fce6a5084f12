"""A correct solution of lab09 with a different design, on which no check may depend.

The only replicated state is a log of requests, from which each reply is computed. The backup pulls the entries that it
lacks, in batches, and starts from an empty log in each view. Retries of replicated requests are answered immediately.
"""

from ds101 import Message, on
from ds101.labs.lab09 import Reply, Request, Server


class Pull(Message):
    view: int
    length: int


class Entries(Message):
    view: int
    first: int
    requests: list[Request]


class Store(Server):
    def start(self) -> None:
        super().start()
        self.entries: list[Request] = []
        self.waiting: dict[int, str] = {}  # The sender of each entry that awaits a reply.

    @on(Request)
    def serve(self, request: Request, sender: str) -> None:
        if self.view.primary == self.id:
            if request not in self.entries:
                self.entries.append(request)
            self.waiting[self.entries.index(request)] = sender
            self.release(self.replicated())

    def replicated(self) -> int:
        return len(self.entries)

    def release(self, length: int) -> None:
        for index in [index for index in self.waiting if index < length]:
            request, value = self.entries[index], ""
            for entry in self.entries[: index + 1]:
                if entry.key == request.key and entry.op != "get":
                    value = entry.value if entry.op == "put" else value + entry.value
            self.send(self.waiting.pop(index), Reply(request.client, request.seq, value))


class Replica(Store):
    def view_changed(self) -> None:
        self.waiting, self.copied = {}, 0
        if self.view.backup == self.id:
            self.entries = []

    def replicated(self) -> int:
        return self.copied if self.view.backup else len(self.entries)

    def tick(self) -> None:
        if self.view.backup == self.id and self.view.primary:
            self.send(self.view.primary, Pull(self.view.number, len(self.entries)))

    @on(Pull)
    def supply(self, pull: Pull, backup: str) -> None:
        if pull.view == self.view.number:
            self.copied = pull.length
            self.release(pull.length)
            self.send(backup, Entries(pull.view, pull.length, self.entries[pull.length :]))

    @on(Entries)
    def extend(self, batch: Entries, _: str) -> None:
        if batch.view == self.view.number and batch.first == len(self.entries):
            self.entries += batch.requests
            self.ready()
            if batch.requests:
                self.tick()


class RecoveringReplica(Replica):
    pass
