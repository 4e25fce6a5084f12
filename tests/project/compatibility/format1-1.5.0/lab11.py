"""Volatile counter: a crash resets the state."""
# Breaks: every count once

from ds101 import on
from ds101.labs.lab11 import Count, Done, Gossip, Look, Peer, Round, Seen, Tell, Total

class Rumor(Peer):

    def start(self):
        self.state = dict(self.storage.get('state', {}))
        self.set_timer(Round(), after=self.PERIOD)

    @on(Tell)
    def hear(self, tell, client):
        self.learn({tell.news: True})
        self.send(client, Done())

    def learn(self, state):
        self.keep({**self.state, **state})

    def keep(self, state):
        self.state = state

    @on(Round)
    def gossip(self, timer):
        self.send(self.random.choice(self.peers), Gossip(self.state))
        self.set_timer(Round(), after=self.PERIOD)

    @on(Gossip)
    def listen(self, gossip, peer):
        self.learn(gossip.state)

    @on(Look)
    def show(self, look, client):
        self.send(client, Seen(sorted(self.state)))

class Tally(Rumor):

    @on(Count)
    def count(self, count, client):
        up, down = self.state.get(self.id, [0, 0])
        mine = [up + max(count.amount, 0), down + max(-count.amount, 0)]
        self.learn({self.id: mine})
        self.send(client, Done())

    def learn(self, state):
        known = dict(self.state)
        for node, (up, down) in state.items():
            my_up, my_down = known.get(node, [0, 0])
            known[node] = [max(up, my_up), max(down, my_down)]
        self.keep(known)

    @on(Look)
    def show(self, look, client):
        self.send(client, Total(sum((up - down for up, down in self.state.values()))))
