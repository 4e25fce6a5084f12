from collections import Counter

from ds101 import on
from ds101.labs.lab11 import Add, Count, Done, Gossip, Look, Peer, Remove, Round, Seen, Tell, Total


class Rumor(Peer):
    def start(self):
        self.news = set(self.storage.get("news", []))
        self.set_timer(Round(), after=self.PERIOD)

    def snapshot(self):
        return sorted(self.news)

    @on(Tell)
    def hear(self, tell, client):
        self.news.add(tell.news)
        self.storage["news"] = self.news
        self.send(client, Done())

    @on(Round)
    def gossip(self, timer):
        self.send(self.random.choice(self.peers), Gossip(self.snapshot()))
        self.set_timer(Round(), after=self.PERIOD)

    @on(Gossip)
    def listen(self, gossip, peer):
        self.news |= set(gossip.state)

    @on(Look)
    def show(self, look, client):
        self.send(client, Seen(sorted(self.news)))


class Tally(Rumor):
    def start(self):
        super().start()
        self.p = Counter(self.storage.get("p", {}))
        self.n = Counter(self.storage.get("n", {}))

    def snapshot(self):
        return {"p": self.p, "n": self.n}

    @on(Count)
    def count(self, count, client):
        (self.p if count.amount > 0 else self.n)[self.id] += abs(count.amount)
        self.storage["p"] = self.p
        self.storage["n"] = self.n
        self.send(client, Done())

    @on(Gossip)
    def listen(self, gossip, peer):
        self.p |= Counter(gossip.state["p"])
        self.n |= Counter(gossip.state["n"])

    @on(Look)
    def show(self, look, client):
        self.send(client, Total(self.p.total() - self.n.total()))


class Basket(Rumor):
    def start(self):
        super().start()
        self.adds = dict(self.storage.get("adds", {}))
        self.dead = set(self.storage.get("dead", []))

    def snapshot(self):
        return {"adds": self.adds, "dead": sorted(self.dead)}

    @on(Add)
    def add(self, add, client):
        n = self.storage.get("seq", 0) + 1
        self.storage["seq"] = n
        self.adds[f"{self.id}/{n}"] = add.item
        self.storage["adds"] = self.adds
        self.send(client, Done())

    @on(Remove)
    def remove(self, remove, client):
        self.dead |= {t for t, i in self.adds.items() if i == remove.item}
        self.storage["dead"] = sorted(self.dead)
        self.send(client, Done())

    @on(Gossip)
    def listen(self, gossip, peer):
        self.adds.update(gossip.state["adds"])
        self.dead.update(gossip.state["dead"])
        self.storage.update({"dead": sorted(self.dead), "adds": self.adds})

    @on(Look)
    def show(self, look, client):
        self.send(client, Seen(sorted({i for t, i in self.adds.items() if t not in self.dead})))
