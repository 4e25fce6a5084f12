"""Solutions of lab05 that do almost nothing."""

CONSTANT = """
class LamportClock:
    def tick(self): return 1
    def send(self): return 1
    def receive(self, time): return 1
class VectorClock:
    def __init__(self, node, nodes): self.nodes = nodes
    def tick(self): return dict.fromkeys(self.nodes, 1)
    def send(self): return self.tick()
    def receive(self, vector): return self.tick()
def relation(a, b): return "concurrent"
def total_order(events): return []
class CausalBroadcast(Room):
    def say(self, text): pass
"""

TRIVIAL = {
    "constant results": CONSTANT,
}
