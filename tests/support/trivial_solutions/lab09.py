"""Solutions of lab09 that do almost nothing."""

ALONE = """
class Store(Server):
    @on(Request)
    def serve(self, request, sender):
        if self.view.primary == self.id: {action}
    def view_changed(self): self.ready()
class Replica(Store): pass
class RecoveringReplica(Store): pass
"""
# Task 1 asks for a single server, so `Store` stays silent, and only the later tasks use this one.
UNREPLICATED = """
class Replica(Server):
    def start(self):
        super().start()
        self.values = {}
        self.latest = {}
    @on(Request)
    def serve(self, request, sender):
        seq, value = self.latest.get(request.client, (0, ""))
        if self.view.primary != self.id or request.seq < seq:
            return
        if request.seq > seq:
            value = self.values.get(request.key, "")
            if request.op != "get":
                value = request.value if request.op == "put" else value + request.value
                self.values[request.key] = value
            self.latest[request.client] = (request.seq, value)
        self.send(sender, Reply(request.client, request.seq, value))
    def view_changed(self): self.ready()
class RecoveringReplica(Replica): pass
"""

TRIVIAL = {
    "silent": ALONE.format(action="pass"),
    "echo": ALONE.format(action="self.send(sender, Reply(request.client, request.seq, request.value))"),
    "constant reply": ALONE.format(action="self.send(sender, Reply(request.client, request.seq, 'x'))"),
    "replicates nothing": ALONE.format(action="pass") + UNREPLICATED,
}
