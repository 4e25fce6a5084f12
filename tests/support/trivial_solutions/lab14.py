"""Solutions of lab14 that do almost nothing."""

OTHER_PARTS = """
class FastStore(Store): pass
class ShardedStore(Store): pass
"""
SILENT = """
class Store(Replica):
    @on(Request)
    def ignore(self, request, client): pass
"""
REDIRECTS = """
class Store(Replica):
    @on(Request)
    def redirect(self, request, client): self.send(client, Redirect())
"""
REPLIES_NONE = """
class Store(Replica):
    @on(Request)
    def reply(self, request, client): self.send(client, Reply(None))
"""
# This is a correct store for a single node, with durable values and deduplication.
ONE_COPY = """
class OneCopy(Replica):
    def execute(self, request):
        if isinstance(request, Move):
            return Reply(None)
        values, latest = self.storage.get("state", ({}, {}))
        number, result = latest.get(request.client, (0, None))
        if request.number > number:
            result = values.get(request.key)
            if isinstance(request, Put) or (isinstance(request, CompareAndSet) and request.expected == result):
                values = values | {request.key: request.value}
            self.storage["state"] = (values, latest | {request.client: (request.number, result)})
        return Reply(result)
"""
OWN_MEMORY = f"""{ONE_COPY}
class Store(OneCopy):
    @on(Request)
    def serve(self, request, client): self.send(client, self.execute(request))
"""
SINGLE_NODE = f"""{ONE_COPY}
from ds101 import Message
class Forwarded(Message):
    request: Request
    client: str
class Store(OneCopy):
    @on(Request)
    def forward(self, request, client): self.send(min(self.id, *self.peers), Forwarded(request, client))
    @on(Forwarded)
    def serve(self, message, sender): self.send(message.client, self.execute(message.request))
"""

TRIVIAL = {
    "never replies": SILENT + OTHER_PARTS,
    "redirects everything": REDIRECTS + OTHER_PARTS,
    "always replies None": REPLIES_NONE + OTHER_PARTS,
    "constant reply": REPLIES_NONE.replace("Reply(None)", "Reply('x')") + OTHER_PARTS,
    "forwards to a single node": SINGLE_NODE + OTHER_PARTS,
    "replicates nothing": OWN_MEMORY + OTHER_PARTS,
}
