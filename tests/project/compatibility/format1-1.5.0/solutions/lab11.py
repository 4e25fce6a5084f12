from ds101.labs.lab11 import counted_twice


from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab11 import Add, Count, Done, Gossip, Look, Peer, Remove, Round, Seen, Tell, Total, spread


class Rumor(Peer):
    """A replica of a grow-only set of news items,
    which it spreads by gossip."""

    def start(self):
        """Load the state from storage and schedule the first round."""
        ### BEGIN SOLUTION
        self.state = dict(self.storage.get("state", {}))
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(Tell)
    def hear(self, tell: Tell, client):
        """Record the news item and reply with Done."""
        ### BEGIN SOLUTION
        self.learn({tell.news: True})
        self.send(client, Done())

    def learn(self, state):
        """Merge another state into this node's state by taking their union."""
        self.keep({**self.state, **state})

    def keep(self, state):
        """Replace the state, both in storage and in memory."""
        self.storage["state"] = state
        self.state = state
        ### END SOLUTION

    @on(Round)
    def gossip(self, timer: Round):
        """Send this node's state to one randomly chosen peer,
        and schedule the next round."""
        ### BEGIN SOLUTION
        self.send(self.random.choice(self.peers), Gossip(self.state))
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(Gossip)
    def listen(self, gossip: Gossip, peer):
        """Merge a peer's state into this node's state."""
        ### BEGIN SOLUTION
        self.learn(gossip.state)
        ### END SOLUTION

    @on(Look)
    def show(self, look: Look, client):
        """Reply with Seen, listing each known news item once."""
        ### BEGIN SOLUTION
        self.send(client, Seen(sorted(self.state)))
        ### END SOLUTION


from ds101.labs import operate


class Tally(Rumor):
    """A replicated counter that any node can increase or decrease
    (a PN-Counter)."""

    @on(Count)
    def count(self, count: Count, client):
        """Add the amount, which may be negative, store the new state,
        and reply with Done."""
        ### BEGIN SOLUTION
        up, down = self.state.get(self.id, [0, 0])
        mine = [up + max(count.amount, 0), down + max(-count.amount, 0)]
        self.learn({self.id: mine})
        self.send(client, Done())

    def learn(self, state):
        """Merge each node's sums of increments and decrements. Both only grow, so the larger value is newer."""
        known = dict(self.state)
        for node, (up, down) in state.items():
            my_up, my_down = known.get(node, [0, 0])
            known[node] = [max(up, my_up), max(down, my_down)]
        self.keep(known)
        ### END SOLUTION

    @on(Look)
    def show(self, look: Look, client):
        """Reply with the Total of all counts that this node knows about."""
        ### BEGIN SOLUTION
        self.send(client, Total(sum(up - down for up, down in self.state.values())))
        ### END SOLUTION


class Basket(Rumor):
    """A replicated set in which a removal cancels only the additions
    that it has observed (an OR-Set)."""

    @on(Add)
    def add(self, add: Add, client):
        """Record a new addition of the item,
        distinct from all other additions, and reply with Done."""
        ### BEGIN SOLUTION
        number = sum(name.startswith(f"{self.id}/") for name in self.state)
        self.learn({f"{self.id}/{number}": add.item})
        self.send(client, Done())
        ### END SOLUTION

    @on(Remove)
    def remove(self, remove: Remove, client):
        """Mark every known addition of the item as removed,
        and reply with Done."""
        ### BEGIN SOLUTION
        self.learn({name: None for name, item in self.state.items() if item == remove.item})
        self.send(client, Done())

    def learn(self, state):
        """Merge two maps from tags to items. None is a tombstone, which always wins."""
        removed = {name: None for name, item in self.state.items() if item is None}
        self.keep({**self.state, **state, **removed})
        ### END SOLUTION

    @on(Look)
    def show(self, look: Look, client):
        """Reply with Seen, listing each item in the basket once."""
        ### BEGIN SOLUTION
        self.send(client, Seen(sorted({item for item in self.state.values() if item is not None})))
        ### END SOLUTION
