"""Wrong: `view_changed` starts a transfer only if the name of the backup has changed.

A backup that returns under the same name cannot take over until an append causes a transfer. A model wrote this sample.
"""

# Task: RecoveringReplica
from ds101 import Message, on
from ds101.labs.lab09 import Reply, Request, Server


class Copy(Message):
    call: tuple[int, int]
    request: Request


class Sync(Message):
    call: tuple[int, int]
    values: dict[str, str]
    history: dict[str, str]


class Returned(Message):
    call: tuple[int, int]
    ok: bool
    value: str


class Store(Server):
    def start(self):
        super().start()
        self.values = {}
        self.history = {}

    def execute(self, request):
        name = f"{request.client}/{request.seq}"
        if name not in self.history:
            if request.op == "put":
                self.values[request.key] = request.value
            elif request.op == "append":
                self.values[request.key] = self.values.get(request.key, "") + request.value
            self.history[name] = self.values.get(request.key, "")
        value = self.values.get(request.key, "") if request.op == "get" else self.history[name]
        return Reply(request.client, request.seq, value)

    @on(Request)
    def serve(self, request, sender):
        if self.view.primary == self.id:
            self.send(sender, self.execute(request))


class Replica(Store):
    def start(self):
        super().start()
        self.in_sync = True
        self.known_backup = None
        self.line = []  # The requests that wait for the lock.
        self.calls = 0
        self.installed = (0, 0)
        self.call = None  # The call in progress, which holds the lock.
        self.held = None
        self.age = 0
        self.due = False

    @on(Request)
    def serve(self, request, sender):
        self.line.append((request, sender))
        self.proceed()

    def proceed(self):
        if self.due and self.call is None:
            self.due = False
            if self.view.primary == self.id and self.view.backup is not None and not self.in_sync:
                self.send(self.view.backup, Sync(self.dial(), self.values, self.history))
        while self.line and self.call is None:
            request, sender = self.line.pop(0)
            if self.view.primary != self.id:
                continue
            reply = self.execute(request)
            if self.view.backup is None:
                self.send(sender, reply)
                continue
            self.held = (request, reply, sender)
            self.send(self.view.backup, Copy(self.dial(), request))

    def dial(self):
        self.calls += 1
        self.call = (self.view.number, self.calls)
        self.age = 0
        return self.call

    @on(Copy)
    def follow(self, copy, primary):
        if self.view.backup != self.id or copy.call[0] != self.view.number:
            self.send(primary, Returned(copy.call, False, ""))
            return
        self.installed = max(self.installed, copy.call)
        self.send(primary, Returned(copy.call, True, self.execute(copy.request).value))

    @on(Returned)
    def commit(self, returned, backup):
        if returned.call == self.call:
            self.hang_up(returned.ok, returned.value)
            self.proceed()

    def hang_up(self, ok, value):
        held, self.held, self.call = self.held, None, None
        if held is None:
            self.in_sync = ok
            return
        request, reply, sender = held
        if not ok or value != reply.value or request.op == "append":
            self.in_sync = False
        if ok and value == reply.value and self.view.primary == self.id:
            self.send(sender, reply)

    def tick(self):
        self.due = True  # The tick waits for the lock too.
        if self.call is not None:
            self.age += 1
            if self.age < 2:
                return
            self.hang_up(False, "")
        self.proceed()

    def view_changed(self):
        if self.view.primary == self.id and self.view.backup not in (None, self.known_backup):
            self.in_sync = False
        self.known_backup = self.view.backup

    @on(Sync)
    def install(self, sync, primary):
        if self.view.backup != self.id or sync.call[0] != self.view.number:
            self.send(primary, Returned(sync.call, False, ""))
            return
        if sync.call > self.installed:
            self.installed = sync.call
            self.values = dict(sync.values)
            self.history = dict(sync.history)
            self.ready()
        self.send(primary, Returned(sync.call, True, ""))


class RecoveringReplica(Replica):
    pass
