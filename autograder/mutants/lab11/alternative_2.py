"""A correct solution of lab11 with a third design, on which no check may depend.

One class serves all three tasks. It replicates a set of named events, and computes each reply from them. It visits
its peers in a shuffled order, two per round.
"""

from typing import Any

from ds101 import on
from ds101.labs.lab11 import Add, Count, Done, Gossip, Look, Peer, Remove, Round, Seen, Tell, Total


class Events(Peer):
    COUNTS = False

    def start(self) -> None:
        self.events: dict[str, Any] = dict(self.storage.get("events", {}))
        self.order: list[str] = []
        self.set_timer(Round(), after=self.PERIOD)

    def note(self, *events: Any) -> None:
        names = (f"{len(self.events) + place:06} {self.id}" for place in range(len(events)))
        self.write(dict(zip(names, events, strict=True)))

    def write(self, events: dict[str, Any]) -> None:
        self.events.update(events)
        self.storage["events"] = self.events

    @on(Tell)
    def hear(self, tell: Tell, client: str) -> None:
        self.note(["add", tell.news])
        self.send(client, Done())

    @on(Add)
    def add(self, add: Add, client: str) -> None:
        self.note(["add", add.item])
        self.send(client, Done())

    @on(Count)
    def count(self, count: Count, client: str) -> None:
        self.note(["count", count.amount])
        self.send(client, Done())

    @on(Remove)
    def remove(self, remove: Remove, client: str) -> None:
        self.note(*(["gone", name] for name, event in self.events.items() if event == ["add", remove.item]))
        self.send(client, Done())

    @on(Round)
    def go(self, due: Round) -> None:
        for _ in range(2):
            if not self.order:
                self.order = self.random.sample(self.peers, len(self.peers))
            self.send(self.order.pop(), Gossip(self.events))
        self.set_timer(due, after=self.PERIOD)

    @on(Gossip)
    def learn(self, gossip: Gossip, _: str) -> None:
        if not gossip.state.keys() <= self.events.keys():
            self.write(gossip.state)

    @on(Look)
    def answer(self, _: Look, client: str) -> None:
        events = self.events.items()
        gone = {event[1] for _, event in events if event[0] == "gone"}
        if self.COUNTS:
            self.send(client, Total(sum(event[1] for _, event in events if event[0] == "count")))
        else:
            left = {event[1] for name, event in events if event[0] == "add" and name not in gone}
            self.send(client, Seen(sorted(left)))


class Rumor(Events):
    pass


class Tally(Events):
    COUNTS = True


class Basket(Events):
    pass
