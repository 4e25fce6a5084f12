"""Wrong: a delayed Sync overwrites a newer value on the backup, so an acknowledged write is lost."""

# Task: Replica
from ds101 import Message, on
from ds101.labs.lab09 import Reply, Request, Server


class Sync(Message):
    n: int
    kvs: dict


class Synced(Message):
    n: int


def uid(r):
    return f"{r.client}#{r.seq}"


class Store(Server):
    def start(self):
        super().start()
        self.db = {}  # values and request ids together

    def execute(self, r):
        if r.op == "get":
            return Reply(r.client, r.seq, self.db.get(r.key, ""))
        if uid(r) not in self.db:
            v = r.value if r.op == "put" else self.db.get(r.key, "") + r.value
            self.db.update({r.key: v, uid(r): v})
        return Reply(r.client, r.seq, self.db[uid(r)])

    @on(Request)
    def serve(self, request, sender):
        if self.view.primary == self.id:
            self.send(sender, self.execute(request))


class Replica(Store):
    def start(self):
        super().start()
        self.line, self.rpc, self.n, self.age = [], None, 0, 0

    @on(Request)
    def serve(self, request, sender):
        self.line.append((request, sender))
        self.pump()

    def pump(self):
        while self.line and not self.rpc:
            r, who = self.line.pop(0)
            if self.view.primary != self.id:
                continue
            local = r.op == "get"
            kvs = {}
            reply = self.execute(r)
            if not self.view.backup:
                self.send(who, reply)
            else:
                kvs = {} if local else {r.key: self.db[r.key], uid(r): reply.value}
                self.n += 1
                self.rpc, self.age = (who, reply, kvs), 0
                self.send(self.view.backup, Sync(self.n, kvs))

    def tick(self):
        self.age += 1
        if self.rpc and self.age >= 2:
            self.send(self.view.backup, Sync(self.n, self.rpc[2]))
        self.pump()

    @on(Sync)
    def follow(self, m, primary):
        if self.view.backup == self.id:
            self.db.update(m.kvs)
            self.send(primary, Synced(m.n))

    @on(Synced)
    def commit(self, m, backup):
        if self.rpc and m.n == self.n:
            self.send(self.rpc[0], self.rpc[1])
            self.rpc = None
            self.pump()

    def view_changed(self):
        self.rpc = None
