"""A correct solution of lab11 with a different design, on which no check may depend.

The news is a list, and gossip is push-pull. The counter is a set of uniquely named counts. The basket keeps no
tombstones, but records how many additions it has seen from each node.
"""

from typing import Any

from ds101 import on
from ds101.labs.lab11 import Add, Count, Done, Gossip, Look, Peer, Remove, Round, Seen, Tell, Total


class Rumor(Peer):
    def start(self) -> None:
        self.news: list[str] = []
        self.set_timer(Round(), after=(0.9 * self.PERIOD, self.PERIOD))

    @on(Tell)
    def hear(self, tell: Tell, client: str) -> None:
        if tell.news not in self.news:
            self.news.append(tell.news)
        self.send(client, Done())

    @on(Round)
    def go(self, due: Round) -> None:
        self.send(self.random.choice(self.peers), Gossip({"news": self.news, "asks": True}))
        self.set_timer(due, after=(0.9 * self.PERIOD, self.PERIOD))

    @on(Gossip)
    def talk(self, gossip: Gossip, peer: str) -> None:
        theirs = gossip.state["news"]
        lacking = [item for item in self.news if item not in theirs]
        self.news += [item for item in theirs if item not in self.news]
        if gossip.state["asks"] and lacking:
            self.send(peer, Gossip({"news": lacking, "asks": False}))

    @on(Look)
    def tell(self, _: Look, client: str) -> None:
        self.send(client, Seen(self.news))


class Tally(Peer):
    def start(self) -> None:
        self.set_timer(Round(), after=self.PERIOD)

    @on(Count)
    def note(self, count: Count, client: str) -> None:
        self.storage[f"{self.id} {len(self.storage)}"] = count.amount
        self.send(client, Done())

    @on(Round)
    def go(self, due: Round) -> None:
        self.send(self.random.choice(self.peers), Gossip(dict(self.storage)))
        self.set_timer(due, after=self.PERIOD)

    @on(Gossip)
    def copy(self, gossip: Gossip, _: str) -> None:
        for name, amount in gossip.state.items():
            if name not in self.storage:
                self.storage[name] = amount

    @on(Look)
    def total(self, _: Look, client: str) -> None:
        self.send(client, Total(sum(self.storage.values())))


class Basket(Peer):
    def start(self) -> None:
        self.has, self.seen = self.storage.get("basket", ({}, {}))
        self.has, self.seen = dict(self.has), dict(self.seen)
        self.set_timer(Round(), after=self.PERIOD)

    def keep(self, has: Any, seen: Any) -> None:
        self.storage["basket"] = (has, seen)
        self.has, self.seen = has, seen

    @on(Add)
    def put(self, add: Add, client: str) -> None:
        number = self.seen.get(self.id, 0) + 1
        self.keep({**self.has, f"{self.id}:{number}": add.item}, {**self.seen, self.id: number})
        self.send(client, Done())

    @on(Remove)
    def take(self, remove: Remove, client: str) -> None:
        self.keep({name: item for name, item in self.has.items() if item != remove.item}, self.seen)
        self.send(client, Done())

    @on(Round)
    def go(self, due: Round) -> None:
        self.send(self.random.choice(self.peers), Gossip([self.has, self.seen]))
        self.set_timer(due, after=self.PERIOD)

    @on(Gossip)
    def merge(self, gossip: Gossip, _: str) -> None:
        """Merge two baskets. An addition that only one side has is kept if the other side has never seen it."""
        has, seen = gossip.state
        mine = {name: item for name, item in self.has.items() if name in has or is_new(name, seen)}
        theirs = {name: item for name, item in has.items() if name in self.has or is_new(name, self.seen)}
        nodes = {*seen, *self.seen}
        self.keep({**mine, **theirs}, {node: max(seen.get(node, 0), self.seen.get(node, 0)) for node in sorted(nodes)})

    @on(Look)
    def show(self, _: Look, client: str) -> None:
        self.send(client, Seen(sorted(set(self.has.values()))))


def is_new(name: str, seen: Any) -> bool:
    node, _, number = name.partition(":")
    return int(number) > int(seen.get(node, 0))
