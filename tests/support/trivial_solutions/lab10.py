"""Solutions of lab10 that do almost nothing, and must earn no points."""

SILENT = """
class ConsistentStore(Node):
    @on(Read, Write)
    def ignore(self, request, client): pass
class AvailableStore(Node):
    @on(Get, Put)
    def ignore(self, request, client): pass
"""
REFUSES = """
class ConsistentStore(Node):
    @on(Read, Write)
    def refuse(self, request, client): self.send(client, Refused())
class AvailableStore(Node):
    @on(Get, Put)
    def refuse(self, request, client): self.send(client, Refused())
"""
EMPTY = """
class ConsistentStore(Node):
    @on(Read)
    def read(self, request, client): self.send(client, Value(None))
    @on(Write)
    def write(self, request, client): self.send(client, Refused())
class AvailableStore(Node):
    @on(Get)
    def get(self, request, client): self.send(client, Siblings([], {}))
    @on(Put)
    def put(self, request, client): self.send(client, Stored())
"""
CONSTANT = """
class ConsistentStore(Node):
    @on(Read)
    def read(self, request, client): self.send(client, Value("x"))
    @on(Write)
    def write(self, request, client): self.send(client, Done())
class AvailableStore(Node):
    @on(Get)
    def get(self, request, client): self.send(client, Siblings(["", "0", "x"], {}))
    @on(Put)
    def put(self, request, client): self.send(client, Stored())
"""
UNREPLICATED = """
class ConsistentStore(Node):
    @on(Read)
    def read(self, request, client): self.send(client, Value(self.storage.get(request.key)))
    @on(Write)
    def write(self, request, client):
        self.storage[request.key] = request.value
        self.send(client, Done())
class AvailableStore(Node):
    @on(Get)
    def get(self, request, client): self.send(client, Siblings(self.storage.get(request.key, []), {}))
    @on(Put)
    def put(self, request, client):
        self.storage[request.key] = [request.value]
        self.send(client, Stored())
"""
SINGLE_NODE = """
from ds101 import Message
class Forwarded(Message):
    request: Read | Write
    client: str
class ConsistentStore(Node):
    @on(Read, Write)
    def forward(self, request, client): self.send(min(self.id, *self.peers), Forwarded(request, client))
    @on(Forwarded)
    def serve(self, message, sender):
        request = message.request
        if isinstance(request, Write):
            self.storage[request.key] = request.value
        self.send(message.client, Done() if isinstance(request, Write) else Value(self.storage.get(request.key)))
"""

TRIVIAL = {
    "never replies": SILENT,
    "refuses every request": REFUSES,
    "always empty": EMPTY,
    "forwards to a single node": SILENT + SINGLE_NODE,
    "constant reply": CONSTANT,
    "replicates nothing": UNREPLICATED,
}
