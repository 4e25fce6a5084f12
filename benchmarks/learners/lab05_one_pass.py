"""A model-written causal broadcast that scans its queue only once, and removes posts while it does so."""

from ds101 import on
from ds101.labs.lab05 import Post, Room


class CausalBroadcast(Room):
    def start(self):
        self.seen = dict.fromkeys((self.id, *self.peers), 0)
        self.queue = []

    def say(self, text):
        self.deliver(self.id, text)
        self.broadcast(Post(self.id, text, dict(self.seen)))
        self.seen[self.id] += 1

    @on(Post)
    def hear(self, post, sender):
        self.queue.append(post)
        for p in self.queue:
            if p.vector[p.author] == self.seen[p.author] and all(p.vector[n] <= self.seen[n] for n in p.vector):
                self.deliver(p.author, p.text)
                self.seen[p.author] += 1
                self.queue.remove(p)
