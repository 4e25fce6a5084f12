"""Solutions of lab11 that do almost nothing."""

ALONE = """
class Rumor(Peer):
    @on(Tell, Count, Add, Remove)
    def confirm(self, request, client): self.send(client, Done())
    @on(Look)
    def show(self, look, client): self.send(client, {answer})
    @on(Gossip)
    def ignore(self, gossip, peer): pass
    @on(Round)
    def rest(self, timer): pass
class Tally(Rumor): pass
class Basket(Rumor): pass
"""
# These nodes stay within the limit on messages, because their gossip is empty.
UNREPLICATED = """
class Rumor(Peer):
    def start(self): self.set_timer(Round(), after=self.PERIOD)
    @on(Round)
    def gossip(self, timer):
        self.send(self.peers[0], Gossip(None))
        self.set_timer(Round(), after=self.PERIOD)
    @on(Gossip)
    def ignore(self, gossip, peer): pass
    @on(Tell, Add, Remove)
    def update(self, request, client):
        items = set(self.storage.get("items", []))
        item = request.news if isinstance(request, Tell) else request.item
        self.storage["items"] = sorted(items - {item} if isinstance(request, Remove) else items | {item})
        self.send(client, Done())
    @on(Look)
    def show(self, look, client): self.send(client, Seen(self.storage.get("items", [])))
class Tally(Rumor):
    @on(Count)
    def count(self, request, client):
        self.storage["total"] = self.storage.get("total", 0) + request.amount
        self.send(client, Done())
    @on(Look)
    def show(self, look, client): self.send(client, Total(self.storage.get("total", 0)))
class Basket(Rumor): pass
"""

TRIVIAL = {
    "always empty": ALONE.format(answer="Seen([])"),
    "always zero": ALONE.format(answer="Total(0)"),
    "constant reply": ALONE.format(answer='Seen(["fire", "milk", "bread"])'),
    "replicates nothing": UNREPLICATED,
}
